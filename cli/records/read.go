package records

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"strings"

	"github.com/urfave/cli/v3"
	"golang.org/x/sync/semaphore"

	"github.com/pangea-db/pangea/cli/terminal"
	"github.com/pangea-db/pangea/client"
)

func getCommand() *cli.Command {
	return &cli.Command{
		Name: "get", Usage: "print a record", ArgsUsage: "CLASS KEY", Action: action(2, 2, (*invocation).get),
		Description: "CLASS is one of: " + classNames + ". The exit status is 1 if the record does not exist.",
	}
}

func (v *invocation) get(ctx context.Context) error {
	item, err := v.read(ctx, v.args[0])
	if errors.Is(err, client.ErrNotFound) {
		return fmt.Errorf("%s %q does not exist", v.class, v.args[0])
	} else if err != nil {
		return err
	}
	return v.printWhole(ctx, item)
}

func (v *invocation) read(ctx context.Context, key string) (client.Item, error) {
	if v.class == client.ClassHandle {
		claimant, err := v.session.Handle(ctx, key)
		return client.Item{Record: client.Record{Key: key, Claimant: claimant}}, err
	}
	items, err := v.session.ReadItems(ctx, map[string]client.TagQuery{key: {Limit: pageSize}}, client.Ref{Class: v.class, Key: key})
	if err != nil {
		return client.Item{}, err
	}
	if items[0].Err != nil || v.class == client.ClassProfile || v.class == client.ClassPrefs {
		return items[0], items[0].Err
	}
	// An absent record of the other classes reads as 0 or empty. Only a list tells whether it exists.
	for first, err := range v.session.ListItems(ctx, v.class, client.Range{Prefix: key, PageSize: 1}, 0) {
		if err == nil && first.Key != key || errors.Is(err, client.ErrPinned) {
			break
		}
		return items[0], err
	}
	return client.Item{}, client.ErrNotFound
}

// printWhole prints a record. It reads the rest of a large set, and prints a line for each page. All lines have the
// expiry of the first, even if a write changes it meanwhile.
func (v *invocation) printWhole(ctx context.Context, item client.Item) (err error) {
	for expires := item.Expires; err == nil; item.Expires = expires {
		if v.class != client.ClassTags || len(item.Tags) > 0 {
			err = v.out.printItem(v.class, item, false)
		}
		if err != nil || item.Next == "" {
			break
		}
		item, err = v.session.QueryTags(ctx, item.Key, client.TagQuery{Limit: pageSize, After: item.Next})
	}
	return err
}

func listCommand() *cli.Command {
	return &cli.Command{
		Name: "list", Usage: "print the records of a class, in the order of their keys", ArgsUsage: "CLASS [PREFIX]", Action: action(1, 2, (*invocation).list),
		Flags: []cli.Flag{
			&cli.UintFlag{Name: "limit", Usage: "stop after `N` records", DefaultText: "all"},
			&cli.BoolFlag{Name: "keys", Usage: "print only the keys, one a line"},
		},
	}
}

func (v *invocation) list(ctx context.Context) error {
	limit, count := v.Uint("limit"), uint(0)
	of := client.Range{Prefix: strings.Join(v.args, ""), PageSize: int(min(cmp.Or(limit, pageSize), pageSize))}
	for item, err := range v.session.ListItems(ctx, v.class, of, pageSize) {
		switch {
		case err != nil:
		case v.Bool("keys") && v.Bool("json"):
			err = v.out.print(client.Ref{Class: v.class, Key: item.Key}, "")
		case v.Bool("keys") && v.out.table == nil:
			_, err = fmt.Fprintln(v.out, item.Key)
		case v.Bool("keys"):
			err = v.out.print(nil, "KEY", item.Key)
		case v.out.table != nil:
			err = v.out.printItem(v.class, item, true)
		default:
			err = v.printWhole(ctx, item)
		}
		if count++; err != nil || count == limit {
			return err
		}
	}
	if count == 0 && v.out.table != nil {
		v.notef("No records match.")
	}
	return nil
}

func filterFlags() []cli.Flag {
	return []cli.Flag{
		&cli.StringFlag{Name: "prefix", Usage: "only keys that begin with `PREFIX`", OnlyOnce: true},
		&cli.StringFlag{Name: "class", Usage: "only this `CLASS`: " + classNames, OnlyOnce: true},
	}
}

func exportCommand() *cli.Command {
	return &cli.Command{
		Name: "export", Usage: "print all records as JSON lines, which import reads", Flags: filterFlags(), Action: action(0, 0, (*invocation).export),
		Description: "An export is not one snapshot. If it leaves out keys that are pinned to another region, it names their\n" +
			"prefixes and exits with status 1.\n\n  pangea export --prefix account: > all.ndjson",
	}
}

func (v *invocation) export(ctx context.Context) (leftOut error) {
	progress, count := terminal.StartProgress(v.Root().ErrWriter, "records"), 0
	showProgress := !terminal.IsTerminal(v.Root().Writer)
	for class := range strings.FieldsSeq(cmp.Or(string(v.class), classNames)) {
		v.class = client.Class(class)
		for item, err := range v.listAhead(ctx, client.Range{Prefix: v.String("prefix"), PageSize: pageSize}) {
			if errors.Is(err, client.ErrPinned) {
				leftOut = fmt.Errorf("%w; export each with --prefix, at an address of its region", err)
				break
			} else if err == nil {
				err = v.printWhole(ctx, item)
			}
			if err != nil {
				progress.End()
				return fmt.Errorf("the export is incomplete: %w", err)
			}
			if count++; showProgress {
				progress.Update(count, 0, 0)
			}
		}
	}
	progress.End()
	v.notef("Records exported: %d. An export is not one snapshot: it may lack writes that were made while it ran.", count)
	return leftOut
}

// listAhead lists the records of v.class, and reads the next page while the caller prints the previous one.
func (v *invocation) listAhead(ctx context.Context, of client.Range) iter.Seq2[client.Item, error] {
	return func(yield func(client.Item, error) bool) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		// A page of large records has few of them, so the bytes that wait need a limit of their own.
		items, room := make(chan client.Item, pageSize), semaphore.NewWeighted(maxBytesAhead)
		go func() {
			defer close(items)
			for item, err := range v.session.ListItems(ctx, v.class, of, pageSize) {
				_ = room.Acquire(context.WithoutCancel(ctx), weightOf(item)) // The loop below takes every item.
				item.Err = err
				items <- item
			}
		}()
		wanted := true
		for item := range items {
			if wanted = wanted && yield(item, item.Err); !wanted {
				cancel()
			}
			room.Release(weightOf(item))
		}
	}
}

const maxBytesAhead = 2 << 20

// weightOf returns the size of a record's content, or maxBytesAhead if that is less.
func weightOf(item client.Item) int64 {
	size := len(item.Value) + len(item.Text)
	for _, tag := range item.Tags {
		size += len(tag)
	}
	return int64(min(size, maxBytesAhead))
}
