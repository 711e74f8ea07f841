package topology

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
)

// NATSClusters configures the external NATS clusters that store regions' logs. A region without a cluster embeds a NATS
// server.
type NATSClusters struct {
	URL         map[string]string `yaml:"url,omitempty"`         // each region's cluster URL, such as nats://a:4222,b:4222,c:4222 or tls://…
	Credentials map[string]string `yaml:"credentials,omitempty"` // credentials file by region; the path must be the same on every machine
	// NamePrefix is a prefix for stream and subject names, so that several deployments can share a NATS cluster.
	NamePrefix string `yaml:"world,omitempty"`
	Replicas   int    `yaml:"replicas,omitempty"` // the number of NATS servers that store each log: 1, 3 (the default) or 5
}

// NATSCluster is the external NATS cluster of one region.
type NATSCluster struct {
	Scheme      string   // the URL scheme: "nats" or "tls"
	Servers     []string // the host:port of each NATS server
	Credentials string   // path of the credentials file, or ""
	NamePrefix  string   // prefix for stream and subject names
	Replicas    int
}

// URL returns the direct URL of the NATS cluster, which bypasses the proxies between regions.
func (c NATSCluster) URL() string { return c.urlFor(c.Servers) }

// urlFor returns the cluster's URL with the given server addresses.
func (c NATSCluster) urlFor(addresses []string) string {
	urls := make([]string, len(addresses))
	for i, a := range addresses {
		urls[i] = c.Scheme + "://" + a
	}
	return strings.Join(urls, ",")
}

// Cluster returns the external NATS cluster that stores a region's log. It returns false if the region runs an embedded
// NATS server instead.
func (t *Topology) Cluster(region string) (NATSCluster, bool) {
	url, ok := t.NATS.URL[region]
	if !ok {
		return NATSCluster{}, false
	}
	c, err := parseCluster(url)
	c.Credentials, c.NamePrefix, c.Replicas = t.NATS.Credentials[region], t.NATS.NamePrefix, cmp.Or(t.NATS.Replicas, 3)
	return c, err == nil // The error can be dropped here, because Validate reports it.
}

// parseCluster accepts nats://a:4222,b:4222 and nats://a:4222,nats://b:4222. Its errors do not show
// the URL, which may contain a password.
func parseCluster(url string) (c NATSCluster, err error) {
	scheme, rest, _ := strings.Cut(url, "://")
	if scheme != "nats" && scheme != "tls" {
		return c, errors.New("want nats://host:port,host:port or tls://host:port")
	}
	c.Scheme = scheme
	for server := range strings.SplitSeq(rest, ",") {
		server = strings.TrimPrefix(strings.TrimSpace(server), scheme+"://")
		if strings.Contains(server, "@") {
			return c, errors.New("it names a user: put a file with credentials under nats.credentials")
		}
		if host, port, err := net.SplitHostPort(server); err != nil || host == "" || port == "" {
			return c, fmt.Errorf("server %q is not host:port", server)
		}
		c.Servers = append(c.Servers, server)
	}
	return c, nil
}

func (c NATSClusters) validate(regions []Region) error {
	if !slices.Contains([]int{0, 1, 3, 5}, c.Replicas) {
		return fmt.Errorf("nats.replicas is %d, want 1, 3 or 5", c.Replicas)
	}
	if c.NamePrefix != "" && !isValidName(c.NamePrefix) {
		return fmt.Errorf("nats.world is %q, want 1 to 16 lower-case letters or digits, a letter first", c.NamePrefix)
	}
	for name, url := range c.URL {
		i := slices.IndexFunc(regions, func(r Region) bool { return r.Name == name })
		if i < 0 {
			return fmt.Errorf("nats.url: unknown region %q", name)
		}
		if r := regions[i]; r.NATS != "" || r.NATSMonitor != "" {
			return fmt.Errorf("nats.url.%[1]s: %[1]s embeds a server too: leave out its nats and monitor, or this", name)
		}
		if _, err := parseCluster(url); err != nil {
			return fmt.Errorf("nats.url.%s: %w", name, err)
		}
	}
	for name := range c.Credentials {
		if _, ok := c.URL[name]; !ok {
			return fmt.Errorf("nats.credentials: there is no nats.url of %q", name)
		}
	}
	return nil
}
