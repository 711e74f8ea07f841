package postgres

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// minVersion is the oldest major version with all features that Pangea uses.
const minVersion = 15

var ErrNotFound = errors.New("no PostgreSQL 15 or newer found")

// Binaries is a directory of Postgres programs.
type Binaries struct {
	Dir     string
	Version int // the major version of Postgres
	runAs   osUser
}

func (b Binaries) Path(program string) string { return filepath.Join(b.Dir, program) }

// FindBinaries searches the usual locations for a usable Postgres installation, and returns ErrNotFound if there is none.
// $PANGEA_PG_BIN overrides the search.
func FindBinaries(ctx context.Context) (Binaries, error) {
	if dir := os.Getenv("PANGEA_PG_BIN"); dir != "" {
		b, err := inspectBinaries(ctx, dir)
		if err != nil {
			return Binaries{}, fmt.Errorf("PANGEA_PG_BIN: %w", err)
		}
		return b, nil
	}
	for _, dir := range binarySearchPath(ctx) {
		if b, err := inspectBinaries(ctx, dir); err == nil {
			return b, nil
		}
	}
	return Binaries{}, ErrNotFound
}

// binarySearchPath returns the directories to search for Postgres binaries, in order of preference.
func binarySearchPath(ctx context.Context) []string {
	var dirs []string
	if path, err := exec.LookPath("postgres"); err == nil {
		dirs = append(dirs, filepath.Dir(path))
	}
	if out, err := exec.CommandContext(ctx, "pg_config", "--bindir").Output(); err == nil {
		dirs = append(dirs, strings.TrimSpace(string(out)))
	}
	for _, pattern := range []string{
		"/usr/lib/postgresql/*/bin",
		"/opt/homebrew/opt/postgresql@*/bin",
		"/usr/local/opt/postgresql@*/bin",
		"/usr/pgsql-*/bin",
		filepath.Join(downloadDir(), "bin"),
	} {
		found, _ := filepath.Glob(pattern) // Glob fails only on a malformed pattern, and these are well formed
		slices.SortFunc(found, func(a, b string) int { return cmp.Compare(firstNumber(b), firstNumber(a)) })
		dirs = append(dirs, found...)
	}
	return dirs
}

var digitsPattern = regexp.MustCompile(`\d+`)

// firstNumber returns the first integer in s. It extracts the major version from a path or from `postgres --version`.
func firstNumber(s string) int {
	n, _ := strconv.Atoi(digitsPattern.FindString(s)) // yields 0 if s has no digits
	return n
}

// inspectBinaries checks that dir holds a recent enough Postgres that the server's account can execute.
func inspectBinaries(ctx context.Context, dir string) (Binaries, error) {
	acct, err := serverOSUser()
	if err != nil {
		return Binaries{}, err
	}
	b := Binaries{Dir: dir, runAs: acct}
	if _, err := os.Stat(b.Path("initdb")); err != nil {
		return Binaries{}, err
	}
	out, err := acct.command(ctx, b.Path("postgres"), "--version").Output()
	if err != nil {
		return Binaries{}, fmt.Errorf("run %s: %w", b.Path("postgres"), err)
	}
	if b.Version = firstNumber(string(out)); b.Version < minVersion {
		return Binaries{}, fmt.Errorf("%s is PostgreSQL %d, want %d or newer", dir, b.Version, minVersion)
	}
	return b, nil
}
