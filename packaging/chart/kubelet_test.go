//go:build chart && linux

package chart

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
)

// kubelet runs the pods of a cluster, and forwards its Services. Where a real kubelet would restart or kill a
// container, it fails the test.
type kubelet struct {
	*cluster
	t         *testing.T
	image     imageConfig
	terminate map[string]context.CancelCauseFunc // by the UID of each pod that was ever started
	rules     string
	tasks     sync.WaitGroup
}

// errNodeLost ends a pod that has the label "lost". The pod goes silent, and its deletion is never confirmed.
var errNodeLost = errors.New("the node is lost")

func startKubelet(t *testing.T, c *cluster, image imageConfig) {
	k := &kubelet{cluster: c, t: t, image: image, terminate: map[string]context.CancelCauseFunc{}}
	t.Cleanup(k.tasks.Wait)
	k.background(func() error {
		return poll.Until(t.Context(), time.Second, func() (bool, error) { return false, errors.Join(k.syncPods(), k.syncServices()) })
	})
}

// background starts a task, whose error fails the test unless that has ended.
func (k *kubelet) background(task func() error) {
	k.tasks.Go(func() {
		if err := task(); err != nil && k.t.Context().Err() == nil {
			k.t.Errorf("the kubelet of %s: %v", k.name, err)
		}
	})
}

func (k *kubelet) syncServices() error {
	rules, err := k.forwardingRules()
	if err == nil && rules != k.rules {
		k.rules = rules
		_, err = bash(`ip netns exec $1 nft "$2"`, k.name, rules)
	}
	return err
}

func (k *kubelet) syncPods() error {
	var pods list[pod]
	if err := k.api.get(k.path("pods"), &pods); err != nil {
		return err
	}
	sources, err := k.readSources()
	if err != nil {
		return err
	}
	for _, p := range pods.Items {
		if err := syncVolumes(p, sources); err != nil {
			return err
		}
		if terminate, started := k.terminate[p.Metadata.UID]; !started {
			ctx, cancel := context.WithCancelCause(k.t.Context())
			k.terminate[p.Metadata.UID] = cancel
			subnet := fmt.Sprintf("10.%d.%d", k.number, len(k.terminate))
			k.background(func() error { return k.runPod(ctx, p, subnet) })
		} else if p.Metadata.Labels["lost"] != "" {
			terminate(errNodeLost)
		} else if p.Metadata.DeletionTimestamp != "" {
			terminate(nil)
		}
	}
	return nil
}

// runPod runs a pod until ctx is cancelled, waits for it to exit, and deletes it.
func (k *kubelet) runPod(ctx context.Context, p pod, subnet string) error {
	path := k.path("pods/" + p.Metadata.Name)
	p.Status.PodIP = subnet + ".2"
	_, err := bash(`ip netns add $2
		ip -n $1 link add name pod$3 up type veth peer name eth0 netns $2
		ip -n $1 address add $3.1/24 dev pod$3
		ip -n $2 address add $3.2/24 dev eth0
		ip -n $2 link set eth0 up
		ip -n $2 link set lo up
		ip -n $2 route add default via $3.1`, k.name, p.Metadata.UID, subnet)
	binding := fmt.Sprintf(`{"metadata": {"name": %q}, "target": {"name": %q}}`, p.Metadata.Name, k.name)
	cmd := k.command(ctx, p)
	if err := errors.Join(err, k.api.send("POST", path+"/binding", binding), k.report(p, "False"), cmd.Start()); err != nil {
		return err
	}
	defer context.AfterFunc(k.t.Context(), func() { _ = cmd.Process.Kill() })()
	k.background(func() error { return k.runProbes(ctx, p) })
	err = cmd.Wait()
	if errors.Is(context.Cause(ctx), errNodeLost) {
		return k.report(p, "False") // The node controller would do this.
	}
	if !errors.Is(err, context.Canceled) {
		return fmt.Errorf("%s ended with %s, want status 0 after SIGTERM", p, cmd.ProcessState)
	}
	_, err = bash("ip netns delete $1", p.Metadata.UID)
	return errors.Join(err, k.api.send("DELETE", path, `{"gracePeriodSeconds": 0}`))
}

