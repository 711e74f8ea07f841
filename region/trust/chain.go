package trust

import (
	"crypto/x509"
	"slices"
	"sync/atomic"
	"time"
)

// Chain is the certificate chain that the remote side of a connection presented. TLS verifies it only during the
// handshake; Trust.VerifyChain verifies it again while the connection is in use.
type Chain struct {
	certs            []*x509.Certificate
	usage            x509.ExtKeyUsage
	useSystemRoots   bool // whether the operating system's CAs are trusted too
	lastVerification atomic.Pointer[verifyResult]
}

// verifyResult is the cached result of verifying a Chain. It is valid until the policy changes or the chain expires.
type verifyResult struct {
	policy  *accessPolicy
	expires time.Time
	err     error
}

// VerifyChain returns an error if the certificate chain c is not currently trusted.
func (t *Trust) VerifyChain(c *Chain) error {
	a, v := t.policy.Load(), c.lastVerification.Load()
	if v == nil || v.policy != a || v.err == nil && time.Now().After(v.expires) {
		path, err := a.verify(c)
		v = &verifyResult{a, firstToExpire(path).NotAfter, err}
		c.lastVerification.Store(v)
	}
	return v.err
}

// verify verifies the chain c, and returns a path from its leaf to a trusted CA that has no revoked certificate. Of
// several such paths it returns the one that expires last. On error it returns the certificates as presented.
func (a *accessPolicy) verify(c *Chain) ([]*x509.Certificate, error) {
	options := x509.VerifyOptions{Roots: a.roots, Intermediates: addToPool(x509.NewCertPool(), c.certs[1:]), KeyUsages: []x509.ExtKeyUsage{c.usage}}
	if c.useSystemRoots {
		options.Roots = a.rootsWithSystemCAs()
	}
	paths, err := c.certs[0].Verify(options)
	if err != nil {
		return c.certs, err
	}
	if paths = slices.DeleteFunc(paths, a.isPathRevoked); len(paths) == 0 {
		return c.certs, ErrRevoked
	}
	return slices.MaxFunc(paths, func(p, q []*x509.Certificate) int { return byExpiry(firstToExpire(p), firstToExpire(q)) }), nil
}

// rootsWithSystemCAs returns a pool with the CAs in ca.pem and, if available, the operating system's CAs.
func (a *accessPolicy) rootsWithSystemCAs() *x509.CertPool {
	system, err := x509.SystemCertPool()
	if err != nil {
		return a.roots
	}
	return addToPool(system, a.authorities)
}

func addToPool(pool *x509.CertPool, certificates []*x509.Certificate) *x509.CertPool {
	for _, c := range certificates {
		pool.AddCert(c)
	}
	return pool
}

func byExpiry(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) }

// firstToExpire returns the certificate in path that expires first. On a tie it prefers a CA to the leaf.
func firstToExpire(path []*x509.Certificate) *x509.Certificate {
	return slices.MinFunc(slices.Concat(path[1:], path[:1]), byExpiry)
}
