package commands_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/chaos/links"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

// The ports of these worlds are clear of those that other tests draw, 10000 to 20000.

// A world of two gets a third region, and the three agree on who owns handles. One that is removed leaves
// its writes to the others, and may come back. When two of three are lost, the last one goes on by a person's word.
func TestWorld_MembersComeAndGo(t *testing.T) {
	root := stacktest.RootDirWithPrograms(t, "us", "eu")
	file := filepath.Join(root, "topology.yaml")
	if err := os.WriteFile(file, []byte("regions: [{name: us}, {name: eu}]\nports: 1300\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := run(context.Background(), t.Output(), root, "clean"); err != nil {
			t.Error(err)
		}
	})
	const us, eu, ap = "http://127.0.0.1:9381", "http://127.0.0.1:9382", "http://127.0.0.1:9383"
	pangea := func(words ...string) {
		t.Helper()
		if err := run(t.Context(), t.Output(), root, words...); err != nil {
			t.Fatalf("%v: %v", words, err)
		}
		for i := range 8 { // each region owns some of them
			if status, response := claim(t, fmt.Sprintf("%s/handle/%s-%d", us, strings.Join(words, "-"), i)); status >= 300 {
				t.Errorf("%v has returned, and a claim gets %d: %s", words, status, response)
			}
		}
	}
	pangea("up")
	increment(t, us)
	if err := run(t.Context(), t.Output(), root, "world", "add"); err == nil || !strings.Contains(err.Error(), "pangea world add sa") {
		t.Errorf("add without a name: %v", err)
	}
	pangea("world", "add", "ap")
	shows(t, root, ap, "ap", 1, "agreed on by ap, eu, us")

	increment(t, eu)
	pangea("world", "remove", "eu")
	shows(t, root, ap, "ap", 2, "as in topology.yaml")
	pangea("world", "add", "eu")
	shows(t, root, eu, "eu", 2, "agreed on by ap, eu, us")
	pangea("world", "replace", "eu")
	shows(t, root, eu, "eu", 2, "agreed on by ap, eu, us")

	s, err := stack.Open(root)
	if err := errors.Join(err, s.Kill("region-eu")); err != nil {
		t.Fatal(err)
	}
	if err := run(t.Context(), t.Output(), root, "world", "remove", "ap"); err == nil || !strings.Contains(err.Error(), "eu does not run") {
		t.Errorf("remove a region while another one is down: %v", err)
	}
	if err := s.Kill("region-ap"); err != nil {
		t.Fatal(err)
	}
	if err := run(t.Context(), t.Output(), root, "world", "remove", "eu"); err == nil || !strings.Contains(err.Error(), "pangea world recover eu") {
		t.Errorf("remove a region that does not run: %v", err)
	}
	pangea("world", "recover", "eu", "ap")
	shows(t, root, us, "us", 2, "as in topology.yaml")
	if err := run(t.Context(), t.Output(), root, "world", "add", "eu"); err == nil || !strings.Contains(err.Error(), "--empty") {
		t.Errorf("add a region that was force-removed: %v", err)
	}
	pangea("world", "add", "--empty", "eu")
	shows(t, root, eu, "eu", 2, "as in topology.yaml")
	bringsBackWhileALinkIsCut(t, root)
}

// bringsBackWhileALinkIsCut repeats up for a region that died and reaches no other one. It serves, but cannot lead handles.
func bringsBackWhileALinkIsCut(t *testing.T, root string) {
	t.Helper()
	s, err := stack.Open(root)
	if err != nil {
		t.Fatal(err)
	}
	cut := links.Open(s.Topology()).Partition(t.Context(), "us", "eu", links.BothWays, links.Blackhole)
	if err := errors.Join(cut, s.Kill("region-eu")); err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	if err := run(t.Context(), &out, root, "up"); err != nil || !s.Alive("region-eu") || !strings.Contains(out.String(), "Warning: not all handles can be claimed yet") {
		t.Errorf("up while a link is cut: %v, it says\n%s", err, out.String())
	}
}

func increment(t *testing.T, router string) {
	t.Helper()
	response, err := http.Post(router+"/counter/a/incr", "", nil)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("increment: %v, %v", response, err)
	}
	response.Body.Close()
}

// shows waits until a router has the counter from a region, and the world is as it should be, and accepts claims.
func shows(t *testing.T, root, router, region string, value int, world string) {
	t.Helper()
	for deadline := time.Now().Add(30 * time.Second); ; time.Sleep(100 * time.Millisecond) {
		var out bytes.Buffer
		shown := run(t.Context(), &out, root, "world", "show")
		by, counter := counterOf(t, router)
		if shown == nil && by == region && strings.Contains(counter, fmt.Sprintf(`"value":%d`, value)) && strings.Contains(out.String(), world) {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("%s responds %s; the world is %v\n%s", by, counter, shown, out.String())
		}
	}
}

// counterOf asks a router for the counter, and returns which region responded.
func counterOf(t *testing.T, router string) (by, bodyText string) {
	t.Helper()
	response, err := http.Get(router + "/counter/a")
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response.Header.Get("X-Served-By"), string(body)
}

// Of two regions one is lost. The other owns its handles too, by the vote of the witness. Then the world gets TLS.
func TestWorld_OneOfTwoGoesOnByTheVoteOfAWitness(t *testing.T) {
	root := stacktest.RootDirWithPrograms(t, "us", "eu")
	file := filepath.Join(root, "topology.yaml")
	if err := os.WriteFile(file, []byte("regions: [{name: us}, {name: eu}]\nwitness: {}\nports: 1500\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := run(context.Background(), t.Output(), root, "clean"); err != nil {
			t.Error(err)
		}
	})
	if err := run(t.Context(), t.Output(), root, "up"); err != nil {
		t.Fatal(err)
	}
	shows(t, root, "http://127.0.0.1:9581", "us", 0, "agreed on by eu, us, witness")
	s, err := stack.Open(root)
	if err := errors.Join(err, s.Kill("region-eu")); err != nil {
		t.Fatal(err)
	}
	begun := time.Now()
	for i := range 8 { // one of them is most likely of eu
		handle := fmt.Sprintf("http://127.0.0.1:9581/handle/h%d", i)
		for status, response := claim(t, handle); status >= 300; status, response = claim(t, handle) {
			if time.Since(begun) > 20*time.Second {
				t.Fatalf("%s: %d %s", handle, status, response)
			}
			time.Sleep(50 * time.Millisecond)
		}
	}
	t.Logf("us owns all handles after %s", time.Since(begun))
	becomesSecure(t, root, "http://127.0.0.1:9581")
}

// claim asks for a handle once.
func claim(t *testing.T, handle string) (status int, bodyText string) {
	t.Helper()
	request, _ := http.NewRequestWithContext(t.Context(), http.MethodPut, handle, strings.NewReader(`{"claimant":"user:1"}`))
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	body, _ := io.ReadAll(response.Body)
	return response.StatusCode, string(body)
}
