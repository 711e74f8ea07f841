package trust

import (
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"math/big"
	"slices"
	"strings"
)

// ErrRevoked means that the file revoked names a certificate of a chain.
var ErrRevoked = errors.New("its certificate is revoked, or that of its issuer")

// longSerial is the number of digits from which a serial number is taken to be unique. Issuers that count from 1 or 1000 share shorter ones.
const longSerial = 12

// Serial is the serial number of a certificate, as the file revoked has it.
func Serial(c *x509.Certificate) string { return c.SerialNumber.Text(16) }

// Identifier returns the line of the file revoked that names a certificate, and none of another issuer.
func Identifier(c *x509.Certificate) string {
	if serial := Serial(c); len(serial) >= longSerial {
		return serial
	}
	return fingerprint(c.RawSubjectPublicKeyInfo) // a holder can alter an ECDSA signature, and with it the hash of the whole certificate
}

func fingerprint(der []byte) string {
	sum := sha256.Sum256(der)
	return new(big.Int).SetBytes(sum[:]).Text(16)
}

// revoke adds a line of the file revoked. A long number of decimal digits counts in both bases, and the labels that
// OpenSSL prints are ignored.
func (a *access) revoke(line string) error {
	line = strings.ToLower(line)
	for _, label := range []string{"serial=", "sha256 fingerprint=", "0x"} {
		line = strings.TrimPrefix(line, label)
	}
	n, ok := new(big.Int).SetString(strings.ReplaceAll(line, ":", ""), 16)
	if !ok || strings.ContainsAny(line, "+-") { // no certificate has a sign
		return errors.New("want a serial number or a SHA-256 fingerprint in hexadecimal, or a comment after #")
	}
	a.revoked[n.Text(16)] = true
	if len(n.Text(16)) < longSerial {
		a.ambiguous = line
	} else if _, decimal := n.SetString(line, 10); decimal {
		a.revoked[n.Text(16)] = true
	}
	return nil
}

// revokes reports whether a certificate of a path is revoked. A short serial number names only the first: an authority often has
// the same one as a certificate that it has issued.
func (a *access) revokes(path []*x509.Certificate) bool {
	return a.revoked[Serial(path[0])] || slices.ContainsFunc(path, a.names)
}

func (a *access) names(c *x509.Certificate) bool {
	return a.revoked[Identifier(c)] || a.revoked[fingerprint(c.RawSubjectPublicKeyInfo)] || a.revoked[fingerprint(c.Raw)]
}
