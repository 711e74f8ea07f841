package api_test

import (
	"cmp"
	"encoding/json"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/regiontest"
)

// The file has requests that were sent to release 0.4.0, the rows that it stored in its table idempotency, and its
// responses when the requests were repeated.
func TestIdempotency_ReplaysKeysOfAnEarlierRelease(t *testing.T) {
	t.Parallel()
	var stored struct {
		Rows     []json.RawMessage
		Requests []struct {
			Method, Path, Body, Replay string
			Header                     []string
		}
	}
	file, err := os.ReadFile("testdata/idempotency-0.4.0.json")
	if err = cmp.Or(err, json.Unmarshal(file, &stored)); err != nil || len(stored.Requests) == 0 {
		t.Fatalf("got %d requests, %v", len(stored.Requests), err)
	}
	w := regiontest.New(t, regiontest.Options{Regions: []string{"us"}})
	for range stored.Rows { // The rows refer to entries of the log.
		w.OK(t, "us", "POST", "/counter/filler/incr", "")
	}
	rows, _ := json.Marshal(stored.Rows)
	w.Exec(t, "us", w.DatabaseName("us"), "insert into idempotency select key, hash, outcome, value, vector, position, seq from json_populate_recordset(null::idempotency, $$"+string(rows)+"$$)")
	variable := regexp.MustCompile(`"version_vector":"[^"]*"`)
	for _, r := range stored.Requests {
		resp, body, err := try(t.Context(), w.URL("us", ""), r.Method+" "+r.Path, r.Body, r.Header...)
		if err != nil {
			t.Fatal(err)
		}
		replayed := resp.Header.Get("Idempotency-Replayed") == "true" || strings.Contains(body, `"replayed":true`)
		if !replayed || variable.ReplaceAllString(body, "") != variable.ReplaceAllString(r.Replay, "") {
			t.Errorf("%s %s: got %d %s, want the replay %s", r.Method, r.Path, resp.StatusCode, body, r.Replay)
		}
	}
}
