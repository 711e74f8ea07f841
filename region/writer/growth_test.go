package writer

import (
	"slices"
	"testing"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// A backlog of 10,000 writes grows by 1,000 with each tick but the first.
func TestMergeBacklog_GrowsOnlyIfThisRegionIsTooSlow(t *testing.T) {
	type tick struct {
		sinceApplied time.Duration // before the previous tick; negative if an entry was applied since then
		busy         time.Duration
	}
	const s = time.Second
	busy, idle := tick{-1, s / 2}, tick{-1, s / 10}
	for name, c := range map[string]struct {
		ticks []tick
		age   time.Duration
		want  int
	}{
		"steady progress":        {[]tick{busy, busy, busy, busy}, time.Minute, 2000},
		"a saturated region":     {[]tick{busy, {s, 0}, {3 * s, 0}, busy}, time.Minute, 2000},
		"a long outage":          {[]tick{busy, {s, 0}, {logOutageAfter, 0}, busy}, time.Minute, 0},
		"a short outage":         {[]tick{{s, 0}, {2 * s, 0}, {3 * s, 0}, busy}, time.Minute, 0},
		"a short lag":            {[]tick{busy, busy, busy, busy}, toleratedMergeLag, 0},
		"a slow link":            {[]tick{idle, idle, idle, idle}, time.Minute, 0},
		"a link that slows down": {[]tick{busy, idle, idle, idle, idle, idle, idle}, time.Minute, 0},
		"a link that recovers":   {[]tick{idle, idle, idle, busy}, time.Minute, 0},
	} {
		var m logMeter
		growth, lastTick := 0, time.Unix(1e9, 0)
		for i, tick := range c.ticks {
			m.busyTime = tick.busy
			lag := region.Lag{Writes: uint64(10_000 + 1000*i), Age: c.age}
			growth = m.growth(lastTick, lastTick.Add(s), lag, lastTick.Add(-tick.sinceApplied))
			lastTick = lastTick.Add(s)
		}
		if growth != c.want {
			t.Errorf("with %s, the growth is %d, want %d", name, growth, c.want)
		}
	}
}

// The log of ap is blocked on that of eu for a whole tick, in which nothing of eu arrives.
func TestLogsAwaitingDeps_UnlessTheAwaitedLogIsImporting(t *testing.T) {
	eu, ap := crdt.Origin{Region: "eu"}, crdt.Origin{Region: "ap"}
	for name, c := range map[string]struct {
		bulkRows, laterSmallRows int
		sinceImport              time.Duration
		isAwaiting               bool
	}{
		"small writes":                      {0, 2000, 0, true},
		"an import":                         {2000, 0, 3 * time.Second, false},
		"an import among small writes":      {2000, 100, 0, false},
		"many small writes after an import": {2000, 2000, 0, true},
		"an idle log after an import":       {2000, 0, importEndsAfter, true},
	} {
		awaited, blocked := &unappliedQueue{}, &unappliedQueue{lastAwaitedLog: eu, meter: logMeter{blockedTime: time.Second}}
		for row := range c.bulkRows + c.laterSmallRows {
			awaited.noteReceived(&region.Entry{Events: make([]region.Event, 1), EntryHints: region.EntryHints{IsBulk: row < c.bulkRows}})
		}
		awaited.lastBulkAt = awaited.lastBulkAt.Add(-c.sinceImport)
		got := logsAwaitingDeps(time.Second, map[crdt.Origin]*unappliedQueue{eu: awaited, ap: blocked})
		if slices.Contains(got, ap) != c.isAwaiting {
			t.Errorf("behind %s, the logs that await dependencies are %v, want ap among them: %t", name, got, c.isAwaiting)
		}
	}
}
