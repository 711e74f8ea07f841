package trust_test

import (
	"crypto/tls"
	"io"
	"net"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/tests/kit/tier"
	"github.com/pangea-db/pangea/tests/kit/trusttest"
)

// rig is the region us, in a world with TLS only.
type rig struct {
	*testing.T
	world *topology.Topology
	us    *trust.Trust
}

func newRig(t *testing.T) rig {
	world := trusttest.WithTLS(t, &topology.Topology{Regions: []topology.Region{{Name: "us", HTTP: "a:1", Router: "a:2"}, {Name: "eu", HTTP: "b:1", Router: "b:2"}}})
	return rig{t, world, trusttest.LoadCredentials(t, world, trust.PeerIdentity("us"))}
}

func (r rig) must(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

func (r rig) write(file, content string) { r.must(os.WriteFile(file, []byte(content), 0o600)) }

// settle lets a process take up changed files.
func settle(own *trust.Trust) error {
	_ = own.Read()
	return own.Read()
}

// connect returns both ends of a connection to us, over which a byte has passed, or the client's error.
func (r rig) connect(secure func(net.Conn) (*tls.Conn, error)) (client, accepted net.Conn, err error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	r.must(err)
	defer l.Close()
	dialed, err := net.Dial("tcp", l.Addr().String())
	r.must(err)
	plain, err := l.Accept()
	r.must(err)
	r.Cleanup(func() { dialed.Close(); plain.Close() })
	accepted, read := r.us.Accept(plain), make(chan error, 1)
	go func() { _, err := accepted.Read(make([]byte, 1)); read <- err }()
	if client, err = secure(dialed); err != nil {
		return nil, nil, err
	}
	_, _ = io.WriteString(client, "a") // the read reports any error
	return client, accepted, <-read
}

// visit returns the server's end of a connection of an ordinary client.
func (r rig) visit(config *tls.Config) net.Conn {
	r.Helper()
	_, accepted, err := r.connect(func(c net.Conn) (*tls.Conn, error) { return tls.Client(c, config), nil })
	r.must(err)
	return accepted
}

// status is that of the refusal of a write, or 200.
func (r rig) status(accepted net.Conn, authorization string) int {
	if _, refusal := r.us.Authorize(trust.Request{Conn: accepted, Method: "PUT", Path: "/handle/a", Authorization: []byte(authorization)}); refusal != nil {
		return refusal.Status
	}
	return 200
}

func TestAdmit_FollowsTheTokens(t *testing.T) {
	r := newRig(t)
	c, token := r.visit(trusttest.AnonymousClientTLS(t, r.world)), trusttest.Token(t, r.world, trust.RoleWriter)
	want := func(status int, when string) {
		t.Helper()
		if got := r.status(c, "Bearer "+token); got != status {
			t.Errorf("%s: got %d, want %d", when, got, status)
		}
	}
	r.write(trust.TokenFile(r.world.TrustPath, trust.RoleWriter), "")
	r.must(r.us.Read())
	want(200, "while the file is being written")
	r.must(r.us.Read())
	want(401, "without the token")
	r.write(trust.TokenFile(r.world.TrustPath, trust.RoleWriter), "short\n"+token)
	if r.must(settle(r.us)); len(r.us.Problems()) != 1 {
		t.Error("a short token is no problem")
	}
	want(200, "beside a bad token")
	r.write(trust.TokenFile(r.world.TrustPath, trust.RoleReader), token)
	_ = settle(r.us)
	want(403, "in the files of two roles")
}

// A certificate ends on the connections that are open too.
func TestAdmit_UntilACertificateIsRevokedOrExpires(t *testing.T) {
	tier.Full(t)
	t.Parallel()
	r, ada, bob := newRig(t), trust.Identity{Kind: "writer", Name: "ada"}, trust.Identity{Kind: "writer", Name: "bob"}
	ends := time.Now().Add(6 * time.Second)
	r.must(trust.IssueCertificate(r.world.TrustPath, bob, nil, time.Until(ends)))
	ofBob, ofAda := r.visit(trusttest.ClientTLS(t, r.world, r.world.TrustPath, bob)), r.visit(trusttest.ClientTLS(t, r.world, r.world.TrustPath, ada))
	want := func(c net.Conn, status int, when string) {
		t.Helper()
		if got := r.status(c, ""); got != status || trust.ShouldClose(c) != (status == 401) {
			t.Errorf("%s: got %d, want %d; the connection is closed: %t", when, got, status, trust.ShouldClose(c))
		}
	}
	want(ofAda, 200, "at first")
	trusttest.Revoke(t, r.world, ada)
	r.must(settle(r.us))
	want(ofAda, 401, "revoked")
	r.write(trust.RevocationListFile(r.world.TrustPath), "<<<")
	_ = settle(r.us)
	want(ofAda, 401, "while the file is damaged")
	time.Sleep(time.Until(ends) + time.Second)
	want(ofBob, 401, "expired")
}

func TestCaller_SpeaksForItsOwnRegionOnly(t *testing.T) {
	r := newRig(t)
	for h, want := range map[trust.Identity]bool{trust.PeerIdentity("eu"): true, trust.PeerIdentity("ap"): false, {Kind: trust.KindRouter, Name: "eu"}: false, {Kind: "operator", Name: "eu"}: false} {
		caller, refusal := r.us.Authorize(trust.Request{Conn: r.visit(trusttest.ClientTLS(t, r.world, r.world.TrustPath, h)), Method: "GET", Path: "/handle/a"})
		if refusal != nil || caller.MayActAs("eu") != want || caller.MayActAs("") {
			t.Errorf("%s is taken for %+v: %v", h, caller, refusal)
		}
	}
}

func TestSecure_ChecksTheServer(t *testing.T) {
	r := newRig(t)
	ofEU := trusttest.CopyCredentials(t, r.world)
	eu, stranger := trusttest.LoadCredentials(t, ofEU, trust.PeerIdentity("eu")), trusttest.LoadCredentials(t, trusttest.WithTLS(t, r.world), trust.Identity{})
	dial := func(own *trust.Trust, want trust.Identity) (client, accepted net.Conn, err error) {
		return r.connect(func(c net.Conn) (*tls.Conn, error) { return own.ClientHandshake(t.Context(), c, want) })
	}
	refuses := func(own *trust.Trust, want trust.Identity, why string) {
		if _, _, err := dial(own, want); err == nil {
			t.Errorf("connected, although %s", why)
		}
	}
	refuses(eu, trust.PeerIdentity("ap"), "it is another region")
	refuses(eu, trust.Identity{Kind: trust.KindRouter, Name: "us"}, "it is no router")
	refuses(stranger, trust.PeerIdentity("us"), "it has another authority")
	var clients [2]net.Conn
	for i := range clients {
		client, accepted, err := dial(eu, trust.PeerIdentity("us"))
		r.must(err)
		_, err = io.WriteString(accepted, "a")
		r.must(err)
		clients[i] = client
	}
	trusttest.Revoke(t, ofEU, trust.PeerIdentity("us"))
	r.must(settle(eu))
	if _, _, err := dial(eu, trust.PeerIdentity("us")); err == nil || !strings.Contains(err.Error(), "TLS with region-us: its certificate is revoked") {
		t.Errorf("a handshake with a revoked server: %v", err)
	}
	if _, err := clients[0].Read(make([]byte, 1)); err == nil {
		t.Error("a revoked server is still read from")
	}
	if _, err := io.WriteString(clients[1], "a"); err == nil {
		t.Error("a revoked server gets a request")
	}
}

func TestRead_TakesUpOnlyACertificateThatIsValid(t *testing.T) {
	r := newRig(t)
	config, us := trusttest.AnonymousClientTLS(t, r.world), trust.PeerIdentity("us")
	config.ServerName = "renewed.example"
	r.must(trust.IssueCertificate(r.world.TrustPath, us, []string{config.ServerName}, time.Hour))
	r.must(r.us.Read())
	r.visit(config)
	r.must(trust.IssueCertificate(r.world.TrustPath, us, nil, -time.Minute))
	expired := r.us.Read()
	r.must(os.Rename(trust.CertificateFile(r.world.TrustPath, trust.PeerIdentity("eu")), trust.CertificateFile(r.world.TrustPath, us)))
	if foreign := r.us.Read(); expired == nil || foreign == nil {
		t.Errorf("an expired certificate: %v; that of another region: %v", expired, foreign)
	}
	r.visit(config)
}

func TestAdmit_AnEraserWritesAndErasesOnly(t *testing.T) {
	r := newRig(t)
	c, token := r.visit(trusttest.AnonymousClientTLS(t, r.world)), "Bearer "+trusttest.Token(t, r.world, trust.RoleEraser)
	for path, want := range map[string]bool{"/batch": true, "/erasures": true, "/freeze": false, "/snapshot": false, "/router/drain/us": false, "/claim": false} {
		if _, refusal := r.us.Authorize(trust.Request{Conn: c, Method: "POST", Path: path, Authorization: []byte(token)}); (refusal == nil) != want {
			t.Errorf("%s: refusal %v, want admitted: %t", path, refusal, want)
		}
	}
	if got := (trust.Identity{Kind: "eraser", Name: "shop"}).Role(); got != trust.RoleEraser {
		t.Errorf("an eraser's certificate has the role %s", got)
	}
	r.must(os.Remove(trust.TokenFile(r.world.TrustPath, trust.RoleEraser))) // as in a directory of an older build
	if r.must(settle(r.us)); r.status(c, token) != 401 || len(r.us.Problems()) > 0 {
		t.Errorf("without the file: status %d, problems %v", r.status(c, token), r.us.Problems())
	}
}
