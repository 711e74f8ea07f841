package trusttest

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"os"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region/trust"
)

// IssuedCertificate is a certificate from an external certificate authority, possibly with intermediates. Calling Issue on the
// zero value creates a root.
type IssuedCertificate struct {
	tls.Certificate
	ChainPEM, KeyPEM string // the certificate chain and the private key, PEM-encoded
}

// Issue signs a certificate for the given identity and the DNS names, or for 127.0.0.1 if there are none. If the
// identity has no Kind, the result is a CA certificate.
func (by IssuedCertificate) Issue(t testing.TB, h trust.Identity, serial int64, validity time.Duration, dnsNames ...string) IssuedCertificate {
	t.Helper()
	key, _ := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	template := &x509.Certificate{
		SerialNumber: big.NewInt(serial), Subject: pkix.Name{CommonName: h.Name, OrganizationalUnit: []string{"pangea-" + string(h.Kind)}},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(validity), IsCA: h.Kind == "", BasicConstraintsValid: true,
		DNSNames: dnsNames,
	}
	if len(dnsNames) == 0 {
		template.IPAddresses = []net.IP{net.IPv4(127, 0, 0, 1)}
	}
	if by.Leaf == nil {
		by.Leaf, by.PrivateKey = template, key
	}
	der, err := x509.CreateCertificate(rand.Reader, template, by.Leaf, key.Public(), by.PrivateKey)
	if err != nil {
		t.Fatal(err)
	}
	private, _ := x509.MarshalPKCS8PrivateKey(key)
	encode := func(kind string, der []byte) string {
		return string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der}))
	}
	c := IssuedCertificate{ChainPEM: encode("CERTIFICATE", der) + by.ChainPEM, KeyPEM: encode("PRIVATE KEY", private)}
	if c.Certificate, err = tls.X509KeyPair([]byte(c.ChainPEM), []byte(c.KeyPEM)); err != nil {
		t.Fatal(err)
	}
	return c
}

// ReplaceFile replaces the content of file and returns the previous content.
func ReplaceFile(t testing.TB, file, content string) string {
	t.Helper()
	former, _ := os.ReadFile(file)
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return string(former)
}

// AddRootCA adds a new root CA to the trusted authorities in dir. It returns the CA and a function that removes it.
func AddRootCA(t testing.TB, dir string) (root IssuedCertificate, remove func()) {
	t.Helper()
	root, file := IssuedCertificate{}.Issue(t, trust.Identity{Name: "root"}, 1<<60, trust.AuthorityValidity), trust.AuthorityFile(dir)
	former := ReplaceFile(t, file, string(mustReadFile(t, file))+root.ChainPEM)
	return root, func() { ReplaceFile(t, file, former) }
}
