package stream_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
	"github.com/pangea-db/pangea/region/stream"
)

// replaceMetadataWithPipe makes the next server wait in the recovery of its stream, until the returned pipe is closed.
func replaceMetadataWithPipe(t *testing.T, storeDir string) *os.File {
	files, _ := filepath.Glob(filepath.Join(storeDir, "jetstream/*/streams/*/meta.inf"))
	if len(files) != 1 {
		t.Fatalf("found %v, want the metadata of one stream", files)
	}
	if err := errors.Join(os.Remove(files[0]), syscall.Mkfifo(files[0], 0o600)); err != nil {
		t.Fatal(err)
	}
	pipe, err := os.OpenFile(files[0], os.O_RDWR, 0)
	if err != nil {
		t.Fatal(err)
	}
	return pipe
}

func TestServe_ReturnsWhenCancelledDuringRecovery(t *testing.T) {
	cfg := config(t)
	first := serve(t, cfg)
	recreate(t, first.Log(us), 1)
	if err := first.Close(); err != nil {
		t.Fatal(err)
	}
	pipe := replaceMetadataWithPipe(t, cfg.StoreDir)
	endRecovery := time.AfterFunc(20*time.Second, func() { _, _ = os.Remove(pipe.Name()), pipe.Close() })

	ctx, cancel := context.WithTimeout(t.Context(), 300*time.Millisecond)
	defer cancel()
	if _, err := stream.Serve(ctx, cfg); !errors.Is(err, context.DeadlineExceeded) {
		t.Fatalf("got %v, want the error of the context", err)
	}

	endRecovery.Reset(0)
	ctx, cancel = context.WithTimeout(t.Context(), 20*time.Second)
	defer cancel()
	if err := poll.Until(ctx, 50*time.Millisecond, func() (bool, error) {
		next, err := stream.Serve(ctx, cfg)
		if err != nil {
			return false, nil
		}
		return true, next.Close()
	}); err != nil {
		t.Errorf("the cancelled server has not released its directory: %v", err)
	}
}
