package crdt

// JoinRegister merges the registers a and b of two replicas whose version vectors are av and bv. It returns the winning
// write. It also reports the losing write if the vectors prove that the two writes were concurrent.
func JoinRegister(a, b Register, av, bv Vector) (Register, Loss, bool) {
	winner, loser, applied := a, b, av
	if a.Compare(b.Meta) < 0 {
		winner, loser, applied = b, a, bv
	}
	if applied[loser.Origin] >= loser.Seq { // the winner's replica has already applied the losing write, so there is no conflict to report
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

// JoinDots merges two replicas' additions of one tag to an OR-Set (Bieniusa et al., 2012). av and bv are the replicas'
// version vectors. If a replica has applied an addition but no longer stores it, the addition was removed or
// superseded, and JoinDots drops it. All other additions are kept.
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
