package region

import (
	"cmp"
	"slices"
	"strings"
)

// MaxPatternsPerErasure is the maximum number of prefixes and keys in one erasure.
const MaxPatternsPerErasure = 1000

// Subject selects the data that an erasure removes, typically that of one person:
//
//   - records whose key is in Keys or starts with one of Prefixes, in Unicode form NFC or NFD
//   - handles (unique names) whose name or holder starts with one of Prefixes
//   - handles whose holder equals one of Prefixes without the final slash
type Subject struct {
	Prefixes []string `json:"prefixes,omitempty"`
	Keys     []string `json:"keys,omitempty"`
}

// IsErasurePrefix reports whether s is a valid prefix for a Subject. It must end with a slash, so that person/4/ does
// not match person/42/.
func IsErasurePrefix(s string) bool { return len(s) > 1 && strings.HasSuffix(s, "/") }

// Join returns the sorted union of s and t.
func (s Subject) Join(t Subject) Subject {
	return Subject{sortedUnique(slices.Concat(s.Prefixes, t.Prefixes)), sortedUnique(slices.Concat(s.Keys, t.Keys))}
}

func sortedUnique(texts []string) []string {
	slices.Sort(texts)
	return slices.Compact(texts)
}

// withUnicodeForms returns s extended by the NFC and NFD forms of its prefixes and keys.
func (s Subject) withUnicodeForms() Subject {
	var more Subject
	for _, prefix := range s.Prefixes {
		more.Prefixes = append(more.Prefixes, UnicodeForms(prefix)...)
	}
	for _, key := range s.Keys {
		more.Keys = append(more.Keys, UnicodeForms(key)...)
	}
	return s.Join(more)
}

// KeyRange is the half-open range of strings [From, Below).
type KeyRange struct{ From, Below string }

// ErasureRanges holds the ranges to scan for an erasure: of record keys, of handles (unique names), and of the handles'
// holders. Each list is sorted and free of overlaps.
type ErasureRanges struct{ Keys, HandleNames, Claimants []KeyRange }

// KeyRanges returns the ranges that a database must scan to find the data of s.
func (s Subject) KeyRanges() ErasureRanges {
	s = s.withUnicodeForms()
	var persons []string
	for _, prefix := range s.Prefixes {
		persons = append(persons, strings.TrimSuffix(prefix, "/"))
	}
	return ErasureRanges{disjointKeyRanges(s.Prefixes, s.Keys), disjointKeyRanges(s.Prefixes, nil), disjointKeyRanges(s.Prefixes, persons)}
}

func disjointKeyRanges(prefixes, keys []string) (disjoint []KeyRange) {
	var all []KeyRange
	for _, prefix := range prefixes {
		all = append(all, KeyRange{prefix, prefixEnd(prefix)})
	}
	for _, key := range keys {
		all = append(all, KeyRange{key, key + "\x01"}) // this range contains only key, since keys contain no NUL
	}
	slices.SortFunc(all, func(a, b KeyRange) int { return cmp.Or(cmp.Compare(a.From, b.From), cmp.Compare(b.Below, a.Below)) })
	for _, s := range all {
		if len(disjoint) == 0 || disjoint[len(disjoint)-1].Below <= s.From { // skip a range that is nested in the previous one
			disjoint = append(disjoint, s)
		}
	}
	return disjoint
}

// ErasureMatch is a record or handle that matches an erasure and still has rows in the database.
type ErasureMatch struct {
	Key           string
	Claimant      string // the holder of a matching handle (unique name); "" for other records
	NeedsDeletion bool   // true if the record still exists; false if only its tombstone remains, awaiting garbage collection
}

// ErasureIndex finds the erasures whose Subject matches a key. The zero value is an empty index.
type ErasureIndex struct {
	idsByPrefix, idsByKey map[string][]string // the IDs of the erasures for each prefix and each key
	count                 int
}

// Len returns the number of erasures in the index.
func (x *ErasureIndex) Len() int { return x.count }

// PatternCount returns the number of distinct prefixes and keys in the index.
func (x *ErasureIndex) PatternCount() int { return len(x.idsByPrefix) + len(x.idsByKey) }

// Add indexes the keys and prefixes that the erasure with the given ID removes.
func (x *ErasureIndex) Add(id string, s Subject) {
	x.count++
	x.updateIDs(s, func(ids []string) []string { return append(ids, id) })
}

// Remove undoes a call of Add with the same arguments.
func (x *ErasureIndex) Remove(id string, s Subject) {
	x.count--
	x.updateIDs(s, func(ids []string) []string {
		return slices.DeleteFunc(ids, func(other string) bool { return other == id })
	})
}

func (x *ErasureIndex) updateIDs(s Subject, change func(ids []string) []string) {
	if x.idsByPrefix == nil {
		x.idsByPrefix, x.idsByKey = map[string][]string{}, map[string][]string{}
	}
	each := func(index map[string][]string, terms []string) {
		for _, term := range terms {
			if index[term] = change(index[term]); len(index[term]) == 0 {
				delete(index, term)
			}
		}
	}
	s = s.withUnicodeForms()
	each(x.idsByPrefix, s.Prefixes)
	each(x.idsByKey, s.Keys)
}

// MatchingIDs returns the IDs of the erasures that match a record, or a handle with the given claimant. The result may
// contain duplicates.
func (x *ErasureIndex) MatchingIDs(class Class, key, claimant string) []string {
	switch {
	case x.count == 0:
		return nil
	case class == Handle:
		return append(x.idsMatchingByPrefix(key), x.idsMatchingByPrefix(claimant+"/")...)
	}
	return append(x.idsMatchingByPrefix(key), x.idsByKey[key]...)
}

func (x *ErasureIndex) idsMatchingByPrefix(key string) (ids []string) {
	for i := range len(key) {
		if key[i] == '/' {
			ids = append(ids, x.idsByPrefix[key[:i+1]]...)
		}
	}
	return ids
}
