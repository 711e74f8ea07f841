//go:build chart && linux

package chart

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/local/postgres"
)

const (
	// imageVariable names the image archive. It is set only inside the sandbox.
	imageVariable = "PANGEA_CHART_IMAGE"
	// scratch is the working directory. It is in memory, and exists only inside the sandbox.
	scratch = "/run/chart"
	// releasedCommit is release 0.4.0, from whose chart the test upgrades.
	releasedCommit = "ec1c4954"
	// waitLimit bounds each script and each wait.
	waitLimit = 5 * time.Minute
)

// runInSandbox builds the image, and runs the test again in new namespaces. However that process ends,
// the kernel then removes its children, mounts and networks.
func runInSandbox(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Fatal("Run this test as root: it creates namespaces.")
	}
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	command := func(name string, args ...string) *exec.Cmd {
		cmd := exec.CommandContext(ctx, name, args...)
		cmd.Stdout, cmd.Stderr = t.Output(), t.Output()
		return cmd
	}
	dir, tools := t.TempDir(), os.Getenv("PANGEA_KUBERNETES_BIN")
	if tools == "" {
		t.Fatal("Run `./test slow chart`, or set PANGEA_KUBERNETES_BIN.")
	}
	must(t, command("../image", dir, runtime.GOARCH).Run())
	images, _ := filepath.Glob(dir + "/*_image.tar")
	if len(images) != 1 {
		t.Fatalf("packaging/image wrote %v, want one archive", images)
	}
	database, err := postgres.FindBinaries(ctx)
	must(t, err)

	inner := command(os.Args[0], "-test.run=^"+t.Name()+"$", "-test.v")
	inner.Env = []string{
		imageVariable + "=" + images[0], "HOME=" + scratch, "TMPDIR=/run",
		"PATH=" + strings.Join([]string{rootFS + "/usr/bin", tools, database.Dir, os.Getenv("PATH")}, ":"),
	}
	inner.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags: syscall.CLONE_NEWPID | syscall.CLONE_NEWNET | syscall.CLONE_NEWIPC, Unshareflags: syscall.CLONE_NEWNS, Pdeathsig: syscall.SIGKILL,
	}
	must(t, inner.Run())
}

// enterSandbox makes the sandbox a workstation, with the packaged chart and a network for the nodes.
func enterSandbox(t *testing.T) {
	if os.Getpid() != 1 {
		t.Fatalf("Unset %s: it is for the test's own use.", imageVariable)
	}
	syscall.Umask(0o022)
	sh(t, `mount -t tmpfs -o mode=755 tmpfs /run
		mount -t proc proc /proc
		mkdir -p $1/logs
		helm package ../helm --destination $1
		mkdir $1/released
		git -C ../.. archive $2 packaging/helm dashboards/prometheus | tar -x -C $1/released
		echo 127.0.0.1 localhost >$1/hosts
		mount --bind $1/hosts /etc/hosts
		ip link set lo up
		ip link add wan address 02:00:00:00:00:01 up type bridge
		ip address add 10.77.0.1/16 dev wan`, scratch, releasedCommit)
	t.Chdir(scratch)
	t.Cleanup(func() {
		if t.Failed() {
			logs, _ := bash("tail -n 12 logs/* | cut -c -300")
			t.Log(logs)
		}
	})
}

// bash runs a script that stops at its first failure, and returns what it printed.
func bash(script string, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(context.Background(), waitLimit)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", append([]string{"-e", "-o", "pipefail", "-c", script, "bash"}, args...)...)
	cmd.WaitDelay = time.Second
	output, err := cmd.CombinedOutput()
	if err != nil {
		err = fmt.Errorf("%s\n%w:\n%s", script, err, output)
	}
	return strings.TrimSpace(string(output)), err
}

// sh runs a script that must succeed.
func sh(t *testing.T, script string, args ...string) string {
	t.Helper()
	output, err := bash(script, args...)
	must(t, err)
	return output
}

// eventually waits until check succeeds.
func eventually(t *testing.T, check func() error) {
	t.Helper()
	deadline := time.Now().Add(waitLimit)
	for err := check(); err != nil; err = check() {
		if time.Now().After(deadline) || !poll.Sleep(t.Context(), 100*time.Millisecond) {
			t.Fatal(err)
		}
	}
}

func readFile(t *testing.T, name string) []byte {
	t.Helper()
	content, err := os.ReadFile(name)
	must(t, err)
	return content
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
