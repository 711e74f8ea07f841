//go:build erase

package commands_test

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

// The program runs in a folder that has only topology.yaml, as on an operator's machine, and reads its list from standard input.
func TestErase_WaitsUntilDone(t *testing.T) {
	root, desk := stacktest.RootDirWithPrograms(t, "us", "eu", "ap"), t.TempDir()
	topo := strings.Replace(read(t, root, "topology.yaml"), "idempotency: 24h0m0s", "idempotency: 5s\n  log_age: 5s", 1)
	for _, dir := range []string{root, desk} {
		if err := os.WriteFile(filepath.Join(dir, "topology.yaml"), []byte(topo+"pins: {gdpr/: eu}\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	t.Cleanup(func() {
		if err := run(context.Background(), t.Output(), root, "clean"); err != nil {
			t.Error(err)
		}
	})
	says(t, root, "up")
	s, err := stack.Open(root)
	if err != nil {
		t.Fatal(err)
	}
	eu, all := s.Topology().URLs()["eu"], []string{"cart:4", "gdpr/4/name", "person/4/name", "person/42/name"}
	countAll(t, eu, all)
	says(t, root, "erase", "nobody/") // the first one needs all regions
	if err := s.Kill("region-ap"); err != nil {
		t.Fatal(err)
	}

	said, code := watch(t, root, desk, "person/4/\ngdpr/4/\n", "until ap is back", func(p *os.Process) { _ = p.Signal(os.Interrupt) }, "--from", "-", "cart:4", "--wait")
	_, again, found := strings.Cut(said, "to follow it: pangea erase ")
	if code != 1 || !found || !strings.Contains(said, "1 prefix and 1 key\n") || !strings.Contains(said, "1 prefix and 0 keys, pinned to eu\n") {
		t.Fatalf("after Ctrl-C: exit code %d", code)
	}
	said, code = watch(t, root, desk, "", "waits for ap: ", func(*os.Process) { says(t, root, "up") }, strings.Fields(again)...)
	if code != 0 || strings.Count(said, " is done\n") != 2 {
		t.Fatalf("exit code %d, want both erasures done", code)
	}
	if got := countAll(t, eu, all); got != "[1 1 1 2]" {
		t.Errorf("counted once more, %v are %s", all, got)
	}
}

// countAll adds 1 to each counter, as soon as the region accepts its key, and returns their values.
func countAll(t *testing.T, base string, keys []string) string {
	t.Helper()
	var values []string
	for deadline := time.Now().Add(20 * time.Second); len(values) < len(keys); time.Sleep(50 * time.Millisecond) {
		r := request.Read("counter", keys[len(values)])
		r.Method, r.Path = "POST", r.Path+"/incr"
		if a, err := request.Do(t.Context(), request.NewClientWithoutProxy(), base, r); err == nil {
			values = append(values, string(a.Value))
		} else if time.Now().After(deadline) {
			t.Fatal(err)
		}
	}
	return fmt.Sprint(values)
}

// watch runs pangea erase in dir, and calls then at the first line that has cue.
func watch(t *testing.T, root, dir, input, cue string, then func(*os.Process), args ...string) (said string, code int) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, filepath.Join(root, ".pangea", "bin", "pangea"), append([]string{"erase"}, args...)...)
	out, err := cmd.StdoutPipe()
	if cmd.Dir, cmd.Stdin, cmd.Stderr = dir, strings.NewReader(input), cmd.Stdout; err == nil {
		err = cmd.Start()
	}
	if err != nil {
		t.Fatal(err)
	}
	for lines := bufio.NewScanner(out); lines.Scan(); said += lines.Text() + "\n" {
		if t.Log(lines.Text()); strings.HasSuffix(said, lines.Text()+"\n") {
			t.Error("it says so twice")
		}
		if strings.Contains(lines.Text(), cue) && !strings.Contains(said, cue) {
			then(cmd.Process)
		}
	}
	_ = cmd.Wait() // the code says it
	return said, cmd.ProcessState.ExitCode()
}
