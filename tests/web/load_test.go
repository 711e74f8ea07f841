//go:build web && linux

package web

import (
	"context"
	"crypto/rand"
	"fmt"
	mathrand "math/rand/v2"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/pangea-db/pangea/internal/poll"
)

const (
	readers = 12 // users who only load their page
	writers = 6  // users who only post, and who outnumber gunicorn's workers
	leavers = 4  // users who log out during the fault
)

// load is the users of one site, and what they have seen. Read its results only after all users have stopped.
type load struct {
	t       *testing.T
	site    site
	users   []*browser
	replays []*browser // the cookies that the leavers had before they logged out

	mu        sync.Mutex
	pages     []response     // all requests of readers and writers
	posts     map[string]int // the status of each post, by its text
	logIns    []period       // each from the first attempt to the first page
	logOuts   []period
	loggedOut map[string]bool // the readers and writers who had to log in again
}

// newLoad signs up the users of a site.
func newLoad(t *testing.T, s site) *load {
	l := &load{t: t, site: s, posts: map[string]int{}, loggedOut: map[string]bool{}}
	responses := make([]response, readers+writers+leavers)
	var signUps sync.WaitGroup
	for i := range responses {
		b := s.browser(fmt.Sprint(s.framework, i))
		l.users = append(l.users, b)
		signUps.Go(func() { responses[i] = b.signUp() })
	}
	signUps.Wait()
	for i, r := range responses {
		r.want(t, http.StatusCreated)
		l.users[i].home().want(t, http.StatusOK)
	}
	return l
}

// start runs the readers and writers, and a series of log-ins on new devices, until ctx ends.
func (l *load) start(ctx context.Context, running *sync.WaitGroup) {
	for i, b := range l.users[:readers+writers] {
		running.Go(func() {
			for poll.Sleep(ctx, mathrand.N(400*time.Millisecond)) {
				l.visit(b, i >= readers)
			}
		})
	}
	running.Go(func() {
		for i := 0; poll.Sleep(ctx, 300*time.Millisecond); i++ {
			l.logIn(l.site.browser(l.users[i%len(l.users)].name))
		}
	})
}

// visit requests one page, and logs in again if the site asks for that.
func (l *load) visit(b *browser, writes bool) {
	var r response
	if writes {
		text := rand.Text()
		r = b.post(text)
		l.record(func() { l.posts[text] = r.status })
	} else {
		r = b.home()
	}
	l.record(func() { l.pages = append(l.pages, r) })
	if !l.served(r) && r.needsLogIn() {
		l.record(func() { l.loggedOut[b.name] = true })
		l.logIn(b)
	}
}

func (l *load) logIn(b *browser) {
	took := l.repeat("log in", func() bool { return l.served(b.logIn()) && l.served(b.home()) })
	l.record(func() { l.logIns = append(l.logIns, took) })
}

// logOutLeavers logs out the next n leavers in turn, and replays the old cookies after each.
func (l *load) logOutLeavers(n int) {
	for _, b := range l.users[readers+writers+len(l.replays):][:n] {
		l.replays = append(l.replays, b.copyAt(l.site))
		l.logOuts = append(l.logOuts, l.repeat("log out", func() bool { return l.served(b.logOut()) }))
		l.replay("just after a log-out")
		time.Sleep(time.Second)
	}
}

// replay fails the test unless the site refuses the old cookies of all who have logged out.
func (l *load) replay(when string) {
	for _, b := range l.replays {
		l.repeat("replay cookies", func() bool {
			r := b.copyAt(l.site).home()
			if l.served(r) {
				l.t.Errorf("the old cookies of %s work %s", b.name, when)
			}
			return r.succeeded() || r.needsLogIn()
		})
	}
}

// served reports whether a request succeeded. It fails the test for a status that no fault explains.
func (l *load) served(r response) bool {
	if !r.succeeded() && !r.needsLogIn() && r.status != http.StatusServiceUnavailable && r.status != http.StatusGatewayTimeout {
		l.t.Errorf("%s responded %d %.200q", l.site.framework, r.status, r.body)
	}
	return r.succeeded()
}

// repeat makes up to five attempts, as a user would, and returns the time for all of them.
func (l *load) repeat(what string, attempt func() bool) period {
	start := time.Now()
	for n := 1; !attempt(); n++ {
		if n == 5 {
			l.t.Errorf("%s: %d attempts to %s have failed", l.site.framework, n, what)
			break
		}
		time.Sleep(100 * time.Millisecond)
	}
	return period{start, time.Now()}
}

func (l *load) record(change func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	change()
}

// checkPosts compares the status of each post with what is stored.
func (l *load) checkPosts(stored map[string]bool, mayLose bool) {
	for text, status := range l.posts {
		switch {
		case status == http.StatusGatewayTimeout, status == http.StatusCreated && mayLose:
		case stored[text] != (status == http.StatusCreated):
			l.t.Errorf("%s responded %d to a post, but stored is %t", l.site.framework, status, stored[text])
		}
	}
}
