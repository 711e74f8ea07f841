package router

import (
	"net/http"
	"strings"
	"testing"
	"time"

	data "github.com/pangea-db/pangea/region"
)

const (
	atomicPath = "/batch?atomic=true"
	claimLine  = `{"op":"handle.put","key":"order:17","claimant":"a"}` + "\n"
)

func hangUp(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) }

func respondsWithProblem(status int, name string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { sendProblem(w, status, name, "") }
}

func (s *stage) play(handler http.HandlerFunc, regions ...string) {
	for _, name := range regions {
		s.region[name].set(func(a *actor) { a.handler = handler })
	}
}

func TestAtomic_AnOlderRegionIsSentNone(t *testing.T) {
	s := newStage(t, rarelyChecked)
	s.region["us"].set(func(a *actor) { a.format = "3" })
	s.servedBy(s.send(newWrites()[0]), "us") // the connection has reported its format
	for query, want := range map[string]string{
		"atomic=true": "eu", "atomic=1": "eu", "atomic=T": "eu", "a=b&%61tomic=%54RUE": "eu",
		"atomic=false&atomic=true": "eu", "atomic=yes": "eu", "atomic": "eu", "atomic=true;": "eu", "Atomic=true": "eu", "a=atomic": "eu",
		"atomic=false": "us", "atomic=0": "us", "a=b": "us", "": "us",
	} {
		if got := s.do("POST", "/batch?"+query, plainLine); got.header.Get("X-Served-By") != want {
			t.Errorf("%s: %d from %q, want %s", query, got.status, got.header.Get("X-Served-By"), want)
		}
	}
	s.goBack("eu", "ap")
	got := s.do("POST", atomicPath, plainLine)
	if s.problem(got, 503, "unavailable"); !strings.Contains(got.body, "us runs an older build, which knows no atomic batches") {
		t.Error(got.body)
	}
}

func TestAtomic_OnlyABatchWithAClaimIsRepeated(t *testing.T) {
	s := newStage(t, rarelyChecked)
	s.play(hangUp, "us")
	handle := func(op, name string) string {
		return `{"op":"handle.` + op + `","key":"` + name + `","claimant":"a"}` + "\n"
	}
	packed := packedBatch(plainLine + claimLine)
	packed.path = atomicPath
	for _, w := range []write{
		{"POST", atomicPath, plainLine + claimLine, nil},
		{"POST", "/batch?atomic=%31", `{"op":"h\u0061ndle.put","key":"a","claimant":"a"}`, nil},
		{"POST", atomicPath, handle("delete", "a") + handle("put", "a") + claimLine, nil},
		packed,
	} {
		got := s.send(w)
		if s.servedBy(got, "eu"); got.header.Get("X-Repeated") != "true" {
			t.Errorf("%q: no X-Repeated", w)
		}
	}
	asked := s.region["eu"].served.Load()
	for _, w := range []write{
		{"POST", atomicPath, plainLine, nil},
		{"POST", atomicPath, `{"op":"profile.put","key":"a","value":{"op":"handle.put"}}`, nil},
		{"POST", atomicPath, handle("delete", "a"), nil},
		{"POST", atomicPath, handle("put", "a") + handle("delete", "a"), nil},
		{"POST", atomicPath, handle("delete", `zoe\u0308`) + handle("put", "zoë"), nil},
		{"POST", atomicPath, claimLine, []string{"X-Only-Region", "us"}},
		{"POST", "/batch?atomic=false", claimLine, nil},
	} {
		got := s.send(w)
		if s.problem(got, 504, "unknown-outcome"); got.header.Get("X-Repeated") != "" || s.region["eu"].served.Load() > asked {
			t.Fatalf("%q was repeated", w)
		}
	}
}

// The first attempt may stand, or may still arrive: no response to its repeat may say that nothing was written.
func TestAtomic_ARetryIsConclusiveOr504(t *testing.T) {
	s := newStage(t, rarelyChecked)
	s.play(hangUp, "us")
	for name, status := range map[string]int{
		"reserved": 503, "unavailable": 503, "not-caught-up": 503, "rights-away": 503,
		"gone": 412, "absent": 404, "outdated": 409, "erased": 409, "sold-out": 409, "pinned": 421, "impossible": 422,
	} {
		s.play(respondsWithProblem(status, name), "eu", "ap")
		s.problem(s.do("POST", atomicPath, claimLine), 504, "unknown-outcome")
	}
	s.play(respondsWithProblem(409, "taken"), "eu")
	got := s.do("POST", atomicPath, claimLine)
	if s.problem(got, 409, "taken"); got.header.Get("X-Repeated") != "true" {
		t.Error("no X-Repeated")
	}
	s.play(respondsWithProblem(503, "busy"), "us")
	got = s.do("POST", atomicPath, claimLine)
	if s.problem(got, 409, "taken"); got.header.Get("X-Repeated") != "" {
		t.Error("X-Repeated after an attempt that had no effect")
	}
}

func TestAtomic_IsRepeatedWhenItsRegionFallsSilent(t *testing.T) {
	s := newStage(t, func(c *Config) { c.CheckTimeoutMargin = 300 * time.Millisecond })
	us := s.region["us"]
	s.play(func(_ http.ResponseWriter, r *http.Request) {
		us.set(func(a *actor) { a.silent = true })
		<-r.Context().Done()
	}, "us")
	got := s.do("POST", atomicPath, claimLine)
	if s.servedBy(got, "eu"); got.header.Get("X-Repeated") != "true" {
		t.Error("no X-Repeated")
	}
}

func TestAtomic_AReservedHandleIsNotAskedForElsewhere(t *testing.T) {
	s := newStage(t, rarelyChecked)
	s.play(respondsWithProblem(503, "reserved"), "us")
	for _, w := range []write{{"POST", atomicPath, claimLine, nil}, {"GET", "/handle/a", "", nil}, {"PUT", "/handle/a", `{"claimant":"a"}`, nil}} {
		s.problem(s.send(w), 503, "reserved")
	}
	if n := s.region["eu"].served.Load(); n > 0 || s.current() != "us" {
		t.Errorf("eu was asked %d times, and clients go to %s", n, s.current())
	}
}

func TestAtomic_GoesWholeToTheHomeOfItsKeys(t *testing.T) {
	s := newStage(t, rarelyChecked)
	s.pin(data.Pins{"own:": "us", "gdpr:": "eu"}, "gdpr:a")
	const own, other = `{"op":"counter.incr","key":"own:a"}` + "\n", `{"id":"x","op":"counter.incr","key":"gdpr:a"}` + "\n"
	const handles = `{"op":"handle.put","key":"gdpr:a","claimant":"a"}` + "\n" + `{"op":"handle.put","key":"own:a","claimant":"a"}` + "\n"
	got := s.do("POST", atomicPath, handles+"\n"+other)
	if s.problem(got, 421, "pinned"); !strings.Contains(got.body, `"home":"eu","prefix":"gdpr:","line":3,"id":"x"`) {
		t.Error(got.body)
	}
	s.problem(s.do("POST", atomicPath, own+other), 422, "impossible")
	s.problem(s.do("POST", atomicPath, other+own), 422, "impossible")
	if n := s.region["us"].served.Load(); n > 0 {
		t.Errorf("us was asked %d times", n)
	}
	s.servedBy(s.do("POST", atomicPath, handles+own), "us")
	s.play(hangUp, "us")
	s.problem(s.do("POST", atomicPath, handles+own), 504, "unknown-outcome")
	s.servedBy(s.do("POST", atomicPath, handles), "eu")
}
