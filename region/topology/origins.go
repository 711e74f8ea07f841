package topology

import (
	"fmt"
	"net/url"
	"strings"
)

// validateCORSOrigins checks that each CORS origin is written exactly as browsers send it, because origins are compared as
// strings.
func (t *Topology) validateCORSOrigins() error {
	for _, origin := range t.Origins {
		if !isWebOrigin(origin) {
			return fmt.Errorf("origins: %q: write it as browsers do, such as https://app.example.com or http://localhost:3000:"+
				" http or https, a whole host in lower case, a port unless it is the usual one, and nothing after it", origin)
		}
	}
	return nil
}

func isWebOrigin(s string) bool {
	u, err := url.Parse(s)
	if err != nil || u.Scheme+"://"+u.Host != s || u.Hostname() == "" || strings.HasSuffix(s, ":") {
		return false
	}
	if strings.Trim(u.Host, "abcdefghijklmnopqrstuvwxyz0123456789.-_:[]") != "" {
		return false
	}
	usual := map[string]string{"http": "80", "https": "443"}[u.Scheme]
	return usual != "" && u.Port() != usual
}
