package topology

// ConsistencyGuards are switches for the mechanisms that keep reads consistent. Experiments turn them off to show the resulting
// anomalies.
type ConsistencyGuards struct {
	// CausalWait delays applying an entry until its causal dependencies are applied (I6). Even if it is off, a tag
	// removal waits for the additions that it removes, or regions would diverge (I7). Defaults to true.
	CausalWait *bool `yaml:"causal_wait,omitempty"`
	// Readiness makes a restarted region catch up before it serves clients (I13). Defaults to true.
	Readiness *bool `yaml:"readiness,omitempty"`
}

// CausalWaitOff reports whether causal delivery (I6) is disabled.
func (g ConsistencyGuards) CausalWaitOff() bool { return g.CausalWait != nil && !*g.CausalWait }

// ReadinessOff reports whether a region may serve before it has caught up, in violation of I13.
func (g ConsistencyGuards) ReadinessOff() bool { return g.Readiness != nil && !*g.Readiness }

// Disabled returns the topology.yaml keys of the consistency mechanisms that are switched off.
func (g ConsistencyGuards) Disabled() []string {
	var names []string
	if g.CausalWaitOff() {
		names = append(names, "causal_wait")
	}
	if g.ReadinessOff() {
		names = append(names, "readiness")
	}
	return names
}
