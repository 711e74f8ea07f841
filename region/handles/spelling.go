package handles

import (
	"context"

	"github.com/pangea-db/pangea/region"
)

// allPeersNormalizeNames reports whether every peer runs a build that treats all spellings of a handle as one name.
func (h *Handles) allPeersNormalizeNames() bool {
	return len(h.deps.Positions.PeersWithoutFeature(region.NormalizesHandleNames)) == 0
}

// StoredSpelling returns the spelling under which a handle is stored, which also determines its owner (I10). Normally this is
// the normalized name (region.NormalizeHandleName).
//
// Older builds stored names without normalizing them. Such a row remains in use until the handle is released. If two
// claimants hold different spellings of one name, each spelling finds its own row.
//
// While a region runs an older build, all regions store names as they are written.
func (h *Handles) StoredSpelling(ctx context.Context, name string) (string, error) {
	folded := region.NormalizeHandleName(name)
	others := h.deps.Reader.UnnormalizedHandleNames(folded)
	if folded == name && len(others) == 0 || !h.allPeersNormalizeNames() {
		return name, nil
	}
	for _, row := range append([]string{name, folded}, others...) {
		switch held, err := h.deps.Reader.Handle(ctx, row); {
		case err != nil:
			return "", err
		case held.Claimant != "":
			return row, nil
		}
	}
	return folded, nil
}
