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
const minToken = 16

// TokenFile returns the path of the file with the tokens of role r.
func TokenFile(dir string, r Role) string { return filepath.Join(dir, "tokens", r.String()) }

// RevokedFile returns the path of the certificate revocation list.
func RevokedFile(dir string) string { return filepath.Join(dir, "revoked") }

// accessPolicy is an immutable snapshot of the trusted CAs, the tokens and the revoked certificates.
type access struct {
	files       map[string]string // contents of the source files, by path
	authorities []*x509.Certificate
	roots       *x509.CertPool             // the authorities as a pool
	roles       map[[sha256.Size]byte]Role // role by token hash; hashing keeps lookup timing from leaking a token
	revoked     map[string]bool            // revoked serial numbers and fingerprints
	ambiguous   string                     // a revoked serial number that is too short to be unique, or ""
	invalid     error                      // describes the invalid entries that were skipped
}

// readPolicyFiles returns the contents of ca.pem, the revocation list and, if tokens is set, the token files. Only
// ca.pem must exist. An unusable file is reported in errs and keeps its previous content, so that it does not block
// changes to the other files.
func readLists(dir string, tokens bool, former map[string]string) (files map[string]string, errs error) {
	names := []string{AuthorityFile(dir), RevokedFile(dir)}
	if tokens {
		names = append(names, TokenFile(dir, Reader), TokenFile(dir, Writer), TokenFile(dir, Operator))
	}
	files = map[string]string{}
	for _, name := range names {
		text, err := textfile.Read(name)
		required := name == AuthorityFile(dir)
		if err == nil && required && !x509.NewCertPool().AppendCertsFromPEM(text) {
			err = fmt.Errorf("%s has no certificate in PEM", name)
		}
		if files[name] = string(text); err != nil && (required || !errors.Is(err, fs.ErrNotExist)) {
			files[name], errs = former[name], errors.Join(errs, advise(err))
		}
	}
	return files, errs
}

// parsePolicy builds a policy from the valid entries in files. While the revocation list has an invalid line, all
// previously revoked certificates remain revoked.
func parseLists(dir string, files map[string]string, former *access) *access {
	a := &access{files: files, roles: map[[sha256.Size]byte]Role{}, revoked: map[string]bool{}}
	if a.invalid = eachLine(files, RevokedFile(dir), a.revoke); a.invalid != nil {
		maps.Copy(a.revoked, former.revoked)
	}
	for _, role := range []Role{Operator, Writer, Reader} { // A token that is in two files gets the lower role.
		a.invalid = errors.Join(a.invalid, eachLine(files, TokenFile(dir, role), func(token string) error {
			if !isToken(token) {
				return fmt.Errorf("want a token of at least %d characters of ASCII without spaces, or a comment after #", minToken)
			}
			a.roles[sha256.Sum256([]byte(token))] = role
			return nil
		}))
	}
	authorities, err := parseCertificates([]byte(files[AuthorityFile(dir)]))
	if err != nil && len(authorities) > 0 { // readPolicyFiles reports a file without any certificate.
		a.invalid = errors.Join(a.invalid, fmt.Errorf("%s: %w", AuthorityFile(dir), err))
	}
	a.authorities, a.roots = authorities, addTo(x509.NewCertPool(), authorities)
	return a
}

func isToken(line string) bool {
	return len(line) >= minToken && !strings.ContainsFunc(line, func(r rune) bool { return r <= ' ' || r > '~' })
}

// eachLine calls parse for each line of file, and returns the first error. The error has the line's number but not its
// content, which may be secret.
func eachLine(files map[string]string, file string, take func(string) error) (err error) {
	for n, line := range lines(files[file]) {
		if bad := take(line); bad != nil && err == nil {
			err = fmt.Errorf("%s, line %d: %w", file, n, bad)
		}
	}
	return err
}

// contentLines yields the lines of text with their numbers, without comments and blank lines.
func lines(text string) iter.Seq2[int, string] {
	return func(yield func(int, string) bool) {
		for i, line := range strings.Split(text, "\n") {
			line, _, _ = strings.Cut(" "+strings.ReplaceAll(line, "\t", " "), " #")
			if line = strings.TrimSpace(line); line != "" && !yield(i+1, line) {
				return
			}
		}
	}
}

// Token returns the first token of the highest role that this user can read in a directory; "" if there is none.
func Token(dir string) string {
	for _, role := range slices.Backward(Roles()) {
		text, _ := textfile.Read(TokenFile(dir, role))
		for _, token := range lines(string(text)) {
			if isToken(token) {
				return token
			}
		}
	}
	return ""
}
