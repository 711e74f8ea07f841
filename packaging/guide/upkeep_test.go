//go:build guide

package guide

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region/trust"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// load has a Go client near each region count through nginx, until stop is called. No write may be refused or lost. One that is under
// way when its router or nginx stops may end without a known outcome.
func (w *world) load(t *testing.T) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var counting sync.WaitGroup
	var done, unknown atomic.Int64
	key := strings.ReplaceAll(t.Name(), "/", "-")
	for i := range regions() {
		session := w.session(t, i)
		counting.Go(func() {
			for ; ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
				switch _, err := session.Add(context.WithoutCancel(ctx), key, 1); {
				case err == nil:
					done.Add(1)
				case errors.Is(err, client.ErrUnknown):
					unknown.Add(1)
				default:
					t.Errorf("a write was refused: %v", err)
				}
			}
		})
	}
	t.Cleanup(counting.Wait)
	return func() {
		cancel()
		counting.Wait()
		w.counted(t, "counter/"+key, int(done.Load()), int(unknown.Load()))
	}
}

// session is that of a client whose nearest region is the i-th.
func (w *world) session(t *testing.T, i int) *client.Session {
	var addresses []string
	for j := range regions() {
		addresses = append(addresses, nginx(regions()[(i+j)%len(regions())]))
	}
	via := w.as(t, "writer")
	via.Timeout = 0
	c, err := client.New(client.Config{Addresses: addresses, Token: via.token, HTTP: via.Client})
	must(t, err)
	session, err := c.Session("")
	must(t, err)
	return session
}

func (w *world) counted(t *testing.T, record string, done, unknown int) {
	t.Helper()
	w.atDesk(t, "pangea verify")
	value, _ := strconv.Atoi(w.as(t, "reader").stored(t, "us")[record])
	t.Logf("under load: %d writes were acknowledged, %d had no known outcome, %d are stored", done, unknown, value)
	if done == 0 || value < done || value > done+unknown || unknown > len(regions()) {
		t.Errorf("want all acknowledged writes, and at most one without an outcome for each client")
	}
	w.want.add(record, value)
}

// upgrade installs this build under a higher version, and then goes back.
func (w *world) upgrade(t *testing.T) {
	w.atDesk(t, `cp pangea.deb former.deb; dpkg-deb -R pangea.deb next; sed -i 's/^Version: .*/Version: 999/' next/DEBIAN/control
		dpkg-deb --root-owner-group -Znone -b next pangea.deb; rm -r next`)
	stop := w.load(t)
	w.follow(t, "Upgrade")
	w.runs(t)
	w.atDesk(t, "mv former.deb pangea.deb")
	w.follow(t, "Upgrade")
	w.runs(t)
	stop()
	w.serves(t, "upgraded")
}

// runs checks that each machine has the package of the workstation, and that region and router run its file.
func (w *world) runs(t *testing.T) {
	t.Helper()
	want := w.atDesk(t, "dpkg-deb -f pangea.deb Version") + " /usr/bin/pangea /usr/bin/pangea"
	for _, h := range w.machines() {
		if got := h.run(t, `echo $(dpkg-query -Wf '${Version}' pangea; echo; for p in $(pgrep -x pangea); do readlink /proc/$p/exe; done)`); got != want {
			t.Errorf("%s runs %s, want %s", h.name, got, want)
		}
	}
}

func (w *world) rotateTokens(t *testing.T) {
	blocks, roles := w.section(t, "Tokens"), []string{"reader", "writer", "eraser", "operator"}
	var former []caller
	for _, role := range roles {
		former = append(former, w.as(t, role))
	}
	w.typeBlock(t, blocks[0])
	for i, role := range roles {
		w.admitted(t, former[i], 200)
		w.admitted(t, w.as(t, role), 200)
	}
	w.typeBlock(t, blocks[1])
	for i, role := range roles {
		w.admitted(t, former[i], 401)
		w.admitted(t, w.as(t, role), 200)
	}
	w.serves(t, "tokens")
	w.watched(t)
}

// admitted waits until all parts respond to a caller with a status.
func (w *world) admitted(t *testing.T, c caller, want int) {
	t.Helper()
	for _, base := range parts() {
		regiontest.Eventually(t, 10*time.Second, func() string {
			if status, reply := c.ask("GET", base+"/counter/all", ""); status != want {
				return fmt.Sprintf("%s responds %d, want %d: %s", base, status, want, reply)
			}
			return ""
		})
	}
}

// parts are the addresses of all regions and routers.
func parts() (all []string) {
	for _, r := range regions() {
		all = append(all, itself(r), router(r))
	}
	return all
}

func (w *world) rotateCertificates(t *testing.T) {
	blocks, before := w.section(t, "Certificates"), w.showsCurrent(t)
	stop := w.load(t)
	w.typeBlock(t, blocks[0])
	for serial := range w.showsCurrent(t) {
		if before[serial] {
			t.Errorf("the certificate %s was not replaced", serial)
		}
	}
	stolen := w.desk.read(t, folder+"trust/certs/router-eu.pem")
	w.admitted(t, w.caller(t, w.desk, "", stolen), 200)
	w.typeBlock(t, blocks[1])
	stop()
	w.showsCurrent(t)
	for _, base := range parts() {
		if status, _ := w.caller(t, w.desk, "", stolen).ask("GET", base+"/counter/all", ""); status != 0 && status != 401 {
			t.Errorf("%s responds to a revoked certificate with %d", base, status)
		}
	}
	w.serves(t, "certificates")
	w.watched(t)
}

// showsCurrent waits until each part shows the certificate that the workstation has for it, and returns their serial numbers.
func (w *world) showsCurrent(t *testing.T) map[string]bool {
	t.Helper()
	serials := map[string]bool{}
	for i, base := range parts() {
		text := []byte(w.desk.read(t, fmt.Sprintf("%strust/certs/%s-%s.pem", folder, []string{"region", "router"}[i%2], regions()[i/2])))
		want, err := tls.X509KeyPair(text, text)
		must(t, err)
		serials[trust.Serial(want.Leaf)] = true
		regiontest.Eventually(t, 10*time.Second, func() string {
			response, err := w.as(t, "reader").send("GET", base+"/healthz", "")
			must(t, err)
			if response.Body.Close(); !response.TLS.PeerCertificates[0].Equal(want.Leaf) {
				return base + " shows another certificate"
			}
			return ""
		})
	}
	return serials
}

// rotatePassword restarts the databases afterwards, so that the regions have to connect again.
func (w *world) rotatePassword(t *testing.T) {
	for _, h := range w.machines() {
		h.run(t, "cp /etc/pangea/pgpass former; pgrep -x pangea >running")
	}
	w.follow(t, "The database's password")
	for _, h := range w.machines() {
		says(t, h.run(t, "! PGPASSFILE=former psql -h 127.0.0.1 -U pangea -c 'select 1'"), "password authentication failed")
		h.run(t, "systemctl restart postgresql")
		w.atDesk(t, "sleep 2; pangea status --wait 2m")
		h.run(t, "pgrep -x pangea | cmp - running")
	}
	w.serves(t, "password")
}
