package topology

// Witness holds the addresses of the witness, the tie-breaking voter in a world of two regions.
type Witness struct {
	HTTP   string `yaml:"http"`
	NATS   string `yaml:"nats"`
	Listen string `yaml:"listen,omitempty"` // host to bind, if it differs from the advertised addresses
}

// fillWitness assigns default loopback addresses to a witness that has none.
func (t *Topology) fillWitness() {
	if t.Witness == nil {
		return
	}
	if t.Witness.HTTP == "" {
		t.Witness.HTTP = local(8110)
	}
	if t.Witness.NATS == "" {
		t.Witness.NATS = local(4210)
	}
}
