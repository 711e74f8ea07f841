package command

import (
	"context"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/internal/probe"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/node"
	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/region/topology"
)

// checkPlaintextExposure guards against serving other machines without TLS and credentials by accident. It rejects such a
// configuration if the deployment is new, or if this region has used TLS before.
//
// An existing deployment without TLS only gets a warning, so that it can keep running and add regions (I16). "insecure:
// true" in topology.yaml disables the check.
func checkPlaintextExposure(ctx context.Context, cfg node.Config, dataDir string) error {
	exposed := cfg.Topology.FirstUnprotectedAddress()
	if exposed == "" {
		return nil
	}
	if _, err := os.Stat(filepath.Join(dataDir, tlsMarkerFile)); err == nil {
		return fmt.Errorf("this region had TLS, and now anybody could use %s: %s", exposed, program.EnableTLSAdvice)
	}
	if founded, err := isExistingDeployment(ctx, cfg); err != nil {
		return err
	} else if !founded {
		return fmt.Errorf("anybody could use %s of this new world: %s. To join a world that has neither, start one of its regions first", exposed, program.EnableTLSAdvice)
	}
	program.WarnIfExposedWithoutTLS(cfg.Logger, cfg.Topology)
	return nil
}

// tlsMarkerFile, in a region's data directory, records that the region has run with TLS required.
const tlsMarkerFile = "secure"

func writeTLSMarker(world *topology.Topology, dataDir string) error {
	if world.TrustPath == "" || world.Insecure {
		return nil
	}
	if err := os.MkdirAll(dataDir, 0o700); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dataDir, tlsMarkerFile), []byte("This region has run with TLS. It needs insecure: true in topology.yaml to run without.\n"), 0o600)
}

// isExistingDeployment reports whether this region or any peer has run before. It looks for a stream directory, then
// for a responding peer, then for an initialized database. It may block until the database is up.
func isExistingDeployment(ctx context.Context, cfg node.Config) (bool, error) {
	if _, err := os.Stat(cfg.StoreDir); err == nil {
		return true, nil
	}
	for waits := false; ; waits = true {
		if open, err := anyPeerServesWithoutCredentials(ctx, cfg); open || err != nil {
			return open, err
		}
		used, err := store.IsInitialized(ctx, store.Config{DSN: cfg.DSN, PasswordFile: cfg.PasswordFile, Region: cfg.Region})
		if err == nil {
			return used, nil
		}
		if !waits {
			cfg.Logger.Warn("waiting for the database, which shows whether the world is new: a new one needs TLS", "remedy", program.EnableTLSAdvice, "err", err)
			program.NotifySystemd(cfg.Logger) // report readiness now, because the wait for the database may outlast systemd's start timeout
		}
		if !poll.Sleep(ctx, time.Second) {
			return false, ctx.Err()
		}
	}
}

// anyPeerServesWithoutCredentials reports whether a peer responds to a request without credentials. It returns an error if a peer
// demands them.
func anyPeerServesWithoutCredentials(ctx context.Context, cfg node.Config) (bool, error) {
	for _, peer := range cfg.Topology.Peers(cfg.Region) {
		asking, cancel := context.WithTimeout(ctx, probe.Timeout)
		resp, _, err := request.Request{Method: http.MethodGet, Path: "/openapi.json"}.Send(asking, request.NewClientWithoutProxy(), "http://"+cfg.Topology.Address(cfg.Region, peer, topology.HTTP))
		cancel()
		switch {
		case err != nil:
		case resp.StatusCode == http.StatusUnauthorized:
			return false, fmt.Errorf("%s has TLS and credentials: give this region the same topology.yaml, with the key trust", peer)
		case resp.Header.Get("X-Served-By") == peer:
			return true, nil
		}
	}
	return false, nil
}
