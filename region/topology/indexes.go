package topology

import (
	"fmt"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/index"
)

// Indexes lists the secondary indexes, sorted by name. In topology.yaml it is a map from names to definitions.
type Indexes []index.Definition

// IndexDefinitions returns the secondary indexes, sorted by name. The caller must not modify them.
func (t *Topology) IndexDefinitions() []index.Definition { return t.Indexes }

// UnmarshalYAML validates the definitions while their line numbers are known.
func (all *Indexes) UnmarshalYAML(unmarshal func(any) error) error {
	var node ast.Node
	_ = unmarshal(&node) // Any value can be read as a node.
	mapping, ok := node.(*ast.MappingNode)
	if !ok {
		return errorAt(node, "indexes must map names to definitions, as in by_country: {class: prefs, by: [country]}")
	}
	var written map[string]struct {
		Class, Prefix string
		By            any
	}
	if err := unmarshal(&written); err != nil {
		return err
	}
	for i, entry := range mapping.Values {
		if i == index.MaxIndexes {
			return errorAt(entry.Key, fmt.Sprintf("there are %d indexes, but at most %d are allowed", len(written), index.MaxIndexes))
		}
		name := entry.Key.GetToken().Value
		d, err := index.Define(name, written[name].Class, written[name].Prefix, indexFields(written[name].By))
		if err != nil {
			return errorAt(entry.Key, fmt.Sprintf("index %q: %v", name, err))
		}
		*all = append(*all, d)
	}
	slices.SortFunc(*all, func(a, b index.Definition) int { return strings.Compare(a.Name, b.Name) })
	return nil
}

// indexFields returns the fields in the value of "by", which is a list, with or without brackets.
func indexFields(by any) (fields []string) {
	if text, ok := by.(string); ok {
		for field := range strings.SplitSeq(text, ",") {
			fields = append(fields, strings.TrimSpace(field))
		}
		return fields
	}
	list, ok := by.([]any)
	if !ok && by != nil {
		list = []any{by}
	}
	for _, item := range list {
		field, _ := item.(string) // index.Define refuses the empty name that any other type leaves.
		if pair, _ := item.(map[string]any); len(pair) == 1 {
			for name, kind := range pair { // YAML reads "created: number" as a map.
				field = fmt.Sprint(name, ":", kind)
			}
		}
		fields = append(fields, field)
	}
	return fields
}

// MarshalYAML returns the indexes in the form that UnmarshalYAML reads.
func (all Indexes) MarshalYAML() (any, error) {
	written := map[string]any{}
	for _, d := range all {
		var by []string
		if d.Class == region.Profile || d.Class == region.Prefs {
			by = d.FieldNames()
		}
		for i := range by {
			if !d.Fields[i].Numeric {
				by[i] += ":text" // The name may contain a colon.
			}
		}
		written[d.Name] = map[string]any{"class": d.Class.String(), "prefix": d.Prefix, "by": by}
	}
	return written, nil
}
