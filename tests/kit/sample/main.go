// Command sample prints 60 declared names and 60 comments, drawn at random from Go files, for a review of their clarity.
//
//	git ls-files '*.go' | grep -v _test.go | xargs go run ./tests/kit/sample -seed 1
package main

import (
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"log"
	"math/rand/v2"
)

func main() {
	seed := flag.Uint64("seed", 1, "the seed of the draw")
	flag.Parse()
	var names, comments []string
	files := token.NewFileSet()
	for _, path := range flag.Args() {
		file, err := parser.ParseFile(files, path, nil, parser.ParseComments)
		if err != nil {
			log.Fatal(err)
		}
		for _, name := range declaredNames(file) {
			names = append(names, fmt.Sprintf("%s name %s", files.Position(name.Pos()), name))
		}
		for _, c := range file.Comments {
			if c.Text() != "" {
				comments = append(comments, fmt.Sprintf("%s comment %q", files.Position(c.Pos()), c.Text()))
			}
		}
	}
	random := rand.New(rand.NewPCG(*seed, 0))
	for _, all := range [][]string{names, comments} {
		for _, i := range random.Perm(len(all))[:min(60, len(all))] {
			fmt.Println(all[i])
		}
	}
}

// declaredNames returns the functions, methods, types, fields, constants and variables that file declares outside functions.
func declaredNames(file *ast.File) (names []*ast.Ident) {
	ast.Inspect(file, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			names = append(names, n.Name)
		case *ast.TypeSpec:
			names = append(names, n.Name)
		case *ast.ValueSpec:
			names = append(names, n.Names...)
		case *ast.Field:
			names = append(names, n.Names...)
			return false
		case *ast.FuncType, *ast.BlockStmt:
			return false
		}
		_, isFunction := n.(*ast.FuncDecl)
		return !isFunction
	})
	return names
}
