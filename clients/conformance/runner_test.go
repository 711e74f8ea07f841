package conformance

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
)

// stepTimeout bounds the wait for a driver's reply, and for an expectation that holds only eventually.
const stepTimeout = 40 * time.Second

// A driver takes a line of the protocol and returns the reply.
type driver func(line string) (string, error)

type reply struct {
	Result  any    `json:"result"`
	Session string `json:"session"`
	Error   string `json:"error,omitempty"`
	Message string `json:"message,omitempty"`
	Line    int    `json:"line,omitempty"`

	Stale    bool `json:"stale,omitempty"`
	WasReset bool `json:"was_reset,omitempty"`
}

// world is where scenarios are played.
type world struct {
	addresses map[string]string                  // the URLs of regions and routers, by name
	variables variables                          // tokens and the CA file, once the world has TLS
	pangea    func(t *testing.T, command string) // nil if the regions run in this process
}

// player is the state of one driver in one scenario.
type player struct {
	name      string
	driver    driver
	world     *world
	proxies   map[string]*proxy
	variables variables
	session   string
	err       error // the first failure, after which the player makes no more calls
}

// play runs a scenario. The drivers take each step at the same time, so they share the faults of the world.
func (w *world) play(t *testing.T, s scenario, drivers map[string]driver) (err error) {
	players := w.newPlayers(t, drivers)
	for n, step := range s.Steps {
		if step.Pangea != "" {
			w.pangea(t, step.Pangea)
			continue
		}
		for i, p := range players {
			other := players[(i+1)%len(players)]
			p.variables["other"], p.variables["other_session"] = other.variables["p"], other.session
			maps.Copy(p.variables, w.variables)
		}
		var running sync.WaitGroup
		for _, p := range players {
			running.Go(func() {
				for i := 0; i < max(1, step.Repeat) && p.err == nil; i++ {
					if err := p.take(step); err != nil {
						p.err = fmt.Errorf("step %d %s: %w", n+1, step.Call, err)
					}
				}
			})
		}
		running.Wait()
	}
	for _, p := range players {
		for _, proxy := range p.proxies {
			p.err = cmp.Or(p.err, proxy.arm(nil))
		}
		if p.err != nil {
			err = errors.Join(err, fmt.Errorf("%s: %w", p.name, p.err))
		}
	}
	return err
}

func (w *world) newPlayers(t *testing.T, drivers map[string]driver) (players []*player) {
	shared, names := strings.ToLower(rand.Text()[:8]), slices.Sorted(maps.Keys(drivers))
	for _, name := range names {
		p := &player{name: name, driver: drivers[name], world: w, proxies: map[string]*proxy{}}
		p.variables = variables{"p": shared + "-" + name + "-", "shared": shared + ":", "drivers": strings.Join(names, " ")}
		for place, address := range w.addresses {
			p.proxies[place] = startProxy(t, address)
		}
		players = append(players, p)
	}
	return players
}

func (p *player) take(s step) error {
	switch {
	case s.SleepMS > 0:
		time.Sleep(time.Duration(s.SleepMS) * time.Millisecond)
		return nil
	case s.Fault != nil:
		f := *s.Fault
		f.Meanwhile = p.variables.expand(f.Meanwhile).(object)
		return p.proxies[f.At].arm(&f)
	case s.Connect != nil:
		return p.connect(s)
	case s.WantChanges != nil:
		return p.checkChanges(p.variables.expand(s.WantChanges).([]any))
	}
	for deadline := time.Now().Add(stepTimeout); ; time.Sleep(100 * time.Millisecond) {
		if err := p.checkCall(s); err == nil || !s.Eventually || time.Now().After(deadline) {
			return err
		}
	}
}

func (p *player) connect(s step) error {
	var addresses []string
	for _, name := range s.Connect {
		if s.Direct {
			addresses = append(addresses, p.world.addresses[name])
		} else {
			addresses = append(addresses, p.proxies[name].url)
		}
	}
	arguments := object{"addresses": addresses, "timeout_ms": 30_000}
	maps.Copy(arguments, s.With)
	return p.checkCall(step{Call: "connect", With: arguments})
}

