package api_test

import "strings"

func batchCases() []contractCase {
	keyed := map[string]string{"Idempotency-Key": "{key}"}
	handle := func(verb, claimant string) string {
		return `{"op":"handle.` + verb + `","key":"{key}","claimant":"` + claimant + `"}`
	}
	return []contractCase{
		{"batch: every op, in order", []step{
			{Do: "POST /batch", Header: map[string]string{"Content-Type": "application/x-ndjson"}, Body: lines(
				`{"op":"counter.incr","key":"{key}","by":5}`,
				`{"op":"counter.decr","key":"{key}","id":"{key}-x"}`,
				``,
				`{"op":"profile.put","key":"{key}","value":{"a": "\u0000"}}`,
				`{"op":"tags.add","key":"{key}","tag":"go"}`,
				`{"op":"tags.add","key":"{key}","tag":"c"}`,
				`{"op":"tags.remove","key":"{key}","tag":"c"}`,
				`{"op":"prefs.patch","key":"{key}","value":{"a":1,"b":null}}`,
			), Status: 200, Raw: `{"status":200,"id":"{key}-x","value":4,"version_vector":"`},
			{Do: "GET /counter/{key}", Status: 200, Response: `{"value":4}`},
			{Do: "GET /profile/{key}", Status: 200, Raw: `{"a":"\u0000"}`},
			{Do: "GET /tags/{key}", Status: 200, Response: `{"tags":["go"]}`},
			{Do: "GET /prefs/{key}", Status: 200, Response: `{"value":{"a":1}}`},
		}},
		{"batch: a bad line harms no other", []step{
			{Do: "POST /batch", Body: lines(
				`{"op":"counter.incr","key":"{key}"}`,
				`{"op":"counter.incr","key":"{key}","by":0}`,
				`{"op":"counter.incr","key":"{key}","by":2305843009213693952}`,
				`{"op":"counter.incr","key":"..","by":1}`,
				`{"op":"counter.incr","by":1}`,
				`{"op":"handle.put","key":"{key}"}`,
				`{"op":"tags.add","key":"{key}","by":1}`,
				`{"op":"tags.add","key":"{key}","tag":"`+strings.Repeat("x", 64<<10)+`"}`,
				`{"op":"profile.put","key":"{key}"}`,
				`{"op":"counter.incr","key":"{key}","id":""}`,
				`[`,
				`{} {}`,
				`7`,
				`{"op":"counter.incr","key":"{key}"}`,
			), Status: 200, Raw: `{"status":200,"value":2,"version_vector":"`},
			{Do: "GET /counter/{key}", Status: 200, Response: `{"value":2}`},
			{Do: "GET /tags/{key}", Status: 200, Response: `{"tags":[]}`},
			{Do: "GET /profile/{key}", Status: 404, Problem: "absent"},
		}},
		{"batch: handles act as single requests", []step{
			{Do: "POST /batch", Header: keyed, Body: lines(handle("put", "a"), `{"op":"counter.incr","key":"{key}"}`), Status: 200, Raw: `{"status":200,"value":1,`},
			{Do: "POST /batch", Header: keyed, Body: handle("put", "a"), Status: 200, Raw: `{"status":201,"name":"{key}","claimant":"a","owner":"`},
			{Do: "POST /batch", Body: handle("put", "a"), Status: 200, Raw: `{"status":200,"name":"{key}","claimant":"a",`},
			{Do: "POST /batch", Body: handle("put", "b"), Status: 200, Raw: `{"status":409,`},
			{Do: "POST /batch", Body: lines(handle("delete", "a"), handle("delete", "a"), handle("put", "b")), Status: 200, Raw: `{"status":404,`},
			{Do: "GET /handle/{key}", Status: 200, Response: `{"claimant":"b"}`},
			{Do: "POST /claim", Body: "[{}]", Status: 422, Problem: "impossible"},
		}},
		{"batch: curl -d removes the line ends", []step{
			{Do: "POST /batch", Body: strings.Repeat(`{"op":"counter.incr","key":"{key}"}`, 3), Status: 200, Raw: "use --data-binary"},
		}},
		{"batch: repeated under one key, it happens once", []step{
			{Do: "POST /batch", Header: keyed, Body: lines(`{"op":"counter.incr","key":"{key}"}`, `{"op":"counter.incr","key":"{key}"}`), Status: 200},
			{Do: "POST /batch", Header: keyed, Body: lines(`{"op":"counter.incr","key":"{key}"}`, `{"op":"counter.incr","key":"{key}"}`), Status: 200, Raw: `"value":2,"replayed":true`},
			{Do: "POST /batch", Header: keyed, Body: `{"op":"counter.decr","key":"{key}"}`, Status: 200, Raw: `/problems/idempotency-key-reused`},
			{Do: "GET /counter/{key}", Status: 200, Response: `{"value":2}`},
		}},
		{"batch: without a key an id is only echoed", []step{
			{Do: "POST /batch", Body: lines(`{"op":"counter.incr","key":"{key}","id":"1"}`, `{"op":"counter.incr","key":"{key}","id":"1"}`), Status: 200, Raw: `{"status":200,"id":"1","value":2,"version_vector":"`},
			{Do: "POST /batch", Body: `{"op":"counter.incr","key":"{key}","id":"1"}`, Status: 200, Raw: `{"status":200,"id":"1","value":3,"version_vector":"`},
			{Do: "POST /batch", Body: `{"op":"counter.decr","key":"{key}","id":"1"}`, Status: 200, Raw: `{"status":200,"id":"1","value":2,"version_vector":"`},
			{Do: "GET /counter/{key}", Status: 200, Response: `{"value":2}`},
		}},
		{"batch: under a key, a line is known by its id wherever it is", []step{
			{Do: "POST /batch", Header: keyed, Body: lines(`{"op":"counter.incr","key":"{key}","id":"a"}`, `{"op":"counter.incr","key":"{key}","by":10,"id":"b"}`), Status: 200, Raw: `"id":"b","value":11`},
			{Do: "POST /batch", Header: keyed, Body: lines(`{"op":"counter.incr","key":"{key}","by":10,"id":"b"}`, `{"op":"counter.incr","key":"{key}","by":100,"id":"c"}`), Status: 200, Raw: `"id":"c","value":111`},
			{Do: "POST /batch", Header: keyed, Body: `{"op":"counter.incr","key":"{key}","by":10,"id":"b"}`, Status: 200, Raw: `"id":"b","value":11,"replayed":true`},
			{Do: "POST /batch", Header: keyed, Body: `{"op":"counter.decr","key":"{key}","id":"b"}`, Status: 200, Raw: `/problems/idempotency-key-reused`},
			{Do: "POST /counter/{key}/incr", Header: map[string]string{"Idempotency-Key": "{key}/b"}, Status: 422, Problem: "idempotency-key-reused"},
			{Do: "POST /batch", Header: map[string]string{"Idempotency-Key": "{key}-2"}, Body: `{"op":"counter.incr","key":"{key}","id":"a"}`, Status: 200, Raw: `"id":"a","value":112`},
			{Do: "GET /counter/{key}", Status: 200, Response: `{"value":112}`},
		}},
		{"batch: empty, or too large", []step{
			{Do: "POST /batch", Status: 400, Problem: "malformed"},
			{Do: "POST /batch", Body: "\n\n", Status: 400, Problem: "malformed"},
			{Do: "POST /batch", Body: `{"op":"counter.incr","key":"{key}"}` + strings.Repeat("\n", 8<<20), Status: 413, Problem: "too-large"},
			{Do: "POST /batch", Body: `{"op":"counter.incr","key":"{key}"}` + strings.Repeat("\n", 100_001), Status: 413, Problem: "too-large"},
			{Do: "GET /counter/{key}", Status: 200, Response: `{"value":0}`},
		}},
	}
}

func lines(text ...string) string { return strings.Join(text, "\n") + "\n" }
