package api

import (
	"errors"

	"github.com/pangea-db/pangea/region"
)

// checkPin returns an error if key is pinned to another region, so that only that region may store it (I11). For a key
// in the URL path, the check runs before the request body is read.
func (a *API) checkPin(key string) error {
	if prefix, home := a.cfg.Topology().Pins.Find(key); home != "" && home != a.cfg.Region {
		return pinnedToProblem(prefix, home)
	}
	return nil
}

// checkRefPin returns an error if the record's key is pinned to another region. It accepts any record of a data class
// to which pinning does not apply.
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

// pinProblem maps the errors about keys that are pinned to one region to error responses. It returns nil for other
// errors.
func pinProblem(err error) *problem {
	if errors.Is(err, region.ErrPinnedPeerAck) {
		return problemInvalid.withDetail("Leave out X-Ack: no other region may store this key.")
	}
	if p := (*region.PinnedError)(nil); errors.As(err, &p) {
		return pinnedToProblem(p.Prefix, p.Home)
	}
	return nil
}

// PinsHeader is the /readyz response header with a hash of the data residency rules (pins). When the hash changes,
// routers fetch the rules from /world. Only a hash is sent here because /readyz, unlike /world, needs no credentials.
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
