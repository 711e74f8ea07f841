package trust

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"iter"
	"maps"
	"math/big"
	"path/filepath"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/internal/textfile"
)

// minToken is the length of the shortest token: shorter ones could be guessed.
const minToken = 16

// TokenFile is the file of a role's tokens.
func TokenFile(dir string, r Role) string { return filepath.Join(dir, "tokens", r.String()) }

// RevokedFile is the file of the serial numbers that are refused.
func RevokedFile(dir string) string { return filepath.Join(dir, "revoked") }

// access is who has which role, and who has lost it. It is immutable.
type access struct {
	roles   map[[sha256.Size]byte]Role // by the hash of a token, so that the time of a look-up tells nothing of it
	revoked map[string]bool            // by Serial
}

// readLists returns the text of the file revoked, and of those of tokens if they are wanted, by name. A missing file is empty.
func readLists(dir string, tokens bool) (map[string]string, error) {
	names := []string{RevokedFile(dir)}
	if tokens {
		names = append(names, TokenFile(dir, Reader), TokenFile(dir, Writer), TokenFile(dir, Operator))
	}
	files := map[string]string{}
	for _, name := range names {
		text, err := textfile.Read(name)
		if files[name] = string(text); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}
	return files, nil
}

// parseLists returns what the files have that is valid, and an error if there is anything else. While the file revoked is not valid,
// what it had before stays revoked.
func parseLists(dir string, files map[string]string, former *access) (*access, error) {
	a := &access{roles: map[[sha256.Size]byte]Role{}, revoked: map[string]bool{}}
	var errs []error
	for _, role := range []Role{Operator, Writer, Reader} { // of a token in two files, the lower role counts
		errs = append(errs, eachLine(files, TokenFile(dir, role), func(token string) error {
			if len(token) < minToken || strings.ContainsFunc(token, func(r rune) bool { return r <= ' ' || r > '~' }) {
				return fmt.Errorf("want a token of at least %d characters of ASCII without spaces, or a comment after #", minToken)
			}
			a.roles[sha256.Sum256([]byte(token))] = role
			return nil
		}))
	}
	err := eachLine(files, RevokedFile(dir), func(serial string) error {
		n, ok := new(big.Int).SetString(strings.ReplaceAll(serial, ":", ""), 16)
		if !ok || strings.ContainsAny(serial, "+-") { // no certificate has a sign
			return errors.New("want a serial number in hexadecimal, or a comment after #")
		}
		a.revoked[n.Text(16)] = true
		return nil
	})
	if err != nil && former != nil {
		maps.Copy(a.revoked, former.revoked)
	}
	return a, errors.Join(append(errs, err)...)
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
			return token
		}
	}
	return ""
}