// call sends one call to the driver, and keeps the session as a browser keeps a cookie.
func (p *player) call(name string, arguments object) (r reply, err error) {
	request := object{"call": name, "session": p.session}
	maps.Copy(request, p.variables.expand(arguments).(object))
	line, err := p.driver(encode(request))
	if err != nil {
		return r, err
	}
	if err := json.Unmarshal([]byte(line), &r); err != nil {
		return r, fmt.Errorf("the driver printed %q: %w", line, err)
	}
	if name != "connect" && name != "unwatch" {
		p.session = r.Session
	}
	if change, ok := r.Result.(object); ok && name == "next" && !covers(r.Session, fmt.Sprint(change["version"])) {
		return r, fmt.Errorf("the session lacks the change: %s", line)
	}
	return r, nil
}

func covers(session, version string) bool {
	seen, sessionErr := crdt.ParseVector(session)
	needed, versionErr := crdt.ParseVector(version)
	return sessionErr == nil && versionErr == nil && seen.Covers(needed)
}

func (p *player) checkCall(s step) error {
	for _, proxy := range p.proxies {
		proxy.requests.Store(0)
		proxy.noWait.Store(0)
	}
	begun := time.Now()
	r, err := p.call(s.Call, s.With)
	took := time.Since(begun).Milliseconds()
	want, wantSession := p.variables.expand(s.Want), p.variables.expandText(s.WantSession)
	switch {
	case err != nil:
		return err
	case r.Error != s.Error || s.Line != 0 && r.Line != s.Line:
		return fmt.Errorf("got %.600s, want the error %q (line %d)", encode(r), s.Error, s.Line)
	case r.Error == "unknown" && strings.Contains(r.Message, "Nothing was written"):
		return fmt.Errorf("the outcome is unknown, but the message is %q", r.Message)
	case want != nil && !matches(r.Result, want):
		return fmt.Errorf("got %.600s, want %.600s", encode(r.Result), encode(want))
	case wantSession != "" && r.Session != wantSession:
		return fmt.Errorf("the session is %q, want %q", r.Session, wantSession)
	case r.Stale != s.Stale || r.WasReset != s.WasReset:
		return fmt.Errorf("got %.600s, want stale %v and was_reset %v", encode(r), s.Stale, s.WasReset)
	case took < s.MinMS || s.MaxMS > 0 && took > s.MaxMS:
		return fmt.Errorf("the call took %d ms, with min_ms %d and max_ms %d", took, s.MinMS, s.MaxMS)
	}
	return cmp.Or(p.checkRequests(s), p.save(s.Save, r))
}

func (p *player) checkRequests(s step) error {
	for name, want := range s.SentNoWait {
		if got := p.proxies[name].noWait.Load(); got != int64(want) {
			return fmt.Errorf("%s got %d requests with Prefer: vector-wait=0, want %d", name, got, want)
		}
	}
	for name, want := range s.Sent {
		if got := p.proxies[name].requests.Load(); got != int64(want) {
			return fmt.Errorf("%s got %d requests, want %d", name, got, want)
		}
	}
	return nil
}

func (p *player) save(sources map[string]string, r reply) error {
	values := object{"result": r.Result, "session": r.Session}
	if members, ok := r.Result.(object); ok {
		maps.Copy(values, members)
	}
	for name, source := range sources {
		if p.variables[name], _ = values[source].(string); p.variables[name] == "" {
			return fmt.Errorf("%s has no %s", encode(r), source)
		}
	}
	return nil
}

// checkChanges reads the feed up to the last of the keys. All others must come before it, at least once.
func (p *player) checkChanges(keys []any) error {
	seen := map[any]bool{}
	for !seen[keys[len(keys)-1]] {
		r, err := p.call("next", nil)
		if err != nil {
			return err
		}
		change, _ := r.Result.(object)
		if !slices.Contains(keys, change["key"]) {
			return fmt.Errorf("after %d keys the feed delivered %s", len(seen), encode(r))
		}
		seen[change["key"]] = true
	}
	if len(seen) != len(keys) {
		return fmt.Errorf("the feed delivered %d of %d keys", len(seen), len(keys))
	}
	return nil
}
