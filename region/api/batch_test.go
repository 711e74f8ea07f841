package api_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/tests/kit/fakeregion"
	"github.com/pangea-db/pangea/tests/kit/logtest"
)

// A panic while results are streaming closes that connection, and releases the batch slot.
func TestAPI_BatchThatBreaksOff(t *testing.T) {
	m := panicking{fakeregion.New("us")}
	var said logtest.Log
	cfg := api.Config{MaxConcurrentBatches: 1, RequestTimeout: time.Second, Logger: slog.New(slog.NewTextHandler(&said, nil))}
	base := listen(t, build(t, m.Region, cfg, func(p *api.Backends) { p.Writer = m }))
	const good, sick, times = `{"op":"counter.incr","key":"a"}`, `{"op":"counter.incr","key":"sick"}`, 3
	for range times {
		client, body := connect(t, base), strings.Repeat(good+"\n", 1000)+sick
		client.Send(t, fmt.Sprintf("POST /batch HTTP/1.1\r\nContent-Length: %d\r\n%s%s", len(body), end, body))
		resp, err := http.ReadResponse(client.Responses, nil)
		if err != nil {
			t.Fatal(err)
		}
		if responses, err := io.ReadAll(resp.Body); err == nil || bytes.Count(responses, []byte("\n")) != 1000 {
			t.Errorf("got %d lines, %v, want 1000 and a broken connection", bytes.Count(responses, []byte("\n")), err)
		}
		resp, response := ask(t, base, "POST /batch", padded(good))
		want(t, resp, response, 200, "")
	}
	if n := strings.Count(said.String(), "response aborted"); n != times {
		t.Errorf("the log reports it %d times, want %d", n, times)
	}
}

// Fetch cannot read a trailer: the last line says what the trailer does, also if it failed, or
// repeats an older write.
func TestAPI_BatchLastLineHasTheVectorOfAll(t *testing.T) {
	base := serve(t, fakeregion.New("us"))
	const first, second, bad = `{"op":"counter.incr","key":"a","id":"1"}`, `{"op":"counter.incr","key":"a","id":"2"}`, `{}`
	for _, c := range []struct{ body, vectors string }{
		{bad, "[]"},
		{lines(bad, first), "[us=1]"},
		{lines(second, first), "[us=2 us=2]"},
		{lines(second, bad), "[us=2 us=2]"},
		{lines(bad, `{"op":"tags.add","key":"a","tag":"b","id":"3"}`, first, bad), "[us=3 us=3 us=3]"},
		{strings.Repeat(bad+"\n", 1000) + first, "[us=1]"},
	} {
		resp, body := ask(t, base, "POST /batch", c.body, "Idempotency-Key", "a")
		var vectors []string
		for _, found := range regexp.MustCompile(`"version_vector":"([^"]*)"}`).FindAllStringSubmatch(body, -1) {
			vectors = append(vectors, found[1])
		}
		if got := fmt.Sprint(vectors); got != c.vectors {
			t.Errorf("%.200s: got %s, want %s", c.body, got, c.vectors)
		}
		if got := resp.Header.Get("X-Version-Vector"); len(vectors) > 0 && got != vectors[len(vectors)-1] && strings.Count(c.body, "\n") < 1000 {
			t.Errorf("%.200s: got the header %s, want that of the last line, %v", c.body, got, vectors)
		}
		if got := resp.Trailer.Get("X-Version-Vector"); len(vectors) > 0 && got != vectors[len(vectors)-1] {
			t.Errorf("%.200s: got the trailer %s, want that of the last line, %v", c.body, got, vectors)
		}
	}
}

// A vector covers what an earlier line has shown, also of another log.
func TestAPI_BatchVectorsAddUp(t *testing.T) {
	m := fakeregion.New("us")
	base := listen(t, build(t, m, api.Config{}, func(p *api.Backends) { p.Writer = scattered{m} }))
	_, body := ask(t, base, "POST /batch", lines(`{"op":"counter.incr","key":"us"}`, `{"op":"counter.incr","key":"eu"}`))
	if !strings.HasSuffix(body, `"version_vector":"eu=1,us=1"}`+"\n") {
		t.Errorf("got %s", body)
	}
}

