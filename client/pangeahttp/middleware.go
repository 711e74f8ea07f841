package pangeahttp

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/client"
)

// maxCookieBytes limits the cookie's value. Browsers store 4,096 bytes, including the name and the attributes.
const maxCookieBytes = 3800

// Config configures the middleware. The zero value is ready to use.
type Config struct {
	// CookieName names the cookie that holds the session's version vector.
	//
	// Defaults to "pangea_seen".
	CookieName string
	// CookieDomain shares the cookie with all hosts of a domain, for sites that have a host name for each region.
	CookieDomain string
	// Secure always restricts the cookie to HTTPS. Otherwise it is restricted if the request came over TLS, or has
	// "X-Forwarded-Proto: https".
	Secure bool
	// OnBehind is the policy of the sessions, regardless of the client's.
	//
	// Defaults to client.BehindReset.
	OnBehind client.BehindPolicy
}

type sessionKey struct{}

// Session returns the session of a request. It panics if the request has not passed through Middleware.
func Session(r *http.Request) *client.Session {
	session, ok := r.Context().Value(sessionKey{}).(*client.Session)
	if !ok {
		panic("pangeahttp: the request has no session: wrap the handler in pangeahttp.Middleware")
	}
	return session
}

// Middleware resumes each request's session from its cookie, and sets the cookie if the session has changed. The cookie
// is sent with the response's header, so it lacks calls that the handler makes after it has begun to respond.
//
// Middleware panics if cfg is invalid.
func Middleware(c *client.Client, cfg Config) func(http.Handler) http.Handler {
	cfg.CookieName, cfg.OnBehind = cmp.Or(cfg.CookieName, "pangea_seen"), cmp.Or(cfg.OnBehind, client.BehindReset)
	if err := cfg.validate(); err != nil {
		panic("pangeahttp: correct the Config: " + err.Error())
	}
	return func(next http.Handler) http.Handler {
		return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			session, err := c.Session(cfg.readCookie(r))
			if err != nil {
				session, _ = c.Session("") // An empty vector is always valid.
			}
			session.SetOnBehind(cfg.OnBehind)
			received := session.Seen()
			response := &responseWriter{ResponseWriter: w, beforeHeader: func() {
				if seen := session.Seen(); seen != received {
					cfg.setCookie(w, r, seen)
				}
			}}
			defer response.finishHeader() // The handler may write nothing, or panic.
			next.ServeHTTP(response, r.WithContext(context.WithValue(r.Context(), sessionKey{}, session)))
		})
	}
}

func (cfg Config) validate() error {
	if !slices.Contains([]client.BehindPolicy{client.BehindFail, client.BehindStale, client.BehindReset}, cfg.OnBehind) {
		return fmt.Errorf("OnBehind is %q, want fail, stale or reset", cfg.OnBehind)
	}
	return (&http.Cookie{Name: cfg.CookieName, Domain: cfg.CookieDomain}).Valid()
}

// readCookie returns the decoded value of the cookie, or "" if it is missing, too long or wrongly encoded.
func (cfg Config) readCookie(r *http.Request) string {
	cookie, err := r.Cookie(cfg.CookieName)
	if err != nil || len(cookie.Value) > maxCookieBytes {
		return ""
	}
	seen, _ := url.QueryUnescape(cookie.Value)
	return seen
}

// setCookie stores a version vector in the cookie. If the vector is too long, the browser keeps the previous one.
func (cfg Config) setCookie(w http.ResponseWriter, r *http.Request, seen string) {
	value := url.QueryEscape(seen)
	if len(value) > maxCookieBytes {
		return
	}
	http.SetCookie(w, &http.Cookie{
		Name: cfg.CookieName, Value: value, Domain: cfg.CookieDomain, Path: "/", HttpOnly: true, SameSite: http.SameSiteLaxMode,
		Secure: cfg.Secure || r.TLS != nil || strings.HasPrefix(r.Header.Get("X-Forwarded-Proto"), "https"),
	})
	forbidSharedCaching(w.Header())
}

// forbidSharedCaching makes a response private, and keeps its directives for the browser's own cache.
func forbidSharedCaching(header http.Header) {
	directives := []string{"private"}
	for directive := range strings.SplitSeq(strings.Join(header.Values("Cache-Control"), ","), ",") {
		directive = strings.TrimSpace(directive)
		if d := strings.ToLower(directive); d != "" && d != "public" && d != "private" && !strings.HasPrefix(d, "s-maxage=") {
			directives = append(directives, directive)
		}
	}
	header.Set("Cache-Control", strings.Join(directives, ", "))
}
