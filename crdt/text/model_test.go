package text_test

import (
	"cmp"
	"slices"

	"github.com/pangea-db/pangea/crdt/text"
)

// model is FugueMax as its authors published it (Weidner and Kleppmann, "The Art of the Fugue", 2023):
// a tree with one node for each character, which is never collected. The text is the tree from left to right.
type model struct {
	root  *modelChar
	nodes map[text.ID]*modelChar
}

type modelChar struct {
	insertion
	lefts, rights []*modelChar // children
	removed       bool
}

// insertion is the message that the model sends for a new character.
type insertion struct {
	id     text.ID
	value  rune
	parent text.ID
	right  bool    // it is a right child
	next   text.ID // of a right child: the character to its right; the root if there is none
}

func newModel() *model {
	root := &modelChar{removed: true}
	return &model{root: root, nodes: map[text.ID]*modelChar{{}: root}}
}

// chars walks the tree, removed characters included.
func (m *model) chars() []*modelChar {
	var all []*modelChar
	var walk func(*modelChar)
	walk = func(l *modelChar) {
		for _, child := range l.lefts {
			walk(child)
		}
		all = append(all, l)
		for _, child := range l.rights {
			walk(child)
		}
	}
	walk(m.root)
	return all
}

func (m *model) String() string {
	var s []rune
	for _, l := range m.chars() {
		if !l.removed {
			s = append(s, l.value)
		}
	}
	return string(s)
}

// insert makes the message for a character at place i of the text, and applies it.
func (m *model) insert(i int, value rune, id text.ID) insertion {
	all := m.chars()
	left := slices.Index(all, m.root)
	for at := 0; i > 0; at++ {
		if !all[at].removed {
			left, i = at, i-1
		}
	}
	next := m.root
	if left+1 < len(all) {
		next = all[left+1]
	}
	msg := insertion{id: id, value: value, parent: next.id}
	if len(all[left].rights) == 0 {
		msg.parent, msg.right, msg.next = all[left].id, true, next.id
	}
	m.apply(msg)
	return msg
}

func (m *model) apply(msg insertion) {
	l := &modelChar{insertion: msg}
	m.nodes[msg.id] = l
	parent := m.nodes[msg.parent]
	if !msg.right {
		parent.lefts = append(parent.lefts, l)
		slices.SortFunc(parent.lefts, func(a, b *modelChar) int { return a.id.Compare(b.id) })
		return
	}
	all := m.chars()
	place := func(id text.ID) int {
		if id == m.root.id {
			return len(all)
		}
		return slices.Index(all, m.nodes[id])
	}
	parent.rights = append(parent.rights, l)
	slices.SortFunc(parent.rights, func(a, b *modelChar) int {
		return cmp.Or(cmp.Compare(place(b.next), place(a.next)), a.id.Compare(b.id))
	})
}

// remove removes the characters of the text from place i to j, and returns their IDs.
func (m *model) remove(i, j int) []text.ID {
	var ids []text.ID
	at := 0
	for _, l := range m.chars() {
		if l.removed {
			continue
		}
		if at >= i && at < j {
			l.removed = true
			ids = append(ids, l.id)
		}
		at++
	}
	return ids
}
