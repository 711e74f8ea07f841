package commands_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// demoOpens runs demo with a browser that notes its address.
func demoOpens(t *testing.T, root, address string) {
	t.Helper()
	browser := filepath.Join(t.TempDir(), "browser")
	if err := os.WriteFile(browser, []byte("#!/bin/sh\necho \"$@\" >> \"$0.opened\"\n"), 0o755); err != nil {
		t.Fatal(err)
	}
	t.Setenv("BROWSER", browser)
	if said := says(t, root, "demo"); !strings.Contains(said, address+"\n") {
		t.Errorf("demo says\n%s\nwant %s", said, address)
	}
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if opened, _ := os.ReadFile(browser + ".opened"); string(opened) != address+"\n" {
			return "the browser has opened " + string(opened)
		}
		return ""
	})
}
