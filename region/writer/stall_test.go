package writer_test

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/writer"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// The region refuses writes for a moment afterwards, and only the log can tell an operator why.
func TestWriter_LogsATransactionOfOverFiveSeconds(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	var log buffer
	r := newRig(t, func(c *writer.Config) { c.Logger = slog.New(slog.NewTextHandler(&log, nil)) })
	r.write(t)
	const stall = `create function stall() returns trigger language plpgsql as 'begin perform pg_sleep(5.1); return new; end';
		create trigger stall before insert on profile for each row execute function stall()`
	if _, err := r.sql(t).Exec(t.Context(), stall); err != nil {
		t.Fatal(err)
	}
	if _, err := r.writer.Do(t.Context(), region.Write{Op: region.PutProfile, Key: "slow", Value: "1"}); err != nil {
		t.Fatal(err)
	}
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if text := log.String(); !strings.Contains(text, "took too long") {
			return "the log has only: " + text
		}
		return ""
	})
}
