package api_test

import "strings"

func valueCases() []contractCase {
	merge := with("Content-Type", "application/merge-patch+json")
	return []contractCase{
		{"profile: absent, put, read, replaced", []step{
			{Do: "GET /profile/{key}", Status: 404, Problem: "absent"},
			{Do: "PUT /profile/{key}", Body: ` {"name": "Ada", "age": 36} `, Status: 200, Response: `{"key":"{key}","value":{"name":"Ada","age":36}}`},
			{Do: "GET /profile/{key}", Status: 200, Response: `{"key":"{key}","value":{"name":"Ada","age":36}}`},
			{Do: "PUT /profile/{key}", Body: `null`, Status: 200, Response: `{"key":"{key}","value":null}`},
			{Do: "GET /profile/{key}", Status: 200, Response: `{"key":"{key}","value":null}`},
		}},
		{"profile: the value is what was sent, compacted", []step{
			{
				Do:   "PUT /profile/{key}",
				Body: `{ "z": 1.0, "a": 1e2, "big": 123456789012345678901234567890, "e": "\u0000\u00e9é\/", "n": -0 }`, Status: 200,
				Raw: `{"z":1.0,"a":1e2,"big":123456789012345678901234567890,"e":"\u0000\u00e9é\/","n":-0}`,
			},
			{Do: "GET /profile/{key}", Status: 200, Raw: `{"z":1.0,"a":1e2,"big":123456789012345678901234567890,"e":"\u0000\u00e9é\/","n":-0}`},
		}},
		{"profile: a NUL in a value is legal", []step{
			{Do: "PUT /profile/{key}", Body: `"\u0000"`, Status: 200, Raw: `"value":"\u0000"`},
			{Do: "GET /profile/{key}", Status: 200, Raw: `"value":"\u0000"`},
		}},
		{"counter: absent is 0, up and down", []step{
			{Do: "GET /counter/{key}", Status: 200, Response: `{"key":"{key}","value":0}`},
			{Do: "POST /counter/{key}/incr", Status: 200, Response: `{"key":"{key}","value":1}`},
			{Do: "POST /counter/{key}/incr", Body: ` {"by": 41} `, Status: 200, Response: `{"value":42}`},
			{Do: "POST /counter/{key}/incr", Body: " \n", Status: 200, Response: `{"value":43}`},
			{Do: "POST /counter/{key}/incr", Body: "{}", Status: 200, Response: `{"value":44}`},
			{Do: "POST /counter/{key}/decr", Body: `{"by":50}`, Status: 200, Response: `{"value":-6}`},
			{Do: "POST /counter/{key}/decr", Status: 200, Response: `{"value":-7}`},
			{Do: "GET /counter/{key}", Status: 200, Response: `{"value":-7}`},
			{Do: "HEAD /counter/{key}", Status: 200},
		}},
		{"counter: beyond 2^53 and up to 2^60, no further", []step{
			{Do: "POST /counter/{key}/incr", Body: `{"by":1152921504606846976}`, Status: 200, Response: `{"value":1152921504606846976}`},
			{Do: "POST /counter/{key}/incr", Status: 422, Problem: "overflow"},
			{Do: "POST /counter/{key}/decr", Body: `{"by":9223372036854775807}`, Status: 422, Problem: "overflow"},
			{Do: "GET /counter/{key}", Status: 200, Response: `{"value":1152921504606846976}`},
		}},
		{"counter: beyond 2^53-1 also as a string", []step{
			{Do: "POST /counter/{key}/incr", Body: `{"by":9007199254740991}`, Status: 200, Raw: `"value":9007199254740991,"version_vector"`},
			{Do: "POST /counter/{key}/incr", Body: `{"by":2}`, Status: 200, Raw: `"value":9007199254740993,"exact":"9007199254740993",`},
			{Do: "GET /counter/{key}", Status: 200, Response: `{"value":9007199254740993,"exact":"9007199254740993"}`},
			{Do: "POST /batch", Body: `{"op":"counter.incr","key":"{key}"}`, Status: 200, Raw: `"value":9007199254740994,"exact":"9007199254740994",`},
			{Do: "POST /counter/{key}-/decr", Body: `{"by":9007199254740991}`, Status: 200, Raw: `"value":-9007199254740991,"version_vector"`},
			{Do: "POST /counter/{key}-/decr", Status: 200, Raw: `"value":-9007199254740992,"exact":"-9007199254740992",`},
			{Do: "POST /counter/{key}-/decr", Body: `{"by":10000000000000000}`, Status: 200, Response: `{"exact":"-19007199254740992"}`},
		}},
		{"tags: add, again, remove, remove what is absent", []step{
			{Do: "GET /tags/{key}", Status: 200, Response: `{"key":"{key}","tags":[]}`},
			{Do: "POST /tags/{key}/remove", Body: `{"tag":"go"}`, Status: 200, Response: `{"tags":[]}`},
			{Do: "POST /tags/{key}/add", Body: `{"tag":"go"}`, Status: 200, Response: `{"key":"{key}","tags":["go"]}`},
			{Do: "POST /tags/{key}/add", Body: `{"tag":"go"}`, Status: 200, Response: `{"tags":["go"]}`},
			{Do: "POST /tags/{key}/add", Body: `{"tag":"é\u00e8 \"/"}`, Status: 200, Response: `{"tags":["go","éè \"/"]}`},
			{Do: "POST /tags/{key}/add", Body: `{"tag":"Z"}`, Status: 200, Response: `{"tags":["Z","go","éè \"/"]}`},
			{Do: "POST /tags/{key}/remove", Body: `{"tag":"go"}`, Status: 200, Response: `{"tags":["Z","éè \"/"]}`},
			{Do: "GET /tags/{key}", Status: 200, Response: `{"key":"{key}","tags":["Z","éè \"/"]}`},
		}},
		{"prefs: fields are patched one by one", []step{
			{Do: "GET /prefs/{key}", Status: 404, Problem: "absent"},
			{Do: "PATCH /prefs/{key}", Body: `{"theme":"dark","size": 1.50}`, Status: 200, Raw: `{"size":1.50,"theme":"dark"}`},
			{Do: "PATCH /prefs/{key}", Body: `{"size":null,"lang":{"ui":["en",null]}}`, Status: 200, Raw: `{"lang":{"ui":["en",null]},"theme":"dark"}`},
			{Do: "PATCH /prefs/{key}", Body: `{}`, Status: 200, Raw: `{"lang":{"ui":["en",null]},"theme":"dark"}`},
			{Do: "PATCH /prefs/{key}", Body: `{"lang":null,"theme":null}`, Status: 200, Response: `{"key":"{key}","value":{}}`},
			{Do: "GET /prefs/{key}", Status: 200, Response: `{"key":"{key}","value":{}}`},
		}},
		{"prefs: the content type of a merge patch", []step{
			{Do: "PATCH /prefs/{key}", Header: merge, Body: `{"a":1,"b":[{}],"c":null,"d":"{}"}`, Status: 200, Response: `{"value":{"a":1,"b":[{}],"d":"{}"}}`},
			{Do: "PATCH /prefs/{key}", Header: merge, Body: `{"a":2,"b":{"c":1}}`, Status: 422, Problem: "impossible", Raw: `send the whole field \"b\" as application/json`},
			{Do: "PATCH /prefs/{key}", Header: with("Content-Type", "Application/Merge-Patch+JSON; charset=utf-8"), Body: `{"a":{}}`, Status: 422, Problem: "impossible"},
			{Do: "PATCH /prefs/{key}", Body: `{"b":{"c":1}}`, Status: 200, Response: `{"value":{"a":1,"b":{"c":1},"d":"{}"}}`},
		}},
		{"text: insert, delete, append, characters are code points", []step{
			{Do: "GET /text/{key}", Status: 200, Response: `{"key":"{key}","text":""}`},
			{Do: "POST /text/{key}/splice", Body: `{"insert":"wörld 👋"}`, Status: 200, Response: `{"key":"{key}","text":"wörld 👋"}`},
			{Do: "POST /text/{key}/splice", Body: `{"at":0,"insert":"hello "}`, Status: 200, Response: `{"text":"hello wörld 👋"}`},
			{Do: "POST /text/{key}/splice", Body: `{"at":12.0,"delete":1,"insert":"\n\u0001\ud83d\ude00"}`, Status: 200, Response: `{"text":"hello wörld \n\u0001😀"}`},
			{Do: "POST /text/{key}/splice", Body: `{"insert":"!"}`, Status: 200, Response: `{"text":"hello wörld \n\u0001😀!"}`},
			{Do: "POST /text/{key}/splice", Body: `{}`, Status: 200, Response: `{"text":"hello wörld \n\u0001😀!"}`},
			{Do: "GET /text/{key}", Status: 200, Response: `{"text":"hello wörld \n\u0001😀!"}`},
		}},
		{"text: what makes no sense", []step{
			{Do: "POST /text/{key}/splice", Body: `{"insert":"abc"}`, Status: 200},
			{Do: "POST /text/{key}/splice", Body: `{"at":4,"insert":"x"}`, Status: 422, Problem: "impossible", Raw: "no such position"},
			{Do: "POST /text/{key}/splice", Body: `{"at":1,"delete":3}`, Status: 422, Problem: "impossible"},
			{Do: "POST /text/{key}/splice", Body: `{"at":-1,"insert":"x"}`, Status: 422, Problem: "impossible", Raw: `\"at\"`},
			{Do: "POST /text/{key}/splice", Body: `{"at":"1","insert":"x"}`, Status: 422, Problem: "impossible"},
			{Do: "POST /text/{key}/splice", Body: `{"insert":"a\u0000"}`, Status: 422, Problem: "impossible", Raw: "U+0000"},
			{Do: "POST /text/{key}/splice", Body: `{"insert":7}`, Status: 422, Problem: "impossible"},
			{Do: "POST /text/{key}/splice", Body: `{"insert":"\ud800"}`, Status: 400, Problem: "malformed"},
			{Do: "POST /text/{key}/splice", Body: `{"insert":"x","seen":"now"}`, Status: 422, Problem: "impossible", Raw: "version_vector"},
			{Do: "POST /text/{key}/splice", Body: `{"insert":"x","sene":""}`, Status: 422, Problem: "impossible", Raw: "sene"},
			{Do: "POST /text/{key}/splice", Body: `{"insert":"x","seen":"us=999999999"}`, Header: with("Prefer", "wait=0"), Status: 503, Problem: "not-caught-up"},
			{Do: "GET /text/{key}", Status: 200, Response: `{"text":"abc"}`},
		}},
		{"text: lines of a batch", []step{
			{Do: "POST /batch", Body: `{"op":"text.splice","key":"{key}","insert":"b"}` + "\n" + `{"op":"text.splice","key":"{key}","at":0,"insert":"a"}` + "\n" + `{"op":"text.splice","key":"{key}","at":9}` + "\n" + `{"op":"text.splice","key":"{key}","value":1}`, Status: 200, Raw: `"type":"/problems/impossible"`},
			{Do: "GET /text/{key}", Status: 200, Response: `{"text":"ab"}`},
		}},
		{"classes do not share keys", []step{
			{Do: "PUT /profile/{key}", Body: `1`, Status: 200},
			{Do: "GET /prefs/{key}", Status: 404, Problem: "absent"},
			{Do: "GET /counter/{key}", Status: 200, Response: `{"value":0}`},
		}},
	}
}

