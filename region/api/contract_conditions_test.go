package api_test

import (
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/tests/kit/fakeregion"
)

type header = map[string]string

func ifMatch(value string) header     { return header{"If-Match": value} }
func ifNoneMatch(value string) header { return header{"If-None-Match": value} }

func conditionCases() []contractCase {
	cases := []contractCase{
		{"conditions: refusals write nothing", []step{
			{Do: "PUT /profile/{key}", Body: "1", Header: ifNoneMatch(`"abc"`), Status: 400, Problem: "malformed"},
			{Do: "PUT /profile/{key}", Body: "1", Header: ifMatch(""), Status: 400, Problem: "malformed"},
			{Do: "PUT /profile/{key}", Body: "1", Header: ifMatch(`*, "abc"`), Status: 400, Problem: "malformed"},
			{Do: "PUT /profile/{key}", Body: "1", Header: ifMatch(strings.Repeat(`"a",`, 101)), Status: 400, Problem: "malformed"},
			{Do: "PUT /profile/{key}", Body: "1", Header: header{"If-Match": "*", "If-None-Match": "*"}, Status: 400, Problem: "malformed"},
			{Do: "POST /counter/{key}/incr", Header: ifMatch(`"abc"`), Status: 400, Problem: "malformed"},
			{Do: "POST /stock/{key}/add", Header: ifNoneMatch("*"), Status: 400, Problem: "malformed"},
			{Do: "PUT /handle/{key}", Body: `{"claimant":"a"}`, Header: ifNoneMatch("*"), Status: 400, Problem: "malformed"},
			{Do: "POST /batch", Body: `{"op":"profile.put","key":"{key}","value":1,"if_match":7}`, Status: 200, Raw: "/malformed"},
			{Do: "POST /batch", Body: `{"op":"stock.add","key":"{key}","if_none_match":"*"}`, Status: 200, Raw: "/malformed"},
			{Do: "POST /batch", Body: `{"op":"stock.add","key":"{key}"}`, Header: ifNoneMatch("*"), Status: 200, Raw: "/malformed"},
			{Do: "GET /profile/{key}", Header: ifNoneMatch("*"), Status: 404, Problem: "absent"},
			{Do: "GET /stock/{key}", Status: 200, Response: `{"left":0}`},
		}},
		{"conditions: batches", []step{
			{Do: "POST /batch", Body: `{"op":"profile.put","key":"{key}","value":1,"if_none_match":"*"}`, Status: 200, Raw: `{"status":200,"etag":"`},
			{Do: "POST /batch", Body: `{"op":"profile.put","key":"{key}","value":2}`, Header: ifNoneMatch("*"), Status: 200, Raw: "/problems/exists"},
			{Do: "GET /profile/{key}", Status: 200, Headers: header{"ETag": `"{etag}"`}},
			{Do: "POST /batch?atomic=true", Body: lines(
				`{"op":"counter.incr","key":"{key}"}`, `{"op":"profile.put","key":"{key}","value":3,"if_match":"stale"}`,
			), Status: 412, Problem: "changed", Response: `{"line":2,"value":1,"etag":"{etag}"}`},
			{Do: "POST /batch?atomic=true", Header: ifNoneMatch("*"), Body: lines(
				`{"op":"counter.incr","key":"{key}"}`, `{"op":"profile.put","key":"{key}","value":4,"if_match":"{etag}"}`,
			), Status: 200, Raw: `{"status":200,"value":1,`},
			{Do: "POST /batch", Body: `{"op":"profile.delete","key":"{key}","if_match":"\"{stale}\""}`, Status: 200, Raw: `"value":4,"etag":"{etag}"`},
		}},
	}
	for class, method := range map[string]string{"profile": "PUT", "prefs": "PATCH"} {
		path, sameTag := " /"+class+"/{key}", header{"ETag": `"{etag}"`}
		cases = append(cases, contractCase{"conditions: compare and set of " + class, []step{
			{Do: method + path, Body: `{"a":1}`, Status: 200},
			{Do: "GET" + path, Status: 200, Headers: sameTag},
			{Do: "GET" + path, Header: ifNoneMatch(`"x", W/"{etag}"`), Status: 304, Headers: sameTag},
			{Do: "GET" + path, Header: ifNoneMatch(`"{etag}-br"`), Status: 304, Headers: sameTag},
			{Do: method + path, Body: `{"a":0}`, Header: ifMatch(`"{etag}-gzip"`), Status: 200},
			{Do: method + path, Body: `{"a":1}`, Header: ifMatch(`"{stale}-gzip"`), Status: 412, Problem: "changed"},
			{Do: "GET /" + class + "?prefix={key}", Status: 200, Raw: `"etag":"{etag}"`},
			{Do: "POST /read", Body: `{"class":"` + class + `","key":"{key}"}`, Status: 200, Raw: `"etag":"{etag}"`},
			{Do: method + path, Body: `{"a":2}`, Header: header{"If-Match": `"x", W/"{etag}"`, "Idempotency-Key": "{key}"}, Status: 200},
			{Do: method + path, Body: `{"a":2}`, Header: header{"If-Match": `"x", W/"{stale}"`, "Idempotency-Key": "{key}"}, Status: 200, Headers: sameTag},
			{Do: method + path, Body: `{"a":2}`, Header: header{"Idempotency-Key": "{key}"}, Status: 422, Problem: "idempotency-key-reused"},
			{Do: method + path, Body: `{"a":3}`, Header: ifMatch(`"{stale}"`), Status: 412, Problem: "changed", Response: `{"value":{"a":2},"etag":"{etag}"}`},
			{Do: "GET" + path, Header: ifNoneMatch(`"{stale}"`), Status: 200, Response: `{"value":{"a":2}}`},
			{Do: method + path, Body: `{"b":4}`, Header: header{"If-Match": "{etag}", "Prefer": "return=minimal"}, Status: 204},
			{Do: "POST" + path + "/expire", Body: `{"expires":"1h"}`, Header: ifMatch(`"{etag}"`), Status: 200, Headers: sameTag},
			{Do: "DELETE" + path, Header: ifMatch(`"{stale}"`), Status: 412, Problem: "changed"},
			{Do: "DELETE" + path, Header: ifMatch(`"{etag}"`), Status: 200, Headers: header{"ETag": ""}},
			{Do: method + path, Body: `{"a":5}`, Header: ifMatch(`"{etag}"`), Status: 412, Problem: "gone"},
		}})
	}
	return cases
}

