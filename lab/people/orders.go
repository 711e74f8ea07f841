package people

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
	"github.com/pangea-db/pangea/region"
)

// Erasure is a request to erase one person's data, which a region has acknowledged.
type Erasure struct {
	Person                   int
	ID                       string
	RequestedAt              time.Time
	RecordsDeletedAt, DoneAt time.Time // when polling first saw the records deleted, and when it first saw the erasure finished
}

// Erase asks the given region to erase all data of person, with ack as the X-Ack header.
func (p *People) Erase(person int, at *client.Client, ack string) (*Erasure, error) {
	subject, _ := json.Marshal(region.Subject{Prefixes: []string{p.keyPrefix(person)}, Keys: []string{cartKey(p.marker(person, cartKeyItemIndex))}}) // marshalling strings cannot fail
	o := &Erasure{Person: person, RequestedAt: time.Now()}
	var response struct {
		ID string `json:"id"`
	}
	err := requestJSON(at, request.Request{Method: http.MethodPost, Path: "/erasures", Body: subject, Ack: ack}, &response)
	o.ID = response.ID
	return o, err
}

// ErrUnknownErasure is returned by Erasure.Status if the region has not received the erasure.
const ErrUnknownErasure = request.Reason("absent")

// Status asks a region how far the erasure has come.
func (o *Erasure) Status(at *client.Client) (s region.ErasureStatus, err error) {
	err = requestJSON(at, request.Request{Method: http.MethodGet, Path: "/erasures/" + o.ID}, &s)
	return s, err
}

func requestJSON(at *client.Client, r request.Request, into any) error {
	var body bytes.Buffer
	response, err := at.Do(r, &body)
	if err == nil {
		_, err = r.ParseBody(response.Status, body.Bytes())
	}
	if err != nil {
		return err
	}
	return json.Unmarshal(body.Bytes(), into)
}

// ErrErasureOverdue is returned by AwaitErasures if an erasure is not done in time.
var ErrErasureOverdue = errors.New("an erasure is not done")

// pollInterval is the delay between two status requests for an erasure.
const pollInterval = 300 * time.Millisecond

// AwaitErasures polls the regions until all erasures have finished. It calls onDone with the newly erased persons.
func AwaitErasures(ctx context.Context, regions []*client.Client, erasures []*Erasure, timeout time.Duration, onDone func(persons []int) error) error {
	ended := make(chan int, len(erasures))
	both, ctx := errgroup.WithContext(ctx)
	both.Go(func() error {
		defer close(ended)
		return pollUntilDone(ctx, regions, slices.Clone(erasures), timeout, ended)
	})
	both.Go(func() error {
		for first := range ended {
			persons := []int{first}
			for len(ended) > 0 {
				persons = append(persons, <-ended)
			}
			if err := onDone(persons); err != nil {
				return err
			}
		}
		return nil
	})
	return both.Wait()
}

func pollUntilDone(ctx context.Context, regions []*client.Client, pending []*Erasure, timeout time.Duration, erasedPersons chan<- int) error {
	turn, why := 0, ""
	err := experiment.PollUntil(ctx, timeout, pollInterval, func() (bool, error) {
		turn++
		var persons []int
		pending = slices.DeleteFunc(pending, func(o *Erasure) bool {
			if waits := o.pollStatus(regions[turn%len(regions)]); waits != "" {
				why = waits
				return false
			}
			persons = append(persons, o.Person)
			return true
		})
		for _, person := range persons {
			erasedPersons <- person
		}
		return len(pending) == 0, nil
	})
	if err != nil && ctx.Err() == nil {
		return fmt.Errorf("%w after %v: %s", ErrErasureOverdue, timeout, why)
	}
	return err
}

// pollStatus fetches the erasure's status from a region, and records when each stage was first seen. It returns a description
// of what the erasure is waiting for, or "" if it is done.
func (o *Erasure) pollStatus(at *client.Client) string {
	s, err := o.Status(at)
	if s.Stage == "aging" || s.Status == "done" {
		o.RecordsDeletedAt = cmp.Or(o.RecordsDeletedAt, time.Now())
	}
	switch {
	case err != nil:
		return fmt.Sprintf("%s: %v", o.ID, err)
	case s.Status != "done":
		return fmt.Sprintf("%s is %s and waits for %v: %s", o.ID, s.Stage, s.WaitsFor, s.Detail)
	}
	o.DoneAt = time.Now()
	return ""
}
