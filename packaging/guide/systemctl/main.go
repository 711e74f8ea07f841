//go:build guide

package main

import (
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

func main() {
	var err error
	if filepath.Base(os.Args[0]) == "journalctl" {
		err = journalctl(os.Args[1:])
	} else {
		err = systemctl(os.Args[1:])
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func systemctl(args []string) error {
	// A service must not inherit the pipes of dpkg, which waits until they are closed.
	if err := unix.CloseRange(3, math.MaxUint32, unix.CLOSE_RANGE_CLOEXEC); err != nil {
		return err
	}
	words := slices.DeleteFunc(slices.Clone(args), func(a string) bool { return strings.HasPrefix(a, "-") })
	if len(words) == 0 || slices.Contains(words, "show") { // "show" is not implemented: the Debian package scripts that call it accept empty output
		return nil
	}
	verb, names := words[0], words[1:]
	switch verb {
	case "daemon-reload":
		return runPostgresUnitGenerator()
	case "enable", "disable", "is-enabled", "preset": // these verbs only touch files, so the real systemctl works without systemd
		if err := runRealSystemctl(args); err != nil || !slices.Contains(args, "--now") {
			return err
		}
		verb = map[string]string{"enable": "start", "disable": "stop"}[verb]
	}
	return applyVerb(verb, names)
}

func runRealSystemctl(args []string) error {
	args = slices.DeleteFunc(slices.Clone(args), func(a string) bool { return a == "--now" })
	c := exec.Command("/bin/systemctl.real", append([]string{"--root=/"}, args...)...)
	c.Stdout, c.Stderr = os.Stdout, os.Stderr
	return c.Run()
}

// runPostgresUnitGenerator runs Postgres's systemd generator, which lists the clusters that belong to postgresql.service.
func runPostgresUnitGenerator() error {
	const generator = "/lib/systemd/system-generators/postgresql-generator"
	if _, err := os.Stat(generator); err != nil {
		return nil
	}
	return errors.Join(os.RemoveAll(generatorDir), os.MkdirAll(generatorDir, 0o755), exec.Command(generator, generatorDir).Run())
}

// applyVerb applies a systemctl verb to the named units. A glob pattern matches the units that have been started.
func applyVerb(verb string, names []string) error {
	do := map[string]func(unit) error{
		"start": unit.start, "stop": unit.stop, "restart": unit.restart, "try-restart": unit.tryRestart,
		"reload": unit.reload, "is-active": unit.checkActive,
	}[verb]
	if do == nil {
		return fmt.Errorf("the stand-in for systemctl cannot %s", verb)
	}
	for _, name := range expandUnitNames(stateDir, names) {
		u, err := loadUnit(name)
		if err == nil {
			err = do(u)
		}
		if err != nil {
			return fmt.Errorf("%s %s: %w", verb, name, err)
		}
	}
	return nil
}

// expandUnitNames adds ".service" to names without a unit suffix, and replaces glob patterns by the matching files in
// folder.
func expandUnitNames(folder string, patterns []string) (names []string) {
	for _, name := range patterns {
		if !strings.HasSuffix(name, "*") && !slices.Contains([]string{".service", ".timer", ".target"}, filepath.Ext(name)) {
			name += ".service"
		}
		if !strings.Contains(name, "*") {
			names = append(names, name)
			continue
		}
		files, _ := filepath.Glob(filepath.Join(folder, name)) // a bad pattern matches nothing
		for _, file := range files {
			names = append(names, filepath.Base(file))
		}
	}
	return names
}

// journalctl prints the logs of units one after another, in the format of -o cat. It supports -u and -n, and ignores
// --since and -o.
func journalctl(args []string) error {
	lines, units := "+1", []string(nil)
	for pair := range slices.Chunk(args, 2) {
		switch {
		case len(pair) == 2 && pair[0] == "-u":
			units = append(units, pair[1])
		case len(pair) == 2 && pair[0] == "-n":
			lines = pair[1]
		case len(pair) == 2 && (pair[0] == "--since" || pair[0] == "-o"):
		default:
			return fmt.Errorf("the stand-in for journalctl does not know %s", pair[0])
		}
	}
	c := exec.Command("tail", append([]string{"-q", "-n", lines}, expandUnitNames(journalDir, units)...)...)
	c.Dir, c.Stdout, c.Stderr = journalDir, os.Stdout, os.Stderr
	return c.Run()
}
