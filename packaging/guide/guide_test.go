//go:build guide

package guide

import (
	"bufio"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// TestGuide deploys a world, and then does each section of day two with it. With -run TestGuide/NAME it does only that section.
func TestGuide(t *testing.T) {
	w := newWorld(t)
	w.deploy(t)
	w.boot(t, "big") // a stranger at first
	for _, step := range []struct {
		name string
		do   func(*testing.T)
	}{
		{"nginx", w.throughNginx},
		{"stranger", w.stranger},
		{"restore a region", w.restoreRegion},
		{"restore the world", w.restoreWorld},
		{"restore the world from one dump", w.restoreFromOne},
		{"upgrade", w.upgrade},
		{"convert", w.convert},
		{"replace", w.replace},
		{"move", w.move},
		{"rotate tokens", w.rotateTokens},
		{"rotate certificates", w.rotateCertificates},
		{"rotate the password", w.rotatePassword},
		{"night", w.night},
		{"every block was typed", w.typedAll},
	} {
		if !t.Run(step.name, step.do) {
			w.showLogs(t)
			return
		}
	}
}

func (w *world) deploy(t *testing.T) {
	defer func() {
		if t.Failed() {
			w.showLogs(t)
		}
	}()
	begun := time.Now()
	w.follow(t, "1. Install", "2. Create the databases", "3. Describe the world")
	said := w.follow(t, "4. Start")
	t.Logf("from three empty hosts to the first write that is read on another one: %.0f s", time.Since(begun).Seconds())
	if n := strings.Count(said, `"key":"first","value":1`); n != 2 {
		t.Fatalf("the write and the read do not both show 1:\n%s", said)
	}
	w.want["counter/first"] = "1"
	w.follow(t, "5. Back up", "6. Watch", "7. Put nginx in front")
	says(t, w.follow(t, "8. Allow reports"), "(3 rows)")
	w.serves(t, "deployed")
	w.watched(t)
	for _, r := range regions() {
		w.setUp(t, r)
	}
}

// setUp checks what a region's machine has: services that start at a boot, a dump, and no secret of others.
func (w *world) setUp(t *testing.T, region string) {
	t.Helper()
	h := w.host(region)
	units := fmt.Sprintf("pangea-region@%s.service pangea-router@%[1]s.service pangea-backup.timer", region)
	if said := h.run(t, "systemd-analyze verify --man=no pangea-backup.service "+units); said != "" {
		t.Errorf("systemd-analyze verify: %s", said)
	}
	says(t, h.run(t, "systemctl is-enabled nginx postgresql "+units), strings.TrimSpace(strings.Repeat("enabled\n", 5)))
	says(t, h.run(t, "pg_restore --list /var/lib/pangea-backup/latest.dump"), "TABLE DATA public profile")
	says(t, h.run(t, "sudo -iu postgres psql -tc 'show checkpoint_timeout'"), "15min")
	says(t, h.run(t, "sudo -iu postgres psql -tc 'show server_encoding' pangea"), "UTF8")
	want := fmt.Sprintf("./pgpass ./trust/certs/region-%s.pem ./trust/certs/router-%[1]s.pem ./trust/tokens/eraser ./trust/tokens/operator ./trust/tokens/reader ./trust/tokens/writer", region)
	if got := h.run(t, `cd /etc/pangea; echo $(find . -type f ! -name topology.yaml ! -name ca.pem ! -name revoked ! -name '*.env' | sort)`); got != want {
		t.Errorf("%s has the secrets %s, want %s", region, got, want)
	}
	if open := h.run(t, "cd /etc/pangea; find "+want+" /var/lib/pangea-backup/*Z.dump -perm /077"); open != "" {
		t.Errorf("other users of %s can read %s", region, open)
	}
}

// watched waits until Prometheus has scraped all six parts after this moment, and evaluates the alerts.
func (w *world) watched(t *testing.T) {
	t.Helper()
	w.awaitPrometheus(t, fmt.Sprintf("count(up == 1 and timestamp(up) > %d)", time.Now().Unix()+1), "=> 6 ")
	says(t, w.host("us").run(t, "exec 3<>/dev/tcp/127.0.0.1/9090; printf 'GET /api/v1/rules HTTP/1.0\r\n\r\n' >&3; cat <&3"), "PangeaDiverged")
}

func (w *world) awaitPrometheus(t *testing.T, query, want string) {
	t.Helper()
	regiontest.Eventually(t, 90*time.Second, func() string {
		said, _ := w.host("us").shell(t.Context(), "root", "sleep 1; promtool query instant http://localhost:9090 '"+query+"'")
		if !strings.Contains(said, want) {
			return fmt.Sprintf("%s is %q, want %q", query, said, want)
		}
		return ""
	})
}

func (w *world) throughNginx(t *testing.T) {
	operator := w.as(t, "operator")
	for _, path := range []string{"/console", "/console/events", "/router/status", "/metrics", "/status", "/conflicts", "/erasures", "/snapshot?for=us", "/", "//console", "/%63onsole"} {
		says(t, operator.gets(t, 404, "GET", nginx("eu")+path, ""), "nginx")
	}
	for _, path := range []string{"/router/drain/eu", "/profile/../router/drain/eu", "/profile%2F..%2Frouter/drain/eu", "/router/drain/eu/../../../batch"} {
		if status, reply := operator.ask("POST", nginx("eu")+path, ""); status < 400 || status >= 500 {
			t.Errorf("POST %s through nginx: %d %s", path, status, reply)
		}
	}
	operator.gets(t, 200, "GET", router("eu")+"/console", "")
	operator.gets(t, 200, "PUT", nginx("eu")+"/profile/a%2F..%2F..%2Fb", "1")
	w.want["profile/a/../../b"] = "1"
	says(t, operator.gets(t, 200, "GET", nginx("eu")+"/ticket?prefix=a", ""), "ticket=")
	says(t, operator.gets(t, 404, "GET", nginx("eu")+"/index/none", ""), "/problems/no-index")
	operator.gets(t, 200, "GET", nginx("eu")+"/counter/first?_="+strings.Repeat("1", 12<<10), "")
	w.host("us").run(t, "chmod 0 /var/lib/nginx/body") // a request fails if nginx writes its body to disk
	w.largeBatch(t)
	w.host("us").run(t, "chmod 700 /var/lib/nginx/body")

	nobody := w.caller(t, w.desk, "", "")
	nobody.gets(t, 200, "GET", nginx("eu")+"/readyz", "")
	w.host("eu").run(t, "systemctl stop pangea-router@eu")
	says(t, nobody.gets(t, 503, "GET", nginx("eu")+"/readyz", ""), "/problems/not-ready")
	says(t, operator.gets(t, 503, "POST", nginx("eu")+"/counter/all/incr", "{}"), "/problems/not-ready")
	w.host("eu").run(t, "systemctl start pangea-router@eu")
	w.serves(t, "nginx")
	for _, r := range regions() {
		if logged := w.host(r).run(t, "grep -rE '/(profile|counter)/' /var/log/nginx || true"); logged != "" {
			t.Errorf("nginx of %s has logged keys:\n%s", r, logged)
		}
	}
}

// largeBatch sends nearly the largest one through nginx. Its response begins while lines are still to be written.
func (w *world) largeBatch(t *testing.T) {
	const lines = 100_000
	c, key := w.as(t, "writer"), strings.Repeat("b", 45)
	batch := strings.Repeat(`{"op":"counter.incr","key":"`+key+`"}`+"\n", lines)
	c.gets(t, 200, "GET", itself("us")+"/counter/"+key, "") // opens the connection
	response, err := c.send("POST", nginx("us")+"/batch", batch)
	must(t, err)
	defer response.Body.Close()
	written, early := 0, ""
	for reply := bufio.NewScanner(response.Body); reply.Scan() && strings.Contains(reply.Text(), `"status":200`); written++ {
		if written == 0 {
			early = c.gets(t, 200, "GET", itself("us")+"/counter/"+key, "")
		}
	}
	if written != lines || strings.Contains(early, fmt.Sprint(`"value":`, lines)) {
		t.Fatalf("%s, and %d lines of %d were acknowledged; at the first the counter was %s", response.Status, written, lines, early)
	}
	w.want.add("counter/"+key, lines)
	t.Logf("a batch of %.1f MB has passed nginx", float64(len(batch))/1e6)
}
