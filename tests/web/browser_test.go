//go:build web && linux

package web

import (
	"io"
	"maps"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"
)

// browser is one user's device. It is not safe for concurrent use.
type browser struct {
	site           site
	name, password string
	cookies        map[string]string
}

// response has the status 0 if the site did not respond.
type response struct {
	period
	status int
	body   string
}

func (r response) succeeded() bool { return r.status/100 == 2 }

// needsLogIn reports whether the site redirected to its log-in.
func (r response) needsLogIn() bool { return r.status == http.StatusFound }

// want ends the test unless the response has the status, and contains all parts.
func (r response) want(t *testing.T, status int, parts ...string) {
	t.Helper()
	if r.status != status {
		t.Fatalf("got %d %s, want %d", r.status, r.body, status)
	}
	for _, part := range parts {
		if !strings.Contains(strings.ReplaceAll(r.body, " ", ""), part) {
			t.Fatalf("got %s, want %s in it", r.body, part)
		}
	}
}

// browser returns a device that has only the CSRF token that a form would have given it.
func (s site) browser(name string) *browser {
	return &browser{site: s, name: name, password: "correct horse", cookies: map[string]string{"csrftoken": strings.Repeat("a", 32)}}
}

// copyAt returns a device with a copy of the cookies, which visits the given site.
func (b *browser) copyAt(s site) *browser {
	return &browser{site: s, name: b.name, password: b.password, cookies: maps.Clone(b.cookies)}
}

func (b *browser) credentials() url.Values {
	return url.Values{"name": {b.name}, "password": {b.password}}
}

func (b *browser) signUp() response { return b.send("POST", "/signup", b.credentials()) }
func (b *browser) logIn() response  { return b.send("POST", "/login", b.credentials()) }
func (b *browser) logOut() response { return b.send("POST", "/logout", nil) }
func (b *browser) home() response   { return b.send("GET", "/", nil) }

func (b *browser) post(text string) response {
	return b.send("POST", "/posts", url.Values{"text": {text}})
}

// send makes one request on a new connection, so that net/http never repeats it.
func (b *browser) send(method, path string, form url.Values) response {
	start := time.Now()
	status, body, err := b.exchange(method, path, form)
	if err != nil {
		status, body = 0, err.Error()
	}
	return response{period: period{start, time.Now()}, status: status, body: body}
}

func (b *browser) exchange(method, path string, form url.Values) (status int, body string, err error) {
	req, err := http.NewRequest(method, b.site.url+path, strings.NewReader(form.Encode()))
	if err != nil {
		return 0, "", err
	}
	req.Close = true
	req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	req.Header.Set("X-CSRFToken", b.cookies["csrftoken"])
	for name, value := range b.cookies {
		req.AddCookie(&http.Cookie{Name: name, Value: value})
	}
	client := http.Client{Timeout: waitLimit, CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	resp, err := client.Do(req)
	if err != nil {
		return 0, "", err
	}
	defer resp.Body.Close()
	for _, cookie := range resp.Cookies() {
		b.cookies[cookie.Name] = cookie.Value
		if cookie.Value == "" || cookie.MaxAge < 0 {
			delete(b.cookies, cookie.Name)
		}
	}
	text, err := io.ReadAll(resp.Body)
	return resp.StatusCode, string(text), err
}
