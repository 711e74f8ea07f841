//go:build guide

package guide

import (
	"bufio"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"strings"
	"testing"
	"time"
)

// forged is the text of a report that no region has made.
const forged = "a stranger's report"

// triesStream asks a region's NATS for its stream and its reports, and publishes a report: in plain, by TLS without a certificate, and with
// a foreign one. Meanwhile a peer's certificate does the same, which shows that the words are right, and receives all reports.
func (w *world) triesStream(t *testing.T, from *host, region, foreign string) {
	t.Helper()
	peer := regions()[(slices.Index(regions(), region)+1)%len(regions())]
	words := fmt.Sprintf("CONNECT {\"verbose\":false}\r\nSUB position.%[1]s 1\r\nSUB _INBOX.%[2]s.guide 2\r\nSUB log.%[1]s 3\r\n"+
		"PUB $JS.API.STREAM.INFO.LOG_%[1]s _INBOX.%[2]s.guide 0\r\n\r\nPUB position.%[1]s %[3]d\r\n%[4]s\r\nPING\r\n", region, peer, len(forged), forged)
	listener := w.sendToNATS(t, w.desk, region, w.tls(t, w.desk.read(t, folder+"trust/certs/region-"+peer+".pem")), words)
	for how, config := range map[string]*tls.Config{"plain": nil, "no certificate": w.tls(t, ""), "a foreign certificate": w.tls(t, foreign)} {
		received, open := receive(t, w.sendToNATS(t, from, region, config, words), 20*time.Second)
		if open || strings.Contains(received, "MSG") || strings.Contains(received, "PONG") {
			t.Errorf("the stream of %s, with %s: the connection is open: %v; it says %q", region, how, open, received)
		}
	}
	received, _ := receive(t, listener, 3*time.Second)
	says(t, received, `"name":"LOG_`+region, "MSG position."+region, `Permissions Violation for Publish to "position.`+region)
	if strings.Contains(received, forged) {
		t.Errorf("a forged report of %s was published", region)
	}
}

// sendToNATS reads the greeting of a region's NATS, changes to TLS unless config is nil, and sends some words.
func (w *world) sendToNATS(t *testing.T, from *host, region string, config *tls.Config, words string) net.Conn {
	t.Helper()
	c, err := w.dialer(from)(t.Context(), "tcp", region+domain+":4201")
	must(t, err)
	must(t, c.SetDeadline(time.Now().Add(time.Minute)))
	greeting, err := bufio.NewReader(c).ReadString('\n')
	must(t, err)
	says(t, greeting, `"tls_required":true`)
	if config != nil {
		config.ServerName = region + domain
		c = tls.Client(c, config)
	}
	_, err = io.WriteString(c, words) // in TLS 1.3 the server refuses a certificate after the handshake
	if op, ok := errors.AsType[*net.OpError](err); !ok || op.Op != "write" {
		must(t, err)
	}
	return c
}

// receive returns all that arrives within some time, and whether the connection is open then. It closes it.
func receive(t *testing.T, c net.Conn, within time.Duration) (received string, open bool) {
	t.Helper()
	defer c.Close()
	must(t, c.SetReadDeadline(time.Now().Add(within)))
	all, err := io.ReadAll(c)
	return string(all), errors.Is(err, os.ErrDeadlineExceeded)
}
