package stack

import (
	"context"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/pangea-db/pangea/cli/operator"
	"github.com/pangea-db/pangea/region/store"
)

// WithStoppedRegion calls do with the address of a stopped region's local database. If its Postgres is stopped too, it
// runs only for that call. No other command can start the region meanwhile.
func (s *Stack) WithStoppedRegion(ctx context.Context, region string, do func(dsn string) error) (err error) {
	database, err := s.findProcess("postgres-" + region)
	if err != nil {
		return err
	}
	lock, err := s.lock(ctx, discardProgress)
	if err != nil {
		return err
	}
	defer lock.Close()
	if s.Alive("region-" + region) {
		return fmt.Errorf("the region %[1]s is running: stop it first, with `pangea chaos kill %[1]s` or `pangea down`", region)
	}
	if !s.Alive(database.name) {
		if err := errors.Join(s.checkNotCopiedWhileRunning(), checkPorts(ctx, []processSpec{database}, nil)); err != nil {
			return err
		}
		defer func() {
			err = errors.Join(err, s.stopProcess(context.WithoutCancel(ctx), database.name, discardProgress))
		}()
	}
	if err := s.ensureReady(ctx, database, discardProgress); err != nil {
		return err
	}
	dsn, err := s.DSN(region)
	if err != nil {
		return err
	}
	return do(dsn)
}

// swapUnpackTimeout bounds the delay of a swap while another fault stalls the database.
const swapUnpackTimeout = 10 * time.Second

// tryToUnpack lets an older build open the database of a killed region. Another fault may prevent that. The older build
// then refuses the database, and logs why.
func (s *Stack) tryToUnpack(ctx context.Context, region string) {
	ctx, cancel := context.WithTimeout(ctx, swapUnpackTimeout)
	defer cancel()
	if dsn, err := s.DSN(region); err == nil {
		_ = operator.Unpack(ctx, store.Config{DSN: dsn, Region: region}, io.Discard, io.Discard)
	}
}
