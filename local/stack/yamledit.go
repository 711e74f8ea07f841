package stack

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml/ast"
	"github.com/goccy/go-yaml/parser"
	"github.com/goccy/go-yaml/token"
)

// setRegionRemoved sets or clears the "removed" key of the named region in the text of a topology.yaml. ok is false if
// the region is not listed, or if there is no key to clear.
func setRegionRemoved(text []byte, name string, removed bool) (next []byte, ok bool) {
	for _, region := range regionNodes(text) {
		at := findField(region, "name")
		if at == nil || at.Value.GetToken().Value != name {
			continue
		}
		said := "removed: true" + fieldSeparator(text, region, at)
		switch mark := findField(region, "removed"); {
		case mark == nil && !removed:
			return text, false
		case mark == nil:
			return spliceAt(text, at.Key.GetToken().Position, 0, said), true
		case !removed && bytes.HasPrefix(text[byteOffset(text, mark.Key.GetToken().Position):], []byte(said)): // delete the "removed" key instead of setting it to false, because older builds reject the key
			return spliceAt(text, mark.Key.GetToken().Position, len(said), ""), true
		default:
			old := mark.Value.GetToken()
			return spliceAt(text, old.Position, len(old.Value), fmt.Sprint(removed)), true
		}
	}
	return text, false
}

// incrementGeneration adds 1 to the "generation" key in the text of a topology.yaml. A missing key counts as 0.
func incrementGeneration(text []byte) []byte {
	if world := rootMapping(text); world != nil {
		if last := findField(world, "generation"); last != nil {
			old := last.Value.GetToken()
			n, _ := strconv.ParseUint(old.Value, 0, 64)
			return spliceAt(text, old.Position, len(old.Value), fmt.Sprint(n+1))
		}
	}
	return fmt.Appendf(bytes.TrimRight(text, "\r\n"), "%sgeneration: 1   # raised when regions are lost for good%[1]s", lineEnding(text))
}

// fieldSeparator returns the text that separates a newly inserted YAML field from the next field: a comma in flow
// style, or else a newline and indentation.
func fieldSeparator(text []byte, region *ast.MappingNode, next *ast.MappingValueNode) string {
	if region.IsFlowStyle {
		return ", "
	}
	return lineEnding(text) + strings.Repeat(" ", next.Key.GetToken().Position.Column-1)
}

// regionNodes returns the YAML nodes of the regions in the text of a topology.yaml.
func regionNodes(text []byte) (regions []*ast.MappingNode) {
	world := rootMapping(text)
	if world == nil || findField(world, "regions") == nil {
		return nil
	}
	list, ok := findField(world, "regions").Value.(*ast.SequenceNode)
	if !ok {
		return nil
	}
	for _, node := range list.Values {
		if region, ok := node.(*ast.MappingNode); ok {
			regions = append(regions, region)
		}
	}
	return regions
}

func rootMapping(text []byte) *ast.MappingNode {
	file, err := parser.ParseBytes(bytes.ReplaceAll(text, []byte("\r"), nil), 0) // the parser would count each CR as an extra line
	if err != nil || len(file.Docs) == 0 {
		return nil
	}
	world, _ := file.Docs[0].Body.(*ast.MappingNode)
	return world
}

func findField(m *ast.MappingNode, key string) *ast.MappingValueNode {
	for _, v := range m.Values {
		if v.Key.GetToken().Value == key {
			return v
		}
	}
	return nil
}

// spliceAt returns a copy of text in which the n bytes at the given position are replaced.
func spliceAt(text []byte, at *token.Position, n int, with string) []byte {
	i := byteOffset(text, at)
	return slices.Concat(text[:i], []byte(with), text[i+n:])
}

// byteOffset converts a line and column in text to a byte offset.
func byteOffset(text []byte, at *token.Position) int {
	lines := bytes.SplitAfter(text, []byte("\n"))
	return len(bytes.Join(lines[:at.Line-1], nil)) + at.Column - 1
}
