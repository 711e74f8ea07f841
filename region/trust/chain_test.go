package trust_test

import (
	"crypto/sha256"
	"crypto/tls"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/tests/kit/trusttest"
)

const day, year = 24 * time.Hour, trust.CertificateValidity

func (r rig) visitAs(c trusttest.IssuedCertificate) net.Conn {
	config := trusttest.AnonymousClientTLS(r, r.world)
	config.Certificates = []tls.Certificate{c.Certificate}
	return r.visit(config)
}

// later advances the clock of a synctest bubble.
func later(d time.Duration) { <-time.After(d) }

func TestCheck_EndsOpenConnectionsInBothDirections(t *testing.T) {
	revoke := func(line string) func(rig, func()) {
		return func(r rig, _ func()) { r.write(trust.RevocationListFile(r.world.TrustPath), line) }
	}
	for name, end := range map[string]func(r rig, removeRoot func()){
		"the root is removed":         func(_ rig, remove func()) { remove() },
		"the root is revoked":         revoke(fmt.Sprintf("%x", int64(1<<60))),
		"the intermediate is revoked": revoke(fmt.Sprintf("%x", int64(1<<61))),
		"it is revoked in decimal":    revoke(fmt.Sprint(int64(1 << 61))),
		"OpenSSL has printed it":      revoke(fmt.Sprintf("serial=%X", int64(1<<61))),
		"the intermediate expires":    func(rig, func()) { later(100 * day) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRig(t)
				root, remove := trusttest.AddRootCA(t, r.world.TrustPath)
				issuer := root.Issue(t, trust.Identity{Name: "issuer"}, 1<<61, 99*day)
				for _, h := range []trust.Identity{trust.PeerIdentity("us"), trust.PeerIdentity("eu")} {
					c := issuer.Issue(t, h, 2, year)
					r.write(trust.CertificateFile(r.world.TrustPath, h), c.ChainPEM+c.KeyPEM)
				}
				r.world.Regions[0].HTTP = "127.0.0.1:1"
				r.us = trusttest.LoadCredentials(t, r.world, trust.PeerIdentity("us"))
				eu := trusttest.LoadCredentials(t, r.world, trust.PeerIdentity("eu"))
				client, accepted, err := r.connect(func(c net.Conn) (*tls.Conn, error) {
					return eu.ClientHandshake(t.Context(), c, trust.PeerIdentity("us"))
				})
				r.must(err)
				want := func(trusted bool) {
					_, request := io.WriteString(client, "a")
					_, response := io.WriteString(accepted, "a")
					got := []bool{request == nil, response == nil, r.status(accepted, "") == 200, !trust.ShouldClose(accepted), !trust.HasStaleCertificates(client), len(r.us.Problems()) == 0}
					if slices.Contains(got, !trusted) {
						t.Errorf("got %v, want all %t", got, trusted)
					}
				}
				want(true)
				end(r, remove)
				_, _ = settle(r.us), settle(eu) // their own certificates are affected too
				later(time.Second)
				want(false)
			})
		})
	}
}

func TestRevoked_DistinguishesIssuers(t *testing.T) {
	r := newRig(t)
	root, _ := trusttest.AddRootCA(t, r.world.TrustPath)
	r.must(settle(r.us))
	a, b := root.Issue(t, trust.Identity{Name: "a"}, 7, year), root.Issue(t, trust.Identity{Name: "b"}, 8, year)
	writer := trust.Identity{Kind: "writer", Name: "app"}
	joe := a.Issue(t, writer, 7, day)
	visits := []net.Conn{r.visitAs(joe), r.visitAs(b.Issue(t, writer, 7, day)), r.visitAs(a.Issue(t, writer, 9, day))}
	for line, want := range map[string][]int{
		"07":                         {401, 401, 200},
		trust.RevocationID(joe.Leaf): {401, 200, 200},
		fmt.Sprintf("%X", sha256.Sum256(joe.Leaf.Raw)):                   {401, 200, 200},
		fmt.Sprintf("%x", sha256.Sum256(a.Leaf.RawSubjectPublicKeyInfo)): {401, 200, 401},
	} {
		r.write(trust.RevocationListFile(r.world.TrustPath), line)
		r.must(settle(r.us))
		for i, c := range visits {
			if got := r.status(c, ""); got != want[i] {
				t.Errorf("with %s revoked, client %d gets %d, want %d", line, i, got, want[i])
			}
		}
	}
}

