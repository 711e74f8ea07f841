package workload

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/pangea-db/pangea/internal/request"
)

// BatchGroup is the base key of a group of records that atomic batches write together: one record of each class, a few
// handles, and the accounts of the users who compete for those handles. Each batch adds a unique tag, its receipt, so
// the tags identify the batches that all other records of the group must reflect.
type Circle string

// Users returns the users of every group. A user claims one handle for each character of the user's name, in that
// order, so that batches contend for handles in opposite orders.
func Users() []string { return []string{"a", "ab", "ba", "cd", "dc", "dbc"} }

// handleSuffixes has one character for each handle of a group.
const letters = "abcd"

// HandleKey returns the key of the group's handle with the given suffix.
func (c Circle) Name(letter byte) string { return fmt.Sprintf("%s-%c", c, letter) }

// accountKey returns the key of a user's profile, which is also the claimant of the user's handles.
func (c Circle) account(user string) string { return string(c) + "-of-" + user }

// absentKey returns the key of a profile that never exists.
func (c Circle) nobody() string { return c.account("nobody") }

// ReadAll returns an operation that reads all records of the group from one snapshot.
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
	Receipt string // tag that is unique to this batch within the group
	By      int64  // positive increment of the group's counter
	Closes  string // user whose handles are released and whose account is deleted, if any
	Opens   string // a different user, whose handles are claimed and whose account is created, if any
	Orders  bool   // also claim a handle that is never released, so that a router's retry cannot apply the batch twice
	Edits   bool   // also edit the text, which an unsynced region refuses
	Doomed  bool   // add a last line whose If-Match condition always fails
}

// Op returns the operation that sends the batch.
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

// userLines returns a line with op for each handle of user, followed by the line account. It returns nil if user is
// empty.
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

// UsesHandles reports whether op is an operation on a handle, or a batch that claims or releases one.
func (op *Op) Names() bool { return op.Class == Handle || slices.ContainsFunc(op.Lines, Line.Names) }

// RetryBatch returns the batch to send to another region after op got no response. It returns false unless op is a
// batch that claims handles. Only the receipt differs, so that the checker can distinguish which attempt took effect.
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

// drawGroupOp returns a random operation on group c: a batch, a read of the whole group, or a single request for one of
// its handles.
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
	case w.rand.IntN(5) == 0: // claim rarely, or batches would never find their handles free
		return Op{Class: Handle, Kind: Claim, Key: name, Claimant: claimant, Request: request.Claim(name, claimant)}
	}
	return Op{Class: Handle, Kind: Release, Key: name, Claimant: claimant, Request: request.Release(name, claimant)}
}

// drawBatch returns a random batch. Out of ten batches, three use no handles, two open an account, four close one, and
// one does both.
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
