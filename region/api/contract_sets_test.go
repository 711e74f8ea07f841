package api_test

import "strings"

func setCases() []contractCase {
	add := func(tag string) string { return `{"op":"tags.add","key":"{key}","tag":"` + tag + `"}` }
	read := func(members string) string { return `{"class":"tags","key":"{key}",` + members + `}` }
	refusals := []step{
		{Do: "GET /tags?tags=-1", Status: 400, Problem: "malformed"},
		{Do: "GET /prefs?tags=1", Status: 400, Problem: "malformed"},
		{Do: "POST /read", Body: read(`"has":"a"`), Status: 200, Raw: `{"status":422,`},
		{Do: "POST /read", Body: `{"class":"prefs","key":"{key}","limit":1}`, Status: 200, Raw: `{"status":422,`},
	}
	for _, query := range []string{"limit=-1", "limit=1001", "limit=x", "limt=1", "order=up", "after=%00", "has=", "has=%zz", "has=a&after=a", strings.Repeat("has=a&", 101)} {
		refusals = append(refusals, step{Do: "GET /tags/{key}?" + query, Status: 400, Problem: "malformed"})
	}
	return []contractCase{
		{"sets: invalid queries", refusals},
		{"sets: pages, size and membership", []step{
			{Do: "POST /batch", Body: lines(add("b"), add("c"), add("a")), Status: 200},
			{Do: "GET /tags/{key}", Status: 200, Response: `{"tags":["a","b","c"],"size":null}`},
			{Do: "GET /tags/{key}?limit=2", Status: 200, Response: `{"tags":["a","b"],"size":3,"next":"b"}`},
			{Do: "GET /tags/{key}?after=b", Status: 200, Response: `{"tags":["c"],"size":3,"next":null}`},
			{Do: "GET /tags/{key}?order=desc&after=c", Status: 200, Response: `{"tags":["b","a"],"size":3}`},
			{Do: "GET /tags/{key}?limit=0", Status: 200, Response: `{"tags":[],"size":3,"next":null}`},
			{Do: "GET /tags/{key}?has=x&" + strings.Repeat("has=c&", 98) + "has=a&limit=100", Status: 200, Response: `{"tags":["a","c"],"size":3}`},
			{Do: "GET /tags?prefix={key}&tags=1", Status: 200, Raw: `"tags":["a"],"size":3,"next":"a"}`},
			{Do: "POST /read", Body: lines("{}", read(`"limit":1,"order":"desc"`)), Status: 200, Raw: `"tags":["c"],"size":3,"next":"c",`},
			{Do: "POST /read", Body: read(`"has":["b","x"]`), Status: 200, Raw: `"tags":["b"],"size":3,`},
			{Do: "POST /read", Body: read(`"has":[]`), Status: 200, Raw: `"tags":[],"size":3,`},
			{Do: "POST /tags/{key}/expire", Body: `{"expires":"2001-01-01T00:00:00Z"}`, Status: 200},
			{Do: "GET /tags/{key}?limit=1", Status: 200, Response: `{"tags":[],"size":0,"next":null}`},
			{Do: "POST /read", Body: read(`"limit":1`), Status: 200, Raw: `"tags":[],"size":0,"version`},
		}},
		{"sets: a write reports whether it changed the set", []step{
			{Do: "POST /tags/{key}/add", Body: `{"tag":"a"}`, Header: header{"Idempotency-Key": "{key}"}, Status: 200, Response: `{"changed":true}`},
			{Do: "POST /tags/{key}/add", Body: `{"tag":"a"}`, Header: header{"Idempotency-Key": "{key}"}, Status: 200, Response: `{"changed":true}`},
			{Do: "POST /tags/{key}/add", Body: `{"tag":"a"}`, Status: 200, Response: `{"changed":false}`},
			{Do: "POST /batch", Body: add("a"), Status: 200, Raw: `"changed":false`},
			{Do: "POST /batch?atomic=true", Body: add("b"), Status: 200, Raw: `"changed":true`},
			{Do: "POST /tags/{key}/remove", Body: `{"tag":"a"}`, Header: header{"Prefer": "return=minimal"}, Status: 204, Headers: header{"X-Changed": "true"}},
			{Do: "POST /tags/{key}/remove", Body: `{"tag":"a"}`, Header: header{"Prefer": "return=minimal"}, Status: 204, Headers: header{"X-Changed": "false"}},
		}},
	}
}
