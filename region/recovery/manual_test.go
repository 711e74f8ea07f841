package recovery_test

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region/openapi"
	"github.com/pangea-db/pangea/region/recovery"
)

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// documentedLogTransitions returns the edges between states in the manual's diagram of the log, sorted.
func documentedLogTransitions(t *testing.T) []string {
	t.Helper()
	_, section, _ := strings.Cut(read(t, "../../docs/protocols.md"), "### The log\n")
	section, _, _ = strings.Cut(strings.ReplaceAll(section, "_", "-"), "\n#")
	return slices.Sorted(slices.Values(regexp.MustCompile(`[a-z-]+ --> [a-z-]+`).FindAllString(section, -1)))
}

func TestManual_ListsEveryStateWithItsPermissions(t *testing.T) {
	page, schema := read(t, "../../docs/protocols.md"), openapi.JSON()
	states := regexp.MustCompile(`State = "(.+?)"`).FindAllStringSubmatch(read(t, "state.go"), -1)
	if len(states) == 0 {
		t.Fatal("state.go declares no states")
	}
	for _, s := range states {
		row := "| `" + s[1] + "` | " + strings.Join(recovery.State(s[1]).Permissions().Names(), ", ") + " |"
		if row = strings.Replace(row, "|  |", "| nothing |", 1); !strings.Contains(page, row) {
			t.Errorf("docs/protocols.md has no row %q", row)
		}
		if !strings.Contains(schema, `"`+s[1]+`"`) {
			t.Errorf("openapi.yaml lacks the state %s", s[1])
		}
	}
}
