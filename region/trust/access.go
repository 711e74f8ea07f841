package trust

import (
	"crypto/sha256"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/internal/textfile"
)

// minTokenLength is the minimum length of a token. Shorter tokens could be guessed.
const minTokenLength = 16

// TokenFile returns the path of the file with the tokens of role r.
func TokenFile(dir string, r Role) string { return filepath.Join(dir, "tokens", r.String()) }

// RevocationListFile returns the path of the certificate revocation list.
func RevocationListFile(dir string) string { return filepath.Join(dir, "revoked") }

// accessPolicy is an immutable snapshot of the trusted CAs, the tokens and the revoked certificates.
type accessPolicy struct {
	contentsByPath        map[string]string // contents of the source files, by path
	authorities           []*x509.Certificate
	roots                 *x509.CertPool             // the trusted CA certificates, as a pool for verification
	rolesByTokenHash      map[[sha256.Size]byte]Role // role by token hash; hashing keeps lookup timing from leaking a token
	revokedCertIDs        map[string]bool            // revoked serial numbers and fingerprints
	tooShortRevokedSerial string                     // a revoked serial number that is too short to be unique, or ""
	parseErr              error                      // describes the invalid entries that were skipped
}

// readPolicyFiles reads ca.pem, the optional revocation list and, if withTokens is set, the optional token files. An
// unusable file is reported in errs and keeps its previous content.
func readPolicyFiles(dir string, withTokens bool, previous map[string]string) (files map[string]string, errs error) {
	names := []string{AuthorityFile(dir), RevocationListFile(dir)}
	if withTokens {
		for _, role := range UserRoles() {
			names = append(names, TokenFile(dir, role))
		}
	}
	files = map[string]string{}
	for _, name := range names {
		text, err := textfile.Read(name)
		required := name == AuthorityFile(dir)
		if err == nil && required && !x509.NewCertPool().AppendCertsFromPEM(text) {
			err = fmt.Errorf("%s has no certificate in PEM", name)
		}
		if files[name] = string(text); err != nil && (required || !errors.Is(err, fs.ErrNotExist)) {
			files[name], errs = previous[name], errors.Join(errs, withOperatorAdvice(err))
		}
	}
	return files, errs
}

// parsePolicy builds a policy from the valid entries in files. While the revocation list has an invalid line, all
// previously revoked certificates remain revoked.
func parsePolicy(dir string, files map[string]string, previous *accessPolicy) *accessPolicy {
	a := &accessPolicy{contentsByPath: files, rolesByTokenHash: map[[sha256.Size]byte]Role{}, revokedCertIDs: map[string]bool{}}
	if a.parseErr = parseEachLine(files, RevocationListFile(dir), a.addRevocation); a.parseErr != nil {
		maps.Copy(a.revokedCertIDs, previous.revokedCertIDs)
	}
	for _, role := range slices.Backward(UserRoles()) { // A token that is in two files gets the lower role.
		a.parseErr = errors.Join(a.parseErr, parseEachLine(files, TokenFile(dir, role), func(token string) error {
			if !isWellFormedToken(token) {
				return fmt.Errorf("want a token of at least %d characters of ASCII without spaces, or a comment after #", minTokenLength)
			}
			a.rolesByTokenHash[sha256.Sum256([]byte(token))] = role
			return nil
		}))
	}
	authorities, err := parseCertificates([]byte(files[AuthorityFile(dir)]))
	if err != nil && len(authorities) > 0 { // A file without any certificate was already reported by readPolicyFiles.
		a.parseErr = errors.Join(a.parseErr, fmt.Errorf("%s: %w", AuthorityFile(dir), err))
	}
	a.authorities, a.roots = authorities, addToPool(x509.NewCertPool(), authorities)
	return a
}

func isWellFormedToken(line string) bool {
	return len(line) >= minTokenLength && !strings.ContainsFunc(line, func(r rune) bool { return r <= ' ' || r > '~' })
}

// parseEachLine calls parse for each line of file, and returns the first error. The error has the line's number but not its
// content, which may be secret.
func parseEachLine(files map[string]string, file string, parse func(string) error) (err error) {
	for n, line := range nonCommentLines(files[file]) {
		if bad := parse(line); bad != nil && err == nil {
			err = fmt.Errorf("%s, line %d: %w", file, n, bad)
		}
	}
	return err
}

// nonCommentLines yields the lines of text with their numbers, without comments and blank lines.
func nonCommentLines(text string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		for i, line := range strings.Split(text, "\n") {
			line, _, _ = strings.Cut(" "+strings.ReplaceAll(line, "\t", " "), " #")
			if line = strings.TrimSpace(line); line != "" && !yield(i+1, line) {
				return
			}
		}
	}
}

// MostPrivilegedToken returns a token of the most privileged role whose token file in dir this process can read. It returns "" if
// there is none.
func MostPrivilegedToken(dir string) string {
	for _, role := range slices.Backward(UserRoles()) {
		text, _ := textfile.Read(TokenFile(dir, role))
		for _, token := range nonCommentLines(string(text)) {
			if isWellFormedToken(token) {
				return token
			}
		}
	}
	return ""
}
