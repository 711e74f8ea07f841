package client_test

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// delayFirstWrite returns a session whose first attempt of a write gets no response, and is held back. deliver passes that attempt
// to the region, and returns the body of the response.
func delayFirstWrite(t *testing.T, w *regiontest.World) (s *client.Session, deliver func() string) {
	t.Helper()
	region, err := url.Parse(w.URL("us", ""))
	if err != nil {
		t.Fatal(err)
	}
	proxy, held := httputil.NewSingleHostReverseProxy(region), make(chan *http.Request, 1)
	var delayed atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(to http.ResponseWriter, r *http.Request) {
		if r.Method == http.MethodGet || delayed.Swap(true) {
			proxy.ServeHTTP(to, r)
			return
		}
		body, _ := io.ReadAll(r.Body)
		late := r.Clone(t.Context())
		late.Body = io.NopCloser(bytes.NewReader(body))
		held <- late
		panic(http.ErrAbortHandler)
	}))
	t.Cleanup(server.Close)
	s = session(t, server.URL)
	if _, err := s.Counter(t.Context(), "a"); err != nil { // the client learns the name of the region
		t.Fatal(err)
	}
	return s, func() string {
		response := httptest.NewRecorder()
		proxy.ServeHTTP(response, <-held)
		return response.Body.String()
	}
}

// firstResult returns the error of a batch with one write.
func firstResult(results []client.Result, err error) error {
	if err != nil {
		return err
	}
	return results[0].Err
}

// The repeat of a write is refused, the cause goes away, and then the first attempt arrives and is written. So the error must not
// say that nothing was written.
func TestLateAttempt_ARefusedRepeatIsUnknown(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}})
	var patch, atomicPatch, take, atomicTake, release client.Batch
	patch.Next(client.IfExists()).PatchPrefs("line", map[string]any{"late": 1})
	atomicPatch.Next(client.IfExists()).PatchPrefs("atomic", map[string]any{"late": 1})
	take.TakeStock("line", 1)
	atomicTake.TakeStock("atomic", 1)
	release.Release("name", "ada")
	for name, c := range map[string]struct {
		write  func(*client.Session) error
		reason error
		remedy [3]string // a request after which the write succeeds
	}{
		"a write": {func(s *client.Session) error {
			return s.PatchPrefs(t.Context(), "single", map[string]any{"late": 1}, client.IfExists())
		}, client.ErrGone, [3]string{"PATCH", "/prefs/single", `{"a":1}`}},
		"a line": {
			func(s *client.Session) error { return firstResult(s.Do(t.Context(), &patch)) },
			client.ErrGone,
			[3]string{"PATCH", "/prefs/line", `{"a":1}`},
		},
		"a take in a second call": {func(s *client.Session) error {
			_, _ = s.Do(t.Context(), &take, client.Once("take"))
			return firstResult(s.Do(t.Context(), &take, client.Once("take")))
		}, client.ErrSoldOut, [3]string{"POST", "/stock/line/add", ""}},
		"an atomic batch": {
			func(s *client.Session) error { return firstResult(s.Atomic(t.Context(), &atomicPatch)) },
			client.ErrGone,
			[3]string{"PATCH", "/prefs/atomic", `{"a":1}`},
		},
		"an atomic take": {
			func(s *client.Session) error { return firstResult(s.Atomic(t.Context(), &atomicTake)) },
			client.ErrSoldOut,
			[3]string{"POST", "/stock/atomic/add", ""},
		},
		"an atomic release": {
			func(s *client.Session) error { return firstResult(s.Atomic(t.Context(), &release)) },
			client.ErrNotFound,
			[3]string{"PUT", "/handle/name", `{"claimant":"ada"}`},
		},
	} {
		s, deliver := delayFirstWrite(t, w)
		if err := c.write(s); !errors.Is(err, c.reason) || !errors.Is(err, client.ErrUnknown) || strings.Contains(err.Error(), "Nothing was") {
			t.Errorf("%s: got %v, want %v and ErrUnknown", name, err, c.reason)
		}
		w.OK(t, "us", c.remedy[0], c.remedy[1], c.remedy[2])
		if late := deliver(); strings.Contains(late, "/problems/") {
			t.Errorf("%s: the late attempt gets %s", name, late)
		}
	}
}

