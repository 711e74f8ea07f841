//go:build guide

package guide

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// network is a bridge with hosts, and no way out. Its namespaces have no names: each lasts as long as a process that
// reads a pipe of the test, so nothing of them is left however the test ends.
type network struct {
	t       *testing.T // the hosts outlast its subtests
	debian  string
	bridge  *process
	booted  int
	standIn []byte // the program that is systemctl and journalctl

	mu    sync.Mutex
	names map[string]*host // in place of DNS, without the domain
}

const domain = ".example.com"

// process is the first one of some namespaces.
type process struct {
	pid string
	end func()
}

type host struct {
	*process
	name, address string
	files         *os.Root
}

func newNetwork(t *testing.T, debian string, standIn []byte) *network {
	n := &network{t: t, debian: debian, standIn: standIn, names: map[string]*host{}}
	n.bridge = n.hold(t, syscall.CLONE_NEWNET, "sh", "-ec", "ip link add bridge0 up type bridge; echo up; exec cat")
	return n
}

// hold starts a program in new namespaces, and waits for its first line.
func (n *network) hold(t *testing.T, namespaces uintptr, words ...string) *process {
	t.Helper()
	c := exec.Command(words[0], words[1:]...)
	c.SysProcAttr, c.Stderr = &syscall.SysProcAttr{Cloneflags: namespaces}, os.Stderr
	in, err := c.StdinPipe()
	must(t, err)
	out, err := c.StdoutPipe()
	must(t, err)
	must(t, c.Start())
	p := &process{pid: strconv.Itoa(c.Process.Pid), end: sync.OnceFunc(func() { in.Close(); _ = c.Wait() })}
	n.t.Cleanup(p.end)
	if line, _ := bufio.NewReader(out).ReadString('\n'); line != "up\n" {
		t.Fatalf("%s has not come up", strings.Join(words, " "))
	}
	return p
}

// boot starts a host with a fresh Debian and the next address, and points its name at it.
func (n *network) boot(t *testing.T, name string) *host {
	t.Helper()
	const namespaces = syscall.CLONE_NEWNET | syscall.CLONE_NEWNS | syscall.CLONE_NEWPID | syscall.CLONE_NEWUTS | syscall.CLONE_NEWIPC
	n.booted++
	h := &host{name: name, address: fmt.Sprintf("192.0.2.%d", n.booted)}
	h.process = n.hold(t, namespaces, "./boot", n.debian, n.t.TempDir(), name)
	var err error
	h.files, err = os.OpenRoot(filepath.Join("/proc", h.pid, "root"))
	must(t, err)
	n.t.Cleanup(func() { h.files.Close() })
	cable := fmt.Sprintf("ip link add host%d up master bridge0 type veth peer name eth0 netns %s", n.booted, h.pid)
	output(t, exec.Command("nsenter", "--target", n.bridge.pid, "--net", "sh", "-c", cable))
	h.write(t, "/usr/bin/systemctl", string(n.standIn), 0o755)
	h.run(t, "ln /usr/bin/systemctl /usr/bin/journalctl; ip address add "+h.address+"/24 dev eth0; ip link set eth0 up")
	n.point(t, name, h)
	return h
}

// point lets a name lead to a host. As in Debian, a host's own name is a loopback address there.
func (n *network) point(t *testing.T, name string, to *host) {
	t.Helper()
	n.mu.Lock()
	defer n.mu.Unlock()
	n.names[name] = to
	for _, h := range n.names {
		text := fmt.Sprintf("127.0.0.1 localhost\n127.0.1.1 %s%s %[1]s\n", h.name, domain)
		for name, other := range n.names {
			if name != h.name {
				text += fmt.Sprintf("%s %s%s\n", other.address, name, domain)
			}
		}
		h.write(t, "/etc/hosts", text, 0o644)
	}
}

// host returns the one that a name leads to, or nil.
func (n *network) host(name string) *host {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.names[strings.TrimSuffix(name, domain)]
}

// dialer connects from one host to others of the network, and to nothing else.
func (n *network) dialer(from *host) func(context.Context, string, string) (net.Conn, error) {
	return func(ctx context.Context, _, address string) (c net.Conn, err error) {
		name, port, _ := net.SplitHostPort(address)
		to := n.host(name)
		if to == nil {
			return nil, fmt.Errorf("the network has no host %s", name)
		}
		namespace, err := os.Open(filepath.Join("/proc", from.pid, "ns", "net"))
		if err != nil {
			return nil, err
		}
		defer namespace.Close()
		done := make(chan struct{})
		go func() {
			defer close(done)
			runtime.LockOSThread() // never unlocked: the thread ends with the goroutine
			if err = unix.Setns(int(namespace.Fd()), unix.CLONE_NEWNET); err == nil {
				c, err = new(net.Dialer).DialContext(ctx, "tcp", net.JoinHostPort(to.address, port))
			}
		}()
		<-done
		return c, err
	}
}

// typingWithin bounds one script.
const typingWithin = 6 * time.Minute

// shell runs a script by bash, as a user and in the home of that one, and returns all that it prints.
// LANG is not set, as on a minimal Debian, where the default encoding of Postgres is then SQL_ASCII.
func (h *host) shell(ctx context.Context, user, script string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, typingWithin)
	defer cancel()
	c := exec.CommandContext(ctx, "nsenter", "--target", h.pid, "--net", "--mount", "--pid", "--uts", "--ipc", "--root", "--wd",
		"runuser", "-u", user, "--", "bash", "-c", "cd\n"+script)
	c.Env = []string{"PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin", "DEBIAN_FRONTEND=noninteractive"}
	c.WaitDelay = time.Second
	said, err := c.CombinedOutput()
	return strings.TrimSpace(string(said)), err
}

// run runs a script as root, which must succeed.
func (h *host) run(t *testing.T, script string) string {
	t.Helper()
	said, err := h.shell(t.Context(), "root", "set -e\n"+script)
	if err != nil {
		t.Fatalf("on %s: %s: %v\n%s", h.name, script, err, said)
	}
	return said
}

func (h *host) write(t *testing.T, file, text string, mode os.FileMode) {
	t.Helper()
	must(t, h.files.MkdirAll(filepath.Dir(file[1:]), 0o755))
	must(t, h.files.WriteFile(file[1:], []byte(text), mode))
}

func (h *host) read(t *testing.T, file string) string {
	t.Helper()
	text, err := h.files.ReadFile(file[1:])
	must(t, err)
	return string(text)
}

// output is what a program of this machine prints, which must succeed.
func output(t *testing.T, c *exec.Cmd) string {
	t.Helper()
	var complaints strings.Builder
	c.Stderr = &complaints
	said, err := c.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s%s", strings.Join(c.Args, " "), err, said, &complaints)
	}
	return strings.TrimSpace(string(said))
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
