package trust

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/pangea-db/pangea/internal/atomicfile"
	"github.com/pangea-db/pangea/region/topology"
)

// Default validity periods of the certificates that Pangea issues.
const (
	AuthorityValidity   = 10 * 365 * 24 * time.Hour
	CertificateValidity = 365 * 24 * time.Hour
)

// clockSkewAllowance is how far a new certificate is backdated, for machines whose clocks are behind.
const clockSkewAllowance = time.Hour

// AuthorityKeyFile returns the path of the CA's private key.
func AuthorityKeyFile(dir string) string { return filepath.Join(dir, "ca.key") }

// MakeAuthority creates a certificate authority in dir, replacing any existing one.
func MakeAuthority(dir string) error {
	certificate, key, err := newCertificate(&x509.Certificate{
		Subject: pkix.Name{CommonName: "Pangea " + rand.Text()[:8]}, NotAfter: time.Now().Add(AuthorityValidity),
		IsCA: true, MaxPathLenZero: true, KeyUsage: x509.KeyUsageCertSign,
	}, nil)
	if err != nil {
		return err
	}
	if err := atomicfile.Write(AuthorityKeyFile(dir), key, 0o600); err != nil {
		return err
	}
	return atomicfile.Write(AuthorityFile(dir), certificate, 0o644)
}

// IssueCertificate writes a new certificate and key for the identity h, signed by the CA in dir. hosts become the subject
// alternative names, which external clients verify. The certificate expires no later than the CA.
func IssueCertificate(dir string, h Identity, hosts []string, validity time.Duration) error {
	authority, err := tls.LoadX509KeyPair(AuthorityFile(dir), AuthorityKeyFile(dir))
	if err != nil {
		return fmt.Errorf("read the authority in %s: %w", dir, err)
	}
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: h.Name, OrganizationalUnit: []string{orgUnitPrefix + string(h.Kind)}}, NotAfter: time.Now().Add(validity),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	if end := authority.Leaf.NotAfter; time.Now().After(end) {
		return fmt.Errorf("the authority in %s expired on %s: replace it first", AuthorityFile(dir), end.Format(time.DateOnly))
	} else if end.Before(template.NotAfter) {
		template.NotAfter = end
	}
	if h.IsServer() {
		template.ExtKeyUsage = append(template.ExtKeyUsage, x509.ExtKeyUsageServerAuth)
	}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
	certificate, key, err := newCertificate(template, &authority)
	if err != nil {
		return fmt.Errorf("make the certificate of %s: %w", h, err)
	}
	return atomicfile.Write(CertificateFile(dir, h), append(certificate, key...), 0o600)
}

// newCertificate generates a key and its certificate, both in PEM. If authority is nil, the certificate is self-signed.
func newCertificate(template *x509.Certificate, authority *tls.Certificate) (certificate, key []byte, err error) {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, err
	}
	template.NotBefore, template.BasicConstraintsValid = time.Now().Add(-clockSkewAllowance), true
	parent, signer := template, crypto.PrivateKey(private)
	if authority != nil {
		parent, signer = authority.Leaf, authority.PrivateKey
	}
	if certificate, err = x509.CreateCertificate(rand.Reader, template, parent, private.Public(), signer); err != nil {
		return nil, nil, err
	}
	key, err = x509.MarshalPKCS8PrivateKey(private)
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key}), err
}

// ServerHosts returns the identity of each server in world, with the host names that its certificate must cover.
func ServerHosts(world *topology.Topology) map[Identity][]string {
	parts := map[Identity][]string{}
	for h, host := range configuredHostByServer(world) {
		parts[h] = slices.Compact(slices.Sorted(slices.Values([]string{host, "localhost", "127.0.0.1", "::1"})))
	}
	return parts
}

// configuredHostByServer returns the host that topology.yaml configures for each server.
func configuredHostByServer(world *topology.Topology) map[Identity]string {
	hosts := map[Identity]string{}
	for _, r := range world.Regions {
		hosts[Identity{KindRegion, r.Name}], _, _ = net.SplitHostPort(r.HTTP)
		hosts[Identity{KindRouter, r.Name}], _, _ = net.SplitHostPort(r.Router)
	}
	if w := world.Witness; w != nil {
		hosts[Identity{KindWitness, string(KindWitness)}], _, _ = net.SplitHostPort(w.HTTP)
	}
	return hosts
}

// CreateMissingCredentials creates the credentials that the trust directory lacks: the CA, a certificate for each server, and a
// token for each role. It returns the paths of the new files.
func CreateMissingCredentials(world *topology.Topology) (createdFiles []string, err error) {
	dir := world.TrustDir()
	unless := func(file string, write func() error) {
		if _, missing := os.Stat(file); err == nil && errors.Is(missing, os.ErrNotExist) {
			if err = write(); err == nil {
				createdFiles = append(createdFiles, file)
			}
		}
	}
	unless(AuthorityFile(dir), func() error { return MakeAuthority(dir) })
	for h, hosts := range ServerHosts(world) {
		unless(CertificateFile(dir, h), func() error { return IssueCertificate(dir, h, hosts, CertificateValidity) })
	}
	for _, role := range UserRoles() {
		unless(TokenFile(dir, role), func() error { return atomicfile.Write(TokenFile(dir, role), []byte(rand.Text()+"\n"), 0o600) })
	}
	slices.Sort(createdFiles)
	return createdFiles, err
}
