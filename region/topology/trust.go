package topology

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
)

// TrustDir returns the directory of certificates and tokens, or "" if the deployment has no TLS.
func (t *Topology) TrustDir() string {
	if t.TrustPath == "" || filepath.IsAbs(t.TrustPath) {
		return t.TrustPath
	}
	return filepath.Join(t.ConfigDir, t.TrustPath)
}

// Scheme returns the URL scheme of regions and routers: "https" or "http".
func (t *Topology) Scheme() string {
	if t.TrustPath != "" {
		return "https"
	}
	return "http"
}

// FirstUnprotectedAddress describes the first address that other machines can reach without TLS. It returns "" if there is none,
// or if Insecure allows that.
func (t *Topology) FirstUnprotectedAddress() string {
	if t.TrustPath != "" || t.Insecure {
		return ""
	}
	for _, l := range t.listeners() {
		if !isLoopback(l.address) && !strings.HasSuffix(l.yamlPath, ".postgres") {
			return l.yamlPath + " (" + l.address + ")"
		}
	}
	return ""
}

// validateTrust checks that a deployment that requires TLS also uses TLS and credentials for remote NATS clusters.
func (t *Topology) validateTrust() error {
	for _, r := range t.Regions {
		c, clustered := t.Cluster(r.Name)
		elsewhere := slices.ContainsFunc(c.Servers, func(address string) bool { return !isLoopback(address) })
		if t.TrustPath != "" && !t.Insecure && clustered && elsewhere && (c.Scheme != "tls" || c.Credentials == "") {
			return fmt.Errorf("nats.url.%s: others could read the log: write tls:// and nats.credentials, or insecure: true", r.Name)
		}
	}
	return nil
}
