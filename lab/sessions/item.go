// Package sessions checks read-your-writes and causal consistency, by reading in a region that may not have received a
// write yet.
//
//	ryw     a client writes in one region, and reads that in another one at once
//	causal  a client sees a write and makes another one, which reaches a third region first
//
// Each client has its own keys, and connects directly to the regions.
//
// Failure handling: a failed request is counted, but is not treated as a stale read.
package sessions

import (
	"context"
	"errors"
	"strconv"
	"time"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
)

// numberedWrite is one write in a sequence of writes to a key. The writes are numbered from 1.
type numberedWrite struct {
	class  workload.DataClass
	key    string
	number int
}

// payloadOfWrite returns the content of the n-th write to a key, by which a later read can recognise that write.
func payloadOfWrite(n int) workload.WritePayload {
	return workload.WritePayload{UniqueValue: strconv.Itoa(n), PrefsField: "field", Increment: 1}
}

func (i numberedWrite) writeRequest() request.Request {
	_, write := i.class.BuildWrite(i.key, payloadOfWrite(i.number))
	return write
}

func (i numberedWrite) readRequest() request.Request { return request.Read(i.class.String(), i.key) }

// reflectedIn reports whether a read response shows exactly the result of this write and all earlier writes to the key.
func (i numberedWrite) reflectedIn(a request.Response) bool {
	marks := make([]workload.WritePayload, i.number)
	for n := range marks {
		marks[n] = payloadOfWrite(n + 1)
	}
	return i.class.MatchesWrites(a, marks...)
}

// visibleAt reports whether a read in the given region shows the write now.
func (i numberedWrite) visibleAt(at *client.Client) (bool, error) {
	return i.checkResponse(at.Call(i.readRequest()))
}

func (i numberedWrite) checkResponse(a request.Response, err error) (bool, error) {
	if errors.Is(err, request.Reason("absent")) {
		return false, nil
	}
	return err == nil && i.reflectedIn(a), err
}

// The polling interval and the timeout of a wait for a write to become visible.
const pollInterval, visibilityTimeout = 20 * time.Millisecond, 30 * time.Second

// awaitVisible polls until a read in the given region shows the write. It returns false on timeout or error.
func (i numberedWrite) awaitVisible(ctx context.Context, at *client.Client) bool {
	return experiment.PollUntil(ctx, visibilityTimeout, pollInterval, func() (bool, error) { return i.visibleAt(at) }) == nil
}

// send sends the write and reports whether it was acknowledged.
func (i numberedWrite) send(at *client.Client) bool {
	_, err := at.Call(i.writeRequest())
	return err == nil
}
