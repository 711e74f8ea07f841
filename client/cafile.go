package client

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"os"
	"sync"
	"time"
)

// caReloadingTransport is an http.RoundTripper that reloads Config.CAFile. Each change of the file starts a new connection
// pool.
type caReloadingTransport struct {
	file          string
	baseTransport *http.Transport

	mu        sync.Mutex
	transport *http.Transport
	loadedPEM string
	loadedAt  time.Time
}

// enableCAFileReload makes the HTTP client trust the certificate authorities in file, and reload the file when it
// changes. The client's transport must be an *http.Transport.
func enableCAFileReload(httpClient *http.Client, file string) error {
	a := &caReloadingTransport{file: file, baseTransport: httpClient.Transport.(*http.Transport), transport: &http.Transport{}}
	httpClient.Transport = a
	return a.load()
}

func (a *caReloadingTransport) load() error {
	a.loadedAt = time.Now()
	content, err := os.ReadFile(a.file)
	if err != nil {
		return fmt.Errorf("client: CAFile: %w", err)
	}
	if len(content) > 0 && string(content) == a.loadedPEM {
		return nil
	}
	next, roots := a.baseTransport.Clone(), x509.NewCertPool()
	if !roots.AppendCertsFromPEM(content) {
		return fmt.Errorf("client: CAFile: %s has no certificate in PEM", a.file)
	}
	next.TLSClientConfig = cmp.Or(next.TLSClientConfig, &tls.Config{})
	next.TLSClientConfig.RootCAs = roots
	a.transport.CloseIdleConnections()
	a.transport, a.loadedPEM = next, string(content)
	return nil
}

func (a *caReloadingTransport) currentTransport() *http.Transport {
	a.mu.Lock()
	defer a.mu.Unlock()
	if time.Since(a.loadedAt) >= reloadInterval {
		_ = a.load() // keep the previous certificate authorities on error: the file may be half written
	}
	return a.transport
}

func (a *caReloadingTransport) CloseIdleConnections() { a.currentTransport().CloseIdleConnections() }

func (a *caReloadingTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	via := a.currentTransport()
	resp, err := via.RoundTrip(r)
	if err == nil && r.Method == http.MethodGet && resp.TLS != nil && len(resp.TLS.VerifiedChains) > 0 {
		resp.Body = &certCheckingBody{resp.Body, a, via, resp.TLS.PeerCertificates}
	}
	return resp, err
}

// certCheckingBody is a response body whose reads fail once the server's certificate authority has been removed from the CA
// file. This ends long responses such as a change feed.
type certCheckingBody struct {
	io.ReadCloser
	caTransport           *caReloadingTransport
	lastVerifiedTransport *http.Transport
	chain                 []*x509.Certificate
}

func (b *certCheckingBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if now := b.caTransport.currentTransport(); now != b.lastVerifiedTransport {
		options := x509.VerifyOptions{Roots: now.TLSClientConfig.RootCAs, Intermediates: x509.NewCertPool()}
		for _, c := range b.chain[1:] {
			options.Intermediates.AddCert(c)
		}
		if _, err := b.chain[0].Verify(options); err != nil {
			return 0, err
		}
		b.lastVerifiedTransport = now
	}
	return n, err
}
