// Package sessions has clients read what they wrote, or what others did because of it, in a region that
// may not have heard of it yet.
//
//	ryw     a client writes in one region, and reads that in another one at once
//	causal  a client sees a write and makes another one, which reaches a third region first
//
// Clients have keys of their own, and ask regions directly.
//
// Failure handling: a request that fails is counted, and says nothing else.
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

// item is write n, from 1 on, to a key.
type item struct {
	class workload.Class
	key   string
	n     int
}

// mark is what write n leaves.
func mark(n int) workload.Mark { return workload.Mark{Token: strconv.Itoa(n), Field: "field", By: 1} }

func (i item) write() request.Request {
	_, write := i.class.Write(i.key, mark(i.n))
	return write
}

func (i item) read() request.Request { return request.Read(i.class.String(), i.key) }

// in reports whether an answer shows what the writes up to the item leave.
func (i item) in(a request.Answer) bool {
	marks := make([]workload.Mark, i.n)
	for n := range marks {
		marks[n] = mark(n + 1)
	}
	return i.class.Holds(a, marks...)
}

// shown reports whether a region shows the item now.
func (i item) shown(at *client.Client) (bool, error) { return i.answered(at.Ask(i.read())) }

func (i item) answered(a request.Answer, err error) (bool, error) {
	if errors.Is(err, request.Reason("absent")) {
		return false, nil
	}
	return err == nil && i.in(a), err
}

// look is the time between two reads of what is waited for, and within the bound of that.
const look, within = 20 * time.Millisecond, 30 * time.Second

// arrives waits until a region shows the item, and reports whether it did.
func (i item) arrives(ctx context.Context, at *client.Client) bool {
	return experiment.Until(ctx, within, look, func() (bool, error) { return i.shown(at) }) == nil
}

// put reports whether the write was acknowledged.
func (i item) put(at *client.Client) bool {
	_, err := at.Ask(i.write())
	return err == nil
}
