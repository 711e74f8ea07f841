package script

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/chaos"
	"github.com/pangea-db/pangea/internal/textfile"
)

// Scenario is a parsed and validated scenario file.
type Scenario struct {
	Title             string    // the first comment in the file
	LoadGeneratorArgs string    // flags for the load generator, from the scenario's "load" line
	Steps             []Step    // the steps in chronological order
	ContinueOnError   bool      // whether Play continues after a step fails
	EndedAt           time.Time // when Play finished the last step, before healing began
}

// Step is one timed command of a scenario.
type Step struct {
	StartOffset time.Duration // time since the start of the scenario
	Command     string        // the command text, with white space normalized
	Succeeded   bool          // whether Play has run the step successfully
	action      chaos.Action
	fileAndLine string
}

// Load parses the scenario file at path and checks its region and process names against the stack w. It runs nothing.
// The error lists every invalid line.
func Load(path string, w *chaos.World) (*Scenario, error) {
	text, err := textfile.Read(path)
	if err != nil {
		return nil, &chaos.UsageError{Text: fmt.Sprintf("read the scenario: %v", err)}
	}
	return Parse(path, string(text), w)
}

// Parse is like Load, but takes the scenario as text. name is the file name used in errors.
func Parse(name, text string, w *chaos.World) (*Scenario, error) {
	s, wrong := &Scenario{}, []string{}
	for i, content := range strings.Split(text, "\n") {
		place := fmt.Sprintf("%s:%d", name, i+1)
		if err := s.parseLine(w, place, content); err != nil {
			wrong = append(wrong, fmt.Sprintf("%s: %v", place, err))
		}
	}
	if len(wrong) == 0 && len(s.Steps) == 0 {
		wrong = append(wrong, fmt.Sprintf("%s has no line such as %q", name, exampleStep))
	}
	if len(wrong) > 0 {
		return nil, &chaos.UsageError{Text: strings.Join(wrong, "\n")}
	}
	return s, nil
}

const exampleStep = "at 30s partition us eu"

// parseLine parses one line of a scenario file and adds it to s.
func (s *Scenario) parseLine(w *chaos.World, fileAndLine, text string) error {
	command, comment, _ := strings.Cut(text, "#")
	if s.Title == "" && len(s.Steps) == 0 {
		s.Title = strings.TrimSpace(comment)
	}
	words := strings.Fields(command)
	if len(words) == 0 {
		return nil
	}
	if words[0] == "load" {
		s.LoadGeneratorArgs = strings.Join(words[1:], " ")
		return nil
	}
	if words[0] != "at" || len(words) < 3 {
		return fmt.Errorf("%q is not a step: write it as %q", strings.Join(words, " "), exampleStep)
	}
	at, err := time.ParseDuration(words[1])
	if err != nil || at < 0 {
		return fmt.Errorf("%q is not a duration: write it as 30s or 1m30s, from 0s on", words[1])
	}
	if n := len(s.Steps); n > 0 && at < s.Steps[n-1].StartOffset {
		return fmt.Errorf("%v comes after %v: write the steps in the order of their times", at, s.Steps[n-1].StartOffset)
	}
	act, err := parseCommand(w, words[2:])
	if err != nil {
		return err
	}
	s.Steps = append(s.Steps, Step{StartOffset: at, Command: strings.Join(words[2:], " "), action: act, fileAndLine: fileAndLine})
	return nil
}

// parseCommand parses the verb, arguments and flags of one step.
func parseCommand(w *chaos.World, words []string) (act chaos.Action, err error) {
	root := WithShortUsageErrors(&cli.Command{
		Name: "chaos",
		Commands: Commands(
			func(context.Context, *cli.Command) (*chaos.World, error) { return w, nil },
			func(_ context.Context, _ *cli.Command, read chaos.Action) error { act = read; return nil }),
	})
	for _, c := range append(root.Commands, root) {
		c.HideHelp = true
	}
	return act, root.Run(context.Background(), append([]string{root.Name}, words...))
}

// String lists the time, command and effect of each step.
func (s *Scenario) String() string {
	var b strings.Builder
	if s.Title != "" {
		fmt.Fprintln(&b, s.Title)
	}
	width := 0
	for _, step := range s.Steps {
		width = max(width, len(step.Command))
	}
	for _, step := range s.Steps {
		fmt.Fprintf(&b, "%6s  %-*s  %s\n", step.StartOffset, width, step.Command, step.action.EffectDescription)
	}
	return b.String()
}
