package residency

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The source has the rule that the experiment takes out.
func TestBuild_FindsTheRule(t *testing.T) {
	dir := t.TempDir()
	if _, err := writeBuildOverlay(dir, filepath.Join("..", "..", "region", "state", "plan.go")); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(dir, "plan.go"))
	if err != nil || !strings.Contains(string(text), disabledPinCheckSourceLine) || strings.Contains(string(text), pinCheckSourceLine) {
		t.Errorf("the rule is still there (%v)", err)
	}
}
