package cert

import (
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/pangea-db/pangea/internal/atomicfile"
	"github.com/pangea-db/pangea/internal/textfile"
	"github.com/pangea-db/pangea/region/trust"
)

// Subject returns the X.509 subject of the certificate for the given identity, in OpenSSL notation.
func Subject(h trust.Identity) string { return fmt.Sprintf("/OU=pangea-%s/CN=%s", h.Kind, h.Name) }

// CanSign reports whether the directory contains the CA's private key.
func (d Directory) CanSign() bool {
	_, err := os.Stat(trust.AuthorityKeyFile(d.path))
	return !errors.Is(err, fs.ErrNotExist)
}

// DescribeSigningRequest describes the certificate that an external CA must issue for the given identity and hosts.
func (d Directory) DescribeSigningRequest(h trust.Identity, hosts []string) string {
	usages := "clientAuth"
	if h.IsServer() {
		usages = "serverAuth and clientAuth, alternative names " + strings.Join(hosts, ", ")
	}
	return fmt.Sprintf("%s: subject %s, extended key usage %s", trust.CertificateFile(d.path, h), Subject(h), usages)
}

// Find returns the certificate with the given holder name, such as "region-us".
func (d Directory) Find(name string) (Certificate, error) {
	list, err := d.List()
	if err != nil {
		return Certificate{}, err
	}
	var names []string
	for _, c := range list {
		if c.Holder != (trust.Identity{}) {
			if c.HolderName == name {
				return c, nil
			}
			names = append(names, c.HolderName)
		}
	}
	return Certificate{}, fmt.Errorf("there is no certificate %q: name one of %s", name, strings.Join(names, ", "))
}

var (
	personNamePattern = regexp.MustCompile(`^\w[\w.@-]{0,63}$`)
	hostNamePattern   = regexp.MustCompile(`^(\*\.)?[\w-]+(\.[\w-]+)*$`)
)

// Issue creates a client certificate for a person or application. It fails if one exists already.
func (d Directory) Issue(role, name string, validity time.Duration) (Certificate, error) {
	h := trust.Identity{Kind: trust.IdentityKind(role), Name: name}
	if h.IsServer() || h.Role() == trust.RoleNone {
		return Certificate{}, fmt.Errorf("there is no role %q: use reader, writer, eraser or operator", role)
	}
	if !personNamePattern.MatchString(name) {
		return Certificate{}, fmt.Errorf("name %q: want up to 64 characters of A-Z a-z 0-9 _ . @ -", name)
	}
	if _, err := os.Stat(trust.CertificateFile(d.path, h)); err == nil {
		return Certificate{}, fmt.Errorf("%s has a certificate: `pangea cert renew %[1]s` makes a new one", h)
	}
	return d.Renew(Certificate{Holder: h}, nil, validity)
}

// Renew replaces a certificate with a new certificate and key. The new certificate is valid for the previous
// certificate's hosts, the holder's hosts in topology.yaml, and extraHosts.
func (d Directory) Renew(previous Certificate, extraHosts []string, validity time.Duration) (Certificate, error) {
	for _, host := range extraHosts {
		if net.ParseIP(host) == nil && !hostNamePattern.MatchString(host) {
			return previous, fmt.Errorf("host %q: want a name or an IP address, without a scheme or a port", host)
		}
	}
	hosts := slices.Compact(slices.Sorted(slices.Values(slices.Concat(previous.Hosts, trust.ServerHosts(d.topo)[previous.Holder], extraHosts))))
	if _, err := d.List(); err != nil {
		return previous, err
	}
	if !d.CanSign() {
		return previous, fmt.Errorf("there is no %s: run this where it is, or ask your authority for %s", trust.AuthorityKeyFile(d.path), d.DescribeSigningRequest(previous.Holder, hosts))
	}
	if err := trust.IssueCertificate(d.path, previous.Holder, hosts, validity); err != nil {
		return previous, err
	}
	next, err := d.Find(previous.Holder.String())
	if err == nil && next.State != Valid && next.State != RenewalDue {
		err = fmt.Errorf("the new certificate of %s is %s. Check its authority with `pangea cert show`", next.HolderName, next.StateWithReason())
	}
	return next, err
}

// Revoke adds the certificate to the revocation list. It is idempotent.
func (d Directory) Revoke(c Certificate) error {
	if c.Serial == "" {
		return fmt.Errorf("%s is %s: write the serial number into %s by hand", c.File, c.State, trust.RevocationListFile(d.path))
	}
	file := trust.RevocationListFile(d.path)
	lines, err := textfile.Read(file)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if strings.Contains("\n"+string(lines), "\n"+c.RevocationID+" #") {
		return nil
	}
	if len(lines) > 0 && lines[len(lines)-1] != '\n' {
		lines = append(lines, '\n')
	}
	lines = fmt.Appendf(lines, "%s # %s, expires %s\n", c.RevocationID, c.HolderName, c.Expires.Format(time.DateOnly))
	// Replace the file atomically and keep it world-readable: running servers read it, possibly as another user.
	return atomicfile.Write(file, lines, 0o644)
}
