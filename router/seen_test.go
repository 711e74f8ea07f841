package router

import (
	"testing"

	"pgregory.net/rapid"

	"github.com/pangea-db/pangea/crdt"
)

var us, eu, ap = crdt.Origin{Region: "us", Epoch: 1}, crdt.Origin{Region: "eu", Epoch: 1}, crdt.Origin{Region: "ap", Epoch: 1}

func TestSeen_LateResponseOpensTheDemandAgain(t *testing.T) {
	s := clientSeenVectors{}
	s.record("eu", crdt.Vector{eu: 5}) // clients are at eu
	if got := s.requiredFor("us").String(); got != "eu=5" {
		t.Fatalf("moving to us demands %q, want eu=5", got)
	}
	s.record("us", crdt.Vector{eu: 5, us: 1})
	if got := s.requiredFor("us"); got != nil {
		t.Fatalf("covered, and still demands %v", got)
	}
	s.record("eu", crdt.Vector{eu: 7}) // was under way during the move
	if got := s.requiredFor("us").String(); got != "eu=7" {
		t.Fatalf("after a late response of eu: demands %q, want eu=7", got)
	}
	s.record("us", crdt.Vector{us: 2})
	if got := s.requiredFor("ap").String(); got != "eu=7,us=2" {
		t.Fatalf("a third region must cover %q, want eu=7,us=2", got)
	}
	s.discard("eu")
	if got := s.requiredFor("us"); got != nil {
		t.Fatalf("eu is lost, and %v is demanded", got)
	}
}

// The same vector is taken in again after what it said was discarded, or another region responded.
func TestMemory_TheSameVectorAgain(t *testing.T) {
	m := newSharedState()
	m.recordVector("eu", []byte("eu=5"))
	m.discardVector("eu")
	m.recordVector("eu", []byte("eu=5"))
	if got := m.vectorsSeenByClients.requiredFor("us").String(); got != "eu=5" {
		t.Errorf("us must cover %q, want eu=5", got)
	}
	m.recordVector("us", []byte("eu=5,us=1")) // nothing is open any more
	m.recordVector("eu", []byte("eu=5"))
	if got := m.vectorsSeenByClients.requiredFor("us").String(); got != "eu=5" {
		t.Errorf("us must cover %q after a late response, want eu=5", got)
	}
}

// Over any interleaving of responses in flight, moves and replication between live
// regions, no response shows less than what was delivered before its request was sent.
func TestSeen_NoClientGoesBackInTime(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		type pendingRequest struct {
			region  int
			demand  crdt.Vector
			floor   crdt.Vector // what clients knew when it was sent
			showing crdt.Vector // set once the region has responded
		}
		origins := []crdt.Origin{us, eu, ap}
		applied := []crdt.Vector{{}, {}, {}}
		s, delivered, current := clientSeenVectors{}, crdt.Vector{}, 0
		var pending []*pendingRequest
		t.Repeat(map[string]func(*rapid.T){
			"write": func(t *rapid.T) {
				i := rapid.IntRange(0, 2).Draw(t, "region")
				applied[i][origins[i]]++
			},
			"replicate": func(t *rapid.T) {
				i, j := rapid.IntRange(0, 2).Draw(t, "to"), rapid.IntRange(0, 2).Draw(t, "of")
				applied[i][origins[j]] = max(applied[i][origins[j]], applied[j][origins[j]])
			},
			"move": func(t *rapid.T) { current = rapid.IntRange(0, 2).Draw(t, "to") },
			"send": func(*rapid.T) {
				pending = append(pending, &pendingRequest{region: current, demand: s.requiredFor(origins[current].Region), floor: delivered.Clone()})
			},
			"serve": func(t *rapid.T) {
				if len(pending) == 0 {
					return
				}
				f := rapid.SampledFrom(pending).Draw(t, "request")
				if f.showing == nil && applied[f.region].Covers(f.demand) {
					f.showing = applied[f.region].Clone()
				}
			},
			"deliver": func(t *rapid.T) {
				if len(pending) == 0 {
					return
				}
				f := rapid.SampledFrom(pending).Draw(t, "request")
				if f.showing == nil {
					return
				}
				s.record(origins[f.region].Region, f.showing)
				if !f.showing.Covers(f.floor) {
					t.Fatalf("region %d showed %v to a client that knew %v", f.region, f.showing, f.floor)
				}
				delivered.Join(f.showing)
			},
		})
	})
}
