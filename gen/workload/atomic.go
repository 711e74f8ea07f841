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
type BatchGroup string

// Users returns the users of every group. A user claims one handle for each character of the user's name, in that
// order, so that batches contend for handles in opposite orders.
func Users() []string { return []string{"a", "ab", "ba", "cd", "dc", "dbc"} }

// handleSuffixes has one character for each handle of a group.
const handleSuffixes = "abcd"

// HandleKey returns the key of the group's handle with the given suffix.
func (c BatchGroup) HandleKey(suffix byte) string { return fmt.Sprintf("%s-%c", c, suffix) }

// accountKey returns the key of a user's profile, which is also the claimant of the user's handles.
func (c BatchGroup) accountKey(user string) string { return string(c) + "-of-" + user }

// absentKey returns the key of a profile that never exists.
func (c BatchGroup) absentKey() string { return c.accountKey("nobody") }

// ReadAll returns an operation that reads all records of the group from one snapshot.
func (c BatchGroup) ReadAll() Op {
	var lines []Line
	for _, class := range Mergeable() {
		lines = append(lines, Line{Class: class.String(), Key: string(c)})
	}
	for _, suffix := range []byte(handleSuffixes) {
		lines = append(lines, Line{Class: Handle.String(), Key: c.HandleKey(suffix)})
	}
	for _, user := range Users() {
		lines = append(lines, Line{Class: Profile.String(), Key: c.accountKey(user)})
	}
	return multiLineOp(Read, c, lines)
}

// BatchSpec describes an atomic batch.
type BatchSpec struct {
	Group              BatchGroup
	Receipt            string // tag that is unique to this batch within the group
	Increment          int64  // positive increment of the group's counter
	CloseUser          string // user whose handles are released and whose account is deleted, if any
	OpenUser           string // a different user, whose handles are claimed and whose account is created, if any
	ClaimsUniqueHandle bool   // also claim a handle that is never released, so that a router's retry cannot apply the batch twice
	EditsText          bool   // also edit the text, which an unsynced region refuses
	MustFail           bool   // add a last line whose If-Match condition always fails
}

// Op returns the operation that sends the batch.
func (d BatchSpec) Op() Op {
	c, key := d.Group, string(d.Group)
	lines := slices.Concat(
		[]Line{{Op: "counter.incr", Key: key, By: d.Increment}},
		c.userLines(d.CloseUser, "handle.delete", Line{Op: "profile.delete"}),
		[]Line{{Op: "tags.add", Key: key, Tag: d.Receipt}},
		c.userLines(d.OpenUser, "handle.put", Line{Op: "profile.put", Value: quoted(d.Receipt)}),
		[]Line{
			{Op: "profile.put", Key: key, Value: quoted(d.Receipt)},
			{Op: "prefs.patch", Key: key, Value: fmt.Appendf(nil, `{%q:1}`, d.Receipt)},
		},
	)
	if d.ClaimsUniqueHandle {
		lines = append(lines, Line{Op: "handle.put", Key: key + "-" + d.Receipt, Claimant: d.Receipt})
	}
	if d.EditsText {
		lines = append(lines, Line{Op: "text.splice", Key: key, Insert: d.Receipt + " "})
	}
	if d.MustFail {
		lines = append(lines, Line{Op: "profile.put", Key: c.absentKey(), Value: quoted(d.Receipt), IfMatch: "*"})
	}
	op := multiLineOp(Batch, c, lines)
	op.batch = &d
	return op
}

// userLines returns a line with op for each handle of user, followed by the line account. It returns nil if user is
// empty.
func (c BatchGroup) userLines(user, op string, account Line) (lines []Line) {
	if user == "" {
		return nil
	}
	account.Key = c.accountKey(user)
	for _, suffix := range []byte(user) {
		lines = append(lines, Line{Op: op, Key: c.HandleKey(suffix), Claimant: account.Key})
	}
	return append(lines, account)
}

// UsesHandles reports whether op is an operation on a handle, or a batch that claims or releases one.
func (op *Op) UsesHandles() bool {
	return op.Class == Handle || slices.ContainsFunc(op.Lines, Line.UsesHandle)
}

// RetryBatch returns the batch to send to another region after op got no response. It returns false unless op is a
// batch that claims handles. Only the receipt differs, so that the checker can distinguish which attempt took effect.
func (op *Op) RetryBatch() (Op, bool) {
	if op.batch == nil || op.batch.OpenUser == "" {
		return Op{}, false
	}
	d := *op.batch
	d.Receipt += "-again"
	again := d.Op()
	again.Index = op.Index
	return again, true
}

// drawGroupOp returns a random operation on group c: a batch, a read of the whole group, or a single request for one of
// its handles.
func (w *Workload) drawGroupOp(c BatchGroup, read bool) Op {
	name, plain := c.HandleKey(handleSuffixes[w.rand.IntN(len(handleSuffixes))]), w.rand.IntN(5) == 0
	claimant := "user:" + strconv.Itoa(w.rand.IntN(2))
	switch {
	case read && plain:
		return Op{Class: Handle, Key: name, Request: request.Read(Handle.String(), name)}
	case read:
		return c.ReadAll()
	case !plain:
		return w.drawBatch(c).Op()
	case w.rand.IntN(5) == 0: // claim rarely, or batches would never find their handles free
		return Op{Class: Handle, Kind: Claim, Key: name, Claimant: claimant, Request: request.Claim(name, claimant)}
	}
	return Op{Class: Handle, Kind: Release, Key: name, Claimant: claimant, Request: request.Release(name, claimant)}
}

// drawBatch returns a random batch. Out of ten batches, three use no handles, two open an account, four close one, and
// one does both.
func (w *Workload) drawBatch(c BatchGroup) BatchSpec {
	d := BatchSpec{
		Group: c, Receipt: fmt.Sprintf("%012x", w.rand.Uint64()>>16), Increment: 1 + w.rand.Int64N(1000),
		EditsText: w.rand.IntN(4) == 0, MustFail: w.rand.IntN(6) == 0,
	}
	users := Users()
	w.rand.Shuffle(len(users), func(i, j int) { users[i], users[j] = users[j], users[i] })
	n := w.rand.IntN(10)
	if n < 3 {
		d.OpenUser, d.ClaimsUniqueHandle = users[0], true
	}
	if n >= 2 && n < 7 {
		d.CloseUser = users[1]
	}
	return d
}
