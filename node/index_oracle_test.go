package node_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"math/big"
	"net/url"
	"slices"
	"strings"
)

// The oracle computes the results of queries from lists of records. It shares no code with package index.

type oracleIndex struct {
	name, class string
	keys        string   // a prefix, or PREFIX*SUFFIX
	fields      []string // as in "by"; a counter has "value:number", and a set has "tag"
}

func (x oracleIndex) yamlLine() string {
	by := ""
	if x.class == "profile" || x.class == "prefs" {
		by = `, by: ["` + strings.Join(x.fields, `", "`) + `"]`
	}
	prefix, suffix, _ := strings.Cut(x.keys, "*")
	return fmt.Sprintf("%s: {class: %s, prefix: %q, suffix: %q, pointers: %t%s}", x.name, x.class, prefix, suffix, x.fields[0][0] == '/', by)
}

// oracleValue is a text, or a boolean or number with its spelling.
type oracleValue struct {
	text   string
	number *big.Rat
}

// parseOracleValue reports whether the JSON value has the type of the field.
func parseOracleValue(field, value string) (v oracleValue, ok bool) {
	if strings.HasSuffix(field, ":number") {
		number, ok := new(big.Rat).SetString(value)
		return oracleValue{value, number}, ok
	}
	if strings.HasSuffix(field, ":bool") {
		return oracleValue{text: value}, value == "true" || value == "false"
	}
	ok = strings.HasPrefix(value, `"`) && json.Unmarshal([]byte(value), &v.text) == nil
	return v, ok
}

func (v oracleValue) compare(other oracleValue) int {
	if v.number != nil {
		return v.number.Cmp(other.number)
	}
	return strings.Compare(v.text, other.text)
}

// pageItem is an item of a list or of an index.
type pageItem struct {
	Key, Tag, ETag, Expires, Exact string
	Tags                           []string
	Value                          json.RawMessage
}

func (i pageItem) String() string {
	return strings.Join([]string{i.Key, i.Tag, i.ETag, i.Expires, i.Exact, string(i.Value)}, " ")
}

type oracleEntry struct {
	values []oracleValue
	item   pageItem
}

// entries returns the sorted content that the index should have.
func (x oracleIndex) entries(records []pageItem) (all []oracleEntry) {
	_, suffix, _ := strings.Cut(x.keys, "*")
	for _, r := range records {
		if !strings.HasSuffix(r.Key, suffix) {
			continue
		}
		for _, tag := range r.Tags {
			all = append(all, oracleEntry{[]oracleValue{{text: tag}}, pageItem{Key: r.Key, Tag: tag}})
		}
		var members map[string]json.RawMessage
		_ = json.Unmarshal(r.Value, &members) // Only an object has members.
		if x.class == "counter" {
			members = map[string]json.RawMessage{"value": []byte(cmp.Or(r.Exact, string(r.Value)))}
		}
		e := oracleEntry{item: r}
		for _, field := range x.fields {
			if v, ok := parseOracleValue(field, nestedMember(members, field)); ok {
				e.values = append(e.values, v)
			}
		}
		if len(e.values) == len(x.fields) {
			all = append(all, e)
		}
	}
	slices.SortFunc(all, func(a, b oracleEntry) int {
		return cmp.Or(slices.CompareFunc(a.values, b.values, oracleValue.compare), strings.Compare(a.item.Key, b.item.Key))
	})
	return all
}

// nestedMember returns the value of a field, which may be a pointer through objects.
func nestedMember(members map[string]json.RawMessage, field string) string {
	path, _, _ := strings.Cut(strings.TrimPrefix(field, "/"), ":")
	name, rest, isNested := strings.Cut(path, "/")
	if !isNested {
		return string(members[name])
	}
	var inner map[string]json.RawMessage
	_ = json.Unmarshal(members[name], &inner) // Only an object has members.
	return nestedMember(inner, rest)
}

type oracleQuery struct {
	equal      []oracleValue
	from, to   *oracleValue // an empty text is no bound
	descending bool
}

// rangeParameters returns the parameters that a query and its count share.
func (q oracleQuery) rangeParameters() string {
	all := url.Values{}
	for _, v := range q.equal {
		all.Add("eq", v.text)
	}
	for name, bound := range map[string]*oracleValue{"from": q.from, "to": q.to} {
		if bound != nil {
			all.Set(name, bound.text)
		}
	}
	return all.Encode()
}

func (q oracleQuery) result(entries []oracleEntry) (items []pageItem) {
	n := len(q.equal)
	for _, e := range entries {
		if slices.CompareFunc(e.values[:n], q.equal, oracleValue.compare) == 0 &&
			(q.from == nil || e.values[n].compare(*q.from) >= 0) && (q.to == nil || q.to.text == "" || e.values[n].compare(*q.to) < 0) {
			items = append(items, e.item)
		}
	}
	if q.descending {
		slices.Reverse(items)
	}
	return items
}

// firstItemDifference returns "" if got and want are equal.
func firstItemDifference(got, want []pageItem) string {
	for i := range max(len(got), len(want)) {
		if i == len(got) || i == len(want) || got[i].String() != want[i].String() {
			return fmt.Sprintf("%d items, want %d; from item %d on %.200q, want %.200q",
				len(got), len(want), i, got[i:min(i+2, len(got))], want[i:min(i+2, len(want))])
		}
	}
	return ""
}
