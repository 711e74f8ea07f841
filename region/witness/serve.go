package witness

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"github.com/pangea-db/pangea/region"
)

// serve serves GET /readyz and GET /world until ctx is cancelled.
func (w *Witness) serve(ctx context.Context) error {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /readyz", func(out http.ResponseWriter, _ *http.Request) { writeJSON(out, map[string]bool{"ready": true}) })
	mux.HandleFunc("GET /world", func(out http.ResponseWriter, _ *http.Request) { writeJSON(out, w.worldStatus()) })
	server := &http.Server{Handler: mux, ReadTimeout: 5 * time.Second, WriteTimeout: 5 * time.Second, IdleTimeout: time.Minute}
	defer context.AfterFunc(ctx, func() { _ = server.Close() })()
	if err := w.trust.Serve(server, w.listener); !errors.Is(err, http.ErrServerClosed) {
		return err
	}
	return nil
}

func writeJSON(out http.ResponseWriter, page any) {
	out.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(out).Encode(page) // fails only if the client has disconnected
}

func (w *Witness) worldStatus() region.WorldStatus {
	world := w.voter.tracker.View().World()
	s := region.WorldStatus{Region: region.Witness, Members: world.Voters(), TopologyDigest: world.Digest, RejectionReason: w.voter.election.WhyUnavailable(), Homes: w.voter.election.HomeRegionStatuses()}
	if a := w.voter.election.Assignment(); a != nil {
		s.OwnersElected, s.AssignmentVersion, s.Members = a.HasLeaders() && !a.NeedsUnanimity, a.Version, a.Members
	}
	s.Problems = append(w.cfg.Reloads.Problems(), w.trust.Problems()...)
	return s
}
