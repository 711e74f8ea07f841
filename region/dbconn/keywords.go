package dbconn

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
)

// stripLibpqOnlyKeywords removes libpq's client-side keywords from conn. pgx would send them to the server, which would
// reject them. It returns an error for a security setting that pgx cannot honour.
func stripLibpqOnlyKeywords(conn *pgx.ConnConfig) error {
	params := conn.RuntimeParams
	if addresses := params["hostaddr"]; addresses != "" {
		if err := applyHostaddr(conn, strings.Split(addresses, ",")); err != nil {
			return err
		}
	}
	params["application_name"] = cmp.Or(params["application_name"], params["fallback_application_name"])
	for name, harmless := range ignorableLibpqKeywords {
		if value, ok := params[name]; ok && harmless != nil && !slices.Contains(harmless, value) {
			return fmt.Errorf("the database's address has a value for %s that pangea does not support: leave it out", name)
		}
		delete(params, name)
	}
	return nil
}

// ignorableLibpqKeywords maps each libpq keyword that pgx lacks to the values that are safe to ignore. nil means any value.
var ignorableLibpqKeywords = map[string][]string{
	"hostaddr": nil, "fallback_application_name": nil, "load_balance_hosts": nil, "sslcompression": nil, "sslkeylogfile": nil,
	"keepalives": nil, "keepalives_idle": nil, "keepalives_interval": nil, "keepalives_count": nil, "tcp_user_timeout": nil,
	"gsslib": nil, "gssdelegation": nil, "gssencmode": {"disable", "prefer"},
	"oauth_issuer": nil, "oauth_client_id": nil, "oauth_client_secret": nil, "oauth_scope": nil,
	"scram_client_key": {""}, "scram_server_key": {""},
	"sslcrl": {""}, "sslcrldir": {""}, "requirepeer": {""}, "requiressl": {"", "0"},
	"ssl_min_protocol_version": {"", "TLSv1", "TLSv1.1", "TLSv1.2"}, "ssl_max_protocol_version": {"", "TLSv1.3"},
}

// applyHostaddr implements libpq's hostaddr: each host is dialed at the corresponding address, while its name is still
// used to verify the certificate. A host with an empty address is resolved as usual.
func applyHostaddr(conn *pgx.ConnConfig, addresses []string) error {
	hosts := []string{conn.Host} // pgx lists each host once, or twice if TLS is optional.
	for _, f := range conn.Fallbacks {
		hosts = append(hosts, f.Host)
	}
	if slices.ContainsFunc(hosts, func(h string) bool { return strings.HasPrefix(h, "/") }) {
		return errors.New("the database's address has hostaddr without host: write host=… too")
	}
	if len(hosts)%len(addresses) != 0 {
		return errors.New("the database's address has not as many hosts in hostaddr as in host")
	}
	found := map[string][]string{}
	for i, host := range hosts {
		if address := addresses[i*len(addresses)/len(hosts)]; address != "" && !slices.Contains(found[host], address) {
			found[host] = append(found[host], address)
		}
	}
	conn.LookupFunc = func(ctx context.Context, host string) ([]string, error) {
		if known := found[host]; known != nil {
			return known, nil
		}
		return net.DefaultResolver.LookupHost(ctx, host)
	}
	return nil
}
