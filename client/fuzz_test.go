package client_test

import (
	"bufio"
	"context"
	"errors"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/client"
)

// parrot gives one response to every request, and ends the call after some.
type parrot struct {
	response string
	status   int // of the response; 0 if it is no HTTP
	asked    int
	end      func()
}

func (p *parrot) RoundTrip(r *http.Request) (*http.Response, error) {
	if p.asked++; p.asked > 3 {
		p.end()
		return nil, context.Canceled
	}
	resp, err := http.ReadResponse(bufio.NewReader(strings.NewReader(p.response)), r)
	if err == nil {
		p.status = resp.StatusCode
	}
	return resp, err
}

// Whatever a server responds, a call succeeds only after a status of success and with a result for each line, and its session can be continued.
func FuzzResponse(f *testing.F) {
	calls := everyCall()
	for call := range calls {
		const head = "\r\nX-Format: 4\r\nX-Served-By: us\r\nX-Version-Vector: us=2.3\r\nX-Expires: 2030-01-01T00:00:00Z\r\nRetry-After: 2\r\n\r\n"
		f.Add(uint8(call), "200 OK"+head+`{"status":200,"key":"a","value":1,"claimant":"u","items":[{"key":"a"}],"pinned":{"b":"eu"},"version_vector":"eu=1"}`+"\n")
		f.Add(uint8(call), "409 Conflict"+head+`{"type":"/problems/taken","line":1,"claimant":"u","home":"eu","prefix":"a"}`)
		f.Add(uint8(call), "302 Found"+head+`{"value":1}`)
	}
	f.Fuzz(func(t *testing.T, call uint8, response string) {
		synctest.Test(t, func(t *testing.T) { // pauses between attempts take no time
			ctx, end := context.WithCancel(t.Context())
			defer end()
			server := &parrot{response: "HTTP/1.1 " + response, end: end}
			c, err := client.New(client.Config{Addresses: []string{"http://us.invalid", "http://eu.invalid"}, HTTP: &http.Client{Transport: server}})
			if err != nil {
				t.Fatal(err)
			}
			s, _ := c.Session("ap=1")
			if err := calls[int(call)%len(calls)](ctx, s); errors.Is(err, errResults) || err == nil && server.status/100 != 2 {
				t.Errorf("after the status %d: %v", server.status, err)
			}
			if _, err := c.Session(s.Seen()); err != nil || !strings.Contains(s.Seen(), "ap=") {
				t.Errorf("the session has seen %q: %v", s.Seen(), err)
			}
			time.Sleep(time.Minute) // probes end
		})
	})
}

var errResults = errors.New("there is not one result for the one line")

func one[R any](results []R, err error) error {
	if err == nil && len(results) != 1 {
		return errResults
	}
	return err
}

func errorOf[R any](_ R, err error) error { return err }

// everyCall has one call for each way to read a response.
func everyCall() []func(context.Context, *client.Session) error {
	var add, claim client.Batch
	add.Add("a", 1)
	claim.Claim("a", "u")
	return []func(context.Context, *client.Session) error{
		func(ctx context.Context, s *client.Session) error {
			return errorOf(s.Add(ctx, "a", 1, client.Once("k")))
		},
		func(ctx context.Context, s *client.Session) error { return errorOf(s.Tags(ctx, "a")) },
		func(ctx context.Context, s *client.Session) error { return errorOf(s.Claim(ctx, "a", "u")) },
		func(ctx context.Context, s *client.Session) error {
			return errorOf(s.Splice(ctx, "a", client.Edit{Insert: "x"}))
		},
		func(ctx context.Context, s *client.Session) error { return s.Delete(ctx, "tags", "a") },
		func(ctx context.Context, s *client.Session) error { return one(s.Do(ctx, &add)) },
		func(ctx context.Context, s *client.Session) error { return one(s.Atomic(ctx, &claim)) },
		func(ctx context.Context, s *client.Session) error {
			return one(s.Read(ctx, client.Ref{Class: "tags", Key: "a"}))
		},
		func(ctx context.Context, s *client.Session) (err error) {
			for _, err = range s.List(ctx, "tags", client.Range{Prefix: "a"}) {
			}
			return err
		},
	}
}
