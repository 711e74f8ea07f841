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
	Client    *client.Client    // a client for all regions, in the order of Config.Regions
	Regions   map[string]string // the URL of each region, by name; applications should use these
	Address   string            // the URL of the first region's router
	Addresses map[string]string // the URL of each router, by region
	Root      string            // the folder to pass to `pangea --root`
}

// Start starts an empty world, and waits until it is ready. The world is deleted when the test ends or is killed.
func Start(t testing.TB, cfg Config) *World {
	t.Helper()
	names := cmp.Or(strings.Join(cfg.Regions, ","), "us")
	cmd := exec.Command(cmp.Or(os.Getenv("PANGEA_BIN"), "pangea"), "sandbox",
		"--regions", names, "--indexes", cmp.Or(cfg.Indexes, "{}"))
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
		w.Client, err = client.New(client.Config{Addresses: w.clientAddresses(names)})
	}
	if err != nil {
		t.Fatalf("pangeatest: the world did not start: %v", err)
	}
	t.Cleanup(w.Client.Close)
	return w
}

// clientAddresses returns the URLs of the regions with the comma-separated names. For a pangea of release 0.4.0, which
// does not report them, it returns those of their routers.
func (w *World) clientAddresses(names string) (addresses []string) {
	for name := range strings.SplitSeq(names, ",") {
		name = strings.TrimSpace(name)
		addresses = append(addresses, cmp.Or(w.Regions[name], w.Addresses[name]))
	}
	return addresses
}
