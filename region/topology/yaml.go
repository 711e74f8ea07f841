package topology

import (
	"fmt"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"
)

// decode parses the YAML in text into t. Fields that text does not mention keep their values.
func decode(text []byte, t *Topology) (err error) {
	defer func() { // The YAML library panics on some invalid input, which must not crash a region during a reload.
		if p := recover(); p != nil {
			err = fmt.Errorf("the YAML cannot be read: remove tags, which begin with !, or put their text in quotes (%v)", p)
		}
	}()
	file, err := parser.ParseBytes(text, 0)
	if err != nil {
		return err
	}
	var content ast.Node
	for _, document := range file.Docs {
		switch {
		case document.Body == nil: // The document has only comments.
		case content != nil:
			return errorAt(document.Body, "this is a second document: remove the line --- before it")
		default:
			content = document.Body
		}
	}
	if content == nil {
		return nil
	}
	r := &yamlLiteralChecker{}
	if ast.Walk(r, content); r.err != nil {
		return r.err
	}
	return yaml.NodeToValue(content, t, yaml.Strict())
}

// yamlLiteralChecker keeps map keys as written, and rejects numbers with a leading zero. YAML would read the key 0041 as
// 33, and 010000 as 4096.
type yamlLiteralChecker struct{ err error }

// Visit implements ast.Visitor.
func (r *yamlLiteralChecker) Visit(node ast.Node) ast.Visitor {
	switch n := node.(type) {
	case *ast.MappingValueNode:
		r.visitKey(n)
	case *ast.IntegerNode:
		if digits := strings.TrimLeft(n.Token.Value, "+-"); len(digits) > 1 && digits[0] == '0' && digits[1] >= '0' && digits[1] <= '9' {
			r.err = errorAt(n, "write the number "+digits+" without a 0 before it")
		}
	}
	if r.err != nil {
		return nil
	}
	return r
}

// visitKey turns a map key into a string, exactly as written. It rejects the keys "witness" and "listeners" if they
// have no value, which could mean either enabled or disabled.
func (r *yamlLiteralChecker) visitKey(n *ast.MappingValueNode) {
	key := n.Key.GetToken()
	if value := n.Value.GetToken(); value.Type == token.ImplicitNullType && (key.Value == "witness" || key.Value == "listeners") {
		r.err = errorAt(n.Key, key.Value+" is empty: write "+key.Value+": {}, or remove the line")
	}
	if key.Value == "prefix" && (n.Value.Type() == ast.IntegerType || n.Value.Type() == ast.FloatType || n.Value.Type() == ast.BoolType) {
		n.Value = ast.String(n.Value.GetToken()) // YAML would read the prefix 1.0 as 1.
	}
	switch n.Key.(type) {
	case *ast.IntegerNode, *ast.FloatNode, *ast.BoolNode, *ast.NullNode, *ast.InfinityNode, *ast.NanNode:
		name := ast.String(token.String(key.Value, key.Origin, key.Position))
		name.SetPath(n.Key.GetPath())
		n.Key = name
	}
}

// errorAt returns an error prefixed with the line and column of a YAML node.
func errorAt(at ast.Node, message string) error {
	p := at.GetToken().Position
	return fmt.Errorf("[%d:%d] %s", p.Line, p.Column, message)
}