// scattered has a log for each key.
type scattered struct{ *fakeregion.Region }

func (scattered) DoAll(_ context.Context, ws []region.Write) ([]region.Result, []error) {
	results := make([]region.Result, len(ws))
	for i, w := range ws {
		results[i] = region.Result{Value: "1", Vector: crdt.Vector{{Region: w.Key, Epoch: 1}: 1}}
	}
	return results, make([]error, len(ws))
}

// A batch gives its place to the next one, whatever comes of it.
func TestAPI_BatchesTakeTurns(t *testing.T) {
	m := panicking{fakeregion.New("us")}
	base := listen(t, build(t, m.Region, api.Config{MaxConcurrentBatches: 1, RequestTimeout: time.Second}, func(p *api.Backends) { p.Writer = m }))
	const good, sick = `{"op":"counter.incr","key":"a"}`, `{"op":"counter.incr","key":"sick"}`
	for _, c := range []struct {
		body, problem string
		status        int
	}{{"", "malformed", 400}, {good, "", 200}, {sick, "unknown-outcome", 504}, {strings.Repeat(good+"\n", 3000), "", 200}, {good, "", 200}} {
		resp, body := ask(t, base, "POST /batch", padded(c.body))
		want(t, resp, body, c.status, c.problem)
	}
}

// A batch that finds no slot in time is asked to retry: nothing is wrong with the
// database. A small batch needs no slot.
func TestAPI_TooManyBatches(t *testing.T) {
	m := standing{fakeregion.New("us"), make(chan struct{}), make(chan struct{})}
	base := listen(t, build(t, m.Region, api.Config{MaxConcurrentBatches: 1, RequestTimeout: time.Second}, func(p *api.Backends) { p.Writer = m }))
	const good = `{"op":"counter.incr","key":"a"}`
	ended := make(chan error)
	go func() {
		_, _, err := try(t.Context(), base, "POST /batch", padded(good))
		ended <- err
	}()
	<-m.begun
	resp, body := ask(t, base, "POST /batch", padded(good))
	want(t, resp, body, 503, "busy")
	go func() {
		<-m.begun
		close(m.finish)
	}()
	resp, body = ask(t, base, "POST /batch", good)
	want(t, resp, body, 200, "")
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

// A client that sends a batch slowly, or does not read the results, does not block other batches.
func TestAPI_SlowBatchesHoldNoPlace(t *testing.T) {
	base := listen(t, build(t, fakeregion.New("us"), api.Config{MaxConcurrentBatches: 1, RequestTimeout: time.Second}, func(*api.Backends) {}))
	connect(t, base).Send(t, "POST /batch HTTP/1.1\r\nContent-Length: 100\r\n"+end+"{")
	body := strings.Repeat("{}\n", maxLines)
	reader := connect(t, base)
	reader.Send(t, fmt.Sprintf("POST /batch HTTP/1.1\r\nContent-Length: %d\r\n%s%s", len(body), end, body))
	if _, err := reader.Responses.Peek(1); err != nil { // and nothing more of 20 MB
		t.Fatal(err)
	}
	resp, response := ask(t, base, "POST /batch", padded(`{"op":"counter.incr","key":"a"}`))
	want(t, resp, response, 200, "")
}

// padded lengthens a batch, so that it needs a slot.
func padded(batch string) string { return batch + strings.Repeat(" ", 5000) }

const maxLines = 100_000 // of a batch

// standing takes one batch, and has it wait for finish.
type standing struct {
	*fakeregion.Region
	begun, finish chan struct{}
}

func (s standing) DoAll(ctx context.Context, ws []region.Write) ([]region.Result, []error) {
	s.begun <- struct{}{}
	<-s.finish
	return s.Region.DoAll(ctx, ws)
}
