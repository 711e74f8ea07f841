package api_test

import (
	"fmt"
	"strings"
)

// puts writes a profile under the case's key with each of the suffixes.
func puts(value string, suffixes ...string) step {
	var lines strings.Builder
	for _, suffix := range suffixes {
		fmt.Fprintf(&lines, `{"op":"profile.put","key":"{key}%s","value":%s}`+"\n", suffix, value)
	}
	return step{Do: "POST /batch", Body: lines.String(), Status: 200}
}

// lists expects a page of the profiles that puts has written with the value 1. next is a suffix too, or "".
func lists(query, next string, suffixes ...string) step {
	var items []string
	for _, suffix := range suffixes {
		items = append(items, `{"key":"{key}`+suffix+`","value":1}`)
	}
	if next != "" {
		next = `"next":"{key}` + next + `",`
	}
	return step{Do: "GET /profile?prefix={key}" + query, Status: 200, Response: "{}", Raw: `{"items":[` + strings.Join(items, ",") + `],` + next + `"version_vector"`}
}

// eachClass writes a record of each class that a batch can write under {key}:a, and an emptied one under {key}:b.
const eachClass = `{"op":"profile.put","key":"{key}:a","value":{"z":1.0,"a":null}}
{"op":"counter.incr","key":"{key}:a","by":9007199254740993}
{"op":"counter.incr","key":"{key}:b"}
{"op":"counter.decr","key":"{key}:b"}
{"op":"tags.add","key":"{key}:a","tag":"a\""}
{"op":"tags.add","key":"{key}:a","tag":"Z"}
{"op":"tags.add","key":"{key}:b","tag":"x"}
{"op":"tags.remove","key":"{key}:b","tag":"x"}
{"op":"prefs.patch","key":"{key}:a","value":{"a":[1],"Z":"NULL","gone":1}}
{"op":"prefs.patch","key":"{key}:a","value":{"gone":null}}
{"op":"prefs.patch","key":"{key}:b","value":{"gone":1}}
{"op":"prefs.patch","key":"{key}:b","value":{"gone":null}}
{"op":"text.splice","key":"{key}:a","insert":"world\n"}
{"op":"text.splice","key":"{key}:a","at":0,"delete":1,"insert":"hello W"}
{"op":"text.splice","key":"{key}:b","insert":"x"}
{"op":"text.splice","key":"{key}:b","at":0,"delete":1}`

func large() string { return `"` + strings.Repeat("x", 60_000) + `"` }

func listCases() []contractCase {
	var refusals []step
	for _, query := range []string{"limit=0", "limit=1001", "limit=x", "order=up", "next=a", "prefix=%00", "after=%FF", "prefix=%zz", "prefix=a&prefix=b"} {
		refusals = append(refusals, step{Do: "GET /profile?" + query, Status: 400, Problem: "malformed"})
	}
	return []contractCase{
		{"a list has pages in the order of bytes", []step{
			puts("1", "9", ":", ":Z", ":a", ":a b", ":é", ":\U0010ffff", ":\U0010ffffz", ";"),
			lists(":&limit=3", ":a", ":", ":Z", ":a"),
			lists(":&limit=4&after={key}:a", "", ":a b", ":é", ":\U0010ffff", ":\U0010ffffz"),
			lists(":&limit=1&order=desc", ":\U0010ffffz", ":\U0010ffffz"),
			lists(":&order=desc&after={key}:a+b", "", ":a", ":Z", ":"),
			lists(":%F4%8F%BF%BF&order=desc&after=z", "", ":\U0010ffffz", ":\U0010ffff"),
			lists(":a&after=a", "", ":a", ":a b"),
			lists(":&after=z", ""),
			lists(":_", ""), lists(":%25", ""), lists(":%ED%9F%BF", ""),
		}},
		{"a list shows records as reads do", []step{
			{Do: "POST /batch", Body: eachClass, Status: 200},
			{Do: "GET /profile?prefix={key}:", Status: 200, Raw: `[{"key":"{key}:a","value":{"z":1.0,"a":null}}]`},
			{Do: "GET /counter?prefix={key}:", Status: 200, Raw: `[{"key":"{key}:a","value":9007199254740993,"exact":"9007199254740993"},{"key":"{key}:b","value":0}]`},
			{Do: "GET /tags?prefix={key}:&limit=1", Status: 200, Raw: `[{"key":"{key}:a","tags":["Z","a\""]}],"version`},
			{Do: "GET /prefs?prefix={key}:", Status: 200, Raw: `[{"key":"{key}:a","value":{"Z":"NULL","a":[1]}},{"key":"{key}:b","value":{}}]`},
			{Do: "GET /text?prefix={key}:&limit=1", Status: 200, Raw: `[{"key":"{key}:a","text":"hello World\n"}],"version`},
		}},
		{"a page ends after 1 MiB", []step{
			puts(large(), strings.Fields(":a :b :c :d :e :f :g :h :i :j :k :l :m :n :o :p :q :r :s")...),
			{Do: "GET /profile?prefix={key}:", Status: 200, Response: `{"next":"{key}:r"}`},
			{Do: "GET /profile?prefix={key}:&after={key}:r", Status: 200, Response: `{"next":null}`, Raw: `[{"key":"{key}:s"`},
		}},
		{"a list refuses a bad query", refusals},
	}
}

