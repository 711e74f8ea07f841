package node_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// indexInputs generates writes and queries.
type indexInputs struct {
	*rand.Rand
	texts, numbers, tags []string // in JSON
}

func newIndexInputs(seed uint64) *indexInputs {
	g := &indexInputs{Rand: rand.New(rand.NewPCG(seed, 0))}
	g.tags = append(strings.Fields(`"a" "\u0061" "A" "ab" "a\u0020b" "é" "\u00e9" "e\u0301" "😀" "\ud83d\ude00" "\uffee" "1" "\"\\\/" "%&+='"`), g.noise(256))
	// No two texts share 512 bytes and go on differently, because their order is unspecified.
	long := g.noise(512)
	g.texts = append(strings.Fields(`"" "\u0000" "a\u0000" "a\u0000b" "a\u0001" "\n" "\udbff\udfff"`), long[:512]+`"`, long, long[:513]+`\u0000"`, g.noise(3000))
	g.texts = append(g.texts, g.tags...)
	g.numbers = strings.Fields(`0 -0 0.0 0e9 1 1.0 10e-1 0.1E+1 -1 -1.5 -1.55 -10 2 10 0.1 0.01 1e400 -1e400 1e-400 -1e-400
		9007199254740992 9007199254740993 9223372036854775807 9223372036854775808 -9223372036854775809 1.00000000000000000001`)
	g.numbers = append(g.numbers, "1"+strings.Repeat("0", 400), strings.Repeat("37", 400), "-0."+strings.Repeat("73", 400))
	return g
}

func (g *indexInputs) oneOf(all ...string) string { return all[g.IntN(len(all))] }

// noise returns a JSON text of n bytes that Postgres cannot compress.
func (g *indexInputs) noise(n int) string {
	const alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_"
	text := make([]byte, n)
	for i := range text {
		text[i] = alphabet[g.IntN(len(alphabet))]
	}
	return `"` + string(text) + `"`
}

// value returns one of the usual values, or now and then one of any type.
func (g *indexInputs) value(usual []string) string {
	if g.IntN(8) > 0 {
		return g.oneOf(usual...)
	}
	return g.oneOf("null", "null", "true", "[1]", `{"s":"a","n":1}`, g.oneOf(g.texts...), g.oneOf(g.numbers...))
}

func (g *indexInputs) object() string {
	members := []string{
		g.oneOf(`"s":`, `"\u0073" : `) + g.value(g.texts), `"n": ` + g.value(g.numbers), `"t":` + g.value(g.tags[:3]),
		`"S":{"s":` + g.value(g.tags) + `,"b": ` + g.value([]string{"true", "false"}) + `}`,
	}
	g.Shuffle(len(members), func(i, j int) { members[i], members[j] = members[j], members[i] })
	return "{" + strings.Join(members[:min(4, 1+g.IntN(8))], " ,") + "}"
}

// line returns a line of a batch. There are few keys, so that regions write the same ones.
func (g *indexInputs) line() string {
	key := g.oneOf("a/", "a/", "a/person/", "a0") + g.oneOf("1", "10", "2", "é", "😀", "large")
	class, expires := g.oneOf("profile", "prefs", "counter", "tags"), `,"expires":`+g.oneOf(`"1ms"`, `"200ms"`, `"1h"`, `"never"`, `"2001-01-01T00:00:00Z"`)
	line := func(verb, rest string) string {
		return fmt.Sprintf(`{"op":"%s.%s","key":%q%s}`, class, verb, key, rest)
	}
	switch n := g.IntN(16); {
	case n == 0:
		return line("delete", "")
	case n == 1 && !strings.HasSuffix(key, "large"): // A large record refuses this just after its deletion.
		return line("expire", expires)
	case n > 3:
		expires = ""
	}
	switch class {
	case "profile":
		return line("put", `,"value":`+g.value([]string{g.object()})+expires)
	case "prefs":
		return line("patch", `,"value":`+g.object()+expires)
	case "counter":
		return line(g.oneOf("incr", "decr"), `,"by":`+g.oneOf("1", "1", "2", "10", "9007199254740991")+expires)
	}
	return line(g.oneOf("add", "add", "remove"), `,"tag":`+g.oneOf(g.tags...)+expires)
}

// extremeLines writes the largest entry, and a text that nearly fills a line.
func (g *indexInputs) extremeLines() (lines string) {
	for _, op := range []string{"profile.put", "prefs.patch"} {
		lines += fmt.Sprintf(`{"op":%q,"key":%s,"value":{"s":%s,"t":%s,"u":%s,"v":%s}}`+"\n", op, g.noise(256), g.noise(900), g.noise(900), g.noise(900), g.noise(900))
		lines += fmt.Sprintf(`{"op":%q,"key":"a/1","value":{"s":%s,"t":"a","n":1}}`+"\n", op, g.noise(65_000))
	}
	return lines
}

// largeRecordLines writes a set and prefs with more rows than one transaction deletes.
func largeRecordLines() string {
	lines := numbered(1100, `{"op":"tags.add","key":"a/large","tag":"a%d","expires":"never"}`)
	for _, prefix := range []string{"f", "x"} {
		fields := strings.ReplaceAll(numbered(550, `"`+prefix+`%d":1,`), "\n", "")
		lines += `{"op":"prefs.patch","key":"a/large","expires":"never","value":{` + fields + `"s":"a","t":"a","n":1}}` + "\n"
	}
	return lines
}

// query returns a query whose values are mostly those of entries.
func (g *indexInputs) query(x oracleIndex, entries []oracleEntry) (q oracleQuery) {
	valueOf := func(field, entry, maxBytes int) *oracleValue {
		if entry < len(entries) && len(entries[entry].values[field].text) <= maxBytes && g.IntN(4) > 0 {
			return &entries[entry].values[field]
		}
		for {
			if v, ok := parseOracleValue(x.fields[field], g.oneOf(g.oneOf(g.texts...), g.oneOf(g.numbers...), "true", "false")); ok && len(v.text) <= maxBytes {
				return &v
			}
		}
	}
	n, entry := g.IntN(len(x.fields)+1), g.IntN(len(entries)+1)
	for field := range n {
		q.equal = append(q.equal, *valueOf(field, entry, 3000))
	}
	if n < len(x.fields) && g.IntN(3) > 0 {
		q.from = valueOf(n, entry, 512)
	}
	if n < len(x.fields) && g.IntN(3) > 0 {
		q.to = valueOf(n, entry+g.IntN(5), 512)
	}
	q.descending = g.IntN(2) == 0
	return q
}
