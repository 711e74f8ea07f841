package audit

import (
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
)

// batchGroup is a set of atomic batches that write the same records. Each batch also adds a unique tag, its receipt,
// which shows readers that the batch was applied. No other operation writes these records, except for the handles.
type batchGroup struct {
	receiptsKey    string
	batches        []*atomicRequest
	records        []valueID // the records that the batches write
	writesByRecord map[valueID][]*operation
}

// recordsSnapshot holds the records that one region returned from a single point in time.
type recordsSnapshot map[valueID]*responseBody

func newBatchGroups(batches []*atomicRequest) (all []*batchGroup) {
	byKey := map[string]*batchGroup{}
	for _, b := range batches {
		c := byKey[b.request.Key]
		if c == nil {
			c = &batchGroup{receiptsKey: b.request.Key, writesByRecord: map[valueID][]*operation{}}
			all, byKey[c.receiptsKey] = append(all, c), c
		}
		c.batches = append(c.batches, b)
		for _, o := range b.operations {
			if c.writesByRecord[o.recordID()] == nil {
				c.records = append(c.records, o.recordID())
			}
			c.writesByRecord[o.recordID()] = append(c.writesByRecord[o.recordID()], o)
		}
	}
	return all
}

// checkBatches checks that every read shows all of a batch's writes or none. It also records which batches are part of
// the final state.
func (j *checker) checkBatches() {
	looks, ends := map[string][]*atomicRequest{}, j.finalState.snapshotsByRegion()
	for _, look := range j.atomicRequests(workload.Read) {
		looks[look.request.Key] = append(looks[look.request.Key], look)
	}
	j.appliedBatches = map[*atomicRequest]bool{}
	for _, c := range newBatchGroups(j.atomicRequests(workload.Batch)) {
		for _, look := range looks[c.receiptsKey] {
			j.checkAtomicRead(c, look)
		}
		j.checkFinalBatchState(c, ends)
	}
	for _, name := range j.finalState.ReservedHandles {
		j.batchAtomicity.addViolation(fmt.Sprintf("handle %s is still reserved, though all regions serve", name))
	}
}

// checkAtomicRead checks that a multi-record read shows each batch of group c entirely or not at all.
func (j *checker) checkAtomicRead(c *batchGroup, read *atomicRequest) {
	shown := recordsSnapshot{}
	for _, o := range read.operations {
		if o.succeeded() {
			shown[o.recordID()] = &o.responseBody
		}
	}
	if f := c.checkAtomicity(shown, j.finalState.SkipHandleChecks); f != nil {
		j.batchAtomicity.addViolation(fmt.Sprintf("%s shows at one moment %s", read.request.ServedBy, f.text), append([]*operation{read.request}, f.relatedOps...)...)
	}
}

// checkFinalBatchState checks that the final state contains each batch of the group c entirely or not at all. It also
// checks that no acknowledged batch that claimed or released a handle (unique name) is lost.
func (j *checker) checkFinalBatchState(c *batchGroup, finalByRegion map[string]recordsSnapshot) {
	for _, region := range j.finalState.Regions {
		for b := range c.appliedBatchesIn(finalByRegion[region]) {
			j.appliedBatches[b] = true
		}
	}
	for _, region := range j.finalState.Regions {
		if f := c.checkAtomicity(finalByRegion[region], j.finalState.SkipHandleChecks); f != nil {
			j.batchAtomicity.addViolation(fmt.Sprintf("%s holds %s", region, f.text), f.relatedOps...)
			break
		}
	}
	for _, b := range c.batches {
		j.batchAtomicity.countChecked(b.request)
		if name := b.firstHandleOperation(); name != nil && b.request.succeeded() && !j.appliedBatches[b] && !j.finalState.SkipHandleChecks && !j.dependsOnLostEntry(name) {
			j.batchAtomicity.addViolation(fmt.Sprintf("the acknowledged batch %s of %s is lost, though it has names", b.receiptTag, c.receiptsKey), b.request)
		}
	}
}

// snapshotsByRegion returns the final reads of each region. They form a consistent view because all writers have stopped.
func (s *FinalState) snapshotsByRegion() map[string]recordsSnapshot {
	all := map[string]recordsSnapshot{}
	for i := range s.FinalReads {
		a := &s.FinalReads[i]
		if all[a.Region] == nil {
			all[a.Region] = recordsSnapshot{}
		}
		all[a.Region][valueID{a.Class, a.Key, ""}] = &a.body
	}
	return all
}

// appliedBatchesIn returns the batches that snapshot shows as applied, going by the unique tag that each batch adds.
// It returns nil if snapshot does not include the tags.
func (c *batchGroup) appliedBatchesIn(snapshot recordsSnapshot) map[*atomicRequest]bool {
	receipts := snapshot[valueID{workload.Tags, c.receiptsKey, ""}]
	if receipts == nil {
		return nil
	}
	applied := map[*atomicRequest]bool{}
	for _, b := range c.batches {
		if slices.Contains(receipts.Tags, b.receiptTag) {
			applied[b] = true
		}
	}
	return applied
}

// checkAtomicity returns nil if snapshot shows each batch entirely or not at all. If skipHandles is true, it ignores
// the records that rely on handles being unique.
func (c *batchGroup) checkAtomicity(snapshot recordsSnapshot, skipHandles bool) *mismatch {
	applied := c.appliedBatchesIn(snapshot)
	if applied == nil {
		return nil
	}
	for _, b := range c.batches {
		if applied[b] && b.request.Outcome != measure.OK && !b.request.outcomeUnknown() {
			return &mismatch{text: fmt.Sprintf("the receipt %s of a batch that was refused", b.receiptTag), relatedOps: []*operation{b.request}}
		}
	}
	for _, at := range c.records {
		s := batchWrites{writes: c.writesByRecord[at], appliedBatches: applied}
		if snapshot[at] == nil || skipHandles && s.dependsOnHandles() {
			continue
		}
		if f := s.checkResponse(snapshot[at]); f != nil {
			f.text = fmt.Sprintf("in %v %s", at, f.text)
			return f
		}
	}
	return nil
}
