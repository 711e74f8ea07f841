//go:build patroni && linux

package patroni

import (
	"context"
	"os/exec"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
)

// process is a program on a machine. It has its own PID namespace, so its children end with it.
type process struct {
	machine  string
	cmd      *exec.Cmd
	stopping atomic.Bool
	exited   chan struct{}
}

// start runs a command on a machine, and appends its output to the log with the given name. The test fails if the
// process exits by itself.
func start(t *testing.T, machine, name string, command ...string) *process {
	t.Helper()
	const script = `exec &>>logs/$0.log; mount -t proc proc /proc; exec "$@"`
	p := &process{machine: machine, exited: make(chan struct{})}
	p.cmd = exec.Command("ip", append([]string{"netns", "exec", machine, "bash", "-ec", script, name}, command...)...)
	// Linux may divide the CPU between sessions, and each process of Postgres has its own.
	p.cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Cloneflags: syscall.CLONE_NEWPID | syscall.CLONE_NEWIPC}
	must(t, p.cmd.Start())
	go func() {
		defer close(p.exited)
		_ = p.cmd.Wait() // ProcessState has the result.
		if !p.stopping.Load() {
			t.Errorf("%s has ended with %v: see %[1]s.log", name, p.cmd.ProcessState)
		}
	}()
	t.Cleanup(func() { p.stop(syscall.SIGKILL) })
	return p
}

// stop sends a signal, and waits until the process and its children have exited.
func (p *process) stop(signal syscall.Signal) {
	p.stopping.Store(true)
	_ = p.cmd.Process.Signal(signal) // It may have exited already.
	defer time.AfterFunc(waitLimit, func() { _ = p.cmd.Process.Kill() }).Stop()
	<-p.exited
}

// loseMachine drops all packets of the process's machine, and then kills the process. No peer sees a connection close.
func (p *process) loseMachine(t *testing.T) {
	sh(t, `ip netns exec $1 nft 'add table inet lost
		add chain inet lost incoming { type filter hook input priority 0; policy drop; }
		add chain inet lost outgoing { type filter hook output priority 0; policy drop; }'`, p.machine)
	p.stop(syscall.SIGKILL)
}

// reconnectMachine lets the packets of a machine pass again, if it was lost.
func reconnectMachine(t *testing.T, machine string) {
	sh(t, `ip netns exec $1 nft flush ruleset`, machine)
}

// eventually waits until check succeeds.
func eventually(t *testing.T, check func(context.Context) error) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), waitLimit)
	defer cancel()
	for err := check(ctx); err != nil; err = check(ctx) {
		if !poll.Sleep(ctx, 100*time.Millisecond) {
			t.Fatalf("after %v: %v", waitLimit, err)
		}
	}
}
