package command

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/internal/probe"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/router"
)

// TestRouter_TakesUpTheChangedFile: at each SIGHUP the region that serves all clients has left the
// file, and another one has come. No request fails.
func TestRouter_TakesUpTheChangedFile(t *testing.T) {
	regions := map[string]string{"us": fakeRegion(t, "us", 503), "eu": fakeRegion(t, "eu", 200), "ap": fakeRegion(t, "ap", 200)}
	file, address := filepath.Join(t.TempDir(), "topology.yaml"), freeAddress(t)
	write(t, file, world(address, regions, "us", "eu"))
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- New().Run(ctx, []string{"router", "-region", "us", "-topology", file}) }()
	until(t, "it serves", func() bool { return probe.Ready(t.Context(), address) == nil })

	write(t, file, "regions: [")
	hangUp(t)
	until(t, "the status has the refusal", func() bool {
		_, status := get(t, "http://"+address+"/router/status")
		return strings.Contains(status, `"kind":"reload"`)
	})

	load := &load{url: "http://" + address + "/counter/a/incr"}
	var clients sync.WaitGroup
	for range 8 {
		clients.Go(func() { load.run(ctx) })
	}
	for _, by := range []string{"ap", "eu", "ap"} {
		write(t, file, world(address, regions, "us", by))
		hangUp(t)
		until(t, "the status has "+by, func() bool {
			_, status := get(t, "http://"+address+"/router/status")
			return strings.Contains(status, `"region":"`+by+`","address"`) && !strings.Contains(status, `"problems"`)
		})
		changed := time.Now()
		until(t, "clients are served", func() bool { return len(load.since(changed)) > 200 })
		for _, a := range load.since(changed) {
			if a != "200 by "+by {
				t.Fatalf("a client got %s, want 200 by %s", a, by)
			}
		}
	}
	for _, a := range load.since(time.Time{}) {
		if !strings.HasPrefix(a, "200 by ") {
			t.Fatalf("a client got %s", a)
		}
	}
	stop()
	clients.Wait()
	if err := <-ended; err != nil {
		t.Errorf("it ended by %v", err)
	}
}

// TestReload_Refusals: one line says why, and no other router takes over.
func TestReload_Refusals(t *testing.T) {
	regions := map[string]string{"us": "127.0.0.1:8101", "eu": "127.0.0.1:8102"}
	for name, c := range map[string]struct{ text, want string }{
		"no file":        {"", "no such file"},
		"no YAML":        {"regions: [", "parse "},
		"not in it":      {world("127.0.0.1:8081", regions, "eu"), "unknown region"},
		"elsewhere":      {world("127.0.0.1:9081", regions, "us", "eu"), "this router listens on 127.0.0.1:8081: to move it, restart it"},
		"unknown policy": {world("127.0.0.1:8081", regions, "us", "eu") + "router: {policy: random}\n", "random"},
	} {
		t.Run(name, func(t *testing.T) {
			file := filepath.Join(t.TempDir(), "topology.yaml")
			if c.text != "" {
				write(t, file, c.text)
			}
			said := reload(t, file)
			if !strings.Contains(said, c.want) || !strings.Contains(said, "topology.yaml is not applied") {
				t.Errorf("the log says %q, want one line with %q", said, c.want)
			}
		})
	}
}

// reload hangs up on the router of us, and returns what it logs.
func reload(t *testing.T, file string) string {
	t.Helper()
	said := make(lines, 10)
	var text string
	command := New()
	command.Action = func(ctx context.Context, c *cli.Command) error {
		log := slog.New(slog.NewTextHandler(said, nil))
		p := &routerBuilder{cmd: c, region: topology.Region{Name: "us", Router: "127.0.0.1:8081"}, log: log}
		ctx, stop := context.WithCancel(ctx)
		p.reloads = program.WatchTopology(ctx, c, log)
		hangUp(t)
		go func() {
			defer stop()
			select {
			case text = <-said:
			case <-time.After(10 * time.Second):
			}
		}()
		err := p.watchReloads(ctx, make(chan *router.Router)) // nobody takes a router
		if len(p.reloads.Problems()) != 1 {
			t.Error("the refusal is not reported as a problem")
		}
		return err
	}
	if err := command.Run(t.Context(), []string{"router", "-region", "us", "-topology", file}); err != nil {
		t.Fatal(err)
	}
	return text
}

