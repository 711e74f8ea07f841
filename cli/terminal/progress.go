package terminal

import (
	"fmt"
	"io"
	"time"
)

// Progress shows a count and its rate: on a terminal in one line that it overwrites, and otherwise in a line every 15 s.
// It is not safe for concurrent use.
type Progress struct {
	out             io.Writer
	unit, clearLine string
	interval        time.Duration
	start, printed  time.Time
	shown           bool
}

// StartProgress returns a Progress that counts units such as "rows".
func StartProgress(out io.Writer, unit string) *Progress {
	p := &Progress{out: out, unit: unit, interval: 15 * time.Second, start: time.Now(), printed: time.Now()}
	if IsTerminal(out) {
		p.interval, p.clearLine = 200*time.Millisecond, "\r\x1b[K"
	}
	return p
}

// Update sets the count. Unless total is 0, it estimates the time left from done and total, which may be in any unit.
func (p *Progress) Update(count int, done, total int64) {
	if time.Since(p.printed) < p.interval {
		return
	}
	p.printed, p.shown = time.Now(), true
	elapsed := time.Since(p.start).Seconds()
	line := fmt.Sprintf("%d %s, %.0f/s", count, p.unit, float64(count)/elapsed)
	if 0 < done && done <= total {
		line += fmt.Sprintf(", %d%%, %v left", 100*done/total, time.Duration(elapsed*float64(total-done)/float64(done))*time.Second)
	}
	if p.clearLine == "" {
		line += "\n"
	}
	fmt.Fprint(p.out, p.clearLine, line)
}

// End removes the line from a terminal. A later Update shows it again.
func (p *Progress) End() {
	if p.shown {
		fmt.Fprint(p.out, p.clearLine)
	}
}
