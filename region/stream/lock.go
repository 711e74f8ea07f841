package stream

import (
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"time"
	"uuid"
)

// lockDir locks dir for this process until the returned file is closed. nats-server does not detect a second server in
// the same directory, and two servers would corrupt the stream.
func lockDir(dir string) (*os.File, error) {
	if err := os.MkdirAll(dir, 0o750); err != nil {
		return nil, fmt.Errorf("make the stream's directory: %w", err)
	}
	f, err := os.OpenFile(filepath.Join(dir, "lock"), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("open the stream's lock file: %w", err)
	}
	for range 50 { // retry for a second, because the previous process may still be exiting
		if err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err == nil {
			return f, nil
		}
		time.Sleep(20 * time.Millisecond)
	}
	_ = f.Close()
	return nil, fmt.Errorf("%s is used by another process: stop it first (%w)", dir, err)
}

// directoryID returns the random ID of a locked directory, and creates it if necessary. If the ID cannot be saved, as
// on a full disk, the directory counts as a new one at the next start too.
func directoryID(dir string) string {
	file := filepath.Join(dir, "id")
	if saved, err := os.ReadFile(file); err == nil {
		if _, err := uuid.Parse(string(saved)); err == nil {
			return string(saved)
		}
	}
	id := uuid.New().String()
	if f, err := os.OpenFile(file, os.O_CREATE|os.O_WRONLY|os.O_TRUNC|os.O_SYNC, 0o600); err == nil {
		_, _ = f.WriteString(id)
		_ = f.Close()
	}
	return id
}
