package cert_test

import (
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/cli/cert"
	"github.com/pangea-db/pangea/region/topology"
	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/tests/kit/trusttest"
)

const day, year = 24 * time.Hour, trust.CertificateValidity

func open(t *testing.T) (cert.Directory, string) {
	world := trusttest.WithTLS(t, &topology.Topology{Regions: []topology.Region{{Name: "us", HTTP: "127.0.0.1:1", Router: "us.example:2"}}})
	d, _ := cert.Open(world)
	return d, world.TrustPath
}

func TestList_ChecksChainKeyAndHost(t *testing.T) {
	d, dir := open(t)
	root, _ := trusttest.AddRootCA(t, dir)
	us, router := trust.PeerIdentity("us"), trust.Identity{Kind: trust.KindRouter, Name: "us"}
	issuer := root.Issue(t, trust.Identity{Name: "issuer"}, 1, 5*day)
	long, short, routed := issuer.Issue(t, us, 2, year), issuer.Issue(t, us, 3, day), root.Issue(t, router, 4, year)
	for _, c := range []struct {
		holder     trust.Identity
		file, want string
		limit      trusttest.IssuedCertificate
	}{
		{us, long.ChainPEM + long.KeyPEM, `due: it expires with its authority "CN=issuer`, issuer},
		{us, short.ChainPEM + short.KeyPEM, "valid", short},
		{us, short.ChainPEM, "invalid: put its key", short},
		{us, strings.TrimSuffix(short.ChainPEM, issuer.ChainPEM) + short.KeyPEM, `invalid: x509: certificate signed by unknown authority: add the certificate of "CN=issuer`, short},
		{router, routed.ChainPEM + routed.KeyPEM, "wrong-host: its certificate lacks the host us.example", routed},
	} {
		trusttest.ReplaceFile(t, trust.CertificateFile(dir, c.holder), c.file)
		if got, err := d.Find(c.holder.String()); !strings.HasPrefix(got.StateWithReason(), c.want) || !got.Expires.Equal(c.limit.Leaf.NotAfter) {
			t.Errorf("got %+v, %v; want %s, until %s", got, err, c.want, c.limit.Leaf.NotAfter)
		}
	}
}

func TestRenew_DoesNotOutliveTheAuthority(t *testing.T) {
	for _, validity := range []time.Duration{60 * day, -time.Minute} {
		d, dir := open(t)
		root := trusttest.IssuedCertificate{}.Issue(t, trust.Identity{Name: "root"}, 1, validity)
		trusttest.ReplaceFile(t, trust.AuthorityFile(dir), root.ChainPEM)
		trusttest.ReplaceFile(t, trust.AuthorityKeyFile(dir), root.KeyPEM)
		got, err := d.Renew(cert.Certificate{Holder: trust.PeerIdentity("us")}, nil, year)
		if (err != nil) != (validity < 0) || err == nil && (!got.Expires.Equal(root.Leaf.NotAfter) || got.StateReason == "") {
			t.Errorf("under an authority with %s left: %+v, %v", validity, got, err)
		}
	}
}
