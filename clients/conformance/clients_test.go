//go:build clients

package conformance

import (
	"bufio"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/goccy/go-yaml"

	"github.com/pangea-db/pangea/local/process"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
	"github.com/pangea-db/pangea/tests/kit/trusttest"
)

var driverNames = flag.String("drivers", "go,typescript,python,asyncio", "the drivers that play the scenarios")

func TestAllClients(t *testing.T) {
	all := loadTable(t)
	w := startWorld(t, all.Topology)
	drivers := startDrivers(t, nil)
	for _, s := range all.Scenarios {
		t.Run(s.Name, func(t *testing.T) {
			drivers := drivers
			if s.TLS {
				w.pangea(t, "up --secure")
				drivers = startDrivers(t, []string{"NODE_EXTRA_CA_CERTS=" + w.variables["ca_file"]}) // Node reads it only at its start.
			}
			if err := w.play(t, s, drivers); err != nil {
				t.Error(err)
			}
		})
	}
}

// startWorld starts three regions and their routers as processes of $PANGEA_BIN, or else of a new build.
func startWorld(t *testing.T, settings []byte) *world {
	root, program := stacktest.RootDir(t, "us", "eu", "ap"), os.Getenv("PANGEA_BIN")
	if program == "" {
		t.Cleanup(stacktest.RemovePrograms)
		program = filepath.Join(stacktest.RootDirWithPrograms(t, "us"), ".pangea", "bin", "pangea")
	}
	stacktest.EditTopology(t, root, func(top *topology.Topology) {
		if err := yaml.Unmarshal(settings, top); err != nil {
			t.Fatal(err)
		}
	})
	clean, err := process.RunAtExit(`"$1/.pangea/bin/pangea" --root "$1" clean`, root)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := clean(); err != nil {
			t.Error(err)
		}
	})
	w := &world{}
	w.pangea = func(t *testing.T, command string) {
		words := append([]string{"--root", root}, strings.Fields(command)...)
		if out, err := exec.CommandContext(t.Context(), program, words...).CombinedOutput(); err != nil {
			t.Fatalf("pangea %s: %v\n%s", command, err, out)
		}
		w.readTopology(t, root)
	}
	w.pangea(t, "up")
	return w
}

// readTopology learns the addresses and credentials, which change when the world gets TLS.
func (w *world) readTopology(t *testing.T, root string) {
	top, err := topology.Load(filepath.Join(root, "topology.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	scheme := "http://"
	if top.TrustPath != "" {
		scheme, top.TrustPath = "https://", top.TrustDir()
		w.variables = variables{
			"ca_file": trust.AuthorityFile(top.TrustPath),
			"writer":  trusttest.Token(t, top, trust.RoleWriter),
			"reader":  trusttest.Token(t, top, trust.RoleReader),
		}
	}
	w.addresses = map[string]string{}
	for _, r := range top.Regions {
		w.addresses[r.Name], w.addresses["router-"+r.Name] = scheme+r.HTTP, scheme+r.Router
	}
	w.addresses["impostor"] = startImpostor(t)
}

// startImpostor starts a TLS server whose certificate no client trusts. The test fails if it gets a request.
func startImpostor(t *testing.T) (url string) {
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		t.Errorf("the client %q has accepted an unknown certificate", r.UserAgent())
	}))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	t.Cleanup(server.Close)
	return server.URL
}

func startDrivers(t *testing.T, env []string) map[string]driver {
	drivers := map[string]driver{}
	for name := range strings.SplitSeq(*driverNames, ",") {
		switch name {
		case "go":
			drivers[name] = newGoDriver(t, nil)
		case "asyncio":
			drivers[name] = startDriver(t, "python", env, "driver", "--asyncio")
		default:
			drivers[name] = startDriver(t, name, env, "driver")
		}
	}
	return drivers
}

// startDriver runs the program "check" in a client's folder.
func startDriver(t *testing.T, folder string, env []string, args ...string) driver {
	cmd := exec.CommandContext(t.Context(), "./check", args...)
	cmd.Dir, cmd.Stderr = filepath.Join("..", folder), os.Stderr
	cmd.Env = append(cmd.Environ(), env...)
	in, inErr := cmd.StdinPipe()
	out, outErr := cmd.StdoutPipe()
	if err := errors.Join(inErr, outErr, cmd.Start()); err != nil {
		t.Fatalf("start the driver in %s: %v", cmd.Dir, err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // The end of the test's context has killed it.
	replies := bufio.NewReader(out)
	return func(line string) (string, error) {
		defer time.AfterFunc(stepTimeout, func() { out.Close() }).Stop()
		_, writeErr := fmt.Fprintln(in, line)
		reply, readErr := replies.ReadString('\n')
		if err := errors.Join(writeErr, readErr); err != nil {
			return "", fmt.Errorf("the driver has exited, or did not reply within %v: %w", stepTimeout, err)
		}
		return reply, nil
	}
}
