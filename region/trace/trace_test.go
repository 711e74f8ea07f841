package trace_test

import (
	"log/slog"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/trace"
	"github.com/pangea-db/pangea/tests/kit/logtest"
)

const (
	sampled    = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01"
	notSampled = "00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-00"
)

var us = crdt.Origin{Region: "us", Epoch: 1}

func logger(level slog.Level) (*slog.Logger, *logtest.Log) {
	log := &logtest.Log{}
	return slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: level})), log
}

func head(pairs ...string) *fasthttp.RequestHeader {
	h := &fasthttp.RequestHeader{}
	for i := 0; i < len(pairs); i += 2 {
		h.Add(pairs[i], pairs[i+1])
	}
	return h
}

func logged(tracer *trace.Tracer, parent string, requests int) (n int) {
	for range requests {
		if tracer.Begin(head("traceparent", parent)).ShouldLog() {
			n++
		}
	}
	return n
}

func TestTracer_LogsTenRequestsASecond(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, log := logger(slog.LevelInfo)
		tracer := trace.New(l)
		others, burst := logged(tracer, notSampled, 500), logged(tracer, sampled, 500)
		time.Sleep(time.Second)
		if later := logged(tracer, sampled, 500); others != 0 || burst != 100 || later != 10 || len(log.LinesWith("too many requests are traced")) != 1 {
			t.Errorf("logged %d that are not sampled, %d at once, %d a second later, and says %q", others, burst, later, log)
		}
	})
	for level, want := range map[slog.Level]int{slog.LevelDebug: 500, slog.LevelWarn: 0} {
		l, _ := logger(level)
		if got := logged(trace.New(l), sampled, 500); got != want {
			t.Errorf("at level %s %d are logged, want %d", level, got, want)
		}
	}
}

func TestRequest_IsPassedOnThoughItIsNotLogged(t *testing.T) {
	l, _ := logger(slog.LevelInfo)
	ctx := trace.New(l).Begin(head("TraceParent", notSampled, "tracestate", "a=1", "tracestate", "b=2")).AddToContext(t.Context())
	out := map[string][]string{}
	trace.FromContext(ctx).Propagate(out)
	if len(out) != 2 || out["traceparent"][0] != notSampled || out["tracestate"][0] != "a=1,b=2" {
		t.Errorf("passed on: %v", out)
	}
	twice, none := trace.New(l).Begin(head("traceparent", sampled, "traceparent", sampled, "tracestate", "a=1")), http.Header{}
	if trace.FromContext(twice.AddToContext(t.Context())).Propagate(none); len(none) > 0 {
		t.Errorf("passed on of two: %v", none)
	}
}

func TestLimited_DropsOnlyLinesAboutEntries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, log := logger(slog.LevelInfo)
		l = trace.NewRateLimitedLogger(l)
		for range 2 {
			for seq := range uint64(2000) {
				trace.LogEntryStage(l.With("peer", "us"), true, region.EntryMerged, us, seq)
				l.Info("another line")
			}
			time.Sleep(time.Second)
		}
		if merged, other, logged := len(log.LinesWith("merged")), len(log.LinesWith("another")), len(log.LinesWith("too many entries")); merged != 1100 || other != 4000 || logged != 1 {
			t.Errorf("%d lines about entries, %d others, and %d about the limit", merged, other, logged)
		}
	})
}

func TestRecent_DistinguishesEntriesOfOneSlot(t *testing.T) {
	var r trace.RecentTracedEntries
	r.Add(region.Position{Origin: us, Seq: 7})
	for p, want := range map[region.Position]bool{
		{Origin: us, Seq: 7}: true, {Origin: us, Seq: 8}: false, {Origin: us, Seq: 7 + 1024}: false, {Origin: crdt.Origin{Region: "us", Epoch: 2}, Seq: 7}: false,
	} {
		if r.Has(p) != want {
			t.Errorf("%v: want %v", p, want)
		}
	}
}

func TestTracer_AllocatesNothingWithoutATrace(t *testing.T) {
	l, _ := logger(slog.LevelInfo)
	tracer, h, ctx := trace.New(l), head("Prefer", "wait=1"), t.Context()
	n := testing.AllocsPerRun(100, func() {
		traced := trace.FromContext(tracer.Begin(h).AddToContext(ctx)).ShouldLog()
		trace.LogEntryStage(l, traced, region.EntryReceived, us, 1, slog.String("peer", "us"))
	})
	if n > 0 {
		t.Errorf("%v allocations", n)
	}
}
