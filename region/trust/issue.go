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

	"github.com/pangea-db/pangea/region/topology"
)

// How long the certificates last that Pangea makes, unless it is told otherwise.
const (
	AuthorityLife   = 10 * 365 * 24 * time.Hour
	CertificateLife = 365 * 24 * time.Hour
)

// clockSlack is how long before its making a certificate is valid, for machines whose clocks are behind.
const clockSlack = time.Hour

// AuthorityKeyFile is the file of the key that signs certificates.
func AuthorityKeyFile(dir string) string { return filepath.Join(dir, "ca.key") }

// MakeAuthority writes a new authority to a directory, in place of any other.
func MakeAuthority(dir string) error {
	certificate, key, err := sign(&x509.Certificate{
		Subject: pkix.Name{CommonName: "Pangea " + rand.Text()[:8]}, NotAfter: time.Now().Add(AuthorityLife),
		IsCA: true, MaxPathLenZero: true, KeyUsage: x509.KeyUsageCertSign,
	}, nil)
	if err != nil {
		return err
	}
	if err := replace(AuthorityKeyFile(dir), key, 0o600); err != nil {
		return err
	}
	return replace(AuthorityFile(dir), certificate, 0o644)
}

// Issue writes a new certificate and key of a holder, signed by the directory's authority. Clients that are no part of the world
// may reach it by the hosts. It expires with the authority at the latest.
func Issue(dir string, h Holder, hosts []string, life time.Duration) error {
	authority, err := tls.LoadX509KeyPair(AuthorityFile(dir), AuthorityKeyFile(dir))
	if err != nil {
		return fmt.Errorf("read the authority in %s: %w", dir, err)
	}
	template := &x509.Certificate{
		Subject: pkix.Name{CommonName: h.Name, OrganizationalUnit: []string{unitPrefix + string(h.Kind)}}, NotAfter: time.Now().Add(life),
		KeyUsage: x509.KeyUsageDigitalSignature, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageClientAuth},
	}
	if end := authority.Leaf.NotAfter; time.Now().After(end) {
		return fmt.Errorf("the authority in %s expired on %s: replace it first", AuthorityFile(dir), end.Format(time.DateOnly))
	} else if end.Before(template.NotAfter) {
		template.NotAfter = end
	}
	if h.Serves() {
		template.ExtKeyUsage = append(template.ExtKeyUsage, x509.ExtKeyUsageServerAuth)
	}
	for _, host := range hosts {
		if ip := net.ParseIP(host); ip != nil {
			template.IPAddresses = append(template.IPAddresses, ip)
		} else {
			template.DNSNames = append(template.DNSNames, host)
		}
	}
	certificate, key, err := sign(template, &authority)
	if err != nil {
		return fmt.Errorf("make the certificate of %s: %w", h, err)
	}
	return replace(CertificateFile(dir, h), append(certificate, key...), 0o600)
}

// sign makes a key and its certificate, both in PEM. Without an authority the key signs it itself.
func sign(template *x509.Certificate, authority *tls.Certificate) (certificate, key []byte, err error) {
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, nil, err
	}
	template.NotBefore, template.BasicConstraintsValid = time.Now().Add(-clockSlack), true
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

// replace writes a file so that readers find the former content or the new one.
func replace(file string, content []byte, mode os.FileMode) error {
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	next, err := os.CreateTemp(filepath.Dir(file), ".next")
	if err != nil {
		return err
	}
	defer os.Remove(next.Name())
	_, err = next.Write(content)
	if err = errors.Join(err, next.Chmod(mode), next.Sync(), next.Close()); err != nil {
		return err
	}
	return os.Rename(next.Name(), file)
}

// Parts returns the holders that a world has, each with the hosts by which clients reach it.
func Parts(world *topology.Topology) map[Holder][]string {
	parts := map[Holder][]string{}
	for h, host := range hostsOf(world) {
		parts[h] = slices.Compact(slices.Sorted(slices.Values([]string{host, "localhost", "127.0.0.1", "::1"})))
	}
	return parts
}

// hostsOf returns the host that topology.yaml gives each part.
func hostsOf(world *topology.Topology) map[Holder]string {
	hosts := map[Holder]string{}
	for _, r := range world.Regions {
		hosts[Holder{Region, r.Name}], _, _ = net.SplitHostPort(r.HTTP)
		hosts[Holder{Router, r.Name}], _, _ = net.SplitHostPort(r.Router)
	}
	if w := world.Witness; w != nil {
		hosts[Holder{Witness, string(Witness)}], _, _ = net.SplitHostPort(w.HTTP)
	}
	return hosts
}

// Complete makes what the directory of a world lacks: the authority, the certificate of each part, and a token for each role.
// It returns the files that it has written.
func Complete(world *topology.Topology) (made []string, err error) {
	dir := world.TrustDir()
	unless := func(file string, write func() error) {
		if _, missing := os.Stat(file); err == nil && errors.Is(missing, os.ErrNotExist) {
			if err = write(); err == nil {
				made = append(made, file)
			}
		}
	}
	unless(AuthorityFile(dir), func() error { return MakeAuthority(dir) })
	for h, hosts := range Parts(world) {
		unless(CertificateFile(dir, h), func() error { return Issue(dir, h, hosts, CertificateLife) })
	}
	for _, role := range Roles() {
		unless(TokenFile(dir, role), func() error { return replace(TokenFile(dir, role), []byte(rand.Text()+"\n"), 0o600) })
	}
	slices.Sort(made)
	return made, err
}
