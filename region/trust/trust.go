package trust

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
)

// Config says whose credentials are used, and where they are.
type Config struct {
	Dir        string // "" in a world without TLS
	Insecure   bool   // plain connections are admitted too
	Self       Holder // zero for a tool, which shows no certificate
	Host       string // by which clients reach Self
	Registerer prometheus.Registerer
	Logger     *slog.Logger // defaults to none
}

// In returns the configuration of a holder in a world.
func In(world *topology.Topology, self Holder) Config {
	return Config{Dir: world.TrustDir(), Insecure: world.Insecure, Self: self, Host: hostsOf(world)[self]}
}

// Trust has the credentials of one process. A nil Trust is that of a world without TLS.
type Trust struct {
	cfg      Config
	keys     atomic.Pointer[keys]
	access   atomic.Pointer[access]
	unusable atomic.Pointer[error] // about the files that would prevent a start
	refusals *prometheus.CounterVec

	// These belong to Watch.
	lists    map[string]string // as they were read last
	logged   []region.Problem
	loggedAt time.Time
}

// Open reads the credentials, and registers the metrics. It fails if a file cannot be used. Invalid entries are left out, and are Problems.
func Open(cfg Config) (*Trust, error) {
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	t := &Trust{cfg: cfg}
	t.keys.Store(&keys{})
	t.access.Store(&access{})
	t.unusable.Store(new(error))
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

// read reads all files, at the start and later. It returns an error for those that cannot be used, whose former content stays in use.
func (t *Trust) read() error {
	err := t.readAccess()
	if former := t.keys.Load(); t.cfg.Self != (Holder{}) && len(t.access.Load().authorities) > 0 {
		k, keysErr := t.readKeys(t.cfg.Self, former)
		if err = errors.Join(err, keysErr); keysErr == nil && t.renewedSince(t.keys.Swap(k)) {
			t.cfg.Logger.Info("certificate loaded", "holder", t.cfg.Self, "serial", Serial(k.Leaf), "expires", k.Limit.NotAfter)
		}
	}
	t.unusable.Store(&err)
	return err
}

// readAccess takes up changed files once it has read the same twice: one that is being written is incomplete for a moment.
func (t *Trust) readAccess() error {
	former := t.access.Load()
	files, err := readLists(t.cfg.Dir, t.cfg.Self != Holder{}, former.files)
	settled := t.lists == nil || maps.Equal(files, t.lists)
	if t.lists = files; settled && !maps.Equal(files, former.files) {
		a := parseLists(t.cfg.Dir, files, former)
		if t.access.Store(a); a.ambiguous != "" {
			t.cfg.Logger.Warn("a short serial number revokes the certificate of every issuer with that hexadecimal number, and no authority: write the fingerprint of the key instead",
				"file", RevokedFile(t.cfg.Dir), "serial", a.ambiguous)
		}
	}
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
			_ = t.read() // Problems has the error
			t.logProblems()
		}
	}
}

// logProblems logs them when they change, and once an hour.
func (t *Trust) logProblems() {
	problems := t.Problems()
	if slices.Equal(problems, t.logged) && time.Since(t.loggedAt) < time.Hour {
		return
	}
	for _, p := range problems {
		t.cfg.Logger.Warn("the credentials need attention", "holder", t.cfg.Self, "err", p.Detail, "remedy", p.Remedy)
	}
	if len(problems) == 0 && len(t.logged) > 0 {
		t.cfg.Logger.Info("the credentials are in order again")
	}
	t.logged, t.loggedAt = problems, time.Now()
}

func (t *Trust) register() {
	with := promauto.With(t.cfg.Registerer)
	t.refusals = with.NewCounterVec(prometheus.CounterOpts{
		Name: "pangea_refusals_total", Help: "Requests and connections that were refused for their credentials, by reason.",
	}, []string{"reason"})
	for _, why := range []reason{plain, noCredentials, badToken, badCertificate, beyondRole, badHandshake, noPeer} {
		t.refusals.WithLabelValues(string(why))
	}
	gauge := func(name, help string, value func(*keys) int64) {
		with.NewGaugeFunc(prometheus.GaugeOpts{Name: name, Help: help + "; 0 without TLS."}, func() float64 {
			if k := t.keys.Load(); k.Leaf != nil {
				return float64(value(k))
			}
			return 0
		})
	}
	gauge("pangea_certificate_expiry_timestamp_seconds", "When the first certificate in the chain of this process expires", func(k *keys) int64 { return k.Limit.NotAfter.Unix() })
	gauge("pangea_certificate_due_timestamp_seconds", "When the chain of this process is due for renewal", func(k *keys) int64 { return k.Due.Unix() })
	gauge("pangea_credential_problems", "Problems with the credentials of this process, other than a renewal that is due", func(*keys) int64 { return int64(len(t.faults())) })
}

func (t *Trust) refused(why reason) {
	if t != nil {
		t.refusals.WithLabelValues(string(why)).Inc()
	}
}
