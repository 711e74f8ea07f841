//go:build production

package production

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"os"
	"os/exec"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
)

// The probe sends probeRate small writes and as many reads in a second. It is this test program, run again with a region's
// URL in probeVariable. As a separate process it can have priority, so that it does not time its own wait for a processor.
const probeVariable, probeRate = "PANGEA_PROBE_URL", 200

// maxProbeDuration ends a probe whose test hangs.
const maxProbeDuration = 10 * time.Minute

type probeResult struct{ Writes, Reads result }

func TestMain(m *testing.M) {
	if url := os.Getenv(probeVariable); url == "" {
		m.Run()
	} else if err := runProbe(url); err != nil {
		log.Fatal(err)
	}
}

// runProbe prints an empty line, probes until its standard input is closed, and prints the result as JSON.
func runProbe(url string) error {
	region, err := client.New(url, time.Minute)
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(context.Background())
	var found probeResult
	var loads sync.WaitGroup
	loads.Go(func() {
		found.Writes = openLoop(ctx, probeRate, maxProbeDuration, func() error { return send(region, smallWrite(newKey())) })
	})
	time.Sleep(time.Second / probeRate / 2) // Reads are due halfway between writes.
	loads.Go(func() {
		found.Reads = openLoop(ctx, probeRate, maxProbeDuration, func() error { return send(region, request.Read("counter", newKey())) })
	})
	fmt.Println()
	_, _ = io.Copy(io.Discard, os.Stdin)
	stop()
	loads.Wait()
	return json.NewEncoder(os.Stdout).Encode(found)
}

func newKey() string { return strconv.FormatUint(rand.Uint64(), 36) }

func smallWrite(key string) request.Request {
	return request.PutProfile(key, []byte(`{"online":true}`))
}

// probe times small writes and reads in us for as long as work runs.
func (w *world) probe(t *testing.T, work func()) (found probeResult) {
	cmd := exec.CommandContext(t.Context(), os.Args[0])
	cmd.Env = append(os.Environ(), probeVariable+"=http://"+w.Topology().Regions[0].HTTP, "GOMAXPROCS=1", "GOGC=1000")
	cmd.Stderr, cmd.SysProcAttr = os.Stderr, &syscall.SysProcAttr{Setsid: true}
	stdin, err := cmd.StdinPipe()
	must(t, err)
	stdout, err := cmd.StdoutPipe()
	must(t, err)
	must(t, cmd.Start())
	if !experiment.RaisePriority(cmd.Process.Pid) {
		t.Log("the probe has no priority, which needs root: latencies include its wait for a processor")
	}
	_, err = fmt.Fscanln(stdout)
	must(t, err)
	work()
	must(t, errors.Join(stdin.Close(), json.NewDecoder(stdout).Decode(&found), cmd.Wait()))
	return found
}
