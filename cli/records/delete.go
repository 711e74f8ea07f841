package records

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"slices"
	"strings"

	"github.com/urfave/cli/v3"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/pangea-db/pangea/cli/terminal"
	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/internal/parallel"
)

const deleteBatchSize = 100

func deleteCommand() *cli.Command {
	return &cli.Command{
		Name: "delete", Usage: "delete records, release handles, or remove tags", ArgsUsage: "CLASS KEY...", Action: action(2, math.MaxInt, (*invocation).delete),
		Description: `Deleting what does not exist succeeds. A refused key does not stop the rest.

  pangea delete prefs - < keys.txt             read one key a line
  pangea delete tags ada --tag go              remove one tag
  pangea delete tags - --tag - < pairs.tsv     read lines of a key, a tab and a tag`,
		Flags: []cli.Flag{&cli.StringSliceFlag{Name: "tag", Usage: "remove only this `TAG`; - reads tags from standard input"}},
	}
}

// decodeText returns r without a byte order mark, and converted if that mark says UTF-16.
func decodeText(r io.Reader) io.Reader {
	return transform.NewReader(r, unicode.BOMOverride(transform.Nop))
}

// flushingReader calls flush before each read, because a read from a pipe may block for any time.
type flushingReader struct {
	reader io.Reader
	flush  func() error
}

func (r flushingReader) Read(p []byte) (int, error) {
	if err := r.flush(); err != nil {
		return 0, err
	}
	return r.reader.Read(p)
}

// deletion sends deletions in batches, and counts their results.
type deletion struct {
	*invocation
	pending       []target
	done, refused int
	progress      *terminal.Progress
}

type target struct{ key, tag string }

func (v *invocation) delete(ctx context.Context) error {
	switch {
	case v.class == client.ClassStock:
		return errors.New("a stock cannot be deleted: empty it with `pangea put stock KEY 0`")
	case v.IsSet("tag") && v.class != client.ClassTags:
		return errors.New("--tag applies only to the class tags")
	}
	d := &deletion{invocation: v, progress: terminal.StartProgress(v.Root().ErrWriter, "deletions")}
	defer d.progress.End()
	err := d.addAll(ctx)
	if err == nil {
		err = d.send(ctx)
	}
	if err != nil {
		return fmt.Errorf("stopped after %d deletions, which are safe to repeat: %w", d.done, err)
	} else if d.refused > 0 {
		return fmt.Errorf("%d of %d deletions were refused", d.refused, d.done+d.refused)
	}
	return nil
}

// addAll adds what the arguments and standard input name.
func (d *deletion) addAll(ctx context.Context) error {
	keys, tags := d.args, d.StringSlice("tag")
	readKeys, readTags := slices.Equal(keys, []string{"-"}), slices.Equal(tags, []string{"-"})
	if !readKeys && !readTags {
		return d.add(ctx, keys, tags)
	}
	stdin := flushingReader{d.Root().Reader, func() error { return d.send(ctx) }}
	lines := bufio.NewScanner(decodeText(bufio.NewReaderSize(stdin, bufio.MaxScanTokenSize)))
	for lines.Scan() && lines.Err() == nil { // After an error, the last line may be only a part of a key.
		switch line := lines.Text(); {
		case line == "":
			continue
		case strings.HasPrefix(line, `{"class":`):
			return errors.New("standard input has records instead of keys: use `pangea list --keys`")
		case readKeys && readTags:
			key, tag, _ := strings.Cut(line, "\t") // The region refuses a missing tag.
			keys, tags = []string{key}, []string{tag}
		case readKeys:
			keys = []string{line}
		default:
			tags = []string{line}
		}
		if err := d.add(ctx, keys, tags); err != nil {
			return err
		}
	}
	if errors.Is(lines.Err(), bufio.ErrTooLong) {
		return errors.New("a line of standard input has over 64 KiB: write one key a line")
	}
	return lines.Err()
}

func (d *deletion) add(ctx context.Context, keys, tags []string) error {
	if len(tags) == 0 {
		tags = []string{""}
	}
	for _, key := range keys {
		for _, tag := range tags {
			if d.pending = append(d.pending, target{key, tag}); len(d.pending) < deleteBatchSize {
				continue
			}
			if err := d.send(ctx); err != nil {
				return err
			}
		}
	}
	return nil
}

// send deletes the pending targets, and reports those that are refused.
func (d *deletion) send(ctx context.Context) error {
	results, err := d.write(ctx)
	if err != nil {
		return err
	}
	for i, result := range results {
		switch _, refused := errors.AsType[*client.Problem](result.Err); {
		case result.Err == nil || errors.Is(result.Err, client.ErrNotFound):
			d.done++
		case refused:
			d.refused++
			d.progress.End()
			d.notef("%s: %v", strings.TrimSpace(d.pending[i].key+" "+d.pending[i].tag), result.Err)
		default:
			return result.Err
		}
	}
	d.pending = d.pending[:0]
	d.progress.Update(d.done, 0, 0)
	return nil
}

func (d *deletion) write(ctx context.Context) ([]client.Result, error) {
	if d.class == client.ClassHandle {
		results := make([]client.Result, len(d.pending))
		parallel.ForEach(d.pending, func(i int, t target) {
			claimant, err := d.session.Handle(ctx, t.key)
			if results[i].Err = err; err == nil {
				results[i].Err = d.session.Release(ctx, t.key, claimant)
			}
		})
		return results, nil
	}
	var batch client.Batch
	for _, t := range d.pending {
		if d.IsSet("tag") {
			batch.RemoveTag(t.key, t.tag)
		} else {
			batch.Delete(d.class, t.key)
		}
	}
	return d.session.Do(ctx, &batch)
}
