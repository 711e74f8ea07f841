package api_test

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/api"
	"github.com/pangea-db/pangea/tests/kit/fakeregion"
)

type overloaded struct{ *fakeregion.Region }

func (overloaded) DoAll(_ context.Context, ws []region.Write) ([]region.Result, []error) {
	return make([]region.Result, len(ws)), slices.Repeat([]error{region.ErrOverloaded}, len(ws))
}

// If the writer refuses the first chunk, the later ones must not be written either.
func TestAPI_ABatchIsRefusedAsAWhole(t *testing.T) {
	m := fakeregion.New("us")
	base := listen(t, build(t, m, api.Config{}, func(p *api.Backends) { p.Writer = overloaded{m} }))
	resp, body := ask(t, base, "POST /batch", `{"op":"handle.put","key":"a","claimant":"b"}`+"\n"+strings.Repeat(`{"op":"counter.incr","key":"a"}`+"\n", 3000))
	if want(t, resp, body, 503, "busy"); resp.Header.Get("Retry-After") == "" {
		t.Error("the response has no Retry-After")
	}
}

// failingChunk fails all writes of a chunk that begins with the key "fails".
type failingChunk struct {
	*fakeregion.Region
	err error
}

func (f failingChunk) DoAll(ctx context.Context, ws []region.Write) ([]region.Result, []error) {
	if ws[0].Key != "fails" {
		return f.Region.DoAll(ctx, ws)
	}
	return make([]region.Result, len(ws)), slices.Repeat([]error{f.err}, len(ws))
}

func TestAPI_NoChunkOvertakesOneThatHasFailed(t *testing.T) {
	chunk := func(key string) string { return strings.Repeat(`{"op":"counter.incr","key":"`+key+`"}`+"\n", 1000) }
	for _, c := range []struct {
		err                  error
		written, unavailable int
	}{
		{region.ErrUnavailable, 1000, 3000},
		{region.ErrOverloaded, 1000, 3000},
		{region.ErrUnknownOutcome, 1000, 2000},
		{&region.RetryLaterError{Reason: "this record must wait"}, 3000, 1000},
		{&region.PinnedError{}, 3000, 0},
		{region.ErrOverflow, 3000, 0},
	} {
		m := fakeregion.New("us")
		base := listen(t, build(t, m, api.Config{}, func(p *api.Backends) { p.Writer = failingChunk{m, c.err} }))
		_, body := ask(t, base, "POST /batch", chunk("a")+chunk("fails")+chunk("a")+chunk("a"))
		written, unavailable := strings.Count(body, `"status":200`), strings.Count(body, `"status":503`)
		if value, _ := m.Counter(t.Context(), "a"); written != c.written || unavailable != c.unavailable || value != strconv.Itoa(written) {
			t.Errorf("%v: %d lines have 200, %d have 503, and the counter is %s", c, written, unavailable, value)
		}
	}
}
