package watchdog

import (
	"cmp"
	"time"
)

// A Loop records the steps of one background loop.
type Loop struct {
	watchdog *Watchdog
	name     string

	stepBegunAt   time.Time     // zero between steps
	stepLimit     time.Duration // replaces the watchdog's limit for this step, if it is longer
	failingSince  time.Time     // when the first of the consecutive failed steps began; zero after a success
	lastFailureAt time.Time
	lastError     error
	resumedAt     time.Time // when the last suspension by another loop ended
}

// Begin records that a step begins. A long step calls it again whenever it has advanced.
func (l *Loop) Begin() { l.BeginLong(0) }

// BeginLong is like Begin for a step that may take as long as limit.
func (l *Loop) BeginLong(limit time.Duration) {
	l.update(func() { l.stepBegunAt, l.stepLimit = time.Now(), limit })
}

// End records the result of a step. A nil error ends a series of failures.
func (l *Loop) End(err error) {
	l.update(func() {
		if err == nil {
			l.failingSince = time.Time{}
		} else {
			l.lastFailureAt = time.Now()
			l.failingSince = cmp.Or(l.failingSince, l.stepBegunAt, l.lastFailureAt)
		}
		l.stepBegunAt, l.lastError = time.Time{}, err
	})
}

// Do runs step between Begin and End, and returns its error.
func (l *Loop) Do(step func() error) error {
	l.Begin()
	err := step()
	l.End(err)
	return err
}

// Pause ends a step without a result, so that a series of failures continues.
func (l *Loop) Pause() {
	l.update(func() { l.stepBegunAt = time.Time{} })
}

// SuspendOthers stops watching all other loops until resume is called. It is for a step that blocks them.
func (l *Loop) SuspendOthers() (resume func()) {
	w := l.watchdog
	l.update(func() { w.exclusive = l })
	return func() {
		l.update(func() {
			w.exclusive = nil
			for _, other := range w.loops {
				if other != l {
					other.resumedAt = time.Now()
				}
			}
		})
	}
}

// Remove deletes a loop that has ended from the watchdog.
func (l *Loop) Remove() {
	l.update(func() { delete(l.watchdog.loops, l.name) })
}

func (l *Loop) update(change func()) {
	l.watchdog.mu.Lock()
	defer l.watchdog.mu.Unlock()
	change()
}
