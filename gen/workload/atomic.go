package workload

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/pangea-db/pangea/internal/request"
)

// Circle is the key of records that only atomic batches write: one of each class, a few names, and the accounts of the users who
// want these. Each batch adds a tag of its own, its receipt. So the tags say which batches all other records must show.
type Circle string

// Users are those of each circle. A user wants one name for each letter, in that order: so batches cross.
func Users() []string { return []string{"a", "ab", "ba", "cd", "dc", "dbc"} }

// letters are those of the names of a circle.
const letters = "abcd"

// Name is the handle for a letter.
func (c Circle) Name(letter byte) string { return fmt.Sprintf("%s-%c", c, letter) }

// account is the key of a user's profile, and the claimant of its names.
func (c Circle) account(user string) string { return string(c) + "-of-" + user }

// nobody is the key of a profile that never exists.
func (c Circle) nobody() string { return c.account("nobody") }

// Look returns the read of all records of the circle at one moment.
func (c Circle) Look() Op {
	var lines []Line
	for _, class := range Mergeable() {
		lines = append(lines, Line{Class: class.String(), Key: string(c)})
	}
	for _, letter := range []byte(letters) {
		lines = append(lines, Line{Class: Handle.String(), Key: c.Name(letter)})
	}
	for _, user := range Users() {
		lines = append(lines, Line{Class: Profile.String(), Key: c.account(user)})
	}
	return joint(Read, c, lines)
}

// Deed describes an atomic batch.
type Deed struct {
	Circle  Circle
	Receipt string // no other batch of the circle has it
	By      int64  // the step of the counter, above 0
	Closes  string // the user who releases its names and deletes its account, if any
	Opens   string // another one, who claims its names and gets an account
	Orders  bool   // it also claims a name that nobody releases, so that it counts once although a router repeats it
	Edits   bool   // the text too, which a region refuses until it has met another
	Doomed  bool   // its last line needs a record that does not exist
}

// Op returns the batch.
func (d Deed) Op() Op {
	c, key := d.Circle, string(d.Circle)
	lines := slices.Concat(
		[]Line{{Op: "counter.incr", Key: key, By: d.By}},
		c.user(d.Closes, "handle.delete", Line{Op: "profile.delete"}),
		[]Line{{Op: "tags.add", Key: key, Tag: d.Receipt}},
		c.user(d.Opens, "handle.put", Line{Op: "profile.put", Value: quoted(d.Receipt)}),
		[]Line{
			{Op: "profile.put", Key: key, Value: quoted(d.Receipt)},
			{Op: "prefs.patch", Key: key, Value: fmt.Appendf(nil, `{%q:1}`, d.Receipt)},
		},
	)
	if d.Orders {
		lines = append(lines, Line{Op: "handle.put", Key: key + "-" + d.Receipt, Claimant: d.Receipt})
	}
	if d.Edits {
		lines = append(lines, Line{Op: "text.splice", Key: key, Insert: d.Receipt + " "})
	}
	if d.Doomed {
		lines = append(lines, Line{Op: "profile.put", Key: c.nobody(), Value: quoted(d.Receipt), IfMatch: "*"})
	}
	op := joint(Batch, c, lines)
	op.deed = &d
	return op
}

// user returns a line for each name of a user, and one for its account; none if there is no user.
func (c Circle) user(user, op string, account Line) (lines []Line) {
	if user == "" {
		return nil
	}
	account.Key = c.account(user)
	for _, letter := range []byte(user) {
		lines = append(lines, Line{Op: op, Key: c.Name(letter), Claimant: account.Key})
	}
	return append(lines, account)
}

// Names reports whether the operation is about a handle, or is a batch that is.
func (op *Op) Names() bool { return op.Class == Handle || slices.ContainsFunc(op.Lines, Line.Names) }

// Again returns what a client sends to another region if a batch that claims names was not answered; false for any other
// operation. Only the receipt differs, so that the judge can tell which of the two stands.
func (op *Op) Again() (Op, bool) {
	if op.deed == nil || op.deed.Opens == "" {
		return Op{}, false
	}
	d := *op.deed
	d.Receipt += "-again"
	again := d.Op()
	again.Index = op.Index
	return again, true
}

// atomic draws an operation on a circle: a batch, a look, or a plain request for one of its names.
func (w *Workload) atomic(c Circle, read bool) Op {
	name, plain := c.Name(letters[w.rand.IntN(len(letters))]), w.rand.IntN(5) == 0
	claimant := "user:" + strconv.Itoa(w.rand.IntN(2))
	switch {
	case read && plain:
		return Op{Class: Handle, Key: name, Request: request.Read(Handle.String(), name)}
	case read:
		return c.Look()
	case !plain:
		return w.deed(c).Op()
	case w.rand.IntN(5) == 0: // seldom, or no batch would find its names free
		return Op{Class: Handle, Kind: Claim, Key: name, Claimant: claimant, Request: request.Claim(name, claimant)}
	}
	return Op{Class: Handle, Kind: Release, Key: name, Claimant: claimant, Request: request.Release(name, claimant)}
}

// deed draws a batch. Of ten, three have no names, two open an account, four close one, and one does both.
func (w *Workload) deed(c Circle) Deed {
	d := Deed{
		Circle: c, Receipt: fmt.Sprintf("%012x", w.rand.Uint64()>>16), By: 1 + w.rand.Int64N(1000),
		Edits: w.rand.IntN(4) == 0, Doomed: w.rand.IntN(6) == 0,
	}
	users := Users()
	w.rand.Shuffle(len(users), func(i, j int) { users[i], users[j] = users[j], users[i] })
	n := w.rand.IntN(10)
	if n < 3 {
		d.Opens, d.Orders = users[0], true
	}
	if n >= 2 && n < 7 {
		d.Closes = users[1]
	}
	return d
}
