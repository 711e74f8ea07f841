package chaos

import (
	"context"
	"fmt"
)

// Fault is a failure that can be injected and later healed.
type Fault struct {
	Name              string // the command that injects the fault, such as "partition us>eu"
	Inject            func(context.Context) error
	Heal              func(context.Context) error
	EffectDescription string // description of the fault's effect, for the user
	HealCommand       string // a command that heals this fault and possibly others, such as "heal us eu"
	HealWaitsForReady bool   // whether Heal blocks until a process is ready; network faults must be healed first
}

// Action is a parsed chaos command, ready to run.
type Action struct {
	Do                func(context.Context) error
	EffectDescription string // description of the result of Do, for the user
	Fault             *Fault // the fault that Do injects; nil if it injects none
}

// InjectAction returns the action that injects f.
func (f Fault) InjectAction() Action {
	return Action{Do: f.Inject, EffectDescription: f.EffectDescription, Fault: &f}
}

// UsageError reports an invalid command. Its text lists the valid choices.
type UsageError struct{ Text string }

func (m *UsageError) Error() string { return m.Text }

// Code returns the process exit code for a usage error.
func (m *UsageError) Code() int { return 2 }

func usageErrorf(format string, args ...any) error {
	return &UsageError{Text: fmt.Sprintf(format, args...)}
}
