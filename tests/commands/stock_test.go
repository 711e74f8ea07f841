package commands_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

// No region runs.
func TestStock_RefusesWhatCannotBeMeant(t *testing.T) {
	root := stacktest.RootDir(t, "us")
	for words, want := range map[string]string{
		"release":                            "name a key, and how many",
		"release lamp":                       "name a key, and how many",
		"release lamp all":                   "name a key, and how many",
		"release lamp 1 2":                   "name a key, and how many",
		"release -- lamp -1":                 "name a key, and how many",
		"release lamp 1000000000001":         "name a key, and how many",
		"release lamp 0":                     "nothing was released: us: ",
		"release --all lamp":                 "either --all, or a key",
		"release --all":                      "nothing was released: us: ",
		"release --all --ignore-lost-writes": "stopped after 0 stocks",
		"freeze":                             "name one region: us",
		"freeze mars":                        `"mars"`,
		"freeze us":                          `nothing was frozen: us: Post "127.0.0.1:`, // no scheme, as the world may have TLS
		"help":                               `read the stock "help": us: `,
		"show freeze":                        `read the stock "freeze": us: `,
		"":                                   "the list may lack stocks: us: ",
		"--jsn":                              "stock -help",
	} {
		refused(t, t.Context(), t.Output(), root, want, strings.Fields("stock "+words)...)
	}
}

// soon repeats a step until it succeeds: regions learn of each other's escrow accounts within a moment.
func soon(t *testing.T, step func() error) {
	t.Helper()
	begun := time.Now()
	for err := step(); err != nil; err = step() {
		if time.Since(begun) > 30*time.Second {
			t.Fatal(err)
		}
		time.Sleep(50 * time.Millisecond)
	}
}

// releasesWithTrust freezes and releases stock in a world of us and eu with TLS that runs.
func releasesWithTrust(t *testing.T, root string) {
	t.Helper()
	s, err := stack.Open(root)
	if err != nil {
		t.Fatal(err)
	}
	soon(t, func() error {
		_, err := request.Do(t.Context(), trust.NewUnproxiedClient(s.Topology()), s.Topology().URLs()["eu"], request.AddStock("shop/lamp", 10))
		return err
	})
	has := func(want string, words ...string) error {
		var out strings.Builder
		if err := run(t.Context(), &out, root, append([]string{"stock"}, words...)...); err != nil || !strings.Contains(out.String(), want) {
			return fmt.Errorf("%q: want %q, got %v after\n%s", words, want, err, &out)
		}
		return nil
	}
	soon(t, func() error { return has("eu 5, us 5", "shop/lamp") })
	soon(t, func() error { return has("no stock has frozen units") })
	refused(t, t.Context(), t.Output(), root, "no unit", "stock", "release", "shop/lamp", "0")
	says(t, root, "stock", "freeze", "us")
	soon(t, func() error { return has("shop/lamp") })

	t.Setenv("PANGEA_TOKEN", strings.TrimSpace(read(t, root, ".pangea", "tokens", "writer")))
	refused(t, t.Context(), t.Output(), root, "nothing was released: eu: 403", "stock", "release", "shop/lamp", "1")
	refused(t, t.Context(), t.Output(), root, "nothing was frozen: eu: 403", "stock", "freeze", "eu")
	t.Setenv("PANGEA_TOKEN", "")
	soon(t, func() error { return has("3 released, 2 dropped, 8 on sale", "release", "shop/lamp", "3") })
	var found []struct{ Left, Frozen int }
	response := says(t, root, "stock", "shop/lamp", "--json")
	if err := json.Unmarshal([]byte(response), &found); err != nil || len(found) != 1 || found[0].Left != 8 || found[0].Frozen != 0 {
		t.Errorf("got %s, %v", response, err)
	}

	says(t, root, "stock", "freeze", "eu")
	soon(t, func() error {
		var out strings.Builder
		if err := run(t.Context(), &out, root, "status"); err == nil || !strings.Contains(out.String(), "pangea stock release --all") {
			return fmt.Errorf("with frozen stock, status returns %v after\n%s", err, &out)
		}
		return nil
	})
	if err := run(t.Context(), t.Output(), root, "status", "--wait", "1m"); err != nil {
		t.Errorf("status --wait fails for frozen stock: %v", err)
	}
	soon(t, func() error { return has("stocks: 1)", "release", "--all") })
	soon(t, func() error { return has(`"left": 8`, "shop/lamp", "--json") })
	soon(t, func() error { return run(t.Context(), &strings.Builder{}, root, "status") })
}
