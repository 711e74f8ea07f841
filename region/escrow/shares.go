package escrow

import (
	"cmp"
	"context"
	"iter"
	"math"
	"slices"

	"github.com/pangea-db/pangea/crdt"
)

// shares are the pieces of a stock that a region has, and that it can ask for.
type shares struct {
	stock crdt.Stock
	own   share
	near  []share // of the regions in reach that have pieces, the largest first
	all   int64   // pieces of both
}

type share struct {
	till   crdt.Origin
	pieces int64
	sold   int64 // lately; set by demand.weigh
}

// look returns no shares if the stock cannot be read: the commit then fails for the same reason. It has none of others
// until the own log is proven, as the commit may open another till.
func (r *Rights) look(ctx context.Context, key string) shares {
	stock, _ := r.Reader.Stock(ctx, key)
	tills, pieces := r.Positions.Tills(), stock.Pieces()
	s := shares{stock: stock, own: share{till: tills.Own, pieces: pieces[tills.Own]}, all: pieces[tills.Own]}
	for _, peer := range tills.Peers {
		if n := pieces[peer.Name]; peer.Near && tills.Proven && n > 0 {
			s.near, s.all = append(s.near, share{till: peer.Name, pieces: n}), s.all+n
		}
	}
	slices.SortStableFunc(s.near, func(a, b share) int { return cmp.Compare(b.pieces, a.pieces) })
	return s
}

// lacks reports whether the till has too few pieces for a take, and the regions in reach have the rest.
func (s shares) lacks(want int64) bool { return s.own.pieces < want && want <= s.all }

// donors yields the regions to ask for pieces that are lacking, each with its part of them, which is in proportion to its share.
// It asks as few as can keep half of their shares, or else all.
func donors(lacking int64, near []share) iter.Seq2[share, int64] {
	var n int
	var halves, all int64
	for ; halves < lacking && n < len(near); n++ {
		halves, all = halves+max(1, near[n].pieces/2), all+near[n].pieces
	}
	return func(yield func(share, int64) bool) {
		for _, d := range near[:n] {
			if !yield(d, int64(math.Ceil(float64(d.pieces)*min(1, float64(lacking)/float64(all))))) {
				return
			}
		}
	}
}

// A few sales say little about the next ones. So each till counts as having sold assumedTakes more than it has, each of the size of the present take.
const assumedTakes = 8

// outlasts reports whether a share will clearly last longer than the own one: by an eighth if both tills sell much, and four times as
// long if they sell little. That margin keeps rights from moving to and fro.
func (d share) outlasts(own share, take int64) bool {
	assumed := assumedTakes * float64(take)
	return d.pieces > 1 && float64(d.pieces)*(float64(own.sold)+assumed) > float64(own.pieces)*(float64(d.sold)*9/8+4*assumed)
}

// surplus is how many pieces d has to give so that both shares last equally long; at least 1.
func (d share) surplus(own share, take int64) int64 {
	assumed := assumedTakes * float64(take)
	part := (float64(own.sold) + assumed) / (float64(own.sold+d.sold) + 2*assumed)
	return max(1, int64(math.Round(part*float64(own.pieces+d.pieces)))-own.pieces)
}
