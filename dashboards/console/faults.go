package console

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/pangea-db/pangea/internal/loopback"
	"github.com/pangea-db/pangea/internal/problem"
	"github.com/pangea-db/pangea/region/trust"
)

// faultRequest is the body of POST /console/faults: a subcommand of the fault injection tool chaos, and its arguments.
type faultRequest struct {
	Verb string   `json:"verb"`
	Args []string `json:"words"`
}

// allowedChaosVerbs are the fault injection subcommands that the browser may run. None of them deletes data.
var allowedChaosVerbs = []string{"partition", "heal", "latency", "kill", "start"}

const (
	maxConcurrentFaults  = 4       // the number of fault commands that may run at once
	maxFaultRequestBytes = 1 << 10 // the size limit of a fault request
	maxFaultArgs         = 3
	sigkillDelay         = 10 * time.Second // the time between SIGINT and SIGKILL for a fault command that timed out
	usageExitCode        = 2                // the exit code of the chaos command for invalid arguments
)

// withAccessCheck rejects cross-origin requests and DNS rebinding. It also checks the caller's role, because regions
// see only the console's own operator credentials.
func (c *Console) withAccessCheck(next http.HandlerFunc) http.Handler {
	origin := http.NewCrossOriginProtection()
	origin.SetDenyHandler(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		problem.Write(w, http.StatusForbidden, "cross-origin", "The request comes from another site's page. Use the console's own page.")
	}))
	return origin.Handler(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if loopback.IsAddress(c.cfg.ListenAddr) && !loopback.IsHost(r.Host) {
			problem.Write(w, http.StatusForbidden, "foreign-host", "This console is for this machine: use it at http://localhost or http://127.0.0.1.")
			return
		}
		if need, _, _ := trust.RequiredRole(r.Method, r.URL.Path); c.cfg.Trust.RoleFromContext(r.Context()) < need {
			problem.Write(w, http.StatusForbidden, "forbidden", fmt.Sprintf("Use the credentials of the role %s.", need))
			return
		}
		next(w, r)
	}))
}

// serveFault runs a chaos command, and responds with the last line of its output.
func (c *Console) serveFault(w http.ResponseWriter, r *http.Request) {
	var asked faultRequest
	if err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxFaultRequestBytes)).Decode(&asked); err != nil {
		problem.Write(w, http.StatusBadRequest, "malformed", `Send JSON such as {"verb":"partition","words":["us","eu"]}.`)
		return
	}
	if wrong := asked.validate(); wrong != "" {
		problem.Write(w, http.StatusUnprocessableEntity, "impossible", wrong)
		return
	}
	select {
	case c.faultSemaphore <- struct{}{}:
		defer func() { <-c.faultSemaphore }()
	default:
		problem.Write(w, http.StatusServiceUnavailable, "busy", fmt.Sprintf("%d faults are being done: wait for one of them.", maxConcurrentFaults))
		return
	}
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(c.cfg.FaultTimeout + sigkillDelay + sendTimeout)) // not every ResponseWriter supports deadlines
	said, status := c.runChaos(r.Context(), asked)
	if status != http.StatusOK {
		problem.Write(w, status, "not-done", said)
		return
	}
	writeJSON(w, map[string]string{"said": said})
}

// validate returns a message if the request is malformed, and otherwise "". The chaos command validates the arguments'
// meaning.
func (r faultRequest) validate() string {
	if !slices.Contains(allowedChaosVerbs, r.Verb) {
		return fmt.Sprintf("Unknown verb %.20q: the console's verbs are %s.", r.Verb, strings.Join(allowedChaosVerbs, ", "))
	}
	if len(r.Args) > maxFaultArgs || slices.ContainsFunc(r.Args, func(w string) bool { return strings.HasPrefix(w, "-") }) {
		return fmt.Sprintf("Name at most %d regions or durations, and no flags.", maxFaultArgs)
	}
	return ""
}

// runChaos runs the requested fault injection command, and returns its message and an HTTP status. The command
// continues if the browser disconnects, because an interrupted fault might be partly applied.
func (c *Console) runChaos(ctx context.Context, r faultRequest) (message string, status int) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), c.cfg.FaultTimeout)
	defer cancel()
	var stdout, stderr bytes.Buffer
	cmd := exec.CommandContext(ctx, c.cfg.ChaosProgram, append([]string{"-root", c.cfg.StackDir, r.Verb, "--"}, r.Args...)...)
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	cmd.Cancel, cmd.WaitDelay = func() error { return cmd.Process.Signal(syscall.SIGINT) }, sigkillDelay
	err := cmd.Run()
	exit := (*exec.ExitError)(nil)
	switch {
	case err == nil:
		return lastLine(stdout.String()), http.StatusOK
	case ctx.Err() != nil:
		return fmt.Sprintf("%s was not done within %v and was stopped: it may be partly applied. Look at the links and the regions, and repeat it.",
			strings.Join(append([]string{r.Verb}, r.Args...), " "), c.cfg.FaultTimeout), http.StatusGatewayTimeout
	case errors.As(err, &exit) && exit.ExitCode() == usageExitCode:
		return lastLine(stderr.String()), http.StatusUnprocessableEntity
	case errors.As(err, &exit):
		return lastLine(stderr.String()), http.StatusBadGateway
	}
	return fmt.Sprintf("%s does not run: %v. Run `go tool task build`.", c.cfg.ChaosProgram, err), http.StatusBadGateway
}

func lastLine(text string) string {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	return strings.TrimPrefix(lines[len(lines)-1], "chaos: ")
}
