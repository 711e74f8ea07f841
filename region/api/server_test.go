package api_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/tests/kit/fakeregion"
	"github.com/pangea-db/pangea/tests/kit/idletest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// A client that never finishes its request is cut off, and harms nobody meanwhile.
func TestServer_SlowClients(t *testing.T) {
	for name, start := range map[string]string{
		"headers": "POST /counter/a/incr HTTP/1.1\r\nHost: a\r\nX-",
		"body":    "POST /counter/a/incr HTTP/1.1\r\nHost: a\r\nContent-Length: 8\r\n\r\n{",
		"batch":   "POST /batch HTTP/1.1\r\nHost: a\r\nContent-Length: 8000000\r\n\r\n{}\n",
		"nothing": "",
	} {
		t.Run(name, func(t *testing.T) {
			base, address := serveWithShortTimeouts(t)
			slow, err := net.Dial("tcp", address)
			if err != nil {
				t.Fatal(err)
			}
			defer slow.Close()
			if _, err := io.WriteString(slow, start); err != nil {
				t.Fatal(err)
			}
			resp, body := ask(t, base, "POST /counter/a/incr", "")
			want(t, resp, body, 200, "")
			if err := slow.SetReadDeadline(time.Now().Add(10 * time.Second)); err != nil {
				t.Fatal(err)
			}
			response, err := io.ReadAll(slow)
			if refused := strings.HasPrefix(string(response), "HTTP/1.1 408 "); err != nil || refused != (start != "") || !refused && len(response) > 0 {
				t.Errorf("got %q, %v, want a refusal, if anything was sent, and the end of the connection", response, err)
			}
			_, body = ask(t, base, "GET /counter/a", "")
			if !strings.Contains(body, `"value":1`) {
				t.Errorf("got %s, want only the other client's write", body)
			}
		})
	}
}

// Who goes on sending is served, however long all of it takes; a few bytes now and then are not enough.
func TestServer_SteadySenders(t *testing.T) {
	cfg := api.Config{BodyTimeout: 500 * time.Millisecond, RequestTimeout: time.Millisecond}
	m := fakeregion.New("us")
	base := listen(t, build(t, m, cfg, func(p *api.Backends) { p.Writer = punctual{m} }))
	for part, status := range map[int]int{100: 200, 1: 408} {
		t.Run(fmt.Sprint(part), func(t *testing.T) {
			t.Parallel()
			client, value := connect(t, base), `"`+strings.Repeat("a", 60*part)+`"`
			client.Send(t, fmt.Sprintf("PUT /profile/a HTTP/1.1\r\nPrefer: wait=0\r\nContent-Length: %d\r\n%s", len(value), end))
			for sent := range slices.Chunk([]byte(value), part) {
				time.Sleep(25 * time.Millisecond)
				if _, err := client.Write(sent); err != nil {
					break // refused
				}
			}
			if resp, body := client.ReadResponse(t, "PUT"); resp.StatusCode != status {
				t.Errorf("got %d %s, want %d", resp.StatusCode, body, status)
			}
		})
	}
}

// punctual makes no write whose time is over.
type punctual struct{ *fakeregion.Region }

func (p punctual) Do(ctx context.Context, w region.Write) (region.Result, error) {
	if ctx.Err() != nil {
		return region.Result{}, region.ErrUnavailable
	}
	return p.Region.Do(ctx, w)
}

// Who goes on reading gets the whole of a large response.
func TestServer_SteadyReader(t *testing.T) {
	tier.Full(t)
	base := listen(t, build(t, fakeregion.New("us"), api.Config{WriteTimeout: 2 * time.Second}, func(*api.Backends) {}))
	const fields, length = 50, 60_000
	for i := range fields {
		resp, body := ask(t, base, "PATCH /prefs/a", fmt.Sprintf(`{"%d":"%0*d"}`, i, length, i), "Prefer", "return=minimal")
		want(t, resp, body, 204, "")
	}
	client := connect(t, base)
	if err := client.Conn.(*net.TCPConn).SetReadBuffer(128 << 10); err != nil { // less than a packet would drop packets
		t.Fatal(err)
	}
	client.Send(t, "GET /prefs/a HTTP/1.1\r\nConnection: close\r\n"+end)
	got := 0
	for buffer := make([]byte, 32<<10); ; time.Sleep(40 * time.Millisecond) {
		n, err := io.ReadFull(client, buffer)
		if got += n; err != nil {
			break
		}
	}
	if got < fields*length {
		t.Errorf("got %d bytes, want more than %d", got, fields*length)
	}
}

// serveWithShortTimeouts serves with all timeouts cut to a tenth of a second.
func serveWithShortTimeouts(t *testing.T) (base, address string) {
	t.Helper()
	m := fakeregion.New("us")
	base = listen(t, assemble(t, m, hurried(), m.Snapshot))
	return base, strings.TrimPrefix(base, "http://")
}

func hurried() api.Config {
	const limit = 100 * time.Millisecond
	return api.Config{HeaderTimeout: limit, BodyTimeout: limit, WriteTimeout: limit, IdleTimeout: limit}
}

