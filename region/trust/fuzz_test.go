package trust

import (
	"crypto/sha256"
	"crypto/x509"
	"encoding/base64"
	"encoding/hex"
	"math/big"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/internal/textfile"
)

// A token that a file has is accepted in both forms of the header, and no error shows a line.
func FuzzTokens(f *testing.F) {
	f.Add("# comment\r\n  0123456789abcdef:#x\t# mine\nshort\n", "00:ab\nzz", "bearer  x")
	f.Fuzz(func(t *testing.T, tokens, revoked, header string) {
		a := parsePolicy("d", map[string]string{TokenFile("d", RoleWriter): tokens, RevocationListFile("d"): revoked}, &accessPolicy{})
		err := a.parseErr
		if token := parseToken([]byte(header)); a.rolesByTokenHash[sha256.Sum256(token)] != RoleNone && (len(token) < minTokenLength || !strings.Contains(tokens, string(token))) {
			t.Errorf("%q is admitted", header)
		}
		for _, line := range nonCommentLines(tokens) {
			if a.rolesByTokenHash[sha256.Sum256([]byte(line))] == RoleNone && err == nil {
				t.Errorf("%q is neither a token nor an error", line)
			}
			if a.rolesByTokenHash[sha256.Sum256([]byte(line))] == RoleNone {
				continue
			}
			for _, header := range []string{"Bearer " + line, "Basic " + base64.StdEncoding.EncodeToString([]byte("ada:"+line))} {
				if got := string(parseToken([]byte(header))); got != line {
					t.Errorf("%q has the token %q, want %q", header, got, line)
				}
			}
		}
	})
}

// Each line of the file revoked shuts a certificate out, or is reported. A file with an error lets nobody back in.
func FuzzRevoked(f *testing.F) {
	f.Add([]byte("00:AB # ada\r\n\n1f\n"))
	f.Add([]byte("\xff\xfea\x00\n\x00z\x00"))
	f.Add([]byte("-ab\n"))
	f.Fuzz(func(t *testing.T, raw []byte) {
		text, err := textfile.Decode(raw)
		if err != nil {
			return
		}
		a := parsePolicy("d", map[string]string{RevocationListFile("d"): string(text)}, &accessPolicy{revokedCertIDs: map[string]bool{"former": true}})
		err = a.parseErr
		if a.revokedCertIDs["former"] != (err != nil) {
			t.Errorf("the error is %v, and revoked are %v", err, a.revokedCertIDs)
		}
		for _, line := range nonCommentLines(string(text)) {
			digits := strings.ReplaceAll(line, ":", "")
			serial, notHex := hex.DecodeString(strings.Repeat("0", len(digits)%2) + digits)
			if valid := notHex == nil && digits != ""; valid && !a.revokedCertIDs[Serial(&x509.Certificate{SerialNumber: new(big.Int).SetBytes(serial)})] || !valid && err == nil {
				t.Errorf("%q is neither revoked nor an error", line)
			}
		}
	})
}
