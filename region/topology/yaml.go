package topology

import (
	"fmt"
	"strings"

	"github.com/goccy/go-yaml"
	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"
)

// decode changes only what text mentions.
func decode(text []byte, t *Topology) (err error) {
	defer func() { // the library panics on some mistakes, and a running region reads the file at SIGHUP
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
		case document.Body == nil: // only comments
		case content != nil:
			return mistake(document.Body, "this is a second document: remove the line --- before it")
		default:
			content = document.Body
		}
	}
	if content == nil {
		return nil
	}
	r := &reader{}
	if ast.Walk(r, content); r.err != nil {
		return r.err
	}
	return yaml.NodeToValue(content, t, yaml.Strict())
}

// reader has keys and numbers mean what people see: YAML makes 33 of the key 0041, and 4096 of 010000.
type reader struct{ err error }

// Visit implements ast.Visitor.
func (r *reader) Visit(node ast.Node) ast.Visitor {
	switch n := node.(type) {
	case *ast.MappingValueNode:
		r.readKey(n)
	case *ast.IntegerNode:
		if digits := strings.TrimLeft(n.Token.Value, "+-"); len(digits) > 1 && digits[0] == '0' && digits[1] >= '0' && digits[1] <= '9' {
			r.err = mistake(n, "write the number "+digits+" without a 0 before it")
		}
	}
	if r.err != nil {
		return nil
	}
	return r
}

// readKey takes a key as it is written. An empty witness or listeners is refused: there is one with {}, and none without the key.
func (r *reader) readKey(n *ast.MappingValueNode) {
	key := n.Key.GetToken()
	if value := n.Value.GetToken(); value.Type == token.ImplicitNullType && (key.Value == "witness" || key.Value == "listeners") {
		r.err = mistake(n.Key, key.Value+" is empty: write "+key.Value+": {}, or remove the line")
	}
	switch n.Key.(type) {
	case *ast.IntegerNode, *ast.FloatNode, *ast.BoolNode, *ast.NullNode, *ast.InfinityNode, *ast.NanNode:
		name := ast.String(token.String(key.Value, key.Origin, key.Position))
		name.SetPath(n.Key.GetPath())
		n.Key = name
	}
}

// mistake is an error at a place in the file.
func mistake(at ast.Node, what string) error {
	p := at.GetToken().Position
	return fmt.Errorf("[%d:%d] %s", p.Line, p.Column, what)
}
