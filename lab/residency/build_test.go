package residency

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The source has the rule that the experiment takes out.
func TestBuild_FindsTheRule(t *testing.T) {
	b := &build{dir: t.TempDir()}
	if _, err := b.overlay(filepath.Join("..", "..", "region", "state", "plan.go")); err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(filepath.Join(b.dir, "plan.go"))
	if err != nil || !strings.Contains(string(text), disabledPinCheck) || strings.Contains(string(text), pinCheck) {
		t.Errorf("the rule is still there (%v)", err)
	}
}
