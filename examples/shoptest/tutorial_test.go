//go:build shop

package shoptest

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

var ports = flag.Int("ports", 0, "add `N` to every port, if the shop's own are taken")

// address is that of the shop in the region with this number, from 0.
func address(region int) string { return fmt.Sprint("127.0.0.1:", 8091+region+*ports) }

// start types a command that starts the shops, with their world in root. It returns what was printed when all three
// respond. stop presses Ctrl-C, and waits until the world is down.
func start(t *testing.T, root, command string) (printed string, stop func()) {
	t.Helper()
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	must(t, err)
	cmd := exec.Command("bash", "-c", fmt.Sprintf("%s -root %s -ports %d", command, root, *ports))
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = "../..", log, log, &syscall.SysProcAttr{Setpgid: true}
	must(t, cmd.Start())
	ended := make(chan struct{})
	go func() { _ = cmd.Wait(); close(ended) }()
	stop = func() {
		select {
		case <-ended:
		default:
			_ = syscall.Kill(-cmd.Process.Pid, syscall.SIGINT)
			<-ended
		}
	}
	read := func() string { text, _ := os.ReadFile(log.Name()); return string(text) }
	t.Cleanup(func() { stop(); t.Logf("the shop has printed:\n%s", read()); _ = log.Close() })
	for !strings.Contains(read(), address(2)) {
		select {
		case <-ended:
			t.Fatal("the shop has ended")
		case <-time.After(100 * time.Millisecond):
		}
	}
	return read(), stop
}

// newRoot is a folder for a world, of which nothing is left after the test.
func newRoot(t *testing.T) string {
	root := t.TempDir()
	t.Cleanup(func() {
		if out, err := exec.Command(root+"/.pangea/bin/pangea", "--root", root, "clean").CombinedOutput(); err != nil {
			t.Errorf("pangea clean: %v\n%s", err, out)
		}
	})
	return root
}

// wantPrinted fails unless the comments of a block match lines that were printed, in their order. … stands for any text.
func wantPrinted(t *testing.T, block, printed string) {
	t.Helper()
	rest := printed
	for line := range strings.Lines(block) {
		if want, is := strings.CutPrefix(strings.TrimSpace(line), "# "); is {
			at := regexp.MustCompile("(?m)^" + strings.ReplaceAll(regexp.QuoteMeta(want), "…", ".*") + "$").FindStringIndex(rest)
			if at == nil {
				t.Fatalf("this was not printed: %s\nby:\n%s\nbut:\n%s", want, block, printed)
			}
			rest = rest[at[1]:]
		}
	}
}

// TestTutorial_AsTyped types the first block into one terminal, and all others into a second one. Only the folder is another.
func TestTutorial_AsTyped(t *testing.T) {
	root, steps := newRoot(t), blocks(t, "sh")
	here := strings.NewReplacer(".shop/", root+"/", "127.0.0.1:8091", address(0), "127.0.0.1:8092", address(1), "127.0.0.1:8093", address(2))
	command, _, _ := strings.Cut(steps[0], "\n")
	printed, stop := start(t, root, command)
	wantPrinted(t, here.Replace(steps[0]), printed)

	second := exec.Command("bash", "-c", fmt.Sprintf("%s -root %s -ports %d", command, root, *ports))
	second.Dir = "../.."
	if out, err := second.CombinedOutput(); err == nil || !strings.Contains(string(out), "end what runs there") {
		t.Errorf("a second start: %v\n%s", err, out) // nor may it stop the world, which the steps need
	}

	const next = "-- the next block --"
	ctx, cancel := context.WithTimeout(t.Context(), 3*regiontest.Timeout)
	defer cancel()
	terminal := exec.CommandContext(ctx, "bash", "-e", "-c", here.Replace(strings.Join(steps[1:], "echo '"+next+"'\n")))
	terminal.Dir, terminal.WaitDelay = "../..", time.Second
	out, err := terminal.CombinedOutput()
	for i, printed := range strings.Split(string(out), next) {
		wantPrinted(t, steps[i+1], printed)
	}
	if err != nil {
		t.Fatalf("%v, after:\n%s", err, out)
	}

	stop()
	if out, _ := exec.Command(root+"/.pangea/bin/pangea", "--root", root, "status").CombinedOutput(); !strings.Contains(string(out), "0 of 10 parts") {
		t.Errorf("after Ctrl-C:\n%s", out)
	}
	start(t, root, command)
	out, err = exec.Command("curl", "-sS", address(0)+"/shelf").CombinedOutput()
	must(t, err)
	wantPrinted(t, `# {"bike":{…"left":2,…"lamp":{…"left":29,…"teapot":{…"left":58,…`, string(out)) // the shelf is not filled again
}
