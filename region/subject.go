package region

import (
	"cmp"
	"slices"
	"strings"
)

// MaxSubject is how many prefixes and keys one erasure may have.
const MaxSubject = 1000

// Subject is what an erasure takes: the records under the prefixes and with the keys, in both Spellings. It also takes the
// handles whose name or claimant is under a prefix, or whose claimant is a prefix without its slash.
type Subject struct {
	Prefixes []string `json:"prefixes,omitempty"`
	Keys     []string `json:"keys,omitempty"`
}

// IsPrefix reports whether a subject may have the prefix. It ends with a slash, so that person/4/ does not take person/42/.
func IsPrefix(s string) bool { return len(s) > 1 && strings.HasSuffix(s, "/") }

// Join returns the union of two subjects, in order.
func (s Subject) Join(t Subject) Subject {
	return Subject{sorted(slices.Concat(s.Prefixes, t.Prefixes)), sorted(slices.Concat(s.Keys, t.Keys))}
}

func sorted(texts []string) []string {
	slices.Sort(texts)
	return slices.Compact(texts)
}

// spelled returns s with all spellings of its prefixes and keys.
func (s Subject) spelled() Subject {
	var more Subject
	for _, prefix := range s.Prefixes {
		more.Prefixes = append(more.Prefixes, Spellings(prefix)...)
	}
	for _, key := range s.Keys {
		more.Keys = append(more.Keys, Spellings(key)...)
	}
	return s.Join(more)
}

// Span is the strings from one on, and below another.
type Span struct{ From, Below string }

// Spans are what a database has to search for a subject. Each list is in order, and its spans do not overlap.
type Spans struct{ Keys, Names, Claimants []Span }

// Spans returns those of s.
func (s Subject) Spans() Spans {
	s = s.spelled()
	var persons []string
	for _, prefix := range s.Prefixes {
		persons = append(persons, strings.TrimSuffix(prefix, "/"))
	}
	return Spans{spans(s.Prefixes, s.Keys), spans(s.Prefixes, nil), spans(s.Prefixes, persons)}
}

func spans(prefixes, keys []string) (apart []Span) {
	var all []Span
	for _, prefix := range prefixes {
		all = append(all, Span{prefix, prefixEnd(prefix)})
	}
	for _, key := range keys {
		all = append(all, Span{key, key + "\x01"}) // keys have no control characters
	}
	slices.SortFunc(all, func(a, b Span) int { return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(b.Below, a.Below)) })
	for _, s := range all {
		if len(apart) == 0 || apart[len(apart)-1].Below <= s.From { // else it is within the last one
			apart = append(apart, s)
		}
	}
	return apart
}

// Remnant is a record or a handle of which a database has rows.
type Remnant struct {
	Key      string
	Claimant string // of a handle
	Due      bool   // it has to be deleted or released. Otherwise it is, and its tombstone goes in time
}

// Subjects finds the erasures that take a key. The zero value has none.
type Subjects struct {
	prefixes, keys map[string][]string // the ids of erasures
	count          int
}

// Len is the number of erasures.
func (x *Subjects) Len() int { return x.count }

// Terms is the number of their prefixes and keys.
func (x *Subjects) Terms() int { return len(x.prefixes) + len(x.keys) }

// Add adds the subject of an erasure.
func (x *Subjects) Add(id string, s Subject) {
	x.count++
	x.edit(s, func(ids []string) []string { return append(ids, id) })
}

// Remove takes back an Add.
func (x *Subjects) Remove(id string, s Subject) {
	x.count--
	x.edit(s, func(ids []string) []string {
		return slices.DeleteFunc(ids, func(other string) bool { return other == id })
	})
}

func (x *Subjects) edit(s Subject, change func(ids []string) []string) {
	if x.prefixes == nil {
		x.prefixes, x.keys = map[string][]string{}, map[string][]string{}
	}
	each := func(index map[string][]string, terms []string) {
		for _, term := range terms {
			if index[term] = change(index[term]); len(index[term]) == 0 {
				delete(index, term)
			}
		}
	}
	s = s.spelled()
	each(x.prefixes, s.Prefixes)
	each(x.keys, s.Keys)
}

// Of returns the ids of the erasures that take a record, or a handle with that claimant. An id may come twice.
func (x *Subjects) Of(class Class, key, claimant string) []string {
	switch {
	case x.count == 0:
		return nil
	case class == Handle:
		return append(x.under(key), x.under(claimant+"/")...)
	}
	return append(x.under(key), x.keys[key]...)
}

func (x *Subjects) under(key string) (ids []string) {
	for i := range len(key) {
		if key[i] == '/' {
			ids = append(ids, x.prefixes[key[:i+1]]...)
		}
	}
	return ids
}
