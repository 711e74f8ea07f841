package crdt

// JoinRegister merges the registers a and b of two replicas whose version vectors are av and bv, and returns the
// winning write.
//
// It reports the losing write only if the winner's replica has not applied that write, which proves that the two writes
// were concurrent. Otherwise the vectors cannot distinguish a conflict from an ordinary overwrite.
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

// JoinField is like JoinRegister, for registers whose tombstones are garbage-collected. If one replica has applied the
// other's write but no longer stores it, that write was overwritten or deleted, and is dropped.
//
// If both writes are dropped, both lost to a tombstone that has since been collected, and the result is empty. No write
// in flight can revive them, because a tombstone is kept until all concurrent writes have arrived.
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
