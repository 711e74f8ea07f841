package audit

import (
	"fmt"
	"slices"

	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
)

// batchGroup is the set of atomic batches that add their receipts (unique tags) to the same key. No other operation
// writes the records of a group, except for its handles.
type circle struct {
	key     string
	batches []*joint
	places  []place // the records that the batches write
	lines   map[place][]*operation
}

// atomicView holds the records that one region returned from a single point in time.
type instant map[place]*answer

func newCircles(batches []*joint) (all []*circle) {
	byKey := map[string]*circle{}
	for _, b := range batches {
		c := byKey[b.whole.Key]
		if c == nil {
			c = &circle{key: b.whole.Key, lines: map[place][]*operation{}}
			all, byKey[c.key] = append(all, c), c
		}
		c.batches = append(c.batches, b)
		for _, o := range b.lines {
			if c.lines[o.place()] == nil {
				c.places = append(c.places, o.place())
			}
			c.lines[o.place()] = append(c.lines[o.place()], o)
		}
	}
	return all
}

// checkBatches checks atomicity: a read that shows the receipt of a batch must show all of the batch's writes, and any
// other read none of them. It also records which batches are part of the final state.
func (j *judgement) judgeBatches() {
	looks, ends := map[string][]*joint{}, j.state.instants()
	for _, look := range j.joints(workload.Read) {
		looks[look.whole.Key] = append(looks[look.whole.Key], look)
	}
	j.stands = map[*joint]bool{}
	for _, c := range newCircles(j.joints(workload.Batch)) {
		for _, look := range looks[c.key] {
			j.judgeLook(c, look)
		}
		j.judgeLeft(c, ends)
	}
	for _, name := range j.state.Reserved {
		j.batches.violate(fmt.Sprintf("handle %s is still reserved, though all regions serve", name))
	}
}

// checkGroupRead checks one atomic read of the records of batch group c.
func (j *judgement) judgeLook(c *circle, look *joint) {
	shown := instant{}
	for _, o := range look.lines {
		if o.ok() {
			shown[o.place()] = &o.got
		}
	}
	if f := c.judge(shown, j.state.Unowned); f != nil {
		j.batches.violate(fmt.Sprintf("%s shows at one moment %s", look.whole.By, f.text), append([]*operation{look.whole}, f.proof...)...)
	}
}

// checkFinalGroup checks the final state of batch group c, and that no acknowledged batch with handles is lost.
func (j *judgement) judgeLeft(c *circle, ends map[string]instant) {
	for _, region := range j.state.Regions {
		for b := range c.applied(ends[region]) {
			j.stands[b] = true
		}
	}
	for _, region := range j.state.Regions {
		if f := c.judge(ends[region], j.state.Unowned); f != nil {
			j.batches.violate(fmt.Sprintf("%s holds %s", region, f.text), f.proof...)
			break
		}
	}
	for _, b := range c.batches {
		j.batches.count(b.whole)
		if name := b.name(); name != nil && b.whole.ok() && !j.stands[b] && !j.state.Unowned && !j.alone(name) {
			j.batches.violate(fmt.Sprintf("the acknowledged batch %s of %s is lost, though it has names", b.receipt, c.key), b.whole)
		}
	}
}

// atomicViews returns the final reads of each region. They form a consistent view because all writers have stopped.
func (s *State) instants() map[string]instant {
	all := map[string]instant{}
	for i := range s.Answers {
		a := &s.Answers[i]
		if all[a.Region] == nil {
			all[a.Region] = instant{}
		}
		all[a.Region][place{a.Class, a.Key, ""}] = &a.got
	}
	return all
}

// applied returns the batches whose receipts are shown; nil if the receipts were not read.
func (c *circle) applied(shown instant) map[*joint]bool {
	receipts := shown[place{workload.Tags, c.key, ""}]
	if receipts == nil {
		return nil
	}
	applied := map[*joint]bool{}
	for _, b := range c.batches {
		if slices.Contains(receipts.Tags, b.receipt) {
			applied[b] = true
		}
	}
	return applied
}

// check returns nil if each record in shown reflects exactly the batches whose receipts are in shown. The parameter
// unowned is State.SkipHandles.
func (c *circle) judge(shown instant, unowned bool) *fault {
	applied := c.applied(shown)
	if applied == nil {
		return nil
	}
	for _, b := range c.batches {
		if applied[b] && b.whole.Outcome != measure.OK && !b.whole.open() {
			return &fault{text: fmt.Sprintf("the receipt %s of a batch that was refused", b.receipt), proof: []*operation{b.whole}}
		}
	}
	for _, at := range c.places {
		s := share{lines: c.lines[at], applied: applied}
		if shown[at] == nil || unowned && s.restsOnNames() {
			continue
		}
		if f := s.judge(shown[at]); f != nil {
			f.text = fmt.Sprintf("in %v %s", at, f.text)
			return f
		}
	}
	return nil
}
