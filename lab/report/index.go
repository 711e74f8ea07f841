package report

import (
	"bytes"
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/dustin/go-humanize"
)

// WriteIndex writes a README.md that lists the experiment results stored in dir. It creates dir if necessary.
func WriteIndex(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("make the folder of results: %w", err)
	}
	records, err := readRecords(dir)
	if err != nil {
		return err
	}
	slices.SortFunc(records, func(a, b *Record) int {
		return cmp.Or(a.Started.Compare(b.Started), cmp.Compare(a.Name, b.Name))
	})
	return writeAtomically(filepath.Join(dir, "README.md"), renderIndex(records))
}

func renderIndex(records []*Record) []byte {
	t := Table{Header: []string{"run", "started", "took", "writes", "claims", "commit", "machine", "command"}}
	var writes uint64
	for _, r := range records {
		writes += r.AcknowledgedWrites
		t.Add(
			fmt.Sprintf("[%s](%s.md)", r.Title, r.Name),
			r.Started.UTC().Format("2006-01-02 15:04"),
			r.Elapsed.Round(time.Second).String(),
			humanize.Comma(int64(r.AcknowledgedWrites)),
			r.FormatPassFail(),
			r.ShortCommit(),
			r.describeMachine(),
			"`"+r.Command+"`, seed "+fmt.Sprint(r.Seed),
		)
	}
	var out bytes.Buffer
	fmt.Fprintf(&out, "# Results\n\nGenerated from the JSON files here; each run replaces the one of its name. Its series are left in the folder figures, which is not committed.\n\n")
	fmt.Fprintf(&out, "%s\n\nIn all %s writes were acknowledged in %d recorded runs.\n", t.Markdown(), humanize.Comma(int64(writes)), len(records))
	return out.Bytes()
}

// FormatPassFail formats the number of failed assertions or, if none failed, the number that passed.
func (r *Record) FormatPassFail() string {
	if broken := len(r.FailedAssertions()); broken > 0 {
		return fmt.Sprintf("%d of %d BROKEN", broken, r.CountEvaluated())
	}
	return fmt.Sprintf("%d held", r.CountEvaluated())
}

// ShortCommit returns the abbreviated hash of the measured commit, followed by "+" if the work tree was modified.
func (r *Record) ShortCommit() string {
	const digits = 10
	commit := r.Machine.Commit
	if len(commit) <= digits {
		return commit
	}
	if commit[len(commit)-1] == '+' {
		return commit[:digits] + "+"
	}
	return commit[:digits]
}
