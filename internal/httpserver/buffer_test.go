package httpserver

import (
	"errors"
	"testing"
	"time"
)

func TestGrowBuffer_ChargesExactlyWhatItAllocates(t *testing.T) {
	const final = 5 << 20
	cs := newListener(nil, &Server{MemoryBudget: final, BodyTimeout: time.Hour})
	c, b, copied := cs.wrap(&played{}), make([]byte, smallBodyLimit), 0
	for len(b) < final {
		copied += len(b)
		grown, err := c.growBuffer(b, 1, final)
		if charged := cs.largeBodyBytes.Load(); err != nil || charged != int64(cap(grown)) {
			t.Fatalf("%d bytes were charged for %d: %v", charged, cap(grown), err)
		}
		b = grown[:cap(grown)]
	}
	if copied > 2*final {
		t.Errorf("%d bytes were copied for a body of %d", copied, final)
	}
	if b, err := c.growBuffer(b, 1, 2*final); !errors.Is(err, ErrNoMemory) || cap(b) != final {
		t.Errorf("beyond the budget, the buffer has %d bytes: %v", cap(b), err)
	}
}
