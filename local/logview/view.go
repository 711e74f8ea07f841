package logview

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"

	"github.com/jedib0t/go-pretty/v6/text"
	"github.com/lmittmann/tint"
	"golang.org/x/sync/errgroup"
)

type View struct {
	sources          []Source
	tailLines        int
	handler          slog.Handler
	jsonOutput       bool
	useColor         bool
	processNameWidth int // the length of the longest process name
}

// New returns a View that prints the given number of lines from the end of each log file to out.
func New(out io.Writer, color bool, lines int, sources []Source) *View {
	v := &View{sources: sources, tailLines: lines, useColor: color}
	for _, s := range sources {
		v.processNameWidth = max(v.processNameWidth, len(s.ProcessName))
	}
	v.handler = tint.NewTextHandler(out, &tint.Options{Level: slog.LevelDebug, TimeFormat: "15:04:05.000", NoColor: !color})
	return v
}

// NewJSON is like New, but the view prints each line as a JSON object, with the process name in "part".
func NewJSON(out io.Writer, lines int, sources []Source) *View {
	v := New(out, false, lines, sources)
	v.handler, v.jsonOutput = slog.NewJSONHandler(out, &slog.HandlerOptions{Level: slog.LevelDebug}), true
	return v
}

// Show prints the last lines of all sources. If follow is set, it then prints new lines until ctx is done.
func (v *View) Show(ctx context.Context, follow bool) error {
	var all []logLine
	readers := make([]*fileTailer, len(v.sources))
	for i, s := range v.sources {
		readers[i] = &fileTailer{Source: s}
		lines, err := readers[i].tail(v.tailLines)
		if err != nil {
			return err
		}
		all = append(all, lines...)
	}
	slices.SortStableFunc(all, func(a, b logLine) int { return a.time.Compare(b.time) })
	for _, l := range all {
		if err := v.write(l); err != nil {
			return err
		}
	}
	if !follow {
		return nil
	}
	g, ctx := errgroup.WithContext(ctx)
	for _, r := range readers {
		g.Go(func() error { return r.follow(ctx, v.write) })
	}
	return g.Wait()
}

func (v *View) write(l logLine) error {
	if v.jsonOutput {
		r := slog.NewRecord(l.time, l.level, l.text, 0)
		r.AddAttrs(append([]slog.Attr{slog.String("part", l.processName)}, l.attrs...)...)
		return v.handler.Handle(context.Background(), r)
	}
	processName := fmt.Sprintf("%-*s", v.processNameWidth, l.processName)
	if v.useColor {
		processName = processColor(l.processName).Sprint(processName)
	}
	r := slog.NewRecord(l.time, l.level, processName+" "+l.text, 0)
	for _, a := range l.attrs {
		if !isRedundantAttr(l.processName, a) {
			r.AddAttrs(a)
		}
	}
	return v.handler.Handle(context.Background(), r)
}

// isRedundantAttr reports whether a log attribute only repeats the process name, as region=eu does for region-eu.
func isRedundantAttr(processName string, a slog.Attr) bool {
	return processName == a.Key+"-"+a.Value.String()
}

// processColor returns the color for a process name. All processes of a region share one color.
func processColor(processName string) text.Colors {
	colors := []text.Color{text.FgCyan, text.FgMagenta, text.FgBlue, text.FgGreen, text.FgYellow}
	_, region, found := strings.Cut(processName, "-")
	if !found {
		return text.Colors{text.FgHiBlack}
	}
	sum := 0
	for _, c := range []byte(region) {
		sum += int(c)
	}
	return text.Colors{colors[sum%len(colors)]}
}
