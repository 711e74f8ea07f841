package records

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/internal/request"
	"github.com/pangea-db/pangea/lab/experiment"
)

// removal is how some records went.
type removal struct {
	What   string        `json:"what"`
	Had    int64         `json:"had"`     // rows of them before, in all regions
	Left   int64         `json:"left"`    // and in the end
	Took   time.Duration `json:"took_ns"` // from the last end or deletion until then
	Writes measure.Row   `json:"writes"`  // meanwhile
}

// goneWithin is how long the regions have to delete all rows.
const goneWithin = 10 * time.Minute

// tables are those of the classes that can be deleted, and that of tombstones and expiries.
const tables = "profile counter tags prefs text_run life"

// session returns the class of a record, and the members of a line that writes it.
func session(i int) (class, write string) {
	write = []string{
		`"op":"profile.put","value":{"user":1}`, `"op":"counter.incr"`, `"op":"tags.add","tag":"a"`,
		`"op":"prefs.patch","value":{"user":1,"role":"a"}`, `"op":"text.splice","insert":"a"`,
	}[i%5]
	class, _, _ = strings.Cut(strings.TrimPrefix(write, `"op":"`), ".")
	return class, write
}

func (t *trial) writeSessions(ctx context.Context, prefix, more string) error {
	return t.fill(ctx, t.Int("sessions"), func(i int) string {
		_, write := session(i)
		return fmt.Sprintf(`{"key":"%s:%d",%s%s}`, prefix, i, write, more)
	})
}

// endSessions has all sessions end at one moment, which leaves the time to write them.
func (t *trial) endSessions(ctx context.Context) error {
	end := time.Now().Add(5*time.Second + time.Duration(t.Int("sessions"))*400*time.Microsecond)
	if err := t.writeSessions(ctx, "ended", fmt.Sprintf(`,"expires":%q`, end.Format(time.RFC3339Nano))); err != nil {
		return err
	}
	return t.remove(ctx, fmt.Sprintf("%d sessions have ended", t.Int("sessions")), "ended", func() error {
		select {
		case <-ctx.Done():
		case <-time.After(time.Until(end)):
		}
		return nil
	})
}

func (t *trial) deleteSessions(ctx context.Context) error {
	if err := t.writeSessions(ctx, "deleted", ""); err != nil {
		return err
	}
	return t.remove(ctx, fmt.Sprintf("%d records were deleted", t.Int("sessions")), "deleted", func() error {
		return t.send(ctx, t.Int("sessions"), 100, func(i int) string {
			class, _ := session(i)
			return fmt.Sprintf(`{"op":"%s.delete","key":"deleted:%d"}`, class, i)
		})
	})
}

func (t *trial) deleteSet(ctx context.Context) error {
	err := t.fill(ctx, t.Int("tags"), func(i int) string { return fmt.Sprintf(`{"op":"tags.add","key":"set:1","tag":"%09d"}`, i) })
	if err != nil {
		return err
	}
	return t.remove(ctx, fmt.Sprintf("a set of %d tags was deleted", t.Int("tags")), "set", func() error {
		_, err := t.ask(request.Delete("tags", "set:1"))
		return err
	})
}

// remove has the records with a prefix go, under load, and waits until no row of them is left.
func (t *trial) remove(ctx context.Context, what, prefix string, do func() error) (err error) {
	r := removal{What: what}
	if r.Had, err = t.rows(ctx, prefix, tables, "all"); err != nil {
		return err
	}
	t.Say("waiting until none of %d rows is left after %s", r.Had, what)
	r.Writes, err = t.underLoad(ctx, func() (err error) {
		if err = do(); err == nil {
			r.Took, err = t.awaitNoRows(ctx, prefix, tables)
		}
		return err
	})
	if err == nil {
		r.Left, err = t.rows(ctx, prefix, tables, "all")
	}
	t.Removals = append(t.Removals, r)
	return err
}

// awaitNoRows waits until some tables have no row with a prefix, or goneWithin has passed.
func (t *trial) awaitNoRows(ctx context.Context, prefix, tables string) (time.Duration, error) {
	begun := time.Now()
	err := experiment.Until(ctx, goneWithin, 2*time.Second, func() (bool, error) {
		n, err := t.rows(ctx, prefix, tables, "1")
		return n == 0, err
	})
	if errors.Is(err, context.DeadlineExceeded) {
		err = nil
	}
	return time.Since(begun), err
}

// rows counts those whose keys have a prefix and a colon, in some tables of all regions, up to a limit in each.
func (t *trial) rows(ctx context.Context, prefix, tables, limit string) (sum int64, err error) {
	var counts []string
	for table := range strings.FieldsSeq(tables) {
		counts = append(counts, fmt.Sprintf("(select count(*) from (select from %s where key > $1 || ':' and key < $1 || ';' limit %s) found)", table, limit))
	}
	for _, name := range t.Topology.Names() {
		db, err := t.Databases.Database(name)
		if err != nil {
			return 0, err
		}
		var n int64
		if err := errors.Join(db.QueryRowContext(context.WithoutCancel(ctx), "select "+strings.Join(counts, " + "), prefix).Scan(&n), db.Close()); err != nil {
			return 0, fmt.Errorf("count the rows of %s: %w", name, err)
		}
		sum += n
	}
	return sum, nil
}
