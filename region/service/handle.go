package service

import (
	"context"
	"time"

	"github.com/pangea-db/pangea/region"
)

// OwnedHandle commits the claim or release w, or reads the handle w.Key if w has no Op. This region must own the handle.
func (r *Request) OwnedHandle(ctx context.Context, w region.Write) (region.Result, error) {
	if err := r.WaitForMinVector(ctx); err != nil {
		return region.Result{}, err
	}
	if w.Op == 0 {
		return r.s.Handles.Get(ctx, w.Key, r.HandleAck())
	}
	return r.s.Handles.ClaimOrRelease(ctx, w, r.HandleAck())
}

// WithHandleName calls serve with the stored Unicode spelling of a name, so that equivalent spellings are routed and
// deduplicated alike. If retry is true, it calls serve again after an error while the handle's owner is changing.
func (r *Request) WithHandleName(ctx context.Context, name string, retry bool, serve func(stored string) error) error {
	for begun := time.Now(); ; {
		stored, err := r.s.Handles.StoredSpelling(ctx, name)
		if err == nil {
			err = serve(stored)
		}
		if err == nil || !retry || !r.s.Handles.WaitToRetry(ctx, err, begun) {
			return err
		}
	}
}
