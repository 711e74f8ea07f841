package workload

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/pangea-db/pangea/internal/request"
)

// BatchGroup is the base key of a group of records that atomic batches write together. A group has one record of each
// data class, a few handles (unique names), and the accounts of the users who compete for those handles.
//
// Each batch adds a unique tag to the group's tag set. The checker reads that set to learn which batches took effect,
// and expects the other records to reflect exactly those batches.
type BatchGroup string

// Users returns the names of the simulated users for whom atomic batches claim handles (unique names). Each letter of a
// user's name stands for one handle. Users "ab" and "ba" thus contend for the same two handles in opposite orders.
func Users() []string { return []string{"a", "ab", "ba", "cd", "dc", "dbc"} }

// handleSuffixes lists the one-letter key suffixes of the four handles (unique names) in each record group.
const handleSuffixes = "abcd"

// HandleKey returns the key of one of the record group's handles (unique names), selected by its one-letter suffix.
func (c BatchGroup) HandleKey(suffix byte) string { return fmt.Sprintf("%s-%c", c, suffix) }

// accountKey returns the key of a user's profile record. The key also identifies the user in claims of handles (unique
// names).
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
	Group     BatchGroup
	Receipt   string // tag that the batch adds to its record group's tag set, to show that this batch took effect
	Increment int64  // positive amount that the batch adds to its record group's counter
	CloseUser string // optional user whose account the batch deletes and whose handles (unique names) it releases
	OpenUser  string // optional user whose account the batch creates and whose handles it claims; not UserToDelete
	// ClaimsUniqueHandle makes the batch also claim a handle (unique name) of its own, which is never released. That
	// keeps a router's retry from applying the batch twice.
	ClaimsUniqueHandle bool
	EditsText          bool // whether the batch also edits a text; a region refuses that until it has synced with its peers
	MustFail           bool // whether the batch ends with a write whose If-Match always fails, aborting the batch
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

// userLines returns the batch operations that create or delete a user. They apply op (a claim or release) to each of
// the user's handles, and end with the given write to the user's account. It returns nil if user is empty.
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

// UsesHandles reports whether op is an operation on a handle (unique name), or a batch that claims or releases one.
func (op *Op) UsesHandles() bool {
	return op.Class == Handle || slices.ContainsFunc(op.Lines, Line.UsesHandle)
}

// RetryBatch returns a copy of the batch op, to send to another region after op got no response. The copy has a
// different UniqueTag, so that the checker can see which attempt took effect. It returns false unless op is a batch
// that claims handles (unique names).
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

// drawGroupOp returns a random operation on the given record group: an atomic batch, a read of all its records, or a
// standalone request for one of its handles (unique names).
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
	case w.rand.IntN(5) == 0: // keep standalone claims rare, or the names that batches claim would always be taken
		return Op{Class: Handle, Kind: Claim, Key: name, Claimant: claimant, Request: request.Claim(name, claimant)}
	}
	return Op{Class: Handle, Kind: Release, Key: name, Claimant: claimant, Request: request.Release(name, claimant)}
}

// drawBatch returns a random atomic batch. Out of ten batches, on average two create a user, four delete one, one does
// both, and three do neither.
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
