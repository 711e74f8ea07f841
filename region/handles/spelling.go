package handles

import (
	"context"

	"github.com/pangea-db/pangea/region"
)

// folds reports whether all regions know that the spellings of a handle are one name.
func (h *Handles) folds() bool { return len(h.parts.Positions.PeersWithout(region.FoldsNames)) == 0 }

// Row returns the name of the row that says who holds a handle (I10). The handle's owner follows from it. It is the folded
// name (region.Fold), unless an older build has stored the handle as its name was written: that row counts until the handle is
// released. If two people hold spellings of one name, each is found by its own.
//
// While a region runs an older build, all regions store names as they are written.
func (h *Handles) Row(ctx context.Context, name string) (string, error) {
	folded := region.Fold(name)
	others := h.parts.Reader.Spellings(folded)
	if folded == name && len(others) == 0 || !h.folds() {
		return name, nil
	}
	for _, row := range append([]string{name, folded}, others...) {
		switch held, err := h.parts.Reader.Handle(ctx, row); {
		case err != nil:
			return "", err
		case held.Claimant != "":
			return row, nil
		}
	}
	return folded, nil
}
