package api

import (
	"errors"

	"github.com/pangea-db/pangea/region"
)

// checkKeyResidency returns an error if key is pinned to another region, so that only that region may store it (I11). For a key
// in the URL path, the check runs before the request body is read.
func (a *API) checkKeyResidency(key string) error {
	if prefix, home := a.cfg.Topology().Pins.Find(key); home != "" && home != a.cfg.Region {
		return pinnedElsewhereProblem(prefix, home)
	}
	return nil
}

// checkRecordResidency returns an error if the record's key is pinned to another region. It accepts any record of a data class
// to which pinning does not apply.
func (a *API) checkRecordResidency(ref region.Ref) error {
	if !ref.Class.Pinnable() {
		return nil
	}
	return a.checkKeyResidency(ref.Key)
}

func pinnedElsewhereProblem(prefix, home string) *problem {
	p := problemPinnedElsewhere.withDetail("Send the request to %s, to which keys with the prefix %s are pinned.", home, prefix)
	p.pinnedPrefix, p.homeRegion = prefix, home
	return p
}

// problemForPinError maps the errors about keys that are pinned to one region to error responses. It returns nil for other
// errors.
func problemForPinError(err error) *problem {
	if errors.Is(err, region.ErrPeerAckOnPinnedKey) {
		return problemUnprocessable.withDetail("Leave out X-Ack: no other region may store this key.")
	}
	if p := (*region.PinnedError)(nil); errors.As(err, &p) {
		return pinnedElsewhereProblem(p.Prefix, p.Home)
	}
	return nil
}

// PinsHeader is the /readyz response header with a hash of the data residency rules (pins). When the hash changes,
// routers fetch the rules from /world. Only a hash is sent here because /readyz, unlike /world, needs no credentials.
const PinsHeader = "X-Pins"

func (c *httpCall) setPinsHeader() {
	if digest := c.api.cfg.Topology().Pins.Digest(); digest != "" {
		c.req.Response.Header.Set(PinsHeader, digest)
	}
}

func (c *httpCall) getWorld() error {
	return c.respondJSON(struct {
		region.WorldStatus
		Pins region.Pins `json:"pins,omitempty"`
	}{c.api.WorldStatus(), c.api.cfg.Topology().Pins})
}
