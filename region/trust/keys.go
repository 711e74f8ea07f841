package trust

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"time"
)

// AuthorityFile is the file of the certificates that are trusted.
func AuthorityFile(dir string) string { return filepath.Join(dir, "ca.pem") }

// CertificateFile is the file of a holder's certificate.
func CertificateFile(dir string, h Holder) string {
	return filepath.Join(dir, "certs", h.String()+".pem")
}

// Serial is the serial number of a certificate, as the file revoked has it.
func Serial(c *x509.Certificate) string { return c.SerialNumber.Text(16) }

// Due is when a certificate is to be renewed: 30 days before it expires, or a third of its life if that is less.
func Due(c *x509.Certificate) time.Time {
	return c.NotAfter.Add(-min(30*24*time.Hour, c.NotAfter.Sub(c.NotBefore)/3))
}

// keys are the authorities and the own certificate, as they were read at one time. They are immutable.
type keys struct {
	source       []byte // the content of the files
	roots        *x509.CertPool
	own          tls.Certificate // zero for a tool
	expires, due time.Time       // the earliest in its chain
	server       *tls.Config
}

// readKeys returns former if the files are as they were then.
func readKeys(dir string, self Holder, former *keys) (*keys, error) {
	authorities, err := os.ReadFile(AuthorityFile(dir))
	var own []byte
	if err == nil && self != (Holder{}) {
		own, err = readPair(CertificateFile(dir, self))
	}
	if err != nil {
		return nil, fmt.Errorf("%w: topology.yaml has the key trust, so make the file with `pangea cert`, or copy it here", err)
	}
	k := &keys{source: append(authorities, own...), roots: x509.NewCertPool()}
	if former != nil && bytes.Equal(former.source, k.source) {
		return former, nil
	}
	if !k.roots.AppendCertsFromPEM(authorities) {
		return nil, fmt.Errorf("%s has no certificate in PEM", AuthorityFile(dir))
	}
	if self == (Holder{}) {
		return k, nil
	}
	if err := k.hold(own, self); err != nil {
		return nil, fmt.Errorf("%s: %w", CertificateFile(dir, self), err)
	}
	return k, nil
}

// readPair reads a certificate's file, and the file of its key if there is one.
func readPair(file string) ([]byte, error) {
	pair, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	key, err := os.ReadFile(strings.TrimSuffix(file, ".pem") + ".key")
	if errors.Is(err, fs.ErrNotExist) {
		return pair, nil
	}
	return append(append(pair, '\n'), key...), err
}

// hold takes the own certificate, if others would accept it.
func (k *keys) hold(pair []byte, self Holder) (err error) {
	if k.own, err = tls.X509KeyPair(pair, pair); err != nil {
		return err
	}
	var chain, verified []*x509.Certificate
	if chain, err = x509.ParseCertificates(bytes.Join(k.own.Certificate, nil)); err != nil {
		return err
	}
	for _, usage := range []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth} {
		if verified, err = k.verify(chain, usage, self); err != nil {
			return err
		}
	}
	k.expires, k.due = k.own.Leaf.NotAfter, Due(k.own.Leaf)
	for _, c := range verified {
		if c.NotAfter.Before(k.expires) {
			k.expires, k.due = c.NotAfter, Due(c)
		}
	}
	k.server = &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{k.own}, ClientCAs: k.roots, ClientAuth: tls.VerifyClientCertIfGiven,
		SessionTicketsDisabled: true, // a resumed session would outlast its authority, and a router takes a ticket for the end of a connection
	}
	return nil
}

// verify returns the whole chain of a certificate that is that of a holder, and fit for a usage.
func (k *keys) verify(sent []*x509.Certificate, usage x509.ExtKeyUsage, want Holder) ([]*x509.Certificate, error) {
	options := x509.VerifyOptions{Roots: k.roots, Intermediates: x509.NewCertPool(), KeyUsages: []x509.ExtKeyUsage{usage}}
	for _, c := range sent[1:] {
		options.Intermediates.AddCert(c)
	}
	chains, err := sent[0].Verify(options)
	if err != nil {
		return nil, err
	}
	if HolderOf(sent[0]) != want {
		return nil, fmt.Errorf("the certificate is of %q, want one of %s, with OU=%s%s and CN=%s", sent[0].Subject, want, unitPrefix, want.Kind, want.Name)
	}
	return chains[0], nil
}
