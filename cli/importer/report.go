package importer

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"slices"

	"github.com/dustin/go-humanize/english"

	"github.com/pangea-db/pangea/cli/importer/input"
	"github.com/pangea-db/pangea/cli/terminal"
	"github.com/pangea-db/pangea/client"
)

// report counts the results of rows, lists the differences that --check finds, and writes the file of rejects.
type report struct {
	stdout, stderr io.Writer
	progress       *terminal.Progress
	check, dryRun  bool
	inputPath      string
	rejectsPath    string   // the value of --rejects
	rejects        *os.File // nil until the first reject

	rows, different, unchanged, refused, expired int
	reasons                                      map[string]*reasonCount
}

type reasonCount struct {
	rows  int
	first reject
}

// reject is a line of the file of rejects.
type reject struct {
	Line   int    `json:"line"`
	Reason string `json:"reason"`
	Detail string `json:"detail"`
	Row    string `json:"row"`
}

func rejectOf(r *record) reject {
	reason, detail := "bad-row", r.err.Error()
	p, ok := errors.AsType[*client.Problem](r.err)
	if ok {
		reason, detail = p.Name(), fmt.Sprintf("%s %q: %s. %s", r.Class, r.Key, p.Title, p.Detail)
	}
	switch {
	case errors.As(r.err, new(duplicateError)):
		reason = "duplicate"
	case errors.Is(r.err, errTooLarge) && len(r.row) > maxChunkBytes:
		return reject{r.line, "too-large", detail, fmt.Sprintf("%.200s...", r.row)}
	case errors.Is(r.err, errTooLarge):
		reason = "too-large"
	case errors.Is(r.err, errExpired):
		reason = "still-exists"
	case errors.Is(r.err, client.ErrTaken):
		detail = fmt.Sprintf("the handle %q is held by %q", r.Key, p.Claimant)
	case errors.Is(r.err, client.ErrPinned):
		detail = fmt.Sprintf("the prefix %q of %q is pinned to %s: add an --address in that region", p.Prefix, r.Key, p.Home)
	case errors.Is(r.err, client.ErrHasSales):
		detail = fmt.Sprintf("the stock %q has sales: to raise it anyway, add --restock", r.Key)
	}
	return reject{r.line, reason, detail, r.row}
}

func (rp *report) add(records []*record) (err error) {
	for _, r := range records {
		switch rp.rows++; {
		case r.err == errExpired:
			rp.expired++
		case r.err != nil:
			err = rp.addReject(rejectOf(r))
		case r.difference != "":
			err = rp.addDifference(r)
		default:
			rp.unchanged++
		}
		if err != nil {
			break
		}
	}
	return err
}

func (rp *report) addDifference(r *record) error {
	if rp.different++; !rp.check {
		return nil
	}
	line := fmt.Sprintf(`{"line":%d,"class":%q,"key":%s,"difference":%s}`, r.line, r.Class, input.Quote(r.Key), input.Quote(r.difference))
	if rp.progress.End(); terminal.IsTerminal(rp.stdout) {
		line = fmt.Sprintf("line %d: %s %s: %s", r.line, r.Class, r.Key, r.difference)
	}
	_, err := fmt.Fprintln(rp.stdout, terminal.Escape(line))
	return err
}

func (rp *report) addReject(r reject) (err error) {
	rp.reasons[r.Reason] = cmp.Or(rp.reasons[r.Reason], &reasonCount{first: r})
	rp.reasons[r.Reason].rows++
	if rp.refused++; rp.dryRun {
		return nil
	}
	if rp.rejects == nil {
		if rp.rejects, err = rp.createRejects(); err != nil {
			return fmt.Errorf("%w: name a writable file with --rejects", err)
		}
	}
	line, _ := json.Marshal(r) // strings and numbers always encode
	_, err = fmt.Fprintln(rp.rejects, terminal.Escape(string(line)))
	return err
}

// createRejects replaces only a file that the user has named: one input is often imported several times, once per class.
func (rp *report) createRejects() (*os.File, error) {
	if rp.rejectsPath != "" {
		return os.OpenFile(rp.rejectsPath, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	}
	for n, suffix := 2, ""; ; n, suffix = n+1, fmt.Sprintf(".%d", n) {
		file, err := os.OpenFile(rp.inputPath+".rejects"+suffix+".ndjson", os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if err == nil {
			return file, nil
		}
		if !errors.Is(err, fs.ErrExist) { // the input may be in a read-only directory
			return os.CreateTemp("", "pangea-*.rejects.ndjson")
		}
	}
}

// totals returns the first line of the summary.
func (rp *report) totals() string {
	rows, verb, expired := fmt.Sprint(rp.rows, " ", english.PluralWord(rp.rows, "row", "")), "written", ""
	if rp.check {
		verb = "different"
	}
	if rp.expired > 0 {
		expired = fmt.Sprintf(", %d expired", rp.expired)
	}
	if rp.dryRun {
		return fmt.Sprintf("Dry run of %s: %d valid, %d refused%s. Nothing was written.", rows, rp.unchanged, rp.refused, expired)
	}
	return fmt.Sprintf("%s: %d %s, %d unchanged, %d refused%s", rows, rp.different, verb, rp.unchanged, rp.refused, expired)
}

// finish prints the summary, and closes the file of rejects.
func (rp *report) finish(notes []string) error {
	rp.progress.End()
	fmt.Fprintln(rp.stderr, rp.totals())
	for _, reason := range slices.Sorted(maps.Keys(rp.reasons)) {
		c := rp.reasons[reason]
		fmt.Fprintln(rp.stderr, terminal.Escape(fmt.Sprintf("  %d %s, first at line %d: %s", c.rows, reason, c.first.Line, c.first.Detail)))
	}
	for _, note := range notes {
		fmt.Fprintln(rp.stderr, terminal.Escape(note))
	}
	if rp.rejects == nil {
		return nil
	}
	fmt.Fprintln(rp.stderr, "The refused rows are in", terminal.Escape(rp.rejects.Name()))
	return rp.rejects.Close()
}
