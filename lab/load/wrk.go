package load

import (
	"bytes"
	"cmp"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/pangea-db/pangea/local/apt"
	"github.com/pangea-db/pangea/region/topology"
)

//go:embed upsert.lua
var wrkScript string

//go:embed users.lua
var usersScript string

// InstallWrk installs the HTTP load generator wrk if it is missing.
func InstallWrk(ctx context.Context, logProgress func(string)) error {
	if _, err := exec.LookPath("wrk"); err == nil {
		return nil
	}
	logProgress("installing wrk with apt-get")
	return apt.Install(ctx, "wrk")
}

// Send runs one wrk process for each given region concurrently, and returns their combined statistics.
func (l Load) Send(ctx context.Context, to ...topology.Region) (ResponseStats, error) {
	return l.Start(ctx, to...).Wait()
}

// Start is like Send, but returns at once.
func (l Load) Start(ctx context.Context, to ...topology.Region) Running {
	return StartPerRegion(ctx, "wrk", to, func(ctx context.Context, i int, onLoadEnd func()) (ResponseStats, error) {
		file, err := writeWrkScript()
		if err != nil {
			return ResponseStats{}, err
		}
		defer os.Remove(file)
		return l.runWrk(ctx, l.wrkArguments(i, to, file), onLoadEnd)
	})
}

func writeWrkScript() (string, error) {
	f, err := os.CreateTemp("", "pangea-*.lua")
	if err != nil {
		return "", fmt.Errorf("make wrk's script: %w", err)
	}
	_, err = f.WriteString(wrkScript + usersScript)
	return f.Name(), errors.Join(err, f.Close())
}

// wrkArguments returns the arguments of wrk and of its script for region to[i]. Each region gets a different seed.
func (l Load) wrkArguments(i int, to []topology.Region, script string) []string {
	requests := l.Rate / float64(len(to)*l.RowsPerRequest) // requests per second to this region
	connections := l.Connections
	if requests > 0 { // use every connection within 2 s: a region closes one that sends nothing for 5 s
		connections = min(connections, max(1, int(2*requests)))
	}
	return []string{
		"--threads", "1", "--connections", strconv.Itoa(connections),
		"--duration", strconv.Itoa(int(l.Duration.Seconds())) + "s", "--timeout", "10s",
		"--script", script, "http://" + to[i].HTTP, "--",
		l.Operation, strconv.Itoa(l.RowsPerRequest), strconv.Itoa(l.ValueBytes), strconv.Itoa(cmp.Or(l.KeyCount, DefaultKeyCount)), fmt.Sprint(l.exponent()),
		strconv.Itoa(l.Seed*len(to) + i), strconv.FormatFloat(requests, 'f', -1, 64), strconv.Itoa(connections),
	}
}

// wrkOutput collects the output of wrk, which the script first flushes when the load has ended.
type wrkOutput struct {
	printed   []byte
	onLoadEnd func()
}

func (o *wrkOutput) Write(text []byte) (int, error) {
	if len(o.printed) == 0 {
		o.onLoadEnd()
	}
	o.printed = append(o.printed, text...)
	return len(text), nil
}

func (l Load) runWrk(ctx context.Context, arguments []string, onLoadEnd func()) (ResponseStats, error) {
	cmd := exec.CommandContext(ctx, "wrk", arguments...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // a separate process group, so that Ctrl-C stops wrk only through ctx
	cmd.WaitDelay = 5 * time.Second
	var complaint bytes.Buffer
	output := &wrkOutput{onLoadEnd: onLoadEnd}
	cmd.Stdout, cmd.Stderr = output, &complaint
	err := cmd.Run()
	printed := output.printed
	if err != nil {
		return ResponseStats{}, fmt.Errorf("%w: %s", err, lastLine(complaint.String()+string(printed)))
	}
	if complaint.Len() > 0 { // wrk exits with status 0 after a Lua error, so check stderr
		return ResponseStats{}, errors.New(lastLine(complaint.String()))
	}
	responses, err := parseWrkOutput(printed)
	if err == nil && responses.Elapsed < l.Duration*9/10 {
		err = fmt.Errorf("ended after %v of %v", responses.Elapsed, l.Duration)
	}
	return responses, err
}

func lastLine(text string) string {
	text = strings.TrimSpace(text)
	return text[strings.LastIndex(text, "\n")+1:]
}
