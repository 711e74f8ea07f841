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

// minToken is the length of the shortest token: shorter ones could be guessed.
const minToken = 16

// TokenFile is the file of a role's tokens.
func TokenFile(dir string, r Role) string { return filepath.Join(dir, "tokens", r.String()) }

// RevokedFile is the file of the certificates that are refused.
func RevokedFile(dir string) string { return filepath.Join(dir, "revoked") }

// access is which authorities are trusted, who has which role, and who has lost it. It is immutable.
type access struct {
	files       map[string]string // the text of each, by name
	authorities []*x509.Certificate
	roots       *x509.CertPool             // of the authorities
	roles       map[[sha256.Size]byte]Role // by the hash of a token, so that the time of a look-up tells nothing of it
	revoked     map[string]bool            // by serial number or fingerprint
	ambiguous   string                     // a short serial number among these
	invalid     error                      // about the entries that were left out
}

// readLists returns the text of ca.pem, of revoked, and of the files of tokens if they are wanted. The last two may be missing.
// A file that cannot be used is an error, and keeps its former text: it does not delay changes of the others.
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

// parseLists returns the valid entries of the files. While the file revoked has others, what it had before stays revoked.
func parseLists(dir string, files map[string]string, former *access) *access {
	a := &access{files: files, roles: map[[sha256.Size]byte]Role{}, revoked: map[string]bool{}}
	if a.invalid = eachLine(files, RevokedFile(dir), a.revoke); a.invalid != nil {
		maps.Copy(a.revoked, former.revoked)
	}
	for _, role := range []Role{Operator, Writer, Reader} { // of a token in two files, the lower role counts
		a.invalid = errors.Join(a.invalid, eachLine(files, TokenFile(dir, role), func(token string) error {
			if !isToken(token) {
				return fmt.Errorf("want a token of at least %d characters of ASCII without spaces, or a comment after #", minToken)
			}
			a.roles[sha256.Sum256([]byte(token))] = role
			return nil
		}))
	}
	authorities, err := parseCertificates([]byte(files[AuthorityFile(dir)]))
	if err != nil && len(authorities) > 0 { // readLists reports a file without any
		a.invalid = errors.Join(a.invalid, fmt.Errorf("%s: %w", AuthorityFile(dir), err))
	}
	a.authorities, a.roots = authorities, addTo(x509.NewCertPool(), authorities)
	return a
}

func isToken(line string) bool {
	return len(line) >= minToken && !strings.ContainsFunc(line, func(r rune) bool { return r <= ' ' || r > '~' })
}

// eachLine calls take with each line of a file. Errors name the line by its number only.
func eachLine(files map[string]string, file string, take func(string) error) (err error) {
	for n, line := range lines(files[file]) {
		if bad := take(line); bad != nil && err == nil {
			err = fmt.Errorf("%s, line %d: %w", file, n, bad)
		}
	}
	return err
}

// lines yields those of a text with their numbers, without comments and empty lines.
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