// lifecycleCases creates a record of each class only once, and changes its expiry.
func lifecycleCases() (cases []contractCase) {
	const end = "2999-01-01T00:00:00Z"
	for _, c := range []struct{ class, write, body string }{
		{"profile", "PUT /profile/{key}", "1"},
		{"prefs", "PATCH /prefs/{key}", `{"a":1}`},
		{"counter", "POST /counter/{key}/incr", ""},
		{"tags", "POST /tags/{key}/add", `{"tag":"a"}`},
		{"text", "POST /text/{key}/splice", `{"insert":"a"}`},
	} {
		read, expire := "GET /"+c.class+"/{key}", "POST /"+c.class+"/{key}/expire"
		line := `{"op":"` + c.class + `.expire","key":"{key}","expires":"never"}`
		cases = append(cases, contractCase{"lifecycle of " + c.class, []step{
			{Do: expire, Header: header{"X-Expires": "30m"}, Status: 404, Problem: "absent"},
			{Do: expire, Header: header{"X-Expires": "30m", "If-Match": "*"}, Status: 412, Problem: "gone"},
			{Do: "POST /batch", Body: line, Status: 200, Raw: `{"status":404,`},
			{Do: "POST /batch?atomic=true", Body: line, Status: 404, Problem: "absent"},
			{Do: c.write, Body: c.body, Header: ifNoneMatch("*"), Status: 200},
			{Do: c.write, Body: c.body, Header: ifNoneMatch("*"), Status: 412, Problem: "exists"},
			{Do: expire, Status: 400, Problem: "malformed"},
			{Do: expire, Header: header{"X-Expires": end}, Status: 200, Response: `{"key":"{key}","expires":"` + end + `"}`},
			{Do: read, Status: 200, Headers: header{"X-Expires": end}},
			{Do: "POST /batch", Body: line, Status: 200, Raw: `{"status":200,`},
			{Do: read, Status: 200, Headers: header{"X-Expires": ""}},
			{Do: expire, Body: `{"expires":"2001-01-01T00:00:00Z"}`, Status: 200},
			{Do: expire, Header: header{"X-Expires": "30m"}, Status: 404, Problem: "absent"},
			{Do: c.write, Body: c.body, Header: ifNoneMatch("*"), Status: 200},
		}})
	}
	return cases
}

func TestBatch_FailedConditionsHaveBoundedValues(t *testing.T) {
	base := serve(t, fakeregion.New("us"))
	ask(t, base, "PUT /profile/a", `"`+strings.Repeat("x", 60_000)+`"`)
	_, body, err := try(t.Context(), base, "POST /batch", strings.Repeat(lines(`{"op":"profile.delete","key":"a","if_match":"x"}`), 100))
	if tags := strings.Count(body, `"etag"`); err != nil || tags != 100 || len(body) > 2<<20 {
		t.Errorf("got %d tags in %d bytes, %v, want 100 in about 1 MiB", tags, len(body), err)
	}
}

func TestExpiry_Durations(t *testing.T) {
	base := serve(t, fakeregion.New("us"))
	const day = 24 * time.Hour
	for text, d := range map[string]time.Duration{
		"90s": 90 * time.Second, "90000ms": 90 * time.Second, "1h30m0s": 90 * time.Minute, "12H": day / 2, "0.5d": day / 2, "1d12h": 36 * time.Hour, "36500d": 36500 * day,
	} {
		before := time.Now().Truncate(time.Millisecond)
		resp, _ := ask(t, base, "PUT /profile/a", "1", "X-Expires", text)
		if at, err := time.Parse(time.RFC3339, resp.Header.Get("X-Expires")); err != nil || at.Before(before.Add(d)) || at.After(time.Now().Add(d)) {
			t.Errorf("%s: expires at %v, %v, want %v after %v", text, at, err, d, before)
		}
	}
	for _, text := range []string{"3600", "0", "0s", "-5m", "1M", "d", "1d5", "36501d", "300000d", "NaNd", "1h,2h"} {
		if resp, body := ask(t, base, "PUT /profile/a", "1", "X-Expires", text); resp.StatusCode != 400 || !strings.Contains(body, "30m") || !strings.Contains(body, "T00:00:00Z") {
			t.Errorf("%s: got %s, want 400 with both forms", text, body)
		}
	}
}
