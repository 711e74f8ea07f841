//go:build guide

package guide

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// caller sends requests from a host, with a token or without.
type caller struct {
	*http.Client
	token string
}

func (w *world) caller(t *testing.T, from *host, token, certificate string) caller {
	transport := &http.Transport{DialContext: w.dialer(from), TLSClientConfig: w.tls(t, certificate)}
	t.Cleanup(transport.CloseIdleConnections)
	return caller{&http.Client{Transport: transport, Timeout: 2 * time.Minute}, token}
}

// as is a caller on the workstation.
func (w *world) as(t *testing.T, role string) caller {
	return w.caller(t, w.desk, w.token(t, role), "")
}

func (c caller) send(method, url, body string) (*http.Response, error) {
	r, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		return nil, err
	}
	if c.token != "" {
		r.Header.Set("Authorization", "Bearer "+c.token)
	}
	return c.Do(r)
}

// ask returns the status and the body of the response, or 0 and why there is none.
func (c caller) ask(method, url, body string) (int, string) {
	response, err := c.send(method, url, body)
	if err != nil {
		return 0, err.Error()
	}
	defer response.Body.Close()
	reply, err := io.ReadAll(response.Body)
	if err != nil {
		return 0, err.Error()
	}
	return response.StatusCode, string(reply)
}

// gets fails unless the response has a status, and returns its body.
func (c caller) gets(t *testing.T, want int, method, url, body string) string {
	t.Helper()
	status, reply := c.ask(method, url, body)
	if status != want {
		t.Fatalf("%s %s: got %d, want %d: %s", method, url, status, want, reply)
	}
	return reply
}

func nginx(region string) string  { return "https://" + region + domain }
func router(region string) string { return nginx(region) + ":8081" }
func itself(region string) string { return nginx(region) + ":8101" }

// records are values in JSON, by class/key.
type records map[string]string

const home, pinned = "eu", "/gdpr:"

func (r records) add(key string, by int) {
	n, _ := strconv.Atoi(r[key])
	r[key] = strconv.Itoa(n + by)
}

// differences lists the keys in which records are not as wanted.
func (r records) differences(want records) (all []string) {
	both := maps.Clone(r)
	maps.Copy(both, want)
	for _, key := range slices.Sorted(maps.Keys(both)) {
		if r[key] != want[key] {
			all = append(all, fmt.Sprintf("%s is %s, want %s", key, cmp.Or(r[key], "absent"), cmp.Or(want[key], "absent")))
		}
	}
	return all
}

// work has an application write through nginx: in each of some regions a record of each class, and a pinned one if that is the home.
// Their keys begin with a word that is new.
func (w *world) work(t *testing.T, word string, in ...string) {
	t.Helper()
	c := w.as(t, "writer")
	for _, r := range in {
		key, value := word+"-"+r, strconv.Quote(word)
		put := func(status int, method, record, verb, body, stored string) {
			t.Helper()
			c.gets(t, status, method, nginx(r)+"/"+record+verb, body)
			w.want[record] = stored
		}
		put(200, "PUT", "profile/"+key, "", value, value)
		put(200, "POST", "tags/"+key, "/add", `{"tag":`+value+`}`, "["+value+"]")
		put(200, "PATCH", "prefs/"+key, "", `{"a":`+value+`}`, `{"a":`+value+`}`)
		put(200, "POST", "text/"+key, "/splice", `{"insert":`+value+`}`, value)
		put(201, "PUT", "handle/"+key, "", `{"claimant":`+value+`}`, value)
		c.gets(t, 200, "POST", nginx(r)+"/counter/all/incr", "")
		w.want.add("counter/all", 1)
		if r == home {
			put(200, "PUT", "profile"+pinned+word, "", value, value)
		}
	}
}

// stored lists all that a region has.
func (c caller) stored(t *testing.T, region string) records {
	t.Helper()
	found := records{}
	for _, class := range []string{"profile", "counter", "tags", "prefs", "text", "handle"} {
		var page struct {
			Items []struct {
				Key, Name                   string
				Value, Tags, Text, Claimant json.RawMessage
			}
			Next string
		}
		must(t, json.Unmarshal([]byte(c.gets(t, 200, "GET", itself(region)+"/"+class+"?limit=1000", "")), &page))
		if page.Next != "" {
			t.Fatalf("%s has more than a page of %s", region, class)
		}
		for _, i := range page.Items {
			found[class+"/"+cmp.Or(i.Key, i.Name)] = string(slices.Concat(i.Value, i.Tags, i.Text, i.Claimant))
		}
	}
	return found
}

// check fails unless each region has exactly what it should, and all agree by their digests.
func (w *world) check(t *testing.T) {
	t.Helper()
	w.atDesk(t, "pangea verify")
	for _, r := range regions() {
		want := maps.Clone(w.want)
		maps.DeleteFunc(want, func(key, _ string) bool { return r != home && strings.Contains(key, pinned) })
		if wrong := w.as(t, "reader").stored(t, r).differences(want); len(wrong) > 0 {
			t.Fatalf("in %s:\n%s", r, strings.Join(wrong, "\n"))
		}
	}
}

// serves checks the records, writes new ones in every region, and checks again.
func (w *world) serves(t *testing.T, word string) {
	t.Helper()
	w.check(t)
	w.awaitHomecoming(t)
	w.work(t, word, regions()...)
	w.check(t)
}

// awaitHomecoming waits until each router sends its clients to its own region.
func (w *world) awaitHomecoming(t *testing.T) {
	t.Helper()
	c := w.as(t, "reader")
	for _, r := range regions() {
		regiontest.Eventually(t, time.Minute, func() string {
			if _, status := c.ask("GET", router(r)+"/router/status", ""); !strings.Contains(status, `"current":"`+r+`"`) {
				return "the router of " + r + " says " + status
			}
			return ""
		})
	}
}
