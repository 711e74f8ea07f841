package api

import "runtime"

// linesPerTurn is the number of lines that take a processor for a fraction of a millisecond.
const linesPerTurn = 100

// newBulkTurns returns the semaphore that all pacers share. It leaves half of the processors to other work, because Go
// looks for network input only every 10 ms while all of them are busy.
func newBulkTurns() chan struct{} { return make(chan struct{}, max(1, runtime.GOMAXPROCS(0)/2)) }

// pacer divides a loop that parses or encodes many lines into turns, between which other requests run. The first turn
// needs no permission, so a small request never waits. The loop must not block, and its function must defer end.
type pacer struct {
	turns   chan struct{}
	lines   int  // the lines of the current turn
	hasTurn bool // whether it holds a place in turns
}

// step precedes each line.
func (p *pacer) step() {
	if p.lines >= linesPerTurn {
		p.end()
		runtime.Gosched()
		p.turns <- struct{}{}
		p.lines, p.hasTurn = 0, true
	}
	p.lines++
}

// stepToParse is step for a line that may be long. Each KiB of it counts as another line.
func (p *pacer) stepToParse(line []byte) {
	p.step()
	p.lines += len(line) >> 10
}

func (p *pacer) end() {
	if p.hasTurn {
		<-p.turns
	}
}
