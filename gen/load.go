package gen

import (
	"bytes"
	"context"
	"net/http"
	"sync"
	"syscall"
	"time"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/internal/parallel"
	"github.com/pangea-db/pangea/internal/request"
)

// Load is one run of the generator. It cannot be reused.
type Load struct {
	cfg          Config
	workload     *workload.Workload
	clients      client.Group // one client per target
	targetPicker *targetPicker
	sessions     []clientSession
	lagSampler   *lagSampler
	recorder     *measure.Recorder // collects outcomes and latencies; set by Run
	history      *history.Writer   // nil unless the run is recorded

	firstSessionID int // offset of this load's session numbers in a history shared with other loads

	senders                *senderPool
	bodyBufferPool         sync.Pool // pool of *bytes.Buffer for response bodies
	opsDelayedBySaturation uint64    // number of operations that had to wait because all sender goroutines were busy
	senderWaitTime         time.Duration
}

// New validates cfg and returns a Load. It sends no requests.
func New(cfg Config) (*Load, error) {
	cfg = cfg.withDefaults()
	if err := cfg.validate(); err != nil {
		return nil, err
	}
	l := &Load{cfg: cfg, targetPicker: newTargetPicker(cfg), sessions: make([]clientSession, cfg.SessionsPerTarget*len(cfg.Targets))}
	l.senders = newSenderPool(cfg.MaxInFlight, l.send)
	l.bodyBufferPool.New = func() any { return new(bytes.Buffer) }
	var err error
	if l.workload, err = workload.New(cfg.Workload); err != nil {
		return nil, err
	}
	if l.clients, err = NewClients(cfg.Targets, cfg.Timeout); err != nil {
		return nil, err
	}
	l.lagSampler, err = newLagSampler(cfg.Regions)
	return l, err
}

// Run sends the load and returns its result. Cancelling ctx ends the run early, and the result then covers the
// operations sent so far.
func (l *Load) Run(ctx context.Context) *Result {
	l.preconnect()
	start, before := time.Now(), cpuTime()
	l.recorder = measure.NewRecorder(start, l.clients.Names())
	stopWatching := l.startMonitoring(ctx, start)
	SendAtRate(ctx, start, l.cfg.OpsPerSecond, l.cfg.operationCount(), func(i uint64, due time.Time) {
		l.dispatch(ctx, l.workload.OpAt(i), due)
	})
	elapsed, backlog := time.Since(start), l.senders.inFlightCount()
	l.senders.closeAndWait() // wait for the requests in flight, so that the result includes every outcome
	stopWatching()
	l.clients.Close()
	report := l.recorder.Report(l.cfg.OpsPerSecond, start, elapsed)
	report.Pacing.OpsDelayedBySaturation, report.Pacing.SenderWaitTime, report.Pacing.InFlightAtEnd = l.opsDelayedBySaturation, l.senderWaitTime, backlog
	return &Result{
		Config: l.cfg, StartedAt: start, Elapsed: elapsed, GeneratorCPUTime: cpuTime() - before, Machine: ThisMachine(),
		Report: report, Lag: l.lagSampler.buildReport(), CounterTally: l.recorder.Tally(),
	}
}

// preconnect opens TLS connections before the measurement starts, because a running application would already have them.
func (l *Load) preconnect() {
	const each, within = 32, time.Second
	parallel.ForEach(l.clients, func(_ int, c *client.Client) { c.Preconnect(min(each, l.cfg.MaxInFlight), time.Now().Add(within)) })
}

// startMonitoring runs the progress bar and the lag sampler until stop is called. Both outlive ctx, to cover the wait
// for the last responses.
func (l *Load) startMonitoring(ctx context.Context, start time.Time) (stop func()) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	var wg sync.WaitGroup
	wg.Go(func() { l.showProgress(ctx, start) })
	wg.Go(func() { l.lagSampler.run(ctx) })
	return func() {
		cancel()
		wg.Wait()
	}
}

// dispatch hands op to a sender, and blocks if all senders are busy.
func (l *Load) dispatch(ctx context.Context, op workload.Op, due time.Time) {
	o := scheduledOp{op: op, scheduledAt: due}
	o.sessionIndex, o.targetIndex = l.targetPicker.pick(op.Index)
	if l.senders.trySubmit(o) {
		return
	}
	l.opsDelayedBySaturation++
	waiting := time.Now()
	l.senders.submit(ctx, o)
	l.senderWaitTime += time.Since(waiting)
}

