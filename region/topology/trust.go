package topology

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
)

// TrustDir is the directory of certificates and tokens; "" if the world has no TLS.
func (t *Topology) TrustDir() string {
	if t.Trust == "" || filepath.IsAbs(t.Trust) {
		return t.Trust
	}
	return filepath.Join(t.Dir, t.Trust)
}

// Scheme is that of the URLs by which clients reach regions and routers.
func (t *Topology) Scheme() string {
	if t.Trust != "" {
		return "https"
	}
	return "http"
}

// Exposed names an address at which other machines reach the world without TLS, although the file has not allowed that; "" if there is none.
func (t *Topology) Exposed() string {
	if t.Trust != "" || t.Insecure {
		return ""
	}
	for _, l := range t.listeners() {
		if !isLocal(l.address) && !strings.HasSuffix(l.name, ".postgres") {
			return l.name + " (" + l.address + ")"
		}
	}
	return ""
}

// validateTrust checks that a world with TLS only has it for NATS clusters too.
func (t *Topology) validateTrust() error {
	for _, r := range t.Regions {
		c, clustered := t.Cluster(r.Name)
		elsewhere := slices.ContainsFunc(c.Servers, func(address string) bool { return !isLocal(address) })
		if t.Trust != "" && !t.Insecure && clustered && elsewhere && (c.Scheme != "tls" || c.Credentials == "") {
			return fmt.Errorf("nats.url.%s: others could read the log: write tls:// and nats.credentials, or insecure: true", r.Name)
		}
	}
	return nil
}