// These refusals are certain: the owner of a handle stores its refusal under the idempotency key, and a batch whose attempts all got
// their responses has none on its way.
func TestLateAttempt_ACertainRefusalIsNotUnknown(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}})
	w.OK(t, "us", "PUT", "/handle/name", `{"claimant":"ada"}`)
	s, deliver := delayFirstWrite(t, w)
	if _, err := s.Claim(t.Context(), "name", "bob"); !errors.Is(err, client.ErrTaken) || errors.Is(err, client.ErrUnknown) {
		t.Errorf("the claim: got %v, want only ErrTaken", err)
	}
	w.OK(t, "us", "DELETE", "/handle/name?claimant=ada", "")
	if late := deliver(); !strings.Contains(late, "/problems/taken") {
		t.Errorf("the late claim gets %s", late)
	}
	var take client.Batch
	take.TakeStock("lamp", 1)
	for call := range 2 {
		if err := firstResult(s.Do(t.Context(), &take, client.Once("take"))); !errors.Is(err, client.ErrSoldOut) || errors.Is(err, client.ErrUnknown) {
			t.Errorf("call %d: got %v, want only ErrSoldOut", call, err)
		}
	}
}

// refuseRepeats is the address of a region that responds to the first write with 504, and refuses the others.
func refuseRepeats(t *testing.T, status int, name string) string {
	var asked atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		w.Header().Set("X-Served-By", "us")
		switch {
		case r.Method == http.MethodGet:
			_, _ = io.WriteString(w, "{}")
		case asked.Swap(true):
			problem(w, status, name)
		default:
			problem(w, http.StatusGatewayTimeout, "unknown-outcome")
		}
	}))
	t.Cleanup(server.Close)
	return server.URL
}

// The rule does not depend on the reason, so it also covers those that a later build adds.
func TestLateAttempt_AnyReason(t *testing.T) {
	t.Parallel()
	for name, status := range map[string]int{"erased": 409, "outdated": 409, "too-large": 413, "impossible": 422, "new-reason": 409} {
		long := client.Edit{Insert: strings.Repeat("x", 100<<10)} // after too-large it must not be sent again, in parts
		_, edit := session(t, refuseRepeats(t, status, name)).Splice(t.Context(), "a", long)
		c, err := client.New(client.Config{Addresses: []string{refuseRepeats(t, status, name)}})
		if err != nil {
			t.Fatal(err)
		}
		_, erasure := c.Erase(t.Context(), client.Subject{Keys: []string{"a"}})
		c.Close()
		for _, err := range []error{edit, erasure} {
			if p, ok := errors.AsType[*client.Problem](err); !ok || p.Name() != name || !errors.Is(err, client.ErrUnknown) {
				t.Errorf("got %v, want %s and ErrUnknown", err, name)
			}
		}
	}
}

// A router repeats some atomic batches that the client would not repeat, and says so in its response.
func TestLateAttempt_OfARouter(t *testing.T) {
	t.Parallel()
	router := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Format", "4")
		if r.Method == http.MethodPost {
			w.Header().Set("X-Repeated", "true")
			problem(w, http.StatusConflict, "taken")
		}
	}))
	defer router.Close()
	var rename client.Batch
	rename.Release("zoe", "user:1")
	rename.Claim("zoë", "user:1")
	if _, err := session(t, router.URL).Atomic(t.Context(), &rename); !errors.Is(err, client.ErrTaken) || !errors.Is(err, client.ErrUnknown) {
		t.Errorf("got %v, want ErrTaken and ErrUnknown", err)
	}
}
