package history_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/pangea-db/pangea/gen/client"
	"github.com/pangea-db/pangea/gen/history"
)

// A region that serves reads, and refuses writes for now, is marked when it takes them.
func TestLeaveMark_WaitsForWrites(t *testing.T) {
	refused := 0
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Method == http.MethodGet:
			w.WriteHeader(http.StatusNotFound)
			fmt.Fprint(w, `{"status":404,"type":"/problems/absent"}`)
		case refused < 2:
			refused++
			w.WriteHeader(http.StatusServiceUnavailable)
			fmt.Fprint(w, `{"status":503,"type":"/problems/unavailable"}`)
		default:
			fmt.Fprint(w, `{"value":1}`)
		}
	}))
	defer server.Close()
	c, err := client.New(server.URL, time.Second)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	if err := history.WriteRunMarker(client.Group{c}, "r1-", "run"); err != nil || refused != 2 {
		t.Errorf("got %v after %d refusals", err, refused)
	}
}
