package conflict

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math/rand/v2"

	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/internal/request"
)

// WritePair is two conflicting writes to one key, sent to different regions. Writes[0] is the earlier write.
type WritePair struct {
	Key    string              `json:"key"`
	Writes [2]ConflictingWrite `json:"sides"`
}

// ConflictingWrite describes one of two conflicting writes, in a form that can be applied to any data class.
type ConflictingWrite struct {
	RegionIndex int    `json:"region"` // index into Config.Regions
	UniqueValue string `json:"token"`  // the string to write: a profile value, tag, field value or inserted text, depending on the data class
	Increment   int64  `json:"by"`     // 1 to 9 for the first write and 10 to 90 for the second, so a counter's value shows which survived
}

// PairAt returns the i-th pair of conflicting writes. The result depends only on i, the random seed, the key prefix and
// the writing regions.
func (c *Runner) PairAt(i int) WritePair {
	var seed [32]byte
	binary.LittleEndian.PutUint64(seed[:], c.cfg.Seed)
	binary.LittleEndian.PutUint64(seed[8:], uint64(i))
	r := rand.New(rand.NewChaCha8(seed))
	first := r.IntN(len(c.writerRegionIndexes))
	second := (first + 1 + r.IntN(len(c.writerRegionIndexes)-1)) % len(c.writerRegionIndexes)
	by := [2]int64{1 + r.Int64N(9), 10 * (1 + r.Int64N(9))}
	p := WritePair{Key: fmt.Sprintf("%s%d", c.cfg.KeyPrefix, i)}
	for side, writer := range [2]int{first, second} {
		region := c.writerRegionIndexes[writer]
		p.Writes[side] = ConflictingWrite{RegionIndex: region, UniqueValue: fmt.Sprintf("%s-%d", c.cfg.Regions[region].Name, i), Increment: by[side]}
	}
	return p
}

// writePayload returns the payload of the pair's first (side 0) or second (side 1) write.
func (p *WritePair) writePayload(side int) workload.WritePayload {
	s := p.Writes[side]
	return workload.WritePayload{UniqueValue: s.UniqueValue, Increment: s.Increment, PrefsField: [2]string{"first", "second"}[side]}
}

// observedValue is the value that one region returned for a key after two conflicting writes.
type observedValue struct {
	WriteSurvived [2]bool // whether each of the two writes is visible
	Text          string  // the value in human-readable form
}

// findSurvivingWrites determines which of the pair's two writes are visible in the response body of a read. It fails if no
// combination of the writes explains the value.
func (p *WritePair) findSurvivingWrites(class workload.DataClass, body []byte) (observedValue, error) {
	var a request.Response
	if len(body) > 0 { // an empty body means that the key is absent
		if err := json.Unmarshal(body, &a); err != nil {
			return observedValue{}, fmt.Errorf("decode %s: %w", body, err)
		}
	}
	c, first, second := observedValue{Text: a.Content()}, p.writePayload(0), p.writePayload(1)
	switch {
	case class.MatchesWrites(a):
	case class.MatchesWrites(a, first):
		c.WriteSurvived[0] = true
	case class.MatchesWrites(a, second):
		c.WriteSurvived[1] = true
	case class.MatchesWrites(a, first, second), class.MatchesWrites(a, second, first):
		c.WriteSurvived = [2]bool{true, true}
	default:
		_, one := class.BuildWrite(p.Key, first)
		_, two := class.BuildWrite(p.Key, second)
		return c, fmt.Errorf("%s and %s were written, and %s is there", one.Body, two.Body, c.Text)
	}
	return c, nil
}

// preservesBothWrites reports whether the data class merges two concurrent writes without losing either.
func preservesBothWrites(class workload.DataClass) bool { return class != workload.Profile }
