package watchdog_test

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/region/watchdog"
)

func TestWatchdog_ReportsOnlyLoopsThatHangOrKeepFailing(t *testing.T) {
	type loop = *watchdog.Loop
	fail := func(l loop, seconds int) {
		for range seconds {
			l.Begin()
			time.Sleep(time.Second)
			l.End(errors.New("refused"))
		}
	}
	const minute = time.Minute
	for name, c := range map[string]struct {
		stuck bool
		run   func(l, other loop)
	}{
		"idle":                   {false, func(l, _ loop) { l.Begin(); l.End(nil); time.Sleep(minute) }},
		"paused":                 {false, func(l, _ loop) { l.Begin(); l.Pause(); time.Sleep(minute) }},
		"idle after a failure":   {false, func(l, _ loop) { fail(l, 1); time.Sleep(minute); l.Begin() }},
		"hanging":                {true, func(l, _ loop) { l.Begin(); time.Sleep(30 * time.Second) }},
		"retrying after a hang":  {true, func(l, _ loop) { l.Begin(); time.Sleep(minute); l.End(errors.New("timeout")); l.Begin() }},
		"failing briefly":        {false, func(l, _ loop) { fail(l, 29) }},
		"failing across a pause": {true, func(l, _ loop) { fail(l, 15); l.Pause(); fail(l, 15) }},
		"recovered":              {false, func(l, _ loop) { fail(l, 60); l.End(nil); fail(l, 1) }},
		"in a long step":         {false, func(l, _ loop) { l.BeginLong(time.Hour); time.Sleep(minute) }},
		"beyond a long step":     {true, func(l, _ loop) { l.BeginLong(time.Hour); time.Sleep(time.Hour) }},
		"suspended":              {false, func(l, other loop) { other.SuspendOthers(); fail(l, 60) }},
		"just resumed":           {false, func(l, other loop) { resume := other.SuspendOthers(); fail(l, 60); resume(); fail(l, 1) }},
		"resumed long ago":       {true, func(l, other loop) { other.SuspendOthers()(); fail(l, 30) }},
		"suspending others":      {true, func(l, _ loop) { resume := l.SuspendOthers(); fail(l, 30); resume() }},
		"removed":                {false, func(l, _ loop) { fail(l, 60); l.Remove() }},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := watchdog.New(0)
			c.run(w.Loop("a"), w.Loop("b"))
			if got := w.Status()[0]; got.Stuck != c.stuck {
				t.Errorf("%s: got %+v, want stuck = %t", name, got, c.stuck)
			}
		})
	}
}
