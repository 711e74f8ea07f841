package operator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/pangea-db/pangea/cli/terminal"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/store"
)

const (
	unpackConnectTimeout = 10 * time.Second
	// unpackLockTimeout lets the last transaction of a killed region end.
	unpackLockTimeout = 2 * time.Second
)

// Unpack converts the database of a stopped region to the layout of release 0.4.0, and prints the result to out.
func Unpack(ctx context.Context, cfg store.Config, out, progressOut io.Writer) error {
	db, err := store.Open(ctx, cfg)
	if err != nil {
		return err
	}
	defer db.Close()
	if err := checkInitialized(ctx, cfg, db.Address()); err != nil {
		return err
	}
	session, err := db.AcquireWriterSession(ctx, unpackLockTimeout)
	if errors.Is(err, region.ErrFenced) {
		return fmt.Errorf("the region %s or another `pangea unpack` is running on %s: stop it first", cfg.Region, db.Address())
	} else if err != nil {
		return err
	}
	defer session.Close()
	return unpackWithProgress(ctx, session, cfg.Region, out, progressOut)
}

// checkInitialized refuses an empty database, in which a writer's session would create a region.
func checkInitialized(ctx context.Context, cfg store.Config, address string) error {
	ctx, cancel := context.WithTimeout(ctx, unpackConnectTimeout)
	defer cancel()
	isInitialized, err := store.IsInitialized(ctx, cfg)
	switch {
	case err != nil:
		return fmt.Errorf("cannot use the database of %s at %s: %w", cfg.Region, address, err)
	case !isInitialized:
		return fmt.Errorf("no region has used the database %s: give the same --postgres or --topology as to `pangea region`", address)
	}
	return nil
}

func unpackWithProgress(ctx context.Context, session *store.Session, name string, out, progressOut io.Writer) error {
	progress, unpacked := terminal.StartProgress(progressOut, "records"), 0
	wasPacked, err := session.Unpack(ctx, func(done, total int) {
		unpacked = done
		progress.Update(done, int64(done), int64(total))
	})
	progress.End()
	switch {
	case err != nil && ctx.Err() != nil:
		return fmt.Errorf("interrupted after %d records, and nothing is lost: repeat the command, or start this release again", unpacked)
	case err != nil:
		return err
	case wasPacked:
		fmt.Fprintf(out, "Unpacked %d records of %s.\n", unpacked, name)
	default:
		fmt.Fprintf(out, "The database of %s is not packed.\n", name)
	}
	fmt.Fprintf(out, "Now start %s with release 0.4.0. This release would pack it, unless another region runs an older one.\n", name)
	return nil
}
