package api_test

import (
	"context"
	"slices"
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
