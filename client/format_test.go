package client_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// build is an address whose build a test changes, while the connections stay, as they do with a proxy.
type build struct {
	url            string
	older          atomic.Bool
	loses          atomic.Bool // it goes back to the older build instead of acknowledging a write
	asked, written atomic.Int64
}

func newBuild(t *testing.T, older bool) *build {
	b := &build{}
	b.older.Store(older)
	s := httptest.NewServer(b)
	t.Cleanup(s.Close)
	b.url = s.URL
	return b
}

func (b *build) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("X-Served-By", "us")
	if r.URL.Path != "/healthz" || !b.older.Load() { // an older router passes on the header of a newer region
		w.Header().Set("X-Format", "3")
	}
	switch {
	case r.URL.Path == "/healthz":
		b.asked.Add(1)
	case r.Method == http.MethodGet:
	case b.loses.Load():
		b.written.Add(1)
		b.older.Store(true)
		problem(w, 504, "unknown-outcome")
	default:
		b.written.Add(1)
		_, _ = io.WriteString(w, `{"status":200,"value":1,"version_vector":"us=1"}`)
	}
}

// newCalls are those that an older build does not understand.
func newCalls(ctx context.Context, s *client.Session) map[string]func() error {
	until := client.Until(time.Now().Add(time.Hour))
	do := func(fill func(*client.Batch), opts ...client.Option) func() error {
		return func() error {
			var b client.Batch
			fill(&b)
			_, err := s.Do(ctx, &b, opts...)
			return err
		}
	}
	return map[string]func() error{
		"Delete":            func() error { return s.Delete(ctx, client.ClassTags, "a") },
		"Until":             func() error { return s.PutProfile(ctx, "a", 1, until) },
		"Forever":           func() error { return s.AddTag(ctx, "a", "b", client.Forever()) },
		"IfExists":          func() error { return s.PatchPrefs(ctx, "a", struct{}{}, client.IfExists()) },
		"Add of 0":          func() error { _, err := s.Add(ctx, "a", 0, until); return err },
		"a line's Delete":   do(func(b *client.Batch) { b.Delete(client.ClassText, "a") }),
		"a line's Until":    do(func(b *client.Batch) { b.Next(until).Add("a", 1) }),
		"a line's IfExists": do(func(b *client.Batch) { b.Next(client.IfExists()).Add("a", 1) }),
		"a batch's Until":   do(func(b *client.Batch) { b.Add("a", 1) }, until),
	}
}

func TestFormat_AnOlderBuildIsSentNothingNew(t *testing.T) {
	t.Parallel()
	b := newBuild(t, false)
	c := clientOf(t, client.Config{}, b.url)
	s, _ := c.Session("")
	for name, call := range newCalls(t.Context(), s) {
		b.older.Store(false)
		if err := call(); err != nil || b.written.Swap(0) != 1 {
			t.Errorf("%s at a new build: %v", name, err)
		}
		b.older.Store(true)
		c.Close() // a restart ends the connections
		err := call()
		if !errors.Is(err, client.ErrOlderBuild) || errors.Is(err, context.DeadlineExceeded) || !strings.Contains(err.Error(), b.url) {
			t.Errorf("%s after it went back: %v", name, err)
		}
		if b.written.Swap(0) != 0 {
			t.Errorf("%s was sent to the older build", name)
		}
	}
}

func TestFormat_IsCachedForASecond(t *testing.T) {
	t.Parallel()
	b, begun := newBuild(t, false), time.Now()
	s := session(t, b.url)
	for range 50 {
		mustBe(t, s.Delete(t.Context(), client.ClassTags, "a"), nil)
	}
	if asked, took := b.asked.Load(), time.Since(begun); asked > 2+int64(took.Seconds()) {
		t.Errorf("asked for the format %d times in %v", asked, took)
	}
	b.older.Store(true)
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if !errors.Is(s.Delete(t.Context(), client.ClassTags, "a"), client.ErrOlderBuild) {
			return "the client has not noticed the downgrade behind its open connection"
		}
		return ""
	})
}

func TestFormat_TheNextAddressGetsTheWrite(t *testing.T) {
	t.Parallel()
	near, far := newBuild(t, true), newBuild(t, false)
	s := session(t, near.url, far.url)
	if err := s.Delete(t.Context(), client.ClassPrefs, "a"); err != nil || near.written.Load() != 0 || far.written.Load() != 1 {
		t.Errorf("a deletion: %v; %d and %d writes", err, near.written.Load(), far.written.Load())
	}
	var b client.Batch
	b.Add("a", 1)
	_, done := s.Do(t.Context(), &b)
	if err := errors.Join(done, s.PutProfile(t.Context(), "a", 1), s.Release(t.Context(), "a", "b")); err != nil {
		t.Fatal(err)
	}
	if near.written.Load() != 3 || near.asked.Load() != 1 {
		t.Errorf("the older build got %d of 3 other writes, and %d questions for 1 deletion", near.written.Load(), near.asked.Load())
	}
}

// ErrOlderBuild would say that nothing was written.
func TestFormat_AWriteThatMayHaveHappenedRemainsUnknown(t *testing.T) {
	t.Parallel()
	b := newBuild(t, false)
	b.loses.Store(true)
	ctx, cancel := context.WithTimeout(t.Context(), 1500*time.Millisecond)
	defer cancel()
	err := session(t, b.url).PutProfile(ctx, "a", 1, client.Forever())
	if !errors.Is(err, client.ErrUnknown) || errors.Is(err, client.ErrOlderBuild) || b.written.Load() != 1 {
		t.Errorf("got %v after %d writes", err, b.written.Load())
	}
}

func TestDelete_RefusesWhatCannotBeSent(t *testing.T) {
	t.Parallel()
	b := newBuild(t, false)
	s := session(t, b.url)
	var handle, named client.Batch
	handle.Delete(client.ClassHandle, "a")
	named.Next(client.Once("a")).Add("a", 1)
	_, ofHandle := s.Do(t.Context(), &handle)
	_, ofNamed := s.Do(t.Context(), &named)
	for i, err := range []error{ofHandle, ofNamed, s.Delete(t.Context(), client.ClassHandle, "a"), s.Delete(t.Context(), "carts", "a")} {
		if err == nil || b.written.Load() > 0 {
			t.Errorf("call %d: %v, after %d writes", i, err, b.written.Load())
		}
	}
}