func readCases() []contractCase {
	ref := func(class, suffix string) string {
		return `{"class":"` + class + `","key":"{key}` + suffix + `"}` + "\n"
	}
	ahead := map[string]string{"X-Min-Version-Vector": "eu=1000000", "Prefer": "wait=0"}
	reads := func(body, want string) step {
		return step{Do: "POST /read", Body: body, Status: 200, Raw: want}
	}
	return []contractCase{
		{"records are read together", []step{
			{Do: "POST /batch", Body: eachClass, Status: 200},
			reads(ref("tags", ":a")+"\r\n"+ref("prefs", ":b"), "}\n"+`{"status":200,"class":"prefs","key":"{key}:b","value":{},"version_vector":"`),
			reads(ref("counter", ":none"), `"value":0,`),
			reads(ref("tags", ":none"), `"tags":[],`),
			reads(ref("text", ":b"), `"text":"",`),
			reads(ref("profile", ":none"), `{"status":404,"type":"/problems/absent"`),
			reads(ref("prefs", ":none"), `{"status":404,"type":"/problems/absent"`),
			reads(ref("handle", ":none"), `{"status":404,"type":"/problems/absent"`),
		}},
		{"a bad line of a read is refused by itself", []step{
			puts("7", ""),
			reads(ref("cart", "")+ref("profile", ""), "}\n"+`{"status":200,"class":"profile","key":"{key}","value":7,`),
			reads(`{"class":"tags"}`, `"/problems/bad-key"`),
			reads(`{"class":"tags","key":"a"}{"class":"tags","key":"b"}`, "--data-binary"),
			{Do: "POST /read", Body: " \n", Status: 400, Problem: "malformed"},
		}},
		{"a read and a list wait for the client's vector", []step{
			{Do: "POST /read", Header: ahead, Body: ref("tags", ""), Status: 503, Problem: "not-caught-up"},
			{Do: "GET /handle", Header: ahead, Status: 503, Problem: "not-caught-up"},
		}},
		{"a read is bounded", []step{
			puts(large(), ""),
			reads(strings.Repeat(ref("counter", ""), 1000), `"value":0,`),
			{Do: "POST /read", Body: strings.Repeat(ref("counter", ""), 1001), Status: 413, Problem: "too-large"},
			{Do: "POST /read", Body: strings.Repeat(ref("profile", ""), 140), Status: 413, Problem: "too-large"},
			{Do: "POST /read", Body: strings.Repeat(ref("profile", ""), 139) + strings.Repeat(ref("counter", ""), 800), Status: 413, Problem: "too-large"},
		}},
	}
}
