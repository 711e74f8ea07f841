package client_test

import (
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// A preview writes nothing, and has the counts that the erasure then has.
func TestErasure_CountsWhatItMatches(t *testing.T) {
	t.Parallel()
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}})
	var lines strings.Builder
	for i := range 300 { // more than a page
		fmt.Fprintf(&lines, `{"op":"counter.incr","key":"person/4/%d"}`+"\n", i)
	}
	w.OK(t, "us", "POST", "/batch?atomic=true", lines.String()+`{"op":"prefs.patch","key":"cart:4","value":{"a":1,"b":2}}
		{"op":"text.splice","key":"cart:4","insert":"a"}
		{"op":"counter.incr","key":"person/42/a"}
		{"op":"handle.put","key":"bob","claimant":"person/5"}
		{"op":"stock.add","key":"person/4/a"}
		{"op":"handle.put","key":"ada","claimant":"person/4"}
		{"op":"handle.put","key":"person/4/both","claimant":"person/4"}
		{"op":"handle.put","key":"person/4/former","claimant":"x"}`)
	w.OK(t, "us", "DELETE", "/counter/person%2F4%2F0", "")
	w.OK(t, "us", "DELETE", "/handle/person%2F4%2Fformer?claimant=x", "")
	c := clientOf(t, client.Config{}, w.URL("us", ""))
	subjects := map[client.Matched]client.Subject{
		{Records: 301, Handles: 2}: {Prefixes: []string{"person/4/"}, Keys: []string{"cart:4", "person/4/1"}},
		{Handles: 1, Unmatched: 2}: {Prefixes: []string{"person/5/", "Person/42/"}, Keys: []string{"person/42"}},
		{}:                         {Keys: []string{"person/42"}},
	}
	for want, subject := range subjects {
		if got, err := c.PreviewErasure(t.Context(), subject); err != nil || got != want {
			t.Errorf("the preview of %v is %+v, %v, want %+v", subject, got, err, want)
		}
	}
	if n := w.QueryInt(t, "us", "select count(*) from erasure"); n != 0 {
		t.Errorf("previews have ordered %d erasures", n)
	}
	for want, subject := range subjects {
		id, err := c.Erase(t.Context(), subject)
		if err != nil {
			t.Fatal(err)
		}
		if e, err := c.Erasure(t.Context(), id); err != nil || e.Matched == nil || *e.Matched != want || (e.Warning != "") != (want.Records == 0) {
			t.Errorf("got %+v with %+v, %v, want %+v", e, e.Matched, err, want)
		}
	}
}

// Build 528b526a erases at POST /erasures whatever the query, and takes preview for an id.
func TestPreviewErasure_OrdersNothingOfAnOlderBuild(t *testing.T) {
	older := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/erasures" {
			t.Error("the preview is an order")
		}
		problem(w, 405, "wrong-method")
	}))
	defer older.Close()
	if _, err := clientOf(t, client.Config{}, older.URL).PreviewErasure(t.Context(), subjectOf("4")); !errors.Is(err, client.ErrOlderBuild) {
		t.Errorf("got %v, want ErrOlderBuild", err)
	}
}
