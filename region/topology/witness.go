package topology

import "cmp"

// Witness holds the addresses of the witness, the tie-breaking voter in a deployment of two regions.
type Witness struct {
	HTTP   string `yaml:"http"`
	NATS   string `yaml:"nats"`
	Listen string `yaml:"listen,omitempty"` // host to bind, if it differs from the advertised addresses
}

// fillDefaultWitnessAddresses assigns default loopback addresses to a witness that has none.
func (t *Topology) fillDefaultWitnessAddresses() {
	if w := t.Witness; w != nil {
		w.HTTP = cmp.Or(w.HTTP, loopbackAddress(8110))
		w.NATS = cmp.Or(w.NATS, loopbackAddress(4210))
	}
}
