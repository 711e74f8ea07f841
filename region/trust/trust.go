package trust

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/pangea-db/pangea/region/topology"
)

// Config says whose credentials are used, and where they are.
type Config struct {
	Dir        string // "" in a world without TLS
	Insecure   bool   // plain connections are admitted too
	Self       Holder // zero for a tool, which shows no certificate
	Registerer prometheus.Registerer
	Logger     *slog.Logger // defaults to none
}

// In returns the configuration of a holder in a world.
func In(world *topology.Topology, self Holder) Config {
	return Config{Dir: world.TrustDir(), Insecure: world.Insecure, Self: self}
}

// Trust has the credentials of one process. A nil Trust is that of a world without TLS.
type Trust struct {
	cfg      Config
	keys     atomic.Pointer[keys]
	access   atomic.Pointer[access]
	refusals *prometheus.CounterVec

	// These belong to Watch.
	lists   map[string]string // as they were read last
	trouble string            // with the files, as logged
	warned  time.Time         // when an expiry was last logged
}

// Open reads the credentials, and registers the metrics.
func Open(cfg Config) (*Trust, error) {
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	t := &Trust{cfg: cfg}
	t.register()
	if !t.Secures() {
		return t, nil
	}
	return t, t.read()
}

// Secures reports whether the world has TLS.
func (t *Trust) Secures() bool { return t != nil && t.cfg.Dir != "" }

// Strict reports whether it has TLS, and admits nothing else.
func (t *Trust) Strict() bool { return t.Secures() && !t.cfg.Insecure }

// read reads all files. What cannot be read, and keys that are no good, leave the former ones in use. Tokens that are no good are left out.
func (t *Trust) read() error {
	k, keysErr := readKeys(t.cfg.Dir, t.cfg.Self, t.keys.Load())
	if keysErr == nil && t.keys.Swap(k) != k && k.own.Leaf != nil {
		t.cfg.Logger.Info("certificate loaded", "holder", t.cfg.Self, "serial", Serial(k.own.Leaf), "expires", k.expires)
	}
	return errors.Join(keysErr, t.readAccess())
}

// readAccess takes up changed files once it has read the same twice: one that is being written is empty for a moment.
func (t *Trust) readAccess() error {
	files, err := readLists(t.cfg.Dir, t.cfg.Self != Holder{})
	if err != nil {
		return err
	}
	former := t.access.Load()
	if settled := former == nil || maps.Equal(files, t.lists); !settled {
		t.lists = files
		return nil
	}
	a, err := parseLists(t.cfg.Dir, files, former)
	t.access.Store(a)
	return err
}

// Watch reads the files again each second, until ctx is cancelled.
func (t *Trust) Watch(ctx context.Context) error {
	var tick <-chan time.Time
	if t.Secures() {
		tick = time.Tick(time.Second)
	}
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick:
			t.note(t.read())
			t.warnOfExpiry()
		}
	}
}

// note logs each new trouble with the files, and its end.
func (t *Trust) note(err error) {
	switch {
	case err != nil && err.Error() != t.trouble:
		t.trouble = err.Error()
		t.cfg.Logger.Error("credentials cannot be read; the former ones stay in use, and bad tokens are refused", "err", err)
	case err == nil && t.trouble != "":
		t.trouble = ""
		t.cfg.Logger.Info("credentials can be read again")
	}
}

// warnOfExpiry logs once an hour that a certificate is due.
func (t *Trust) warnOfExpiry() {
	if k := t.keys.Load(); time.Now().After(k.due) && time.Since(t.warned) > time.Hour {
		t.warned = time.Now()
		t.cfg.Logger.Warn("a certificate expires soon: run `pangea cert show`, and renew it", "holder", t.cfg.Self, "expires", k.expires)
	}
}

func (t *Trust) register() {
	with := promauto.With(t.cfg.Registerer)
	t.refusals = with.NewCounterVec(prometheus.CounterOpts{
		Name: "pangea_refusals_total", Help: "Requests and connections that were refused for their credentials, by reason.",
	}, []string{"reason"})
	for _, why := range []reason{plain, noCredentials, badToken, badCertificate, beyondRole, badHandshake, noPeer} {
		t.refusals.WithLabelValues(string(why))
	}
	with.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "pangea_certificate_expiry_timestamp_seconds", Help: "When the first certificate in the chain of this process expires; 0 without TLS.",
	}, func() float64 {
		if k := t.keys.Load(); k != nil {
			return float64(k.expires.Unix())
		}
		return 0
	})
}

func (t *Trust) refused(why reason) {
	if t != nil {
		t.refusals.WithLabelValues(string(why)).Inc()
	}
}
