package topology

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/goccy/go-yaml/ast"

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
	var written map[string]writtenIndex
	if err := unmarshal(&written); err != nil {
		return err
	}
	for i, entry := range mapping.Values {
		if i == index.MaxIndexes {
			return errorAt(entry.Key, fmt.Sprintf("there are %d indexes, but at most %d are allowed", len(written), index.MaxIndexes))
		}
		name := entry.Key.GetToken().Value
		d, err := written[name].define(name)
		if err != nil {
			return errorAt(entry.Key, fmt.Sprintf("index %q: %v", name, err))
		}
		*all = append(*all, d)
	}
	slices.SortFunc(*all, func(a, b index.Definition) int { return strings.Compare(a.Name, b.Name) })
	return nil
}

// writtenIndex is a definition as topology.yaml has it. Unused options are omitted, because release 0.4.0 refuses them.
type writtenIndex struct {
	Class    string `yaml:"class"`
	Prefix   string `yaml:"prefix"`
	Suffix   any    `yaml:"suffix,omitempty"` // not a string, which would turn .10 into "0.1"
	By       any    `yaml:"by,omitempty"`
	Pointers bool   `yaml:"pointers,omitempty"`
}

func (w writtenIndex) define(name string) (index.Definition, error) {
	d, err := index.Define(name, w.Class, w.Prefix, indexFields(w.By))
	if err == nil && w.Pointers {
		d, err = d.WithPointers()
	}
	if err != nil {
		return d, err
	}
	suffix, isText := w.Suffix.(string)
	if !isText && w.Suffix != nil {
		return d, errors.New("suffix must be a text: put it in quotes")
	}
	return d.WithSuffix(suffix)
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
	written := map[string]writtenIndex{}
	for _, d := range all {
		w := writtenIndex{Class: d.Class.String(), Prefix: d.Prefix, Pointers: d.HasPointers()}
		if d.Suffix != "" {
			w.Suffix = d.Suffix
		}
		if d.HasNamedFields() {
			w.By = d.TypedFieldNames()
		}
		written[d.Name] = w
	}
	return written, nil
}
