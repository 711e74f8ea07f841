package trust

import (
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"math/big"
	"slices"
	"strings"
)

// ErrRevoked means that a certificate in a chain is on the revocation list.
var ErrRevoked = errors.New("its certificate is revoked, or that of its issuer")

// minUniqueSerialDigits is the length from which a serial number is assumed to be globally unique. CAs that count from
// 1 or 1000 issue the same short numbers.
const minUniqueSerialDigits = 12

// Serial returns c's serial number in hexadecimal, as used in the revocation list.
func Serial(c *x509.Certificate) string { return c.SerialNumber.Text(16) }

// RevocationID returns the revocation list entry that identifies c unambiguously: its serial number or, if that is
// short, the fingerprint of its public key.
func RevocationID(c *x509.Certificate) string {
	if serial := Serial(c); len(serial) >= minUniqueSerialDigits {
		return serial
	}
	return fingerprint(c.RawSubjectPublicKeyInfo) // Hash the public key, because anyone can alter an ECDSA signature and thereby the certificate's hash.
}

func fingerprint(der []byte) string {
	sum := sha256.Sum256(der)
	return new(big.Int).SetBytes(sum[:]).Text(16)
}

// addRevocation adds one line of the revocation list to the policy. A long number with only decimal digits is revoked both as
// decimal and as hexadecimal. The labels that OpenSSL prints are ignored.
func (a *accessPolicy) addRevocation(line string) error {
	line = strings.ToLower(line)
	for _, label := range []string{"serial=", "sha256 fingerprint=", "0x"} {
		line = strings.TrimPrefix(line, label)
	}
	n, ok := new(big.Int).SetString(strings.ReplaceAll(line, ":", ""), 16)
	if !ok || strings.ContainsAny(line, "+-") { // SetString accepts a sign, which no serial number has.
		return errors.New("want a serial number or a SHA-256 fingerprint in hexadecimal, or a comment after #")
	}
	a.revokedCertIDs[n.Text(16)] = true
	if len(n.Text(16)) < minUniqueSerialDigits {
		a.tooShortRevokedSerial = line
	} else if _, decimal := n.SetString(line, 10); decimal {
		a.revokedCertIDs[n.Text(16)] = true
	}
	return nil
}

// isPathRevoked reports whether any certificate in path is revoked. A short serial number matches only the leaf,
// because a CA often has the same short number as a certificate that it issued.
func (a *accessPolicy) isPathRevoked(path []*x509.Certificate) bool {
	return a.revokedCertIDs[Serial(path[0])] || slices.ContainsFunc(path, a.isCertRevoked)
}

func (a *accessPolicy) isCertRevoked(c *x509.Certificate) bool {
	return a.revokedCertIDs[RevocationID(c)] || a.revokedCertIDs[fingerprint(c.RawSubjectPublicKeyInfo)] || a.revokedCertIDs[fingerprint(c.Raw)]
}
