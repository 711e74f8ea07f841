//go:build patroni && linux

package patroni

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/pangea-db/pangea/local/postgres"
)

const (
	// logsVariable names the directory of the logs. It is set only inside the sandbox.
	logsVariable = "PANGEA_PATRONI_LOGS"
	// scratch is the working directory. It is in memory, and exists only inside the sandbox.
	scratch = "/run/patroni"
	// waitLimit bounds each script and each wait.
	waitLimit = 2 * time.Minute
)

// runInSandbox runs the test again in new namespaces. However that process ends, the kernel then removes its children,
// mounts and networks.
func runInSandbox(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Fatal("Run this test as root: it creates namespaces.")
	}
	if !filepath.IsAbs(os.Getenv("PANGEA_BIN")) {
		t.Fatal("Run `./test slow patroni`, or set PANGEA_BIN to the absolute path of pangea.")
	}
	database, err := postgres.FindBinaries(t.Context())
	must(t, err)
	server, err := filepath.EvalSymlinks(database.Path("postgres")) // Patroni also needs the programs beside it.
	must(t, err)
	logs, err := filepath.Abs("../../.task/patroni")
	must(t, err)
	must(t, os.RemoveAll(logs))
	must(t, os.MkdirAll(logs, 0o755))
	t.Log("The logs are in", logs)

	inner := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", "-test.v")
	inner.Stdout, inner.Stderr = t.Output(), t.Output()
	inner.Env = []string{
		logsVariable + "=" + logs, "PANGEA_BIN=" + os.Getenv("PANGEA_BIN"), "PANGEA_ROUNDS=" + os.Getenv("PANGEA_ROUNDS"),
		"HOME=" + scratch, "TMPDIR=/run", "PATH=" + strings.Join([]string{scratch, filepath.Dir(server), os.Getenv("PATH"), "/usr/sbin"}, ":"),
	}
	inner.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags: syscall.CLONE_NEWPID | syscall.CLONE_NEWNET | syscall.CLONE_NEWIPC, Unshareflags: syscall.CLONE_NEWNS,
		Setsid: true, Pdeathsig: syscall.SIGKILL,
	}
	must(t, inner.Run())
}

// enterSandbox fills the working directory, and creates a network of machines with no way out. The test itself is on
// the machine main.
func enterSandbox(t *testing.T) {
	if os.Getpid() != 1 {
		t.Fatalf("Unset %s: it is for the test's own use.", logsVariable)
	}
	syscall.Umask(0o022)
	sh(t, `mount -t tmpfs -o mode=755 tmpfs /run
		mount -t proc proc /proc
		install -D -m 644 -t $1 testdata/*
		install "$PANGEA_BIN" $1/pangea
		ln -s "$2" $1/logs
		mount -t tmpfs tmpfs /dev/shm`, scratch, os.Getenv(logsVariable))
	t.Chdir(scratch)
	sh(t, `printf '%s\n' '127.0.0.1 localhost' '192.0.2.1 main' >hosts
		mount --bind hosts /etc/hosts
		ip netns attach main 1
		ip link set lo up
		ip link add lan address 02:00:00:00:00:01 up type bridge
		ip address add 192.0.2.1/24 dev lan
		n=1
		for machine in db1 db2 db3 eu1 eu2; do
			address=192.0.2.$((++n))
			echo $address $machine >>hosts
			ip netns add $machine
			ip link add name to-$machine master lan up type veth peer name eth0 netns $machine
			ip -n $machine address add $address/24 dev eth0
			ip -n $machine link set eth0 up
			ip -n $machine link set lo up
		done`)
}

// sh runs a script that must succeed.
func sh(t *testing.T, script string, args ...string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), waitLimit)
	defer cancel()
	cmd := exec.CommandContext(ctx, "bash", append([]string{"-ec", script, "bash"}, args...)...)
	cmd.WaitDelay = time.Second
	if output, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s\n%v:\n%s", script, err, output)
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
