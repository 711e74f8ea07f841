package workload

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/pangea-db/pangea/internal/request"
)

// RecordGroupKey is the base key of a group of records that atomic batches write together. A group has one record of each
// data class, a few handles (unique names), and the accounts of the users who compete for those handles.
//
// Each batch adds a unique tag to the group's tag set. The checker reads that set to learn which batches took effect,
// and expects the other records to reflect exactly those batches.
type RecordGroupKey string

// BatchUserNames returns the names of the simulated users for whom atomic batches claim handles (unique names). Each letter of a
// user's name stands for one handle. Users "ab" and "ba" thus contend for the same two handles in opposite orders.
func BatchUserNames() []string { return []string{"a", "ab", "ba", "cd", "dc", "dbc"} }

// handleKeySuffixes lists the one-letter key suffixes of the four handles (unique names) in each record group.
const handleKeySuffixes = "abcd"

// HandleKey returns the key of one of the record group's handles (unique names), selected by its one-letter suffix.
func (c RecordGroupKey) HandleKey(suffix byte) string { return fmt.Sprintf("%s-%c", c, suffix) }

// accountKey returns the key of a user's profile record. The key also identifies the user in claims of handles (unique
// names).
func (c RecordGroupKey) accountKey(user string) string { return string(c) + "-of-" + user }

// nonexistentProfileKey returns the key of a profile that never exists.
func (c RecordGroupKey) nonexistentProfileKey() string { return c.accountKey("nobody") }

// ReadAllOp returns an operation that reads all records of the group from one snapshot.
func (c RecordGroupKey) ReadAllOp() Op {
	var lines []BatchLine
	for _, class := range MergeableClasses() {
		lines = append(lines, BatchLine{Class: class.String(), Key: string(c)})
	}
	for _, suffix := range []byte(handleKeySuffixes) {
		lines = append(lines, BatchLine{Class: Handle.String(), Key: c.HandleKey(suffix)})
	}
	for _, user := range BatchUserNames() {
		lines = append(lines, BatchLine{Class: Profile.String(), Key: c.accountKey(user)})
	}
	return newMultiRecordOp(Read, c, lines)
}

// BatchSpec describes an atomic batch.
type BatchSpec struct {
	Group            RecordGroupKey
	UniqueTag        string // tag that the batch adds to its record group's tag set, to show that this batch took effect
	CounterIncrement int64  // positive amount that the batch adds to its record group's counter
	UserToDelete     string // optional user whose account the batch deletes and whose handles (unique names) it releases
	UserToCreate     string // optional user whose account the batch creates and whose handles it claims; must differ from UserToDelete
	// ClaimsUniqueHandle makes the batch also claim a name that is never released. If a router retries the batch, the
	// second claim fails, so the batch cannot apply twice.
	ClaimsUniqueHandle bool
	EditsText          bool // whether the batch also edits a text; a region refuses that until it has synced with its peers
	MustFail           bool // whether the batch ends with a write whose If-Match always fails, aborting the batch
}

// BuildOp returns the operation that sends the batch.
func (d BatchSpec) BuildOp() Op {
	c, key := d.Group, string(d.Group)
	lines := slices.Concat(
		[]BatchLine{{Op: "counter.incr", Key: key, IncrementBy: d.CounterIncrement}},
		c.batchLinesForUser(d.UserToDelete, "handle.delete", BatchLine{Op: "profile.delete"}),
		[]BatchLine{{Op: "tags.add", Key: key, Tag: d.UniqueTag}},
		c.batchLinesForUser(d.UserToCreate, "handle.put", BatchLine{Op: "profile.put", Value: jsonString(d.UniqueTag)}),
		[]BatchLine{
			{Op: "profile.put", Key: key, Value: jsonString(d.UniqueTag)},
			{Op: "prefs.patch", Key: key, Value: fmt.Appendf(nil, `{%q:1}`, d.UniqueTag)},
		},
	)
	if d.ClaimsUniqueHandle {
		lines = append(lines, BatchLine{Op: "handle.put", Key: key + "-" + d.UniqueTag, Claimant: d.UniqueTag})
	}
	if d.EditsText {
		lines = append(lines, BatchLine{Op: "text.splice", Key: key, InsertText: d.UniqueTag + " "})
	}
	if d.MustFail {
		lines = append(lines, BatchLine{Op: "profile.put", Key: c.nonexistentProfileKey(), Value: jsonString(d.UniqueTag), IfMatch: "*"})
	}
	op := newMultiRecordOp(Batch, c, lines)
	op.batch = &d
	return op
}

