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
	for _, c := range []struct {
		process Process
		flags   string
		fails   bool
	}{
		{Process{State: Ready, Warnings: problemList{frozen}}, "", false},
		{Process{State: Degraded, Problems: problemList{frozen}}, "", true},
		{Process{State: Degraded, Problems: problemList{frozen, clock}}, "--ignore frozen-stock,clock --wait 1h", false},
		{Process{State: Degraded, Problems: problemList{frozen, clock}}, "--ignore frozen-stock", true},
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
