package store_test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"math/big"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/pangea-db/pangea/region/store"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// administer runs statements in a database, as its cluster's superuser.
func administer(t *testing.T, name string, statements ...string) {
	t.Helper()
	cluster, err := regiontest.Postgres()
	if err != nil {
		t.Fatal(err)
	}
	conn, err := pgx.Connect(t.Context(), cluster.DSN(name))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	for _, statement := range statements {
		if _, err := conn.Exec(t.Context(), statement); err != nil {
			t.Fatalf("%s: %v", statement, err)
		}
	}
}

// A hosted server has settings of its own for each role, and reveals nothing of its write-ahead log. What the region relies on
// is set for its sessions; what only informs is left out.
func TestStore_AHostedServer(t *testing.T) {
	host, port, user, name := guarded(t, "x")
	administer(t, name,
		"alter role "+user+" set statement_timeout = '1ms'",
		"alter role "+user+" set idle_in_transaction_session_timeout = '1ms'",
		"alter role "+user+" set synchronous_commit = off",
		"alter role "+user+" set jit = on",
		"revoke execute on function pg_current_wal_lsn(), pg_control_system() from public")
	s, err := store.Open(t.Context(), store.Config{Region: "us", DSN: fmt.Sprintf("host=%s port=%s user=%s dbname=%s password=x sslmode=disable", host, port, user, name)})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	for range 2 {
		session, err := s.AcquireWriterSession(t.Context(), 3*time.Second)
		if err != nil {
			t.Fatal(err)
		}
		if session.DatabaseMismatchReason() != "" {
			t.Errorf("the same database is taken for another one: %s", session.DatabaseMismatchReason())
		}
		for name, want := range map[string]string{"synchronous_commit": "on", "jit": "off", "statement_timeout": "0", "idle_in_transaction_session_timeout": "3min"} {
			if got, err := session.Setting(t.Context(), name); got != want {
				t.Errorf("%s is %q, %v; want %q", name, got, err, want)
			}
		}
		session.Close()
	}
	for range 2 {
		if z, err := s.DiskUsage(t.Context()); err != nil || z.DatabaseBytes == 0 || z.WALBytesWritten != 0 || z.WALBytes != -1 {
			t.Errorf("measured %+v, %v; want the size of the database only", z, err)
		}
	}
}

// A privilege that comes, or goes, does not make it another database.
func TestStore_APrivilegeThatComesLater(t *testing.T) {
	host, port, user, name := guarded(t, "x")
	functions := "execute on function pg_current_wal_lsn(), pg_control_system() "
	for _, statement := range []string{"revoke " + functions + "from public", "grant " + functions + "to public", "revoke " + functions + "from public"} {
		administer(t, name, statement)
		s, err := store.Open(t.Context(), store.Config{Region: "us", DSN: fmt.Sprintf("host=%s port=%s user=%s dbname=%s password=x sslmode=disable", host, port, user, name)})
		if err != nil {
			t.Fatal(err)
		}
		session, err := s.AcquireWriterSession(t.Context(), 3*time.Second)
		if err != nil {
			t.Fatal(err)
		}
		if session.DatabaseMismatchReason() != "" {
			t.Errorf("after %s: %s", statement, session.DatabaseMismatchReason())
		}
		session.Close()
		s.Close()
	}
}

// A server that takes encrypted connections only is known by the certificate of a private authority.
func TestStore_EncryptedConnections(t *testing.T) {
	cluster, err := regiontest.Postgres()
	if err != nil {
		t.Fatal(err)
	}
	_, port, user, name := guarded(t, "x")
	hba := filepath.Join(cluster.Dir(), "pg_hba.conf")
	rules, err := os.ReadFile(hba)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(hba, append([]byte("hostnossl all "+user+" all reject\n"), rules...), 0o600); err != nil {
		t.Fatal(err)
	}
	certificate, key := certify(t)
	for file, text := range map[string]string{"server.crt": certificate, "server.key": key} {
		administer(t, name, fmt.Sprintf("copy (select unnest(string_to_array('%s', chr(10)))) to program 'umask 077; cat > %s'",
			text, filepath.Join(cluster.Dir(), file))) // by the server, whose files they must be
	}
	administer(t, name, "alter system set ssl = on", "select pg_reload_conf()")
	defer administer(t, name, "alter system reset ssl", "select pg_reload_conf()")
	own, other := write(t, t.TempDir(), "ca.pem", certificate), write(t, t.TempDir(), "other.pem", first(certify(t)))
	address := fmt.Sprintf("postgres://%s:x@localhost:%s/%s?sslmode=", user, port, name)
	regiontest.Eventually(t, regiontest.Timeout, func() string {
		if err := acquire(t, store.Config{DSN: address + "verify-full&sslrootcert=" + own}); err != nil {
			return err.Error()
		}
		return ""
	})
	for what, end := range map[string]string{"another authority": "verify-full&sslrootcert=" + other, "no encryption": "disable"} {
		if acquire(t, store.Config{DSN: address + end}) == nil {
			t.Errorf("connected with %s", what)
		}
	}
}

func first(certificate, _ string) string { return certificate }

// certify makes a certificate for localhost that is its own authority.
func certify(t *testing.T) (certificate, key string) {
	t.Helper()
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(time.Now().UnixNano()), Subject: pkix.Name{CommonName: "localhost"}, DNSNames: []string{"localhost"},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour), IsCA: true, BasicConstraintsValid: true,
	}
	signed, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	if err != nil {
		t.Fatal(err)
	}
	encoded, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		t.Fatal(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: signed})), string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: encoded}))
}
