package pangeatest_test

import (
	"context"
	"encoding/json"
	"errors"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/client/pangeatest"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

func TestMain(m *testing.M) {
	defer stacktest.RemovePrograms()
	m.Run()
}

// useThisBuild sets PANGEA_BIN to a build of this checkout, and returns its path.
func useThisBuild(t *testing.T) string {
	program := filepath.Join(stacktest.RootDirWithPrograms(t, "us"), ".pangea", "bin", "pangea")
	t.Setenv("PANGEA_BIN", program)
	return program
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// watchRemains returns a function that lists what still exists of a running world: its folder and its servers.
func watchRemains(t *testing.T, root string) func() []string {
	world, err := topology.Load(filepath.Join(root, "topology.yaml"))
	must(t, err)
	return func() (left []string) {
		if _, err := os.Stat(root); err == nil {
			left = append(left, root)
		}
		for _, r := range world.Regions {
			for _, address := range []string{r.Router, r.HTTP, r.Postgres} {
				reserved, err := net.ListenPacket("udp", address)
				if err != nil {
					continue // Another sandbox has taken the port since.
				}
				if l, err := net.Listen("tcp", address); err == nil {
					l.Close()
				} else {
					left = append(left, address)
				}
				reserved.Close()
			}
		}
		return left
	}
}

func TestStart_GivesSeparateReadyWorldsAndRemovesThem(t *testing.T) {
	useThisBuild(t)
	for _, name := range []string{"us", "eu"} {
		remains := func() []string { return nil }
		t.Cleanup(func() { // This runs after the cleanup of Start.
			if left := remains(); left != nil {
				t.Errorf("left behind: %v", left)
			}
		})
		w := pangeatest.Start(t, pangeatest.Config{Regions: []string{name}, Indexes: `{
			"top": {"class": "counter", "prefix": "\ud83d\udc4d:"}
		}`})
		remains = watchRemains(t, w.Root)
		if w.Addresses[name] != w.Address {
			t.Errorf("the addresses are %v, want %s for %s", w.Addresses, w.Address, name)
		}
		if region := w.Regions[name]; region == "" || region == w.Address {
			t.Errorf("the regions are %v, want an address for %s that is not its router's", w.Regions, name)
		}
		s, err := w.Client.Session("")
		must(t, err)
		_, err = s.Add(t.Context(), "👍:"+name, 1)
		must(t, err)
		if n, err := s.Count(t.Context(), "top", client.IndexQuery{}); n != 1 || err != nil {
			t.Errorf("the index of %s has %d entries, want 1: %v", name, n, err)
		}
		if holder, err := s.Claim(t.Context(), "ada", name); holder != name || err != nil {
			t.Errorf("the handle belongs to %q, want %q: %v", holder, name, err)
		}
	}
}

// A CI system ends a test by killing its process group, which includes the sandbox.
func TestSandbox_LeavesNothingWhenItsProcessGroupIsKilled(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), useThisBuild(t), "sandbox")
	cmd.Stderr, cmd.SysProcAttr = os.Stderr, &syscall.SysProcAttr{Setpgid: true}
	_, inputErr := cmd.StdinPipe()
	output, err := cmd.StdoutPipe()
	must(t, errors.Join(inputErr, err, cmd.Start()))
	var w pangeatest.World
	must(t, json.NewDecoder(output).Decode(&w))
	remains := watchRemains(t, w.Root)

	must(t, syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL))
	_ = cmd.Wait()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if poll.Until(ctx, 50*time.Millisecond, func() (bool, error) { return remains() == nil, nil }) != nil {
		t.Errorf("left behind: %v", remains())
	}
}

func TestSandbox_ExplainsMistakes(t *testing.T) {
	program, temporary := useThisBuild(t), t.TempDir()
	t.Setenv("TMPDIR", temporary)
	for args, want := range map[string]string{
		"":                                 "only while its standard input is open",
		"eu":                               "takes no arguments",
		"--regions us,us":                  `"us"`,
		"--indexes [1]":                    "must be a JSON object",
		`--indexes {"a":{"class":"moon"}}`: "class",
		`--indexes {"a":{"klass":"tags"}}`: `--indexes: unknown field "klass"`,
	} {
		out, err := exec.CommandContext(t.Context(), program, strings.Fields("sandbox "+args)...).CombinedOutput()
		if err == nil || !strings.Contains(string(out), want) {
			t.Errorf("sandbox %s: %v, %s; want a failure with %q", args, err, out, want)
		}
	}
	if left, _ := os.ReadDir(temporary); len(left) > 0 {
		t.Errorf("left behind: %v", left)
	}
}
