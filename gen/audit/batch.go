package audit

import (
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
)

// batchGroup is a set of atomic batches that write the same records. Each batch also adds a unique tag, its receipt, to
// the group's tag set, so a reader can see which batches were applied. Other operations may claim and release the
// group's handles (unique names), but write none of its other records.
type batchGroup struct {
	key     string
	batches []*multiOp
	records []cellID // the records that the batches write
	lines   map[cellID][]*operation
}

// atomicView holds the records that one region returned from a single point in time.
type atomicView map[cellID]*responseBody

func newBatchGroups(batches []*multiOp) (all []*batchGroup) {
	byKey := map[string]*batchGroup{}
	for _, b := range batches {
		c := byKey[b.request.Key]
		if c == nil {
			c = &batchGroup{key: b.request.Key, lines: map[cellID][]*operation{}}
			all, byKey[c.key] = append(all, c), c
		}
		c.batches = append(c.batches, b)
		for _, o := range b.lines {
			if c.lines[o.recordID()] == nil {
				c.records = append(c.records, o.recordID())
			}
			c.lines[o.recordID()] = append(c.lines[o.recordID()], o)
		}
	}
	return all
}

// checkBatches checks that batches are atomic. Each batch adds a unique tag, its receipt. A read that shows the receipt
// must show all of the batch's writes, and any other read must show none. checkBatches also records which batches are
// part of the final state.
func (j *checker) checkBatches() {
	looks, ends := map[string][]*multiOp{}, j.state.atomicViews()
	for _, look := range j.multiOps(workload.Read) {
		looks[look.request.Key] = append(looks[look.request.Key], look)
	}
	j.appliedBatches = map[*multiOp]bool{}
	for _, c := range newBatchGroups(j.multiOps(workload.Batch)) {
		for _, look := range looks[c.key] {
			j.checkGroupRead(c, look)
		}
		j.checkFinalGroup(c, ends)
	}
	for _, name := range j.state.Reserved {
		j.batches.addViolation(fmt.Sprintf("handle %s is still reserved, though all regions serve", name))
	}
}

// checkAtomicRead checks that the multi-record read look shows each batch of the group c entirely or not at all.
func (j *checker) checkGroupRead(c *batchGroup, look *multiOp) {
	shown := atomicView{}
	for _, o := range look.lines {
		if o.ok() {
			shown[o.recordID()] = &o.body
		}
	}
	if f := c.check(shown, j.state.SkipHandles); f != nil {
		j.batches.addViolation(fmt.Sprintf("%s shows at one moment %s", look.request.ServedBy, f.text), append([]*operation{look.request}, f.ops...)...)
	}
}

// checkFinalBatchState checks that the final state contains each batch of the group c entirely or not at all. It also
// checks that no acknowledged batch that claimed or released a handle (unique name) is lost.
func (j *checker) checkFinalGroup(c *batchGroup, ends map[string]atomicView) {
	for _, region := range j.state.Regions {
		for b := range c.applied(ends[region]) {
			j.appliedBatches[b] = true
		}
	}
	for _, region := range j.state.Regions {
		if f := c.check(ends[region], j.state.SkipHandles); f != nil {
			j.batches.addViolation(fmt.Sprintf("%s holds %s", region, f.text), f.ops...)
			break
		}
	}
	for _, b := range c.batches {
		j.batches.count(b.request)
		if name := b.firstHandleLine(); name != nil && b.request.ok() && !j.appliedBatches[b] && !j.state.SkipHandles && !j.dependsOnLostEntry(name) {
			j.batches.addViolation(fmt.Sprintf("the acknowledged batch %s of %s is lost, though it has names", b.receipt, c.key), b.request)
		}
	}
}

// atomicViews returns the final reads of each region. They form a consistent view because all writers have stopped.
func (s *State) atomicViews() map[string]atomicView {
	all := map[string]atomicView{}
	for i := range s.FinalReads {
		a := &s.FinalReads[i]
		if all[a.Region] == nil {
			all[a.Region] = atomicView{}
		}
		all[a.Region][cellID{a.Class, a.Key, ""}] = &a.body
	}
	return all
}

// appliedBatchesIn returns the batches whose receipt (the unique tag that each batch adds) appears in the snapshot
// shown. It returns nil if the snapshot does not include the tag set with the receipts.
func (c *batchGroup) applied(shown atomicView) map[*multiOp]bool {
	receipts := shown[cellID{workload.Tags, c.key, ""}]
	if receipts == nil {
		return nil
	}
	applied := map[*multiOp]bool{}
	for _, b := range c.batches {
		if slices.Contains(receipts.Tags, b.receipt) {
			applied[b] = true
		}
	}
	return applied
}

// checkAtomicity returns nil if each record in the snapshot shown reflects exactly those batches whose receipt tags are
// in the snapshot. If unowned is true, records that rely on the uniqueness of handles are skipped.
func (c *batchGroup) check(shown atomicView, unowned bool) *mismatch {
	applied := c.applied(shown)
	if applied == nil {
		return nil
	}
	for _, b := range c.batches {
		if applied[b] && b.request.Outcome != measure.OK && !b.request.outcomeUnknown() {
			return &mismatch{text: fmt.Sprintf("the receipt %s of a batch that was refused", b.receipt), ops: []*operation{b.request}}
		}
	}
	for _, at := range c.records {
		s := batchWrites{lines: c.lines[at], applied: applied}
		if shown[at] == nil || unowned && s.dependsOnHandles() {
			continue
		}
		if f := s.check(shown[at]); f != nil {
			f.text = fmt.Sprintf("in %v %s", at, f.text)
			return f
		}
	}
	return nil
}
