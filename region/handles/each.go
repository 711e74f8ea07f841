package handles

import (
	"cmp"
	"context"
	"maps"
	"net/http"
	"slices"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/internal/parallel"
	"github.com/pangea-db/pangea/region"
)

// independentLine is a claim or release in a batch that is not atomic, with the outcome of its latest attempt.
type independentLine struct {
	*region.Write
	requestedName string
	previous      *independentLine // the last earlier line for the same name, or nil
	round         int              // the number of earlier lines for the same name
	result        region.Result
	err           error
}

// ClaimOrReleaseEach executes independent claims and releases at their owners, each as a single request would. It sets
// each Key to the name's stored spelling. header has the client's ForwardedHeaders.
//
// Writes for different names run together, and those for one name in consecutive rounds. A write is refused without
// effect if it could overtake an earlier one, or if its round has not begun after twice Config.OwnerTimeout.
func (h *Handles) ClaimOrReleaseEach(ctx context.Context, writes []region.Write, header http.Header, peers AckOptions) ([]region.Result, []error) {
	lines, rounds, latest := make([]independentLine, len(writes)), map[int][]*independentLine{}, map[string]*independentLine{}
	for i := range writes {
		l, name := &lines[i], region.NormalizeHandleName(writes[i].Key)
		*l = independentLine{Write: &writes[i], requestedName: writes[i].Key, previous: latest[name], err: region.ErrHandleContended}
		if l.previous != nil {
			l.round = l.previous.round + 1
		}
		latest[name], rounds[l.round] = l, append(rounds[l.round], l)
	}
	for n, start := 0, time.Now(); n < len(rounds) && time.Since(start) < 2*h.cfg.OwnerTimeout; n++ {
		for pending := slices.DeleteFunc(rounds[n], (*independentLine).couldOvertake); len(pending) > 0; {
			h.attemptAtOwners(ctx, pending, header, peers)
			pending = slices.DeleteFunc(pending, func(l *independentLine) bool { return !isRetryable(l.err) })
			if len(pending) > 0 && !h.WaitToRetry(ctx, pending[0].err, start) {
				break
			}
		}
	}
	return h.collectResults(ctx, lines)
}

// couldOvertake reports whether the previous write for the name may still take effect, or is to be retried by the client.
func (l *independentLine) couldOvertake() bool {
	return l.previous != nil && !slices.Contains([]error{nil, region.ErrErased, region.ErrIdempotencyKeyReused, region.ErrRejected}, l.previous.err)
}

// attemptAtOwners makes one attempt for each of the lines, which have different names.
func (h *Handles) attemptAtOwners(ctx context.Context, lines []*independentLine, header http.Header, peers AckOptions) {
	byOwner := map[string][]*independentLine{}
	for _, l := range lines {
		name, err := h.StoredSpelling(ctx, l.requestedName)
		if cmp.Or(err, ctx.Err()) != nil {
			l.err = region.ErrUnavailable
			continue
		}
		owner := h.Owner(name)
		l.Key, byOwner[owner] = name, append(byOwner[owner], l)
	}
	var groups [][]*independentLine
	for _, owner := range slices.Sorted(maps.Keys(byOwner)) {
		groups = slices.AppendSeq(groups, slices.Chunk(byOwner[owner], MaxClaims))
	}
	parallel.ForEach(groups, func(_ int, group []*independentLine) {
		claims := make([]Claim, len(group))
		for i, l := range group {
			claims[i] = newClaim(l.Write)
		}
		for i, r := range h.claimAtOwner(ctx, claims, header, peers) {
			group[i].result, group[i].err = r.decode(claims[i].Name)
		}
	})
}

// collectResults returns the outcomes of the lines, normally after this region has applied them.
func (h *Handles) collectResults(ctx context.Context, lines []independentLine) ([]region.Result, []error) {
	results, errs, entries := make([]region.Result, len(lines)), make([]error, len(lines)), crdt.Vector{}
	for i, l := range lines {
		entries.Join(l.result.Position.Vector())
		results[i], errs[i] = l.result, l.err
		results[i].Vector = entries // all results share this map
	}
	h.waitAppliedBriefly(ctx, entries.Clone())
	entries.Join(h.deps.Positions.Vector())
	return results, errs
}