// send sends one operation. If it is an atomic batch that claims handles (unique names) and its outcome is unknown,
// send retries it once at the next target.
func (l *Load) send(o scheduledOp) {
	if l.sendAndRecord(o) != measure.Unknown {
		return
	}
	if again, is := o.op.CopyBatchForRetry(); is {
		o.op, o.targetIndex = again, (o.targetIndex+1)%len(l.clients)
		l.sendAndRecord(o)
	}
}

// sendAndRecord sends one operation and records its outcome.
func (l *Load) sendAndRecord(o scheduledOp) measure.Outcome {
	if o.op.NeedsCurrentText() {
		l.prepareTextEdit(&o)
	}
	o.op.SetExpiryAndCondition(time.Now())
	request := &o.op.Request
	request.Ack = l.cfg.AckLevel
	session := &l.sessions[o.sessionIndex]
	var body *bytes.Buffer // nil unless the response body is needed
	if l.history != nil || l.cfg.SendMinVersionVector {
		body = l.bodyBufferPool.Get().(*bytes.Buffer)
		defer l.bodyBufferPool.Put(body)
		body.Reset()
	}
	if l.cfg.SendMinVersionVector {
		request.MinVector = session.minVectorHeader()
	}
	s := measure.Sample{Op: o.op, TargetIndex: o.targetIndex, ScheduledAt: o.scheduledAt, SentAt: time.Now()}
	s.Response, s.Err = l.sendWithRetries(o, body)
	s.CompletedAt = time.Now()
	if l.cfg.SendMinVersionVector && s.Err == nil {
		session.observeResponse(body.Bytes())
	}
	l.recorder.Record(s)
	if l.history != nil {
		l.history.Record(&history.CompletedOp{
			Sample: s, Session: l.firstSessionID + o.sessionIndex, Target: l.cfg.Targets[o.targetIndex].Name, Body: body.Bytes(),
		})
	}
	return measure.OutcomeOf(o.op.Kind, s.Response.Status, s.Err)
}

// prepareTextEdit reads the text record that the operation will edit, and rewrites the edit to apply to the version read.
// The read counts towards the operation's latency.
func (l *Load) prepareTextEdit(o *scheduledOp) {
	seen, err := l.clients[o.targetIndex].Call(request.Read(o.op.Class.String(), o.op.Key))
	if err == nil {
		o.op.ReplaceRandomWords(seen.Text, seen.Vector)
	}
}

// readViaRotatingRoute sends a read through one of the API's read routes, and converts the response to that of a single
// GET.
func (l *Load) readViaRotatingRoute(o scheduledOp, body *bytes.Buffer) (client.Response, error) {
	// Targets and routes are both chosen round-robin. Dividing the index by the number of targets makes every target
	// see every route.
	route := workload.ChooseReadRoute(o.op.Index/uint64(len(l.clients)), o.op.Class, o.op.Kind)
	var whole bytes.Buffer
	response, err := l.clients[o.targetIndex].Do(route.ConvertRequest(o.op.Request, o.op.Class, o.op.Key), &whole)
	status, single := route.ConvertResponse(response.Status, whole.Bytes(), o.op.Class, o.op.Key)
	if response.Status = status; body != nil {
		body.Write(single)
	}
	return response, err
}

// sendOnce sends the request of an operation once.
func (l *Load) sendOnce(o *scheduledOp, body *bytes.Buffer) (client.Response, error) {
	if o.op.BatchLines == nil {
		return l.clients[o.targetIndex].Do(o.op.Request, body)
	}
	var lines bytes.Buffer
	response, err := l.clients[o.targetIndex].Do(o.op.Request, &lines)
	// After a retry by the router, a 409 may be a conflict with the batch's own first attempt. Report 504 instead,
	// which counts as an unknown outcome.
	if response.RetriedByRouter && response.Status == http.StatusConflict {
		response.Status = http.StatusGatewayTimeout
	}
	status, whole := workload.CombineResponseLines(o.op.Kind, response.Status, lines.Bytes())
	if response.Status = status; body != nil {
		body.Write(whole)
	}
	return response, err
}

// cpuTime returns the user and system CPU time of this process so far.
func cpuTime() time.Duration {
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		return 0
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}
