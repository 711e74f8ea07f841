package trust

import (
	"bytes"
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"path/filepath"
	"strings"
	"time"

	"github.com/pangea-db/pangea/internal/textfile"
)

// AuthorityFile returns the path of the file with the trusted CA certificates.
func AuthorityFile(dir string) string { return filepath.Join(dir, "ca.pem") }

// CertificateFile returns the path of the certificate for the identity h.
func CertificateFile(dir string, h Identity) string {
	return filepath.Join(dir, "certs", h.String()+".pem")
}

// CertStatus describes the expiry and revocation of a certificate and its chain.
type CertStatus struct {
	Leaf          *x509.Certificate // nil if the file contains no certificate
	FirstToExpire *x509.Certificate // the certificate in the chain that expires first
	// RenewAt is when renewal is due: 30 days before expiry, or a third of the validity period before if that is less.
	RenewAt time.Time
	Revoked bool
}

func newCertStatus(path []*x509.Certificate, revoked bool) CertStatus {
	leaf, limit := path[0], firstToExpire(path)
	validity := max(leaf.NotAfter.Sub(leaf.NotBefore), limit.NotAfter.Sub(limit.NotBefore))
	return CertStatus{leaf, limit, limit.NotAfter.Add(-min(30*24*time.Hour, validity/3)), revoked}
}

// CheckHost returns an error if the certificate is not valid for host.
func (d CertStatus) CheckHost(host string) error {
	if host == "" || net.ParseIP(host).IsUnspecified() || d.Leaf.VerifyHostname(host) == nil {
		return nil
	}
	return fmt.Errorf("its certificate lacks the host %s of topology.yaml, so clients refuse it", host)
}

// Authorities returns the status of each CA certificate in ca.pem.
func (t *Trust) Authorities() (list []CertStatus) {
	a := t.policy.Load()
	for _, c := range a.authorities {
		list = append(list, newCertStatus([]*x509.Certificate{c}, a.isCertRevoked(c)))
	}
	return list
}

// InspectCertificate returns the status of the certificate for the identity h in the trust directory. It returns an error if a
// process could not start with that certificate.
func (t *Trust) InspectCertificate(h Identity) (CertStatus, error) {
	k, err := t.readKeys(h, &keyPair{})
	return k.CertStatus, err
}

// keyPair is an immutable snapshot of this process's certificate and private key. It is zero for a command-line tool.
type keyPair struct {
	CertStatus
	pemBytes        []byte        // contents of the certificate and key files
	verifiedAgainst *accessPolicy // the policy against which the certificate was verified
	cert            tls.Certificate
}

func (t *Trust) certRenewedSince(previous *keyPair) bool {
	return !t.keys.Load().Leaf.Equal(previous.Leaf)
}

// readKeys reads and verifies the certificate and key of the identity h. It returns previous if neither the files nor
// the access policy have changed. On error the result is partially filled.
func (t *Trust) readKeys(h Identity, previous *keyPair) (k *keyPair, err error) {
	file, k := CertificateFile(t.cfg.Dir, h), &keyPair{verifiedAgainst: t.policy.Load()}
	if k.pemBytes, err = readCertAndKeyPEM(file); err != nil {
		return k, withOperatorAdvice(err)
	}
	if k.verifiedAgainst == previous.verifiedAgainst && bytes.Equal(k.pemBytes, previous.pemBytes) {
		return previous, nil
	}
	if err := k.load(h); err != nil {
		return k, fmt.Errorf("%s: %w", file, err)
	}
	return k, nil
}

// readCertAndKeyPEM reads a certificate's file, and the file of its key if there is one.
func readCertAndKeyPEM(file string) ([]byte, error) {
	pair, err := textfile.Read(file)
	if err != nil {
		return nil, err
	}
	key, err := textfile.Read(strings.TrimSuffix(file, ".pem") + ".key")
	if errors.Is(err, fs.ErrNotExist) {
		return pair, nil
	}
	return append(append(pair, '\n'), key...), err
}

// load parses and verifies the key pair's PEM data. It requires the private key only for a server, because a user's key
// may be stored elsewhere.
func (k *keyPair) load(h Identity) error {
	sent, err := parseCertificates(k.pemBytes)
	if err != nil {
		return err
	}
	path, err := k.verifiedAgainst.verify(&Chain{certs: sent, usage: x509.ExtKeyUsageClientAuth})
	if err == nil && h.IsServer() {
		_, err = k.verifiedAgainst.verify(&Chain{certs: sent, usage: x509.ExtKeyUsageServerAuth})
	}
	k.CertStatus = newCertStatus(path, errors.Is(err, ErrRevoked) || err != nil && k.verifiedAgainst.isPathRevoked(sent))
	if errors.Is(err, ErrRevoked) {
		err = nil // A process with a revoked certificate still starts, and reports a problem.
	} else if errors.As(err, new(x509.UnknownAuthorityError)) {
		err = fmt.Errorf("%w: add the certificate of %q to this file if it is an intermediate, or else to ca.pem", err, sent[len(sent)-1].Issuer)
	}
	if err = cmp.Or(err, checkIdentity(sent[0], h)); err != nil || !h.IsServer() {
		return err
	}
	if k.cert, err = tls.X509KeyPair(k.pemBytes, k.pemBytes); err != nil {
		return fmt.Errorf("put its key into this file or into %s.key: %w", h, err)
	}
	return nil
}

func checkIdentity(c *x509.Certificate, want Identity) error {
	if IdentityOf(c) != want {
		return fmt.Errorf("the certificate is of %q, want one of %s, with OU=%s%s and CN=%s", c.Subject, want, orgUnitPrefix, want.Kind, want.Name)
	}
	return nil
}

// parseCertificates returns the valid certificates in PEM text. It also returns an error if any is damaged, or if there
// is none.
func parseCertificates(text []byte) (list []*x509.Certificate, err error) {
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil && block.Type == "CERTIFICATE" {
			list = append(list, c)
		}
	}
	if len(list) < max(1, bytes.Count(text, []byte("-----BEGIN CERTIFICATE-----"))) {
		err = errors.New("a certificate in PEM is missing or damaged")
	}
	return list, err
}
