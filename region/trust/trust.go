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

	"github.com/pangea-db/pangea/internal/metric"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/watchdog"
)

// Config names a process's identity and the location of its credentials.
type Config struct {
	Dir        string   // trust directory; "" disables TLS
	Insecure   bool     // whether plaintext connections are allowed too
	Self       Identity // this process's identity; zero for a command-line tool, which has no certificate
	Host       string   // host name by which clients reach this process
	Registerer prometheus.Registerer
	Logger     *slog.Logger       // nil disables logging
	Watchdog   *watchdog.Watchdog // may be nil
}

// ConfigFor derives the Config of the process with the identity self from the cluster's topology.
func ConfigFor(world *topology.Topology, self Identity) Config {
	return Config{Dir: world.TrustDir(), Insecure: world.Insecure, Self: self, Host: configuredHostByServer(world)[self]}
}

// Trust holds the credentials and access policy of one process. A nil Trust means that TLS is disabled.
type Trust struct {
	cfg      Config
	keys     atomic.Pointer[keyPair]
	policy   atomic.Pointer[accessPolicy]
	loadErr  atomic.Pointer[error] // error of the last reload of the credential files
	refusals *prometheus.CounterVec

	// After Open, only the goroutine that reloads the credential files uses the following fields.
	lastFileContents map[string]string // contents of the policy files at the last read
	loggedProblems   []region.Problem
	problemsLoggedAt time.Time
}

// Open reads the credentials and registers the metrics. It fails if a file is unusable. Invalid entries within a file
// are skipped, and reported by Problems.
func Open(cfg Config) (*Trust, error) {
	cfg.Logger = cmp.Or(cfg.Logger, slog.New(slog.DiscardHandler))
	t := &Trust{cfg: cfg}
	t.keys.Store(&keyPair{})
	t.policy.Store(&accessPolicy{})
	t.loadErr.Store(new(error))
	t.registerMetrics()
	if !t.TLSEnabled() {
		return t, nil
	}
	return t, t.reload()
}

// TLSEnabled reports whether TLS is configured.
func (t *Trust) TLSEnabled() bool { return t != nil && t.cfg.Dir != "" }

// TLSRequired reports whether TLS is configured and plaintext access is not allowed.
func (t *Trust) TLSRequired() bool { return t.TLSEnabled() && !t.cfg.Insecure }

// reload reads all credential files. It returns an error for unusable files, whose previous content remains in effect.
func (t *Trust) reload() error {
	err := t.reloadPolicy()
	if previous := t.keys.Load(); t.cfg.Self != (Identity{}) && len(t.policy.Load().authorities) > 0 {
		k, keysErr := t.readKeys(t.cfg.Self, previous)
		if err = errors.Join(err, keysErr); keysErr == nil && t.certRenewedSince(t.keys.Swap(k)) {
			t.cfg.Logger.Info("certificate loaded", "holder", t.cfg.Self, "serial", Serial(k.Leaf), "expires", k.FirstToExpire.NotAfter)
		}
	}
	t.loadErr.Store(&err)
	return err
}

// reloadPolicy applies changed policy files once two consecutive reads agree, so that a half-written file is not used.
func (t *Trust) reloadPolicy() error {
	previous := t.policy.Load()
	files, err := readPolicyFiles(t.cfg.Dir, t.cfg.Self != Identity{}, previous.contentsByPath)
	settled := t.lastFileContents == nil || maps.Equal(files, t.lastFileContents)
	if t.lastFileContents = files; settled && !maps.Equal(files, previous.contentsByPath) {
		a := parsePolicy(t.cfg.Dir, files, previous)
		if t.policy.Store(a); a.tooShortRevokedSerial != "" {
			t.cfg.Logger.Warn("a short serial number revokes the certificate of every issuer with that hexadecimal number, and no authority: write the fingerprint of the key instead",
				"file", RevocationListFile(t.cfg.Dir), "serial", a.tooShortRevokedSerial)
		}
	}
	return err
}

// WatchCredentialFiles reloads the credential files every second, until ctx is cancelled.
func (t *Trust) WatchCredentialFiles(ctx context.Context) error {
	if !t.TLSEnabled() {
		<-ctx.Done()
		return nil
	}
	loop, tick := t.cfg.Watchdog.Loop("credentials"), time.Tick(time.Second)
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-tick:
			loop.Begin()
			_ = t.reload() // Problems reports the error.
			loop.End(nil)
			t.logProblems()
		}
	}
}

// logProblems logs the credential problems when they change, and repeats them once an hour.
func (t *Trust) logProblems() {
	problems := t.Problems()
	if slices.Equal(problems, t.loggedProblems) && time.Since(t.problemsLoggedAt) < time.Hour {
		return
	}
	for _, p := range problems {
		t.cfg.Logger.Warn("the credentials need attention", "holder", t.cfg.Self, "err", p.Detail, "remedy", p.Remedy)
	}
	if len(problems) == 0 && len(t.loggedProblems) > 0 {
		t.cfg.Logger.Info("the credentials are in order again")
	}
	t.loggedProblems, t.problemsLoggedAt = problems, time.Now()
}

func (t *Trust) registerMetrics() {
	t.refusals = metric.CounterVec(t.cfg.Registerer, "pangea_refusals_total",
		"Requests and connections that were refused for their credentials, by reason.", "reason")
	for _, why := range []refusalReason{plaintextRefused, noCredentials, badToken, badCertificate, insufficientRole, badHandshake, notAPeer} {
		t.refusals.WithLabelValues(string(why))
	}
	gauge := func(name, help string, value func(*keyPair) int64) {
		metric.GaugeFunc(t.cfg.Registerer, name, help+"; 0 without TLS.", func() float64 {
			if k := t.keys.Load(); k.Leaf != nil {
				return float64(value(k))
			}
			return 0
		})
	}
	gauge("pangea_certificate_expiry_timestamp_seconds", "When the first certificate in the chain of this process expires", func(k *keyPair) int64 { return k.FirstToExpire.NotAfter.Unix() })
	gauge("pangea_certificate_due_timestamp_seconds", "When the chain of this process is due for renewal", func(k *keyPair) int64 { return k.RenewAt.Unix() })
	gauge("pangea_credential_problems", "Problems with the credentials of this process, other than a renewal that is due", func(*keyPair) int64 { return int64(len(t.configProblems())) })
}

func (t *Trust) countRefusal(why refusalReason) {
	if t != nil {
		t.refusals.WithLabelValues(string(why)).Inc()
	}
}