func TestWrite_EndsALongResponseWithItsToken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		c := r.visit(trusttest.AnonymousClientTLS(t, r.world))
		r.status(c, "Bearer "+trusttest.Token(t, r.world, trust.RoleWriter))
		r.write(trust.TokenFile(r.world.TrustPath, trust.RoleWriter), "")
		r.must(os.Mkdir(trust.RevocationListFile(r.world.TrustPath), 0o700)) // a file that cannot be read does not delay the others
		_ = settle(r.us)
		_, early := io.WriteString(c, "a")
		later(time.Second)
		if _, late := io.WriteString(c, "a"); early != nil || late == nil {
			t.Errorf("at once: %v; after a second: %v", early, late)
		}
	})
}

func TestRenewal_RetiresConnections(t *testing.T) {
	r, us := newRig(t), trust.PeerIdentity("us")
	client, accepted, err := r.connect(func(c net.Conn) (*tls.Conn, error) { return r.us.ClientHandshake(t.Context(), c, us) })
	r.must(err)
	r.must(trust.IssueCertificate(r.world.TrustPath, us, nil, year))
	if r.must(r.us.Read()); !trust.HasStaleCertificates(client) || !trust.ShouldClose(accepted) || r.status(accepted, "") != 200 {
		t.Error("a connection with the former certificate must finish its request, and get no other")
	}
}

func TestProblems_AreTheSameAfterAReloadAndAStart(t *testing.T) {
	us := trust.PeerIdentity("us")
	add := func(name, text string) func(rig) {
		return func(r rig) {
			file := r.world.TrustPath + "/" + name
			r.write(file, text+trusttest.ReplaceFile(r, file, ""))
		}
	}
	for want, change := range map[string]func(rig){
		"operator, line 1": add("tokens/operator", "changeme\n"),
		"revoked, line 1":  add("revoked", "changeme\n"),
		"damaged":          add("ca.pem", "-----BEGIN CERTIFICATE-----\nabcd\n-----END CERTIFICATE-----\n"),
		"lacks the host a": func(r rig) { r.must(trust.IssueCertificate(r.world.TrustPath, us, []string{"b"}, year)) },
		"valid only until": func(r rig) { r.must(trust.IssueCertificate(r.world.TrustPath, us, []string{"a"}, 10*time.Minute)) },
		"is revoked":       func(r rig) { trusttest.Revoke(r, r.world, us) },
	} {
		r := newRig(t)
		change(r)
		r.must(settle(r.us))
		got, started := r.us.Problems(), trusttest.LoadCredentials(t, r.world, us).Problems()
		if len(got) != 1 || !strings.Contains(got[0].Detail, want) || !slices.Equal(got, started) {
			t.Errorf("want %q, got %v after a reload and %v after a start", want, got, started)
		}
		if strings.Contains(fmt.Sprint(got, trust.MostPrivilegedToken(r.world.TrustPath)), "changeme") {
			t.Errorf("%s: the invalid line is shown or used", want)
		}
	}
}

func TestProblems_NameWhatWouldPreventAStart(t *testing.T) {
	for _, name := range []string{"/ca.pem", "/certs/region-us.pem"} {
		r := newRig(t)
		config, previous := trusttest.AnonymousClientTLS(t, r.world), trusttest.ReplaceFile(t, r.world.TrustPath+name, "")
		_ = settle(r.us)
		r.visit(config)
		if _, err := trust.Open(trust.ConfigFor(r.world, trust.PeerIdentity("us"))); err == nil || !strings.Contains(fmt.Sprint(r.us.Problems()), err.Error()) {
			t.Errorf("%s: a start says %v, and a reload %v", name, err, r.us.Problems())
		}
		r.write(r.world.TrustPath+name, previous)
		if r.must(settle(r.us)); len(r.us.Problems()) > 0 {
			t.Errorf("%s is corrected: %v", name, r.us.Problems())
		}
	}
}
