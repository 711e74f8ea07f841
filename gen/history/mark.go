package history

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/region"
)

// runMarker is a record stored in the regions that holds the ID of a recorded run. It lets the checker confirm that a
// history belongs to this deployment.
type runMarker struct {
	RunID string `json:"run"`
}

func runMarkerKey(prefix string) string { return prefix + "history" }

// WriteRunMarker stores the run's ID in the regions, to mark the key prefix as used. It fails if an earlier recorded
// run used the prefix, because the checker could not distinguish the writes of the two runs. Unrecorded runs write no
// marker, so the caller must avoid their prefixes.
func WriteRunMarker(regions client.Group, prefix, run string) error {
	for _, r := range regions {
		found, err := ReadRunMarker(r, prefix)
		if err != nil {
			return err
		}
		if found != "" {
			return fmt.Errorf("the keys %s… were written by a recorded run before: take another -seed or -prefix, or empty the stack with `pangea clean`", prefix)
		}
	}
	body, err := json.Marshal(runMarker{run})
	if err != nil {
		return err
	}
	if err := writeWithPeerAck(regions[0], request.PutProfile(runMarkerKey(prefix), body)); err != nil {
		return err
	}
	return writeOncePerRegion(regions, prefix)
}

// retryTimeout is how long a write is retried after status 503. A starting region may serve reads before it accepts
// writes.
const retryTimeout = 10 * time.Second

// writeWithPeerAck sends a write that a second region must store before it is acknowledged (X-Ack: peer). It retries
// after status 503.
func writeWithPeerAck(r *client.Client, write request.Request) (err error) {
	write.Ack = "peer"
	ctx, cancel := context.WithTimeout(context.Background(), retryTimeout)
	defer cancel()
	_ = poll.Until(ctx, 100*time.Millisecond, func() (bool, error) {
		_, err = r.Call(write)
		var refused *request.Problem
		return !errors.As(err, &refused) || refused.Status != http.StatusServiceUnavailable, nil
	})
	if err != nil {
		return fmt.Errorf("mark the stack at %s, with X-Ack: peer: %w: look with `pangea chaos status`", r.Name, err)
	}
	return nil
}

// writeOncePerRegion sends one write to every region, so that every region's ledger (write statistics) is non-empty. The
// checker can then detect a region that later loses its ledger.
func writeOncePerRegion(regions client.Group, prefix string) error {
	for _, r := range regions {
		if err := writeWithPeerAck(r, request.AddToCounter(runMarkerKey(prefix), 1)); err != nil {
			return err
		}
	}
	return nil
}

// ReadRunMarker returns the ID of the recorded run that used the key prefix, as stored in the given region. It returns
// "" if there is none.
func ReadRunMarker(r *client.Client, prefix string) (run string, err error) {
	response, err := r.Call(request.Read("profile", runMarkerKey(prefix)))
	if errors.Is(err, request.Reason("absent")) {
		return "", nil
	}
	if err != nil {
		return "", fmt.Errorf("read the mark of a run from %s: %w: look with `pangea status`", r.Name, err)
	}
	var found runMarker
	if err := json.Unmarshal(response.Value, &found); err != nil || found.RunID == "" {
		return "", fmt.Errorf("read the mark of a run: %s shows %s", r.Name, response.Value)
	}
	return found.RunID, nil
}

// ReadLedger fetches a region's ledger: the counts of its writes and of what became of them (I9).
func ReadLedger(r *client.Client) ([]region.LedgerRow, error) {
	var ledger struct{ Ledger []region.LedgerRow }
	if err := r.Get("/ledger", &ledger); err != nil {
		return nil, fmt.Errorf("read the ledger of %s: %w", r.Name, err)
	}
	return ledger.Ledger, nil
}
