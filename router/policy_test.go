package router

import (
	"testing"
	"time"
)

func TestChoose(t *testing.T) {
	up, down, held := candidate{ready: true}, candidate{}, candidate{ready: true, heldDown: true}
	drained := candidate{ready: true, drained: true}
	far, near := candidate{ready: true, cost: 9}, candidate{ready: true, cost: 2}
	for name, c := range map[string]struct {
		regions []candidate
		tried   []int
		want    int
	}{
		"nearest of all":               {[]candidate{up, up, up}, nil, 0},
		"next when nearest is down":    {[]candidate{down, up, up}, nil, 1},
		"next when nearest is held":    {[]candidate{held, up, up}, nil, 1},
		"held rather than none":        {[]candidate{held, down, down}, nil, 0},
		"nearest of the held":          {[]candidate{down, held, held}, nil, 1},
		"far before held":              {[]candidate{held, down, up}, nil, 2},
		"tried is passed over":         {[]candidate{up, up, up}, []int{0}, 1},
		"tried twice":                  {[]candidate{up, up, up}, []int{1, 0}, 2},
		"held after the tried":         {[]candidate{up, held, down}, []int{0}, 1},
		"down and held is down":        {[]candidate{{heldDown: true}, down}, nil, -1},
		"none ready":                   {[]candidate{down, down, down}, nil, -1},
		"none left":                    {[]candidate{up, down, down}, []int{0}, -1},
		"nearest by cost":              {[]candidate{far, near, up}, []int{2}, 1},
		"held, however near":           {[]candidate{far, {ready: true, heldDown: true, cost: 1}}, nil, 0},
		"nearest by cost of the held":  {[]candidate{held, {ready: true, heldDown: true, cost: -1}}, nil, 1},
		"not the drained":              {[]candidate{drained, far, near}, nil, 2},
		"drained rather than held":     {[]candidate{held, drained, down}, nil, 1},
		"drained rather than none":     {[]candidate{drained, down, down}, nil, 0},
		"drained and held comes last":  {[]candidate{{ready: true, drained: true, heldDown: true}, drained, down}, nil, 1},
		"a world of no other region":   {[]candidate{up}, nil, 0},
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
		o            outcome
		reads, other string
	}{
		{outcomeNotSent, always, always},
		{outcomeNotReady, always, always},
		{outcomeOlderBuild, always, always},
		{outcomeNotCaughtUp, once, once},
		{outcomeUnavailable, once, once},
		{outcomeEscrowUnavailable, once, once},
		{outcomeGatewayTimeout, once, never},
		{outcomeBroken, always, never},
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
		if got := isReadOnly([]byte(method), "/batch"); got != want {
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
			if h.ready != (h.reason == "") {
				t.Errorf("%s: ready %v, reason %q", name, h.ready, h.reason)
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