// command returns a command that runs a pod's container as process 1, and sends it SIGTERM when ctx is cancelled.
func (k *kubelet) command(ctx context.Context, p pod) *exec.Cmd {
	c, user := p.Spec.Containers[0], p.Spec.SecurityContext
	script := []string{
		"exec &>>logs/" + p.String(), "root=" + rootFS, "mount --bind $root $root", "mount -t proc proc $root/proc",
		"mount --bind /etc/hosts $root/etc/hosts", "mount --bind /dev/null $root/dev/null",
	}
	for _, m := range c.VolumeMounts {
		v := p.Spec.Volumes[slices.IndexFunc(p.Spec.Volumes, func(v volume) bool { return v.Name == m.Name })]
		access := map[bool]string{true: "ro", false: "rw"}[m.ReadOnly]
		script = append(script, "mkdir -p $root"+m.MountPath, fmt.Sprintf("mount -o bind,%s %s $root%s", access, volumeDir(p, v), m.MountPath))
	}
	script = append(script, "mount -o remount,bind,ro $root", `exec setpriv --no-new-privs env -i "$@"`)

	args := append([]string{"netns", "exec", p.Metadata.UID, "bash", "-ec", strings.Join(script, "\n"), "bash"}, k.image.Env...)
	for _, variable := range c.Env {
		args = append(args, variable.Name+"="+variable.Value)
	}
	args = append(args, "/usr/sbin/chroot", fmt.Sprintf("--userspec=+%d:+%d", user.RunAsUser, user.RunAsGroup), fmt.Sprint("--groups=+", user.FSGroup), rootFS)
	cmd := exec.CommandContext(ctx, "ip", slices.Concat(args, k.image.Entrypoint, c.Args)...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: syscall.CLONE_NEWPID}
	cmd.Cancel = func() error {
		if errors.Is(context.Cause(ctx), errNodeLost) {
			_, err := bash("ip -n $1 address flush dev eth0", p.Metadata.UID)
			return errors.Join(err, cmd.Process.Kill())
		}
		return cmd.Process.Signal(syscall.SIGTERM)
	}
	cmd.WaitDelay = seconds(p.Spec.TerminationGracePeriodSeconds)
	return cmd
}

func (k *kubelet) report(p pod, ready string) error {
	return k.api.send("PATCH", k.path("pods/"+p.Metadata.Name+"/status"), fmt.Sprintf(
		`{"status": {"phase": "Running", "podIP": %q, "conditions": [{"type": "Ready", "status": %q}]}}`, p.Status.PodIP, ready))
}

// runProbes runs the probes of a pod until ctx is cancelled.
func (k *kubelet) runProbes(ctx context.Context, p pod) error {
	c := p.Spec.Containers[0]
	if !c.StartupProbe.await(ctx, p, true, 1) {
		return nil
	}
	k.background(func() error {
		if c.LivenessProbe.await(ctx, p, false, 1) {
			return fmt.Errorf("%s failed its liveness probe", p)
		}
		return nil
	})
	var err error
	for err == nil && c.ReadinessProbe.await(ctx, p, true, 1) {
		if err = k.report(p, "True"); err == nil && c.ReadinessProbe.await(ctx, p, false, c.ReadinessProbe.FailureThreshold) {
			err = k.report(p, "False")
		}
	}
	return err
}

// await probes a pod until it gets the wanted result so many times in a row. It returns false if ctx is cancelled first.
func (pr probe) await(ctx context.Context, p pod, success bool, times int) bool {
	prober := http.Client{Timeout: seconds(pr.TimeoutSeconds), Transport: &http.Transport{DisableKeepAlives: true}}
	streak := 0
	return poll.Until(ctx, seconds(pr.PeriodSeconds), func() (bool, error) {
		resp, err := prober.Get(pr.HTTPGet.Scheme + "://" + p.address(pr.HTTPGet.Port) + pr.HTTPGet.Path)
		if err == nil {
			resp.Body.Close()
		}
		streak++
		if passed := err == nil && resp.StatusCode < 400; passed != success {
			streak = 0
		}
		return streak == times, ctx.Err()
	}) == nil
}

func seconds(n int) time.Duration { return time.Duration(n) * time.Second }
