package api

import (
	"errors"

	"github.com/pangea-db/pangea/region"
)

// stays answers for a key that stays in another region (I11): this one does not even read the body.
func (a *API) stays(key string) error {
	if prefix, home := a.cfg.Topology().Pins.Find(key); home != "" && home != a.cfg.Region {
		return pinnedTo(prefix, home)
	}
	return nil
}

// refStays is stays for a record of any class.
func (a *API) refStays(ref region.Ref) error {
	if !ref.Class.Pinnable() {
		return nil
	}
	return a.stays(ref.Key)
}

func pinnedTo(prefix, home string) *problem {
	p := pinned.because("Send the request to %s, where keys with the prefix %s stay.", home, prefix)
	p.prefix, p.home = prefix, home
	return p
}

// pinProblem is the answer to a write that belongs to another region, or that no peer can store; nil if err is another one.
func pinProblem(err error) *problem {
	if errors.Is(err, region.ErrKept) {
		return impossible.because("Leave out X-Ack: no other region may store this key.")
	}
	if p := (*region.Pinned)(nil); errors.As(err, &p) {
		return pinnedTo(p.Prefix, p.Home)
	}
	return nil
}

// PinsHeader has the region.Pins.Digest in a response of /readyz. If it changes, routers read the pins from /world, which needs credentials.
const PinsHeader = "X-Pins"

func (c *call) tellPins() {
	if digest := c.api.cfg.Topology().Pins.Digest(); digest != "" {
		c.req.Response.Header.Set(PinsHeader, digest)
	}
}

func (c *call) getWorld() error {
	return c.encode(struct {
		region.WorldStatus
		Pins region.Pins `json:"pins,omitempty"`
	}{c.api.World(), c.api.cfg.Topology().Pins})
}
