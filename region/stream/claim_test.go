package stream_test

import (
	"errors"
	"log/slog"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/stream"
	"github.com/pangea-db/pangea/tests/kit/logtest"
	"github.com/pangea-db/pangea/tests/kit/tier"
)

// tenant is a process that reports as us on a server that others use too.
type tenant struct {
	*stream.Server
	instance string
	ready    bool
	log      *logtest.Log
}

func newTenant(t *testing.T, server *stream.Server, instance string, ready bool) tenant {
	log := &logtest.Log{}
	return tenant{join(t, stream.ClusterConfig{
		Region: "us", InstanceID: instance, URL: "nats://" + server.Address(), Replicas: 1, Logger: slog.New(slog.NewTextHandler(log, nil)),
	}), instance, ready, log}
}

func (p tenant) report() error {
	return p.PublishReport(region.Report{Origin: us, Instance: p.instance, Ready: p.ready})
}

// Of two processes that use the names of one region the first keeps them, or one of two that begin at
// once. One that has lost its database, and is not ready, is waited for and no longer.
func TestClaim_OneProcessHasTheNames(t *testing.T) {
	tier.Full(t)
	for name, c := range map[string]struct {
		ahead bool // the first has begun when the second comes
		ready bool // the first
		both  bool
	}{
		"one after the other":      {ahead: true, ready: true},
		"both at once":             {ready: true},
		"one without its database": {ahead: true, both: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			server := serve(t, config(t))
			first := newTenant(t, server, "first", c.ready)
			if c.ahead {
				eventually(t, "the first reports", func() bool { return first.report() == nil })
			}
			second := newTenant(t, server, "second", true)
			var one, two error
			eventually(t, "it is settled", func() bool {
				one, two = first.report(), second.report()
				<-time.After(100 * time.Millisecond)
				return one == nil && two == nil && c.both || errors.Is(one, stream.ErrStreamNamesInUse) || errors.Is(two, stream.ErrStreamNamesInUse)
			})
			if c.ahead && one != nil || !c.both && (one == nil) == (two == nil) {
				t.Errorf("the first gets %v, the second %v", one, two)
			}
			if lines := len(second.log.LinesWith("nats.world")) + len(first.log.LinesWith("nats.world")); lines == 0 && !c.both {
				t.Error("nobody says what to set")
			}
		})
	}
}
