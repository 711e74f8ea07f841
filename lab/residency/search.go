package residency

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/lab/experiment"
)

// place is where marks were looked for: of a region, or of a link.
type place struct{ Of, What string }

// The places of a region.
const (
	tables   = "tables"
	database = "files of Postgres"
	stream   = "files of the log"
	logs     = "lines of processes"
	pages    = "pages"
	link     = "links"
)

// search has the marks that were found at any time.
type search struct {
	*experiment.World
	marks *marks
	state string // folder of the stack
	found map[place]map[int]bool
	there map[int]bool // what the tables of the home have now
}

// in is what was found in a place.
func (s *search) in(of, what string) map[int]bool {
	p := place{of, what}
	if s.found[p] == nil {
		s.found[p] = map[int]bool{}
	}
	return s.found[p]
}

// look searches all that the regions have now.
func (s *search) look(ctx context.Context) error {
	s.there = map[int]bool{}
	for _, r := range s.Topology.Regions {
		err := errors.Join(
			s.database(ctx, r.Name),
			s.files(filepath.Join(s.state, r.Name), s.in(r.Name, stream)),
			s.processes(r.Name),
			s.pages(s.Regions[r.Name], r.Name, "/metrics", "/status", "/ledger", "/conflicts", "/digest", "/world"))
		if err != nil {
			return fmt.Errorf("search %s: %w", r.Name, err)
		}
		router, err := client.New("http://"+r.Router, patience)
		if err != nil {
			return err
		}
		err = s.pages(router, r.Name, "/metrics", "/router/status")
		router.Close()
		if err != nil {
			return fmt.Errorf("search the router of %s: %w", r.Name, err)
		}
	}
	return nil
}

// dropped reports whether a table no longer exists: regions drop partitions of their logs at any time.
func dropped(ctx context.Context, db *sql.DB, table string) (is bool) {
	return db.QueryRowContext(ctx, "select to_regclass($1) is null", table).Scan(&is) == nil && is
}

// database searches by value, which may be stored compressed, and the files, which have old values too. The writes are
// so short that Postgres compresses none.
func (s *search) database(ctx context.Context, region string) error {
	db, err := s.Databases.Database(region)
	if err != nil {
		return err
	}
	defer db.Close()
	var dir string
	const directory = "select replace(setting, '/proc/self/', '/proc/' || pg_backend_pid() || '/') from pg_settings where name = 'data_directory'"
	if err := db.QueryRowContext(ctx, directory).Scan(&dir); err != nil {
		return fmt.Errorf("find the files of Postgres: %w", err)
	}
	names, err := column(ctx, db, `select c.oid::regclass::text from pg_class c join pg_namespace n on n.oid = relnamespace
		where relkind in ('r', 'm') and nspname !~ '^(pg_|information_schema)'`)
	if err != nil {
		return fmt.Errorf("list the tables: %w", err)
	}
	for _, table := range names {
		texts, err := column(ctx, db, fmt.Sprintf("select distinct m[1] from %s t, regexp_matches(t::text, $1, 'g') m", table), s.marks.pattern())
		if err != nil && !dropped(ctx, db, table) {
			return fmt.Errorf("search the table %s: %w", table, err)
		}
		for _, text := range texts {
			s.marks.findShown(text, s.in(region, tables))
			if region == home {
				s.marks.findShown(text, s.there)
			}
		}
	}
	if _, err := db.ExecContext(ctx, "checkpoint"); err != nil {
		return fmt.Errorf("have Postgres write its files: %w", err)
	}
	return s.files(dir, s.in(region, database))
}

func column(ctx context.Context, db *sql.DB, query string, args ...any) (values []string, err error) {
	rows, err := db.QueryContext(ctx, query, args...)
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var value string
		if err := rows.Scan(&value); err != nil {
			return nil, err
		}
		values = append(values, value)
	}
	return values, rows.Err()
}

func (s *search) processes(region string) error {
	files, err := filepath.Glob(filepath.Join(s.state, "log", "*-"+region+".log"))
	for _, file := range files {
		err = errors.Join(err, s.files(file, s.in(region, logs)))
	}
	return err
}

// files searches all below a folder. Some may be removed meanwhile.
func (s *search) files(dir string, found map[int]bool) error {
	return filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err == nil && d.Type().IsRegular() {
			err = s.file(path, found)
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	})
}

func (s *search) file(path string, found map[int]bool) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	_, err = io.Copy(io.Discard, &reader{Reader: f, look: func(text []byte) { s.marks.find(text, found) }, overlap: s.marks.size() - 1})
	return err
}

func (s *search) pages(c *client.Client, region string, paths ...string) error {
	for _, path := range paths {
		var body bytes.Buffer
		answer, err := c.Do(client.Request{Method: http.MethodGet, Path: path}, &body)
		if err == nil && answer.Status != http.StatusOK {
			err = fmt.Errorf("GET %s is answered %d", path, answer.Status)
		}
		if err != nil {
			return err
		}
		s.marks.find(body.Bytes(), s.in(region, pages))
	}
	return nil
}
