package input

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"

	"golang.org/x/text/encoding/unicode"
)

// describe reads all of text, and lists its rows as "line:value|value" and its errors after a "!".
func describe(text string, options Options) string {
	r, err := NewReader(iotest.HalfReader(strings.NewReader(text)), options)
	if err != nil {
		return "!" + err.Error()
	}
	var rows []string
	for {
		row, err := r.Next()
		switch {
		case err == ErrIdle:
			continue
		case err == io.EOF:
			return strings.Join(rows, " ")
		case err != nil:
			return strings.Join(append(rows, "!"+err.Error()), " ")
		case row.Err != nil:
			rows = append(rows, fmt.Sprintf("%d!%v", row.Line, row.Err))
			continue
		}
		var values []string
		for _, cell := range row.Cells {
			if cell.Missing {
				cell.Text = "NULL"
			}
			values = append(values, cell.Text)
		}
		rows = append(rows, fmt.Sprintf("%d:%s%s", row.Line, string(row.Object), strings.Join(values, "|")))
	}
}

// expect compares got with want, in which "*" stands for any text.
func expect(t *testing.T, got, want string) {
	t.Helper()
	if ok, _ := filepath.Match(strings.NewReplacer(`[`, `\[`, `\`, `\\`).Replace(want), got); !ok {
		t.Errorf("got %.300q, want %q", got, want)
	}
}

func zipped(text string) string {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	w.Write([]byte(text))
	w.Close()
	return out.String()
}

func utf16(text string, order unicode.Endianness) string {
	text, _ = unicode.UTF16(order, unicode.IgnoreBOM).NewEncoder().String(text)
	return text
}

func forms() map[string]struct{ text, want string } {
	const clean, rows = "id,name\n007,Zoë\n8,Al\n", "2:007|Zoë 3:8|Al"
	with := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(clean) }
	return map[string]struct{ text, want string }{
		"clean":              {clean, rows},
		"byte order mark":    {byteOrderMark + clean, rows},
		"semicolons":         {with(",", ";"), rows},
		"tabs":               {with(",", "\t"), rows},
		"padding":            {with(",", ", "), rows},
		"CRLF":               {with("\n", "\r\n"), rows},
		"CR":                 {with("\n", "\r"), rows},
		"UTF-16LE":           {utf16(byteOrderMark+clean, unicode.LittleEndian), rows},
		"UTF-16BE":           {utf16(byteOrderMark+clean, unicode.BigEndian), rows},
		"unmarked UTF-16LE":  {utf16(clean, unicode.LittleEndian), rows},
		"unmarked UTF-16BE":  {utf16(clean, unicode.BigEndian), rows},
		"Windows-1252":       {with("ë", "\xeb"), rows},
		"gzip":               {zipped(clean), rows},
		"header spelling":    {with("id", " ID "), rows},
		"empty columns":      {with("\n", ",,\n"), rows},
		"psql":               {with(",", "|") + "(2 rows)\n", rows},
		"joined files":       {clean + byteOrderMark + clean, rows + " 5:007|Zoë 6:8|Al"},
		"sep":                {"sep=:\r\nid:a\r\n1:2,5", "3:1|2,5"},
		"title":              {"ID\nUsers, all, \"new\n;\nid;a\n\n;\n \n1;2", "8:1|2"},
		"one column":         {"Users\nid\na;b\n(1 row)\n\"\"\n(3 rows)\n", "3:a;b 4:(1 row) 5:"},
		"quotes":             {"id,a\n1,\"x\r\n\"\"y\"\",\"\n2,5\" disk", "2:1|x\r\n\"y\", 4:2|5\" disk"},
		"missing and empty":  {"id,a,b,c\n1,,\"\", x ", "2:1|NULL|| x "},
		"stray quotes":       {"id,a\n1,\"x\n2,y\n3,\"z\"\n4,\"\n5,w", "2!*quote* 3:2|y 4:3|z 5!*quote* 6:5|w"},
		"ragged rows":        {"id,a\n1\n2,x,y\n3,x,\n4,x", `2!*"a" 3!*cell 3* 4!*cell 3* 5:4|x`},
		"totals":             {"id,a\nTotal,1\n2,2\nTotal,3\n,\n", "2:Total|1 3:2|2 4!*totals*"},
		"quoted total":       {"id,a\n\"Total\",3", "2:Total|3"},
		"text format":        {"id\ta\n1\t\\N\n2\t\"\\N\"", `2!*--null* 3:2|\N`},
		"text formula":       {"id,a,b\n=\"007\",=A1,\"=\"\"7\"\"\"", `2:007|=A1|="7"`},
		"pandas":             {",id\n0,7", "2:0|7"},
		"mixed encodings":    {clean + "9,\xeb", rows + " 4!*--encoding"},
		"duplicate header":   {"id,A b,a_b\n", `!*two columns named "a_b"*`},
		"missing column":     {"Users\nkey,a\n1,2", `!*"key,a" has no column "id"*`},
		"aligned table":      {" id | a\n----+---\n  1 | x\n", "!*psql --csv"},
		"xlsx":               {"PK\x03\x04\x14\x00", "!*xlsx*as CSV*"},
		"truncated gzip":     {zipped(clean)[:25], "!*truncated*"},
		"empty":              {"", ""},
		"only a header":      {"id,a", ""},
		"JSON lines":         {"{\"a\":\n\n[1]\r\n{\"a\":12345678901234567890}", `1!*not valid JSON* 3!*object 4:{"a":12345678901234567890}`},
		"commented JSON":     {"# users\n{}", "1!*not valid JSON* 2:{}"},
		"JSON array":         {`[{"a":"\"}"},{a},{"b":[{}]}]`, `1:{"a":"\"}"} 1!* 1:{"b":[{}]}`},
		"pretty-printed":     {"{\n \"a\": 1\n}\n{\n}\n", "1:{\n \"a\": 1\n} 4:{\n}"},
		"COPY":               {"id\ta\tb\n\"1\t\\N\ta\\nb\n2\"\t\tC:\\\\N\n\\.\n", "2:\"1|NULL|a\nb 3:2\"||C:\\N"},
		"edited COPY":        {"id\ta\r \r1\t\\N\r\t\rTotal\t1\r", "3:1|NULL 5!*totals*--format copy"},
		"COPY of one column": {"id\na,\\tb\n\\N\n", "2:a,\tb 3:NULL"},
		"COPY without nulls": {"id\ta\n1\ta\\nb\n", "!line 2*--format copy*--format csv"},
		"COPY or two lines":  {"id\ta\n1\t\"x\n2\t5\"\n", "!line 2*--format copy*"},
		"tabs and paths":     {"id\ta\n1\tC:\\new\n2\tC:\\data\n", `2:1|C:\new 3:2|C:\data`},
		"tabs and two lines": {"id\ta\n1\t\"x\ny\"\n", "2:1|x\ny"},
		"list with quotes":   {"id|a\n1|\"x\n2|5\"\n", "!line 2*again as CSV*"},
		"pg_dump":            {"--\n-- PostgreSQL database dump\n--\n", "!*pg_dump*csv header'"},
		"dump of SQLite":     {"PRAGMA foreign_keys=OFF;\nCREATE TABLE t(a,id,b);\n", "!*sqlite3 -json*"},
		"BSON":               {"\x16\x00\x00\x00\x07_id\x00123456789012\x00", "!*mongoexport"},
		"envelope":           {`{"n":[2],"data":{"users":[{"id":1},{"id":2}]},"next":null}`, `1:{"id":1} 1:{"id":2}`},
		"two arrays":         {`{"users":[{"id":1}],"posts":[{"id":2}]}`, `!*"users" "posts"*--rows`},
		"truncated envelope": {`{"users":[{"id":1}],"n"`, `1:{"id":1} !*truncated*`},
		"row with an array":  {`{"cars":[{"id":1}],"ID":2}`, `1:{"cars":[{"id":1}],"ID":2}`},
		"rows with arrays":   {"{\"cars\":[{\"id\":1}]}\n{}", `1:{"cars":[{"id":1}]} 2:{}`},
		"MongoDB":            {`{"_id":{"$oid":"65a"},"id":[{"$date":{"$numberLong":"-1"}},{"$numberDouble":"NaN"}]}`, `1:{"_id":"65a","id":["1969-12-31T23:59:59.999Z",{"$numberDouble":"NaN"}]}`},
		"UUID of MongoDB":    {`{"_id":{"$binary":{"base64":"c//SZESzTGmQ6OfR38A11A==","subType":"04"}}}`, `1:{"_id":"73ffd264-44b3-4c69-90e8-e7d1dfc035d4"}`},
		"export of DynamoDB": {`{"Item":{"id":{"N":"1"},"a":{"L":[{"NS":["2"]},{"SS":["x"]}]}}}`, `1:{"id":1,"a":[[2],["x"]]}`},
		"scan of DynamoDB":   {`{"Items":[{"id":{"S":"a"}},{"id":1}],"Count":2}`, `1:{"id":"a"} 1!*--format json`},
		"not DynamoDB":       {"{\"id\":1}\n{\"id\":{\"S\":\"a\"}}", `1:{"id":1} 2:{"id":{"S":"a"}}`},
		"truncated array":    {"[{},\n{}", "1:{} 2:{} !line 2*truncated*"},
	}
}

func TestReader_ReadsFilesAsPeopleSaveThem(t *testing.T) {
	for name, form := range forms() {
		t.Run(name, func(t *testing.T) { expect(t, describe(form.text, Options{Columns: []string{"id"}}), form.want) })
	}
}

func TestReader_OptionsOverrideDetection(t *testing.T) {
	for want, options := range map[string]Options{
		"2:1|2|3\tß":    {},
		"2:1,2,3|Я":     {Delimiter: "tab", Encoding: "cp1251"},
		"2!*UTF-8*":     {Encoding: "UTF8"},
		"!--encoding*":  {Encoding: "morse"},
		"!--delimiter*": {Delimiter: "::"},
		"!--decimal*":   {Decimal: ";"},
	} {
		expect(t, describe("a,b,c\td\n1,2,3\t\xdf", options), want)
	}
}

func TestReader_ReadsAcrossWindows(t *testing.T) {
	for shift := range 24 {
		text := "id,a\r\n1," + strings.Repeat("x", chunkSize-8-shift) + "x\r\n2,\"a\"\"\r\nb\"\r\n3,\x80\r\n"
		expect(t, describe(text, Options{}), "2:1|*x 3:2|a\"\r\nb 5:3|€")
	}
}

func TestReader_FindsTheKeyOfARowAfterALongArray(t *testing.T) {
	array := `{"cars":[{"id":"` + strings.Repeat("x", 2*chunkSize) + `"}]`
	expect(t, describe(array+`,"id":2}`, Options{Columns: []string{"id"}}), `1:{"cars"*"id":2}`)
	expect(t, describe(array+`}`, Options{Columns: []string{"id"}}), `1:{"id":"x*"}`)
}

func TestReader_ReturnsNoPartOfARowOfTruncatedGzip(t *testing.T) {
	text := zipped("id,a\n1," + strings.Repeat("x", 2*chunkSize) + "\n2,part")
	expect(t, describe(text[:len(text)-8], Options{}), "2:1|*x !*truncated*")
}

func TestReader_ContinuesAfterARowAboveTheLimit(t *testing.T) {
	text := "id,a\n1,\"x\n2," + strings.Repeat("x", MaxCSVRow) + "\r\n3,y"
	expect(t, describe(text, Options{}), "2!a quote*16 MiB* 3!*16 MiB 4:3|y")
}

func TestReader_StreamsAndReportsProgress(t *testing.T) {
	path, text := filepath.Join(t.TempDir(), "users.csv"), "a,User ID\n"+strings.Repeat("1,2\n", 4*chunkSize)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	file, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	r, err := NewReader(file, Options{})
	if err != nil {
		t.Fatal(err)
	}
	for consumed := int64(0); err == nil || err == ErrIdle; consumed += 4 {
		if read, total := r.Progress(); read < consumed || read > consumed+3*chunkSize || total != int64(len(text)) {
			t.Fatalf("read %d of %d bytes for %d bytes of rows", read, total, consumed)
		}
		if _, err = r.Next(); err == ErrIdle {
			consumed -= 4
		}
	}
	expect(t, fmt.Sprint(err, r.Index("user_id"), r.Index("b")), "EOF 1 -1")
}

func BenchmarkReader(b *testing.B) {
	for name, text := range map[string]string{
		"CSV":  "id,name,email,age,settings\n" + strings.Repeat(`123456,Zoë Smith,zoe@example.com,42,"{""dark"":true}"`+"\n", 100_000),
		"JSON": strings.Repeat(`{"class":"prefs","key":"account:123456","fields":{"name":"Zoë Smith","age":42}}`+"\n", 100_000),
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				for r, err := NewReader(strings.NewReader(text), Options{}); err == nil; {
					_, err = r.Next()
				}
			}
			b.ReportMetric(float64(b.N)*100_000/b.Elapsed().Seconds(), "rows/s")
		})
	}
}
