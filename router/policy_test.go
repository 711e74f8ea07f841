package router

import (
	"testing"
	"time"

	"github.com/pangea-db/pangea/region/contract"
)

func TestChoose(t *testing.T) {
	up, down, held := candidateRegion{ready: true}, candidateRegion{}, candidateRegion{ready: true, avoidedForLag: true}
	drained := candidateRegion{ready: true, drained: true}
	far, near := candidateRegion{ready: true, effectiveRTT: 9}, candidateRegion{ready: true, effectiveRTT: 2}
	for name, c := range map[string]struct {
		regions []candidateRegion
		tried   []int
		want    int
	}{
		"nearest of all":               {[]candidateRegion{up, up, up}, nil, 0},
		"next when nearest is down":    {[]candidateRegion{down, up, up}, nil, 1},
		"next when nearest is held":    {[]candidateRegion{held, up, up}, nil, 1},
		"held rather than none":        {[]candidateRegion{held, down, down}, nil, 0},
		"nearest of the held":          {[]candidateRegion{down, held, held}, nil, 1},
		"far before held":              {[]candidateRegion{held, down, up}, nil, 2},
		"tried is passed over":         {[]candidateRegion{up, up, up}, []int{0}, 1},
		"tried twice":                  {[]candidateRegion{up, up, up}, []int{1, 0}, 2},
		"held after the tried":         {[]candidateRegion{up, held, down}, []int{0}, 1},
		"down and held is down":        {[]candidateRegion{{avoidedForLag: true}, down}, nil, -1},
		"none ready":                   {[]candidateRegion{down, down, down}, nil, -1},
		"none left":                    {[]candidateRegion{up, down, down}, []int{0}, -1},
		"nearest by cost":              {[]candidateRegion{far, near, up}, []int{2}, 1},
		"held, however near":           {[]candidateRegion{far, {ready: true, avoidedForLag: true, effectiveRTT: 1}}, nil, 0},
		"nearest by cost of the held":  {[]candidateRegion{held, {ready: true, avoidedForLag: true, effectiveRTT: -1}}, nil, 1},
		"not the drained":              {[]candidateRegion{drained, far, near}, nil, 2},
		"drained rather than held":     {[]candidateRegion{held, drained, down}, nil, 1},
		"drained rather than none":     {[]candidateRegion{drained, down, down}, nil, 0},
		"drained and held comes last":  {[]candidateRegion{{ready: true, drained: true, avoidedForLag: true}, drained, down}, nil, 1},
		"a world of no other region":   {[]candidateRegion{up}, nil, 0},
		"a world before its first day": {nil, nil, -1},
	} {
		if got := chooseRegion(c.regions, c.tried); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

func TestMayRepeat(t *testing.T) {
	const always, once, never = "always", "once", "never"
	for _, c := range []struct {
		o            attemptOutcome
		reads, other string
	}{
		{outcomeNotSent, always, always},
		{outcomeNotReady, always, always},
		{outcomeOlderBuild, always, always},
		{outcomeNotCaughtUp, once, once},
		{outcomeUnavailable, once, once},
		{outcomeEscrowUnavailable, once, once},
		{outcomeGatewayTimeout, once, never},
		{outcomeConnBroken, always, never},
		{outcomeFinal, never, never},
	} {
		for safe, want := range map[bool]string{true: c.reads, false: c.other} {
			got := never
			if mayRetry(c.o, safe, 0) {
				got = once
			}
			if mayRetry(c.o, safe, 1) {
				got = always
			}
			if got != want {
				t.Errorf("%s, safe %v: got %s, want %s", c.o, safe, got, want)
			}
		}
	}
	for method, want := range map[string]bool{"GET": true, "HEAD": true, "POST": false, "PUT": false, "DELETE": false, "PATCH": false} {
		if got := isReadOnly([]byte(method), &contract.Route{Kind: contract.Batch}); got != want {
			t.Errorf("isReadOnly(%s) = %v", method, got)
		}
	}
}

// Each character is a check and its want: lower case for not ready, upper case for ready.
// g is good, u no response, d denied; fall is 2, rise 3.
func TestHealth(t *testing.T) {
	for name, checks := range map[string]string{
		"first good check is believed":     "G",
		"first bad check is believed":      "u",
		"denied once":                      "GGd",
		"silence once is forgiven":         "GUG",
		"silence twice is not":             "GUu",
		"forgiveness starts anew":          "GUGUGUu",
		"back after three good ones":       "dggG",
		"the three are in a row":           "dggdgguggG",
		"silence after a return counts up": "dggGUu",
	} {
		var h health
		for i, c := range checks {
			v := map[rune]checkResult{'g': checkPassed, 'G': checkPassed, 'u': checkNoResponse, 'U': checkNoResponse, 'd': checkRefused}[c]
			h = h.afterCheck(v, "why", time.Unix(int64(i+1), 0))
			if want := c < 'a'; h.ready != want {
				t.Errorf("%s: ready %v after %s", name, h.ready, checks[:i+1])
			}
			if h.ready != (h.notReadyReason == "") {
				t.Errorf("%s: ready %v, reason %q", name, h.ready, h.notReadyReason)
			}
		}
	}
	h := health{}
	for i, v := range []checkResult{checkPassed, checkRefused, checkPassed, checkPassed, checkPassed} {
		h = h.afterCheck(v, "why", time.Unix(int64(i), 0))
	}
	if want := time.Unix(2, 0); !h.passingSince.Equal(want) {
		t.Errorf("rising since %v, want the first good check after the failure, at %v", h.passingSince, want)
	}
}
