package router

import (
	"fmt"
	"net/http"
	"testing"
)

func TestRepeat_NotCaughtUpWaitsLittleMore(t *testing.T) {
	for _, c := range []struct{ unreachable, prefer, want string }{
		{`null`, "return=minimal", "eu [return=minimal vector-wait=0.4]"},
		{`null`, "wait=3", "eu [wait=3]"},
		{`["lost","ap"]`, "return=minimal", "ap [return=minimal vector-wait=0.4]"},
		{`["lost"]`, "wait=3", "eu [wait=3]"},
		{`["lost"]`, "return=minimal", `{"type":"/problems/not-caught-up","unreachable":["lost"]}`},
	} {
		s := newStage(t)
		for name, a := range s.region {
			a.set(func(a *actor) {
				a.handler = func(w http.ResponseWriter, r *http.Request) {
					if name != "us" {
						fmt.Fprint(w, name, " ", r.Header["Prefer"])
						return
					}
					w.Header().Set("Content-Type", "application/problem+json")
					w.WriteHeader(http.StatusServiceUnavailable)
					fmt.Fprintf(w, `{"type":"/problems/not-caught-up","unreachable":%s}`, c.unreachable)
				}
			})
		}
		if got := s.do("GET", "/counter/a", "", "Prefer", c.prefer); got.body != c.want {
			t.Errorf("unreachable %s, Prefer: %s: got %s, want %s", c.unreachable, c.prefer, got.body, c.want)
		}
	}
}
