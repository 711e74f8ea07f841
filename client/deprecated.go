package client

// Deprecated: Use ErrEscrowUnavailable.
const ErrRightsAway = ErrEscrowUnavailable

// Deprecated: Use Session.Reset.
func (s *Session) Forget() { s.Reset() }
