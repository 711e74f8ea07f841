package audit

// ErasureFindings lists the problems found with erasures of personal data. The zero value means none.
type ErasureFindings struct {
	LostID  string   // the ID of an acknowledged erasure request that the regions have wrongly lost
	Overdue string   // why an erasure had not finished by its deadline
	Traces  []string // the places where data of a subject was found after its erasure was done
	Missing []string // acknowledged writes that are missing although they were not to be erased
}

// Check returns a *GuaranteeViolation for the first rule that the observations break, or nil.
func (e ErasureFindings) Check() error {
	switch {
	case e.LostID != "":
		return GuaranteeViolationf("an acknowledged erasure is not lost", "%s", e.LostID)
	case e.Overdue != "":
		return GuaranteeViolationf("each erasure ends", "%s", e.Overdue)
	case len(e.Traces) > 0:
		return GuaranteeViolationf("nothing is left of an erased person (I17)", "%d traces, such as %q", len(e.Traces), e.Traces[:min(len(e.Traces), 6)])
	case len(e.Missing) > 0:
		return GuaranteeViolationf("an erasure deletes nothing else", "%d missing, such as %q", len(e.Missing), e.Missing[:min(len(e.Missing), 6)])
	}
	return nil
}
