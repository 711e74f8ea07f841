package meter

import (
	"context"
	"fmt"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region"
)

// AwaitReplication waits until every region has applied all entries that any region had applied at the call, and returns how long
// that took. On timeout, the error names a region that is behind.
func AwaitReplication(ctx context.Context, regions map[string]*client.Client) (time.Duration, error) {
	var (
		heads   crdt.Vector // version vector that all regions must reach; set by the first poll to which all respond
		missing error
		start   = time.Now()
	)
	err := poll.Until(ctx, 10*time.Millisecond, func() (bool, error) {
		missing = checkCaughtUp(regions, &heads)
		return missing == nil, nil
	})
	if err != nil {
		err = fmt.Errorf("not drained after %v: %w: %w", time.Since(start).Round(time.Second), missing, err)
	}
	return time.Since(start), err
}

// checkCaughtUp returns an error if a region is unreachable or has not applied *target. If *target is nil, it is first
// set to the element-wise maximum of all regions' version vectors.
func checkCaughtUp(regions map[string]*client.Client, target *crdt.Vector) error {
	all, vectors := crdt.Vector{}, map[string]crdt.Vector{}
	for name, c := range regions {
		vector, err := AppliedVector(c)
		if err != nil {
			return fmt.Errorf("ask %s: %w", name, err)
		}
		vectors[name] = vector
		all.Join(vector)
	}
	if *target == nil {
		*target = all
	}
	for name, vector := range vectors {
		if !vector.Covers(*target) {
			return fmt.Errorf("%s has %s of %s", name, vector, *target)
		}
	}
	return nil
}

// AppliedVector returns the version vector that the region behind c has applied.
func AppliedVector(c *client.Client) (crdt.Vector, error) {
	var s region.Status
	if err := c.Get("/status", &s); err != nil {
		return nil, err
	}
	return crdt.ParseVector(s.Vector)
}

// StoredVector returns the version vector that the region behind c has stored, including entries that it has not applied yet.
func StoredVector(c *client.Client) (crdt.Vector, error) {
	var s region.Status
	if err := c.Get("/status", &s); err != nil {
		return nil, err
	}
	return crdt.ParseVector(s.StoredVector)
}

// FilterByRegion returns the components of the version vector v that belong to the given region's own logs (one per
// epoch).
func FilterByRegion(v crdt.Vector, region string) crdt.Vector {
	logs := crdt.Vector{}
	for log, seq := range v {
		if log.Region == region {
			logs[log] = seq
		}
	}
	return logs
}
