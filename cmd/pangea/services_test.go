package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/probe"
	"github.com/pangea-db/pangea/tests/kit/porttest"
)

// Each service listens where topology.yaml has it listen, whatever address others dial, and notifies systemd when it does.
func TestServices_ListenBehindAnotherAddress(t *testing.T) {
	systemd, err := net.ListenUnixgram("unixgram", &net.UnixAddr{Name: filepath.Join(t.TempDir(), "notify"), Net: "unixgram"})
	if err != nil {
		t.Fatal(err)
	}
	defer systemd.Close()
	t.Setenv("NOTIFY_SOCKET", systemd.LocalAddr().String())
	own := porttest.Address(t)
	outside := strings.Replace(own, "127.0.0.1", "eu.invalid", 1) // nobody dials it here
	for service, world := range map[string]string{
		"region":  fmt.Sprintf("{insecure: true, regions: [{name: eu, listen: 127.0.0.1, http: %q, nats: %q, monitor: %q}]}", outside, porttest.Address(t), porttest.Address(t)),
		"router":  fmt.Sprintf("regions: [{name: eu, listen: 127.0.0.1, router: %q, http: %q}]", outside, porttest.Address(t)),
		"witness": fmt.Sprintf("{regions: [{name: eu, http: %q, nats: %q}], witness: {listen: 127.0.0.1, http: %q, nats: %q}}", porttest.Address(t), porttest.Address(t), outside, porttest.Address(t)),
	} {
		t.Run(service, func(t *testing.T) {
			dir := t.TempDir()
			file := filepath.Join(dir, "topology.yaml")
			if err := os.WriteFile(file, []byte(world), 0o600); err != nil {
				t.Fatal(err)
			}
			args := []string{"pangea", service, "-topology", file}
			if service != "witness" {
				args = append(args, "-region", "eu")
			}
			if service != "router" {
				args = append(args, "-data", dir)
			}
			ctx, stop := context.WithCancel(t.Context())
			ended := make(chan error, 1)
			go func() { ended <- rootCommand().Run(ctx, args) }()
			_ = systemd.SetReadDeadline(time.Now().Add(30 * time.Second))
			notification := make([]byte, 100)
			if n, err := systemd.Read(notification); string(notification[:n]) != "READY=1" {
				t.Errorf("systemd received %q, %v", notification[:n], err)
			}
			if err := probe.Get(t.Context(), "http://"+own+"/metrics"); err != nil && strings.Contains(err.Error(), "refused") {
				t.Errorf("nobody listens on %s: %v", own, err)
			}
			stop()
			if err := <-ended; err != nil {
				t.Errorf("it ended by %v", err)
			}
		})
	}
}
