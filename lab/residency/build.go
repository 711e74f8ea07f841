package residency

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// The source line that keeps pinned keys from being replicated, and its replacement in the deliberately leaky build.
const (
	pinCheckSourceLine         = `if p.Pins.IsPinned(ev.Class(), ev.Key) {`
	disabledPinCheckSourceLine = `if ev.Key == "" && p.Pins.IsPinned(ev.Class(), ev.Key) {`
)

// buildLeakyRegionBinary builds a deliberately broken region binary in dir from the current checkout, and returns its
// path. The binary replicates pinned records, which should stay in one region.
func buildLeakyRegionBinary(ctx context.Context, dir string) (path string, err error) {
	const module = "github.com/pangea-db/pangea/"
	source, err := commandOutput(exec.CommandContext(ctx, "go", "list", "-f", "{{.Dir}}", module+"region/state"))
	if err != nil {
		return "", fmt.Errorf("find the source, which this experiment builds a region from: run it in a checkout: %w", err)
	}
	path = filepath.Join(dir, "region")
	overlay, err := writeBuildOverlay(dir, filepath.Join(source, "plan.go"))
	if err == nil {
		_, err = commandOutput(exec.CommandContext(ctx, "go", "build", "-trimpath", "-overlay", overlay, "-o", path, module+"cmd/region"))
	}
	if err != nil {
		return "", fmt.Errorf("build a region without the rule: %w", err)
	}
	return path, nil
}

// writeBuildOverlay writes a copy of the Go source file in which disabledPinCheckSourceLine replaces pinCheckSourceLine. It returns the path to pass
// to `go build -overlay`.
func writeBuildOverlay(dir, file string) (overlay string, err error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return "", err
	}
	if bytes.Count(text, []byte(pinCheckSourceLine)) != 1 {
		return "", fmt.Errorf("%s does not have the rule %q", file, pinCheckSourceLine)
	}
	changed := filepath.Join(dir, "plan.go")
	replaced, err := json.Marshal(map[string]any{"Replace": map[string]string{file: changed}})
	overlay = filepath.Join(dir, "overlay.json")
	return overlay, errors.Join(err,
		os.WriteFile(changed, bytes.Replace(text, []byte(pinCheckSourceLine), []byte(disabledPinCheckSourceLine), 1), 0o644),
		os.WriteFile(overlay, replaced, 0o644))
}

func commandOutput(cmd *exec.Cmd) (string, error) {
	var complaint bytes.Buffer
	cmd.Stderr = &complaint
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w: %s", strings.Join(cmd.Args, " "), err, bytes.TrimSpace(complaint.Bytes()))
	}
	return strings.TrimSpace(string(out)), nil
}
