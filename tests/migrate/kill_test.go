//go:build migrate

package migrate

import (
	"fmt"
	"io"
	"os/exec"
	"strings"
	"sync"
	"testing"
	"time"
)

func TestImport_ResumesAfterKillsAndCountsNothingTwice(t *testing.T) {
	const step = 4000 // counters by which each attempt gets further
	w := start(t, nil, "us", "eu", "ap")
	w.request("ap", "POST", "/counter/k1/incr", `{"by":1000}`)
	var input, want strings.Builder
	var beginnings []string
	for i := 1; i <= 5*step; i++ {
		fmt.Fprintf(&input, `{"class":"counter","key":"k%d","value":%[1]d}`+"\n", i)
		fmt.Fprintf(&want, "counter|k%d|%[1]d|\n", i)
		if i%50 == 0 {
			fmt.Fprintf(&input, `{"class":"stock","key":"k%d","left":%[1]d}
{"class":"handle","key":"k%[1]d","claimant":"u%[1]d"}
{"class":"text","key":"k%[1]d","text":"once"}
`, i)
			fmt.Fprintf(&want, "stock|k%d|%[1]d|\nhandle|k%[1]d|\"u%[1]d\"|\ntext|k%[1]d|\"once\"|\n", i)
		}
		if i%step == 0 {
			beginnings = append(beginnings, input.String())
		}
	}

	for attempt := range 3 {
		cmd, _ := w.importUntil(beginnings[attempt], attempt*step+2)
		must(t, cmd.Process.Kill())
		if err := cmd.Wait(); cmd.ProcessState.Exited() {
			t.Fatalf("the import ended before it was killed: %v", err)
		}
	}
	cmd, endInput := w.importUntil(beginnings[4], 3*step+2)
	must(t, w.Kill("region-us"))
	t.Log("counters when the region was killed:", w.query("us", "select count(*) from report.counter"))
	must(t, w.Start(w.ctx, "region-us"))
	endInput()
	t.Log("the import whose region was killed ended with:", cmd.Wait())

	// Another region must take into account what the killed one had committed.
	w.save("all.ndjson", input.String())
	t.Log(w.run(`pangea import all.ndjson --address "$1"`, w.address("eu")))
	w.wantRecords(want.String())
	w.run("pangea import all.ndjson --check; pangea import all.ndjson")
	w.wantRecords(want.String())
}

// importUntil starts an import into us, and returns as soon as it has written the counter with the given number. Its
// input stays open, so it cannot have finished, however fast the machine is.
func (w *world) importUntil(input string, counter int) (cmd *exec.Cmd, endInput func()) {
	w.t.Helper()
	cmd = w.shell(`exec pangea import - --address "$1"`, w.address("us"))
	cmd.Stderr = w.t.Output()
	stdin, err := cmd.StdinPipe()
	must(w.t, err)
	must(w.t, cmd.Start())
	var writing sync.WaitGroup
	writing.Go(func() { io.WriteString(stdin, input) }) // The write fails if the import is killed first.
	deadline := time.Now().Add(time.Minute)
	for strings.Contains(w.request("us", "GET", fmt.Sprint("/counter/k", counter), ""), `"value":0,`) {
		if time.Now().After(deadline) {
			w.t.Fatalf("the import has not written counter %d within a minute", counter)
		}
		time.Sleep(2 * time.Millisecond)
	}
	return cmd, func() { writing.Wait(); stdin.Close() }
}
