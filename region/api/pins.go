package api

import (
	"errors"

	"github.com/pangea-db/pangea/region"
)

// checkPin returns a problem if key is pinned to another region (I11). For a key in the path, it runs before the body
// is read.
func (a *API) checkPin(key string) error {
	if prefix, home := a.cfg.Topology().Pins.Find(key); home != "" && home != a.cfg.Region {
		return pinnedToProblem(prefix, home)
	}
	return nil
}

// checkRefPin is like checkPin, but accepts any record of a class that cannot be pinned.
func (a *API) checkRefPin(ref region.Ref) error {
	if !ref.Class.Pinnable() {
		return nil
	}
	return a.checkPin(ref.Key)
}

func pinnedToProblem(prefix, home string) *problem {
	p := problemPinned.withDetail("Send the request to %s, to which keys with the prefix %s are pinned.", home, prefix)
	p.prefix, p.home = prefix, home
	return p
}

// pinProblem maps the errors about pinned keys to problems. It returns nil for other errors.
func pinProblem(err error) *problem {
	if errors.Is(err, region.ErrPinnedPeerAck) {
		return problemInvalid.withDetail("Leave out X-Ack: no other region may store this key.")
	}
	if p := (*region.PinnedError)(nil); errors.As(err, &p) {
		return pinnedToProblem(p.Prefix, p.Home)
	}
	return nil
}

// PinsHeader is the /readyz response header with a hash of the region's pins. When the hash changes, routers fetch the
// pins from /world, which needs credentials.
const PinsHeader = "X-Pins"

func (c *call) setPinsHeader() {
	if digest := c.api.cfg.Topology().Pins.Digest(); digest != "" {
		c.req.Response.Header.Set(PinsHeader, digest)
	}
}

func (c *call) getWorld() error {
	return c.respondJSON(struct {
		region.WorldStatus
		Pins region.Pins `json:"pins,omitempty"`
	}{c.api.World(), c.api.cfg.Topology().Pins})
}
