package api

import "testing"

func TestPacer_EndsTheFirstTurnByLinesOrBytes(t *testing.T) {
	for lineBytes, want := range map[int]int{100: 100, 4 << 10: 20, 64 << 10: 2} {
		p, line, lines := pacer{turns: make(chan struct{}, 1)}, make([]byte, lineBytes), 0
		for range 1000 {
			if p.stepToParse(line); len(p.turns) == 0 {
				lines++
			}
		}
		if p.end(); lines != want || len(p.turns) != 0 {
			t.Errorf("%d lines of %d bytes needed no turn, want %d; %d turns are still held", lines, lineBytes, want, len(p.turns))
		}
	}
}
