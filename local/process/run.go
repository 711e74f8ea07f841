package process

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

var errorLinePattern = regexp.MustCompile(`(?i)\b(error|fatal|panic)\b`)

// Run runs cmd and waits for it. If cmd fails, the error includes the FailureLine of its output.
func Run(cmd *exec.Cmd) error {
	out, err := cmd.CombinedOutput()
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w: %s", filepath.Base(cmd.Path), err, FailureLine(out))
}

// FailureLine returns the last line of a program's output that mentions an error, or else the last line.
func FailureLine(output []byte) string {
	lines := strings.Split(strings.TrimSpace(string(output)), "\n")
	why := lines[len(lines)-1]
	for _, line := range lines {
		if errorLinePattern.MatchString(line) {
			why = line
		}
	}
	return why
}
