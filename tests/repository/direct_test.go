package repository_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestRequestsWithinPangeaAreDirect: containers have HTTP_PROXY for what is outside, and that proxy may not
// reach regions. Only the client for applications goes by it.
func TestRequestsWithinPangeaAreDirect(t *testing.T) {
	files := 0
	err := filepath.WalkDir(".", func(path string, entry fs.DirEntry, err error) error {
		if slices.Contains([]string{"client", "tests"}, path) || err == nil && isToolFolder(entry) {
			return fs.SkipDir
		}
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		files++
		set := token.NewFileSet()
		file, err := parser.ParseFile(set, path, nil, 0)
		if err != nil {
			return err
		}
		for n := range ast.Preorder(file) {
			if goesByProxy(n) {
				t.Errorf("%s goes by HTTP_PROXY: use request.DirectClient, or an http.Client with a Transport", set.Position(n.Pos()))
			}
		}
		return nil
	})
	if err != nil || files < 100 {
		t.Errorf("read %d files: %v", files, err)
	}
}

// goesByProxy reports whether n uses something of net/http that does.
func goesByProxy(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.SelectorExpr:
		return ofHTTP(n, "DefaultClient", "DefaultTransport", "Get", "Head", "Post", "PostForm", "ProxyFromEnvironment")
	case *ast.CompositeLit:
		return ofHTTP(n.Type, "Client") && !slices.ContainsFunc(n.Elts, func(field ast.Expr) bool {
			pair, _ := field.(*ast.KeyValueExpr)
			return pair != nil && pair.Key.(*ast.Ident).Name == "Transport"
		})
	}
	return false
}

func ofHTTP(e ast.Expr, names ...string) bool {
	selector, ok := e.(*ast.SelectorExpr)
	if !ok {
		return false
	}
	pkg, ok := selector.X.(*ast.Ident)
	return ok && pkg.Name == "http" && slices.Contains(names, selector.Sel.Name)
}