// A stop finishes the requests in progress, closes every connection and takes no more.
func TestServer_Stop(t *testing.T) {
	m := fakeregion.New("us")
	base, stop := start(t, newAPI(t, m, nil))
	idle, fresh, waiting := connect(t, base), connect(t, base), connect(t, base)
	idle.Send(t, "GET /healthz HTTP/1.1\r\n"+end)
	idle.ReadResponse(t, "GET")
	waiting.Send(t, "GET /counter/a HTTP/1.1\r\nX-Min-Version-Vector: eu=3\r\nPrefer: wait=30\r\n"+end)
	for m.NumWaitCalls() == 0 { // a request that a stopping server has not read yet gets no response
		time.Sleep(time.Millisecond)
	}
	stopped := make(chan error, 1)
	go func() { stopped <- stop() }()
	idle.WantClosed(t)
	m.MarkApplied(crdt.Vector{{Region: "eu", Epoch: 1}: 3})
	if resp, body := waiting.ReadResponse(t, "GET"); resp.StatusCode != 200 || !resp.Close {
		t.Errorf("got %s %s, want a response, the last one", resp.Status, body)
	}
	waiting.WantClosed(t)
	fresh.WantClosed(t)
	if err := <-stopped; err != nil {
		t.Error(err)
	}
	if _, err := net.Dial("tcp", strings.TrimPrefix(base, "http://")); err == nil {
		t.Error("it still listens")
	}
}

// A stop does not wait for a client, however long the client would.
func TestServer_StopIsBounded(t *testing.T) {
	base, stop := start(t, newAPI(t, fakeregion.New("us"), nil))
	waiting := connect(t, base)
	waiting.Send(t, "GET /counter/a HTTP/1.1\r\nX-Min-Version-Vector: eu=3\r\nPrefer: wait=30\r\n"+end)
	begun := time.Now()
	if err := stop(); err != nil {
		t.Error(err)
	}
	if took := time.Since(begun); took > 10*time.Second {
		t.Errorf("took %s", took)
	}
}

// A handler that panics returns an error, and harms no other.
func TestServer_Panic(t *testing.T) {
	for do, want := range map[string]string{"GET /counter/a": `"/problems/internal"`, "POST /counter/a/incr": `"/problems/unknown-outcome"`} {
		m := panicking{fakeregion.New("us")}
		base := listen(t, build(t, m.Region, api.Config{}, func(p *api.Backends) { p.Reader, p.Writer = m, m }))
		for range 3 {
			if _, body := ask(t, base, do, ""); !strings.Contains(body, want) {
				t.Errorf("%s: got %s, want %s", do, body, want)
			}
		}
		resp, body := ask(t, base, "GET /healthz", "")
		if resp.StatusCode != 200 {
			t.Errorf("got %s", body)
		}
	}
}

type panicking struct{ *fakeregion.Region }

func (panicking) Counter(context.Context, string) (string, error) { panic("no counter") }

func (panicking) Do(context.Context, region.Write) (region.Result, error) { panic("no writer") }

func (p panicking) DoAll(ctx context.Context, ws []region.Write) ([]region.Result, []error) {
	if ws[0].Key == "sick" {
		panic("no writer")
	}
	return p.Region.DoAll(ctx, ws)
}

// A process that has too many files open goes on listening.
func TestServer_TooManyFiles(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- newAPI(t, fakeregion.New("us"), nil).Run(ctx, &crowded{l, 2}) }()
	client := connect(t, "http://"+l.Addr().String())
	client.Send(t, "GET /healthz HTTP/1.1\r\nConnection: close\r\n"+end)
	if resp, body := client.ReadResponse(t, "GET"); resp.StatusCode != 200 {
		t.Errorf("got %s", body)
	}
	cancel()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}

// crowded is a listener of a process that has too many files for a while.
type crowded struct {
	net.Listener
	times int
}

func (c *crowded) Accept() (net.Conn, error) {
	if c.times--; c.times >= 0 {
		return nil, &net.OpError{Op: "accept", Err: syscall.EMFILE}
	}
	return c.Listener.Accept()
}

// A database that says nothing holds no peer's request for ever, nor its place (I4, I13).
func TestServer_PeersDoNotWaitForEver(t *testing.T) {
	tier.Full(t)
	limit := 100 * time.Millisecond
	base := listen(t, build(t, fakeregion.New("us"), api.Config{RequestTimeout: limit, SnapshotChunkTimeout: limit}, func(p *api.Backends) {
		p.ReadLog = func(ctx context.Context, _ crdt.Origin, _ uint64, _ int) ([]region.EncodedEntry, error) {
			<-ctx.Done()
			return nil, ctx.Err()
		}
		p.WriteSnapshot = func(ctx context.Context, _ string, _ io.Writer) error {
			<-ctx.Done()
			return ctx.Err()
		}
	}))
	for _, do := range []string{"GET /log/us?from=1.1", "GET /snapshot?for=eu"} {
		for range 3 { // more than may be sent a snapshot at once
			resp, body := ask(t, base, do, "")
			want(t, resp, body, 503, "unavailable")
		}
	}
}

// Load balancers keep idle connections for up to 600 s, and must be the first to close them.
func TestServer_KeepsIdleConnections(t *testing.T) {
	if kept := idletest.IdleTimeout(t, newAPI(t, fakeregion.New("us"), nil).Run); kept <= 600*time.Second {
		t.Errorf("an idle connection is closed after %s", kept)
	}
}
