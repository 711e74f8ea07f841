//go:build guide

package guide

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"
)

// block is what a page says to type in one place.
type block struct {
	section, place, script string
	typed                  bool
}

// readBlocks returns all blocks of a page. Each begins with a comment that says where to type it.
func readBlocks(t *testing.T, page string) (blocks []*block) {
	t.Helper()
	text, err := os.ReadFile("../../docs/" + page)
	must(t, err)
	var section, indent string
	var open *block
	for line := range strings.Lines(string(text)) {
		before, _, fence := strings.Cut(line, "```")
		switch {
		case fence && open == nil:
			open, indent = &block{section: section}, before
		case fence:
			first, _, _ := strings.Cut(open.script, "\n")
			if open.place, fence = strings.CutPrefix(first, "# on "); !fence {
				t.Fatalf("%s, %s: a block does not say where to type it: %s", page, section, first)
			}
			blocks, open = append(blocks, open), nil
		case open != nil:
			open.script += strings.TrimPrefix(line, indent)
		case strings.HasPrefix(line, "#"):
			section = strings.Trim(line, "# \n")
		}
	}
	return blocks
}

// section returns the blocks below a heading.
func (w *world) section(t *testing.T, heading string) []*block {
	t.Helper()
	found := slices.DeleteFunc(slices.Clone(w.blocks), func(b *block) bool { return b.section != heading })
	if len(found) == 0 {
		t.Fatalf("no page has commands below %q", heading)
	}
	return found
}

// follow types the blocks of sections.
func (w *world) follow(t *testing.T, headings ...string) string {
	t.Helper()
	return w.followOn(t, w.machines(), headings...)
}

// followOn is follow, where "each machine" means these.
func (w *world) followOn(t *testing.T, machines []*host, headings ...string) (said string) {
	t.Helper()
	for _, heading := range headings {
		for _, b := range w.section(t, heading) {
			said += w.typeBlock(t, b, machines...)
		}
	}
	return said
}

// typeBlock types a block, of which each command must succeed, and returns what was printed.
func (w *world) typeBlock(t *testing.T, b *block, machines ...*host) string {
	t.Helper()
	hosts := w.places(b, machines)
	said, errs := make([]string, len(hosts)), make([]error, len(hosts))
	begun := time.Now()
	var typing sync.WaitGroup
	for i, h := range hosts {
		typing.Go(func() { said[i], errs[i] = w.typeOn(t, h, "set -e -o pipefail\n"+b.script) })
	}
	typing.Wait()
	for i, err := range errs {
		if err != nil {
			t.Fatalf("%s, on %s: %v\n%s\nprinted:\n%s", b.section, hosts[i].name, err, b.script, said[i])
		}
	}
	b.typed = true
	fmt.Fprintf(t.Output(), "%5.1f s  %s, on %s\n", time.Since(begun).Seconds(), b.section, b.place)
	return strings.Join(said, "\n") + "\n"
}

func (w *world) places(b *block, machines []*host) []*host {
	switch b.place {
	case "each machine":
		return machines
	case "the workstation":
		return []*host{w.desk}
	}
	return []*host{w.host(b.place)}
}

// typeOn runs a script as the guide has it: on the workstation as an ordinary user in ~/world, elsewhere as root.
func (w *world) typeOn(t *testing.T, h *host, script string) (string, error) {
	if h == w.desk {
		return h.shell(t.Context(), "admin", "cd world\n"+script)
	}
	return h.shell(t.Context(), "root", script)
}

// atDesk runs commands of the test's own on the workstation, which must succeed.
func (w *world) atDesk(t *testing.T, script string) string {
	t.Helper()
	said, err := w.typeOn(t, w.desk, "set -e -o pipefail\n"+script)
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, said)
	}
	return said
}

func (w *world) typedAll(t *testing.T) {
	for _, b := range w.blocks {
		if !b.typed {
			t.Errorf("%s: this was never typed:\n%s", b.section, b.script)
		}
	}
}

// says fails unless a text has all these parts.
func says(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing in:\n%s", part, text)
		}
	}
}
