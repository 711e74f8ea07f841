package bootstrap_test

import (
	"context"
	"fmt"
	"io"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/bootstrap"
	"github.com/pangea-db/pangea/region/watchdog"
)

func TestBootstrapper_IsStuckWhileRefusedButNotDuringALongInstallation(t *testing.T) {
	var accepts atomic.Bool
	stream := bytesOf(t, whole("eu"))
	refuse := func(context.Context, io.Writer) error { return region.ErrUnavailable }
	slow := func(ctx context.Context, w io.Writer) error {
		if !accepts.Load() {
			return refuse(ctx, w)
		}
		if _, err := w.Write(stream[:len(stream)/2]); err != nil {
			return err
		}
		return mute(ctx, w)
	}
	loops := watchdog.New(50 * time.Millisecond)
	loops.Loop("waits for the writer").Begin()
	begin(t, bootstrap.Config{Watchdog: loops, ProgressLogInterval: 20 * time.Millisecond}, slow, refuse)
	for _, stuck := range []bool{true, false} {
		eventually(t, func() string {
			if s := loops.Status(); s[0].Stuck != stuck || s[1].Stuck != stuck || s[0].SecondsWithoutProgress < 0.1 {
				return fmt.Sprintf("got %+v, want stuck = %t", s, stuck)
			}
			return ""
		})
		accepts.Store(true)
	}
}
