package status

import (
	"context"
	"strings"
	"testing"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/region"
)

func TestShow_PrintsWarningsAndIgnoredProblemsWithoutFailing(t *testing.T) {
	frozen, clock := region.Problem{Kind: "frozen-stock", Remedy: "Do this."}, region.Problem{Kind: "clock"}
	lost := region.Problem{Kind: "lost-writes", Remedy: "Do this."}
	for _, c := range []struct {
		process Process
		flags   string
		fails   bool
	}{
		{Process{State: Ready, Warnings: problemList{{Kind: "other", Remedy: "Do this."}}}, "", false},
		{Process{State: Ready, Warnings: problemList{frozen}}, "", true},
		{Process{State: Ready, Warnings: problemList{frozen}}, "--wait 1s", false},
		{Process{State: Ready, Warnings: problemList{frozen}}, "--ignore frozen-stock", false},
		{Process{State: Degraded, Problems: problemList{frozen}}, "", true},
		{Process{State: Degraded, Problems: problemList{frozen, clock}}, "--ignore frozen-stock,clock --wait 1h", false},
		{Process{State: Degraded, Problems: problemList{frozen, clock}}, "--ignore frozen-stock", true},
		{Process{State: Degraded, Problems: problemList{lost}}, "", true},
		{Process{State: Degraded, Problems: problemList{lost}}, "--wait 1s", false},
		{Process{State: NotReady, Problems: problemList{frozen}}, "--ignore frozen-stock", true},
	} {
		var out strings.Builder
		command := Command(func(ctx context.Context, command *cli.Command) error {
			return Show(ctx, command, func(context.Context) ([]Process, error) { return []Process{c.process}, nil }, Ready)
		})
		command.Writer = &out
		if err := command.Run(t.Context(), strings.Fields("status "+c.flags)); (err != nil) != c.fails || !strings.Contains(out.String(), "Do this.") {
			t.Errorf("%+v: got %v after\n%s", c, err, &out)
		}
	}
}

func TestStatusTable_ShowsWhatIndexesLeaveOut(t *testing.T) {
	p := Process{
		Indexes:  []region.IndexStatus{{Prefix: "person/", Suffix: "/account", State: region.IndexReady, Skipped: 50}},
		Warnings: problemList{{Detail: "the index is empty"}},
	}
	var out strings.Builder
	printStatusTable(&out, []Process{p, p})
	for text, want := range map[string]int{"person/*/account": 2, "ready, 50 skipped": 2, "the index is empty": 1} {
		if strings.Count(out.String(), text) != want {
			t.Errorf("want %q %d times in\n%s", text, want, &out)
		}
	}
}