func handleCases() []contractCase {
	return []contractCase{
		{"handle: claimed, again, by another, released", []step{
			{Do: "GET /handle/{key}", Status: 404, Problem: "absent"},
			{Do: "DELETE /handle/{key}?claimant=user:1", Status: 404, Problem: "absent"},
			{Do: "PUT /handle/{key}", Body: `{"claimant":"user:1"}`, Status: 201, Response: `{"name":"{key}","claimant":"user:1"}`},
			{Do: "PUT /handle/{key}", Body: `{"claimant":"user:1"}`, Status: 200, Response: `{"name":"{key}","claimant":"user:1"}`},
			{Do: "PUT /handle/{key}", Body: `{"claimant":"user:2"}`, Status: 409, Problem: "taken", Response: `{"claimant":"user:1"}`},
			{Do: "GET /handle/{key}", Status: 200, Response: `{"name":"{key}","claimant":"user:1"}`},
			{Do: "GET /handle/{key}?consistency=eventual", Status: 200, Response: `{"name":"{key}","claimant":"user:1"}`},
			{Do: "DELETE /handle/{key}?claimant=user:2", Status: 409, Problem: "taken", Response: `{"claimant":"user:1"}`},
			{Do: "DELETE /handle/{key}?claimant=user:1", Status: 200, Response: `{"name":"{key}","claimant":null}`},
			{Do: "GET /handle/{key}", Status: 404, Problem: "absent"},
			{Do: "PUT /handle/{key}", Body: `{"claimant":"user:2"}`, Status: 201, Response: `{"claimant":"user:2"}`},
		}},
		{"handle: bad input", []step{
			{Do: "DELETE /handle/{key}", Status: 400, Problem: "malformed"},
			{Do: "DELETE /handle/{key}?claimant=%zz", Status: 400, Problem: "malformed"},
			{Do: "DELETE /handle/{key}?claimant=", Status: 422, Problem: "impossible"},
			{Do: "GET /handle/{key}?consistency=maybe", Status: 400, Problem: "malformed"},
			{Do: "PUT /handle/{key}", Status: 400, Problem: "malformed"},
			{Do: "PUT /handle/{key}", Body: `{}`, Status: 422, Problem: "impossible"},
			{Do: "PUT /handle/{key}", Body: `{"claimant":""}`, Status: 422, Problem: "impossible"},
			{Do: "PUT /handle/{key}", Body: `{"claimant":7}`, Status: 422, Problem: "impossible"},
			{Do: "PUT /handle/{key}", Body: `{"claimant":"a\u0000"}`, Status: 422, Problem: "impossible"},
			{Do: "PUT /handle/{key}", Body: `{"claimant":"` + strings.Repeat("a", 257) + `"}`, Status: 422, Problem: "impossible"},
			{Do: "PUT /handle/{key}", Body: `{"claimant":"a","force":true}`, Status: 422, Problem: "impossible"},
			{Do: "GET /handle/{key}", Status: 404, Problem: "absent"},
		}},
	}
}
