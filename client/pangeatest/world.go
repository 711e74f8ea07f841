package pangeatest

import (
	"cmp"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/client"
)

// Config describes a world. The zero value is one region, us, without indexes.
type Config struct {
	Regions []string
	Indexes string // the indexes of topology.yaml as JSON, such as {"top": {"class": "counter"}}
}

// World is a running world.
type World struct {
	Client    *client.Client    // a client for Address
	Address   string            // the URL of the first region's router
	Addresses map[string]string // the URL of each router, by region
	Root      string            // the folder to pass to `pangea --root`
}

// Start starts an empty world, and waits until it is ready. The world is deleted when the test ends or is killed.
func Start(t testing.TB, cfg Config) *World {
	t.Helper()
	cmd := exec.Command(cmp.Or(os.Getenv("PANGEA_BIN"), "pangea"), "sandbox",
		"--regions", cmp.Or(strings.Join(cfg.Regions, ","), "us"), "--indexes", cmp.Or(cfg.Indexes, "{}"))
	cmd.Stderr = t.Output()
	input, inputErr := cmd.StdinPipe()
	output, err := cmd.StdoutPipe()
	if err := errors.Join(inputErr, err, cmd.Start()); err != nil {
		t.Fatalf("pangeatest: %v: install pangea, or set PANGEA_BIN to its path", err)
	}
	t.Cleanup(func() {
		if err := errors.Join(input.Close(), cmd.Wait()); err != nil {
			t.Errorf("pangeatest: pangea sandbox: %v", err)
		}
	})
	w := &World{}
	if err = json.NewDecoder(output).Decode(w); err == nil {
		w.Client, err = client.New(client.Config{Addresses: []string{w.Address}})
	}
	if err != nil {
		t.Fatalf("pangeatest: the world did not start: %v", err)
	}
	t.Cleanup(w.Client.Close)
	return w
}
