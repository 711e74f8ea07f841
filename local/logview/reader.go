package logview

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"slices"
	"strings"
	"time"
)

type Source struct{ ProcessName, File string }

// Exists reports whether the log file exists.
func (s Source) Exists() bool {
	_, err := os.Stat(s.File)
	return err == nil
}

// fileTailer reads the end of one log file, and then follows it.
type fileTailer struct {
	Source
	offset        int64     // byte offset up to which the file has been read; the follow method continues there
	lastTimestamp time.Time // the most recent timestamp parsed
}

// tail returns the last n complete lines. An incomplete last line is read later, by follow.
func (r *fileTailer) tail(n int) (lines []logLine, err error) {
	content, err := os.ReadFile(r.File)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read the log of %s: %w", r.ProcessName, err)
	}
	r.offset = int64(bytes.LastIndexByte(content, '\n') + 1)
	texts := slices.Collect(bytes.Lines(content[:r.offset]))
	for _, text := range texts[max(0, len(texts)-n):] {
		lines = append(lines, r.parse(string(text)))
	}
	return lines, nil
}

// parse parses one line. A line without a timestamp inherits the previous line's.
func (r *fileTailer) parse(text string) logLine {
	l := parse(r.ProcessName, strings.TrimRight(text, "\r\n"))
	if l.time.IsZero() {
		l.time = r.lastTimestamp
	}
	r.lastTimestamp = l.time
	return l
}

// follow calls show for each line appended to the file, until ctx is done.
func (r *fileTailer) follow(ctx context.Context, show func(logLine) error) error {
	cmd := exec.CommandContext(ctx, "tail", "-c", fmt.Sprintf("+%d", r.offset+1), "-F", r.File)
	added, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return fmt.Errorf("follow the log of %s: %w", r.ProcessName, err)
	}
	lines := bufio.NewReader(added)
	for {
		text, err := lines.ReadString('\n')
		if err != nil {
			break
		}
		if err := show(r.parse(text)); err != nil {
			return err
		}
	}
	if err := cmd.Wait(); err != nil && ctx.Err() == nil {
		return fmt.Errorf("follow the log of %s: %w", r.ProcessName, err)
	}
	return nil
}