// lines are what a logger has written.
type lines chan string

func (l lines) Write(line []byte) (int, error) {
	l <- string(line)
	return len(line), nil
}

// world is a topology.yaml with some of the regions, whose HTTP addresses are given.
func world(address string, http map[string]string, names ...string) string {
	text := "regions:\n"
	for _, name := range names {
		text += fmt.Sprintf("  - {name: %s, http: %q", name, http[name])
		if name == "us" {
			text += fmt.Sprintf(", router: %q", address)
		}
		text += "}\n"
	}
	return text
}

func write(t *testing.T, file, text string) {
	t.Helper()
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

// hangUp returns when the signal was delivered: once nobody waits for it, it would end the tests.
func hangUp(t *testing.T) {
	t.Helper()
	delivered := make(chan os.Signal, 1)
	signal.Notify(delivered, syscall.SIGHUP)
	defer signal.Stop(delivered)
	if err := syscall.Kill(os.Getpid(), syscall.SIGHUP); err != nil {
		t.Fatal(err)
	}
	<-delivered
}

func until(t *testing.T, what string, condition func() bool) {
	t.Helper()
	for limit := time.Now().Add(10 * time.Second); !condition(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(limit) {
			t.Fatalf("never: %s", what)
		}
	}
}

// fakeRegion responds to checks with the status ready, and returns its address.
func fakeRegion(t *testing.T, name string, ready int) string {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Served-By", name)
		if r.URL.Path == "/readyz" {
			w.WriteHeader(ready)
			return
		}
		time.Sleep(2 * time.Millisecond)
	}))
	t.Cleanup(s.Close)
	return s.Listener.Addr().String()
}

// load is clients that write without a pause.
type load struct {
	url       string
	mu        sync.Mutex
	responses []routedResponse
}

type routedResponse struct {
	asked time.Time
	text  string
}

func (l *load) run(ctx context.Context) {
	client := http.Client{Transport: &http.Transport{}}
	defer client.CloseIdleConnections()
	for ctx.Err() == nil {
		a := routedResponse{asked: time.Now()}
		resp, err := client.Post(l.url, "", nil)
		if err != nil {
			a.text = err.Error()
		} else {
			resp.Body.Close()
			a.text = fmt.Sprintf("%d by %s", resp.StatusCode, resp.Header.Get("X-Served-By"))
		}
		l.mu.Lock()
		l.responses = append(l.responses, a)
		l.mu.Unlock()
	}
}

// since returns the responses to requests that were sent after start.
func (l *load) since(start time.Time) []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	var texts []string
	for _, a := range l.responses {
		if a.asked.After(start) {
			texts = append(texts, a.text)
		}
	}
	return texts
}

// Nobody dials the address that other machines would reach.
func TestRouter_WarnsOfAWorldWithoutTLS(t *testing.T) {
	exposed := world("shop.invalid:8081", map[string]string{"us": "127.0.0.1:8101"}, "us")
	for text, warns := range map[string]bool{exposed: true, exposed + "insecure: true\n": false} {
		top, err := topology.Parse("topology.yaml", []byte(text))
		if err != nil {
			t.Fatal(err)
		}
		var said strings.Builder
		p := &routerBuilder{cmd: New(), region: top.Regions[0], listenAddress: &net.TCPAddr{}, log: slog.New(slog.NewTextHandler(&said, nil))}
		if _, err := p.build(top); err != nil || strings.Contains(said.String(), "no TLS") != warns {
			t.Errorf("%s: the log says %q: %v", text, &said, err)
		}
	}
}
