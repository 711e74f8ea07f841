package fakeregion

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/escrow"
)

// Rights returns those of r, to which no peer gives anything.
func (r *Region) Rights() *escrow.Rights {
	unanswered := func(context.Context, string, string, time.Duration, any, any) error {
		return errors.New("the region has no link to its peers")
	}
	return escrow.New(escrow.Parts{Reader: r, Positions: r, Call: unanswered}, nil)
}

// Tills are r's own, and those of Trouble.Sharing.
func (r *Region) Tills() region.Tills {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.tills()
}

func (r *Region) tills() region.Tills {
	t := region.Tills{Own: crdt.Origin{Region: r.self.Region, Epoch: r.self.Epoch + r.frozen}, Proven: true}
	for _, name := range r.trouble.Sharing {
		near := !slices.Contains(r.trouble.Unreachable, name)
		t.Peers = append(t.Peers, region.PeerTill{Name: crdt.Origin{Region: name, Epoch: 1}, Log: 1, Near: near, Proven: true})
	}
	return t
}

// Releaser is the first of the regions that have a till.
func (r *Region) Releaser() string {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Min(append([]string{r.self.Region}, r.trouble.Sharing...))
}

// Freeze opens a new till, and returns the former one.
func (r *Region) Freeze(context.Context) (crdt.Origin, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	former := r.tills().Own
	r.frozen++
	return former, nil
}
