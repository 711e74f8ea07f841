package audit

// Erasure holds observations about one or more erasures. The zero value breaks no rule.
type Erasure struct {
	LostID  string   // the ID of an acknowledged erasure that the regions do not know, though no fault permits its loss
	Overdue string   // what an erasure still waits for at its deadline
	Traces  []string // the places where data of a subject was found after its erasure was done
	Missing []string // the acknowledged writes that no erasure covers and that a region lacks
}

// Check returns a *BrokenPromise for the first rule that the observations break, or nil.
func (e Erasure) Check() error {
	switch {
	case e.LostID != "":
		return BrokenPromisef("an acknowledged erasure is not lost", "%s", e.LostID)
	case e.Overdue != "":
		return BrokenPromisef("each erasure ends", "%s", e.Overdue)
	case len(e.Traces) > 0:
		return BrokenPromisef("nothing is left of an erased person (I17)", "%d traces, such as %q", len(e.Traces), e.Traces[:min(len(e.Traces), 6)])
	case len(e.Missing) > 0:
		return BrokenPromisef("an erasure deletes nothing else", "%d missing, such as %q", len(e.Missing), e.Missing[:min(len(e.Missing), 6)])
	}
	return nil
}
