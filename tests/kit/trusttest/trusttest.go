package trusttest

import (
	"crypto/tls"
	"crypto/x509"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
)

// WithTLS returns a copy of the topology with TLS enabled, and creates its credentials in a temporary directory.
func WithTLS(t testing.TB, world *topology.Topology) *topology.Topology {
	t.Helper()
	secure := *world
	secure.TrustPath = t.TempDir()
	if _, err := trust.CreateMissingCredentials(&secure); err != nil {
		t.Fatal(err)
	}
	return &secure
}

// LoadCredentials loads the credentials of the identity self, or fails the test.
func LoadCredentials(t testing.TB, world *topology.Topology, self trust.Identity) *trust.Trust {
	t.Helper()
	own, err := trust.Open(trust.ConfigFor(world, self))
	if err != nil {
		t.Fatal(err)
	}
	return own
}

// WatchCredentials is like LoadCredentials, but reloads the credentials when their files change, until the test ends.
func WatchCredentials(t testing.TB, world *topology.Topology, self trust.Identity) *trust.Trust {
	t.Helper()
	own, ended := LoadCredentials(t, world, self), make(chan error)
	go func() { ended <- own.WatchCredentialFiles(t.Context()) }()
	t.Cleanup(func() { <-ended })
	return own
}

// CopyCredentials returns a copy of the topology that has its own copy of the credential files, as on another machine.
func CopyCredentials(t testing.TB, world *topology.Topology) *topology.Topology {
	t.Helper()
	other := *world
	other.TrustPath = t.TempDir()
	if err := os.CopyFS(other.TrustPath, os.DirFS(world.TrustPath)); err != nil {
		t.Fatal(err)
	}
	return &other
}

// Revoke overwrites the revocation list so that it names only the certificate of the given identity.
func Revoke(t testing.TB, world *topology.Topology, h trust.Identity) {
	t.Helper()
	own, _ := ClientTLS(t, world, world.TrustPath, h).GetClientCertificate(nil)
	if err := os.WriteFile(trust.RevocationListFile(world.TrustPath), []byte(trust.Serial(own.Leaf)), 0o600); err != nil {
		t.Fatal(err)
	}
}

// Token returns the access token of role.
func Token(t testing.TB, world *topology.Topology, role trust.Role) string {
	t.Helper()
	return strings.TrimSpace(string(mustReadFile(t, trust.TokenFile(world.TrustPath, role))))
}

// AnonymousClientTLS returns the configuration of a client without a certificate that trusts the world's authority.
func AnonymousClientTLS(t testing.TB, world *topology.Topology) *tls.Config {
	t.Helper()
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(mustReadFile(t, trust.AuthorityFile(world.TrustPath)))
	return &tls.Config{RootCAs: roots, ServerName: "localhost"}
}

// ClientTLS returns the TLS configuration of a client with the given identity. Its certificate is read from issuerDir,
// or created there. The client presents it even if the server does not trust the issuer.
func ClientTLS(t testing.TB, world *topology.Topology, issuerDir string, h trust.Identity) *tls.Config {
	t.Helper()
	file := trust.CertificateFile(issuerDir, h)
	if _, err := os.Stat(file); err != nil {
		if err := trust.IssueCertificate(issuerDir, h, nil, time.Hour); err != nil {
			t.Fatal(err)
		}
	}
	own, err := tls.LoadX509KeyPair(file, file)
	if err != nil {
		t.Fatal(err)
	}
	config := AnonymousClientTLS(t, world)
	config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &own, nil }
	return config
}

func mustReadFile(t testing.TB, file string) []byte {
	t.Helper()
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return content
}
