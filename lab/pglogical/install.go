package pglogical

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/pangea-db/pangea/local/apt"
	"github.com/pangea-db/pangea/local/postgres"
)

// install finds a Postgres with pglogical and pgbench, and installs what is missing.
func install(ctx context.Context, logProgress func(string)) (postgres.Binaries, error) {
	bin, err := postgres.EnsureInstalled(ctx, logProgress)
	if err != nil {
		return bin, err
	}
	// Resolve the real directory, because a directory of symlinks may lack some of the programs.
	program, err := filepath.EvalSymlinks(bin.Path("postgres"))
	if err != nil {
		return bin, fmt.Errorf("find PostgreSQL's own directory: %w", err)
	}
	bin.Dir = filepath.Dir(program)
	if checkInstalled(bin) == nil {
		return bin, nil
	}
	logProgress("installing pglogical with apt-get")
	if err := apt.Install(ctx, fmt.Sprintf("postgresql-%d-pglogical", bin.Version)); err != nil {
		return bin, err
	}
	return bin, checkInstalled(bin)
}

// checkInstalled returns an error if bin lacks pgbench or pglogical. Both Debian and source builds put libraries in
// ../lib.
func checkInstalled(bin postgres.Binaries) error {
	for _, file := range []string{bin.Path("pgbench"), filepath.Join(bin.Dir, "..", "lib", "pglogical.so")} {
		if _, err := os.Stat(file); err != nil {
			return fmt.Errorf("PostgreSQL in %s has no %s: install pgbench and pglogical for it, or set PANGEA_PG_BIN to a Debian one",
				bin.Dir, filepath.Base(file))
		}
	}
	return nil
}