// batchLinesForUser returns the batch lines that claim or release each of a user's handles, followed by the write to
// the user's account. It returns nil if user is empty.
func (c RecordGroupKey) batchLinesForUser(user, op string, account BatchLine) (lines []BatchLine) {
	if user == "" {
		return nil
	}
	account.Key = c.accountKey(user)
	for _, suffix := range []byte(user) {
		lines = append(lines, BatchLine{Op: op, Key: c.HandleKey(suffix), Claimant: account.Key})
	}
	return append(lines, account)
}

// UsesHandles reports whether op is an operation on a handle (unique name), or a batch that claims or releases one.
func (op *Op) UsesHandles() bool {
	return op.Class == Handle || slices.ContainsFunc(op.BatchLines, BatchLine.UsesHandle)
}

// CopyBatchForRetry returns a copy of the batch op, to send to another region after op got no response. The copy has a
// different UniqueTag, so that the checker can see which attempt took effect. It returns false unless op is a batch
// that claims handles (unique names).
func (op *Op) CopyBatchForRetry() (Op, bool) {
	if op.batch == nil || op.batch.UserToCreate == "" {
		return Op{}, false
	}
	d := *op.batch
	d.UniqueTag += "-again"
	again := d.BuildOp()
	again.Index = op.Index
	return again, true
}

// randomRecordGroupOp returns a random operation on the given record group: an atomic batch, a read of all its records, or a
// standalone request for one of its handles (unique names).
func (w *Workload) randomRecordGroupOp(c RecordGroupKey, read bool) Op {
	name, plain := c.HandleKey(handleKeySuffixes[w.rand.IntN(len(handleKeySuffixes))]), w.rand.IntN(5) == 0
	claimant := "user:" + strconv.Itoa(w.rand.IntN(2))
	switch {
	case read && plain:
		return Op{Class: Handle, Key: name, Request: request.Read(Handle.String(), name)}
	case read:
		return c.ReadAllOp()
	case !plain:
		return w.randomBatch(c).BuildOp()
	case w.rand.IntN(5) == 0: // keep standalone claims rare, or the names that batches claim would always be taken
		return Op{Class: Handle, Kind: ClaimHandle, Key: name, Claimant: claimant, Request: request.Claim(name, claimant)}
	}
	return Op{Class: Handle, Kind: ReleaseHandle, Key: name, Claimant: claimant, Request: request.Release(name, claimant)}
}

// randomBatch returns a random atomic batch. Out of ten batches, on average two create a user, four delete one, one does
// both, and three do neither.
func (w *Workload) randomBatch(c RecordGroupKey) BatchSpec {
	d := BatchSpec{
		Group: c, UniqueTag: fmt.Sprintf("%012x", w.rand.Uint64()>>16), CounterIncrement: 1 + w.rand.Int64N(1000),
		EditsText: w.rand.IntN(4) == 0, MustFail: w.rand.IntN(6) == 0,
	}
	users := BatchUserNames()
	w.rand.Shuffle(len(users), func(i, j int) { users[i], users[j] = users[j], users[i] })
	n := w.rand.IntN(10)
	if n < 3 {
		d.UserToCreate, d.ClaimsUniqueHandle = users[0], true
	}
	if n >= 2 && n < 7 {
		d.UserToDelete = users[1]
	}
	return d
}
