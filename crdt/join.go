package crdt

// JoinRegister merges the registers a and b of two states whose version vectors are av and bv. It reports a loss only
// if the two writes were certainly concurrent, that is, if the winner's state has not applied the loser. That state is
// causally closed, so the winning write cannot have seen the loser either. In all other cases only the logs could show
// why the loser was dropped.
func JoinRegister(a, b Register, av, bv Vector) (Register, Loss, bool) {
	winner, loser, applied := a, b, av
	if a.Compare(b.Meta) < 0 {
		winner, loser, applied = b, a, bv
	}
	if applied[loser.Origin] >= loser.Seq { // also true if loser is empty or equals winner
		return winner, Loss{}, false
	}
	return winner, Loss{Loser: loser, Winner: winner, Verdict: Concurrent}, true
}

// JoinField is like JoinRegister, for classes whose tombstones are garbage-collected. A write is dropped if the other
// state has applied it but no longer stores it. If that is true of both writes, both lost to a tombstone that has since
// been collected, and the result is empty. No write in flight can revive them, because the tombstone would otherwise
// still exist.
func JoinField(a, b Register, av, bv Vector) (Register, Loss, bool) {
	goneA, goneB := bv[a.Origin] >= a.Seq, av[b.Origin] >= b.Seq
	switch {
	case a == b:
		return a, Loss{}, false
	case goneA && goneB:
		return Register{}, Loss{}, false
	case goneA:
		return b, Loss{}, false
	case goneB:
		return a, Loss{}, false
	}
	return JoinRegister(a, b, av, bv)
}

// JoinDots merges the dots a and b of one tag from two states whose version vectors are av and bv. A dot that only one
// state stores survives if the other state has not applied its add; otherwise the other state has removed the dot. This
// is the join of Bieniusa et al. (2012), with the vector as the causal context of Almeida et al. (Delta State
// Replicated Data Types, 2018). Of two dots from one origin the later survives, because the state that stores it has
// applied the earlier one too.
func JoinDots(a, b Dots, av, bv Vector) Dots {
	var joined Dots
	for _, d := range a {
		if b.contains(d) || bv[d.Origin] < d.Seq {
			joined = append(joined, d)
		}
	}
	for _, d := range b {
		if !a.contains(d) && av[d.Origin] < d.Seq {
			joined = append(joined, d)
		}
	}
	return joined
}
