package input

import (
	"bytes"
	"compress/gzip"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf8"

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
		rows = append(rows, fmt.Sprintf("%d:%s%s", row.Line, row.Object, strings.Join(values, "|")))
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
		"clean":             {clean, rows},
		"byte order mark":   {byteOrderMark + clean, rows},
		"semicolons":        {with(",", ";"), rows},
		"tabs":              {with(",", "\t"), rows},
		"padding":           {with(",", ", "), rows},
		"CRLF":              {with("\n", "\r\n"), rows},
		"CR":                {with("\n", "\r"), rows},
		"UTF-16LE":          {utf16(byteOrderMark+clean, unicode.LittleEndian), rows},
		"UTF-16BE":          {utf16(byteOrderMark+clean, unicode.BigEndian), rows},
		"unmarked UTF-16LE": {utf16(clean, unicode.LittleEndian), rows},
		"unmarked UTF-16BE": {utf16(clean, unicode.BigEndian), rows},
		"Windows-1252":      {with("ë", "\xeb"), rows},
		"gzip":              {zipped(clean), rows},
		"header spelling":   {with("id", " ID "), rows},
		"empty columns":     {with("\n", ",,\n"), rows},
		"psql":              {with(",", "|") + "(2 rows)\n", rows},
		"joined files":      {clean + byteOrderMark + clean, rows + " 5:007|Zoë 6:8|Al"},
		"sep":               {"sep=:\r\nid:a\r\n1:2,5", "3:1|2,5"},
		"title":             {"ID\nUsers, all, \"new\n;\nid;a\n\n;\n \n1;2", "8:1|2"},
		"one column":        {"Users\nid\na;b\n(1 row)\n\"\"\n(3 rows)\n", "3:a;b 4:(1 row) 5:"},
		"quotes":            {"id,a\n1,\"x\r\n\"\"y\"\",\"\n2,5\" disk", "2:1|x\r\n\"y\", 4:2|5\" disk"},
		"missing and empty": {"id,a,b,c\n1,,\"\", x ", "2:1|NULL|| x "},
		"stray quotes":      {"id,a\n1,\"x\n2,y\n3,\"z\"\n4,\"\n5,w", "2!*quote* 3:2|y 4:3|z 5!*quote* 6:5|w"},
		"ragged rows":       {"id,a\n1\n2,x,y\n3,x,\n4,x", `2!*"a" 3!*cell 3* 4!*cell 3* 5:4|x`},
		"totals":            {"id,a\nTotal,1\n2,2\nTotal,3\n,\n", "2:Total|1 3:2|2 4!*totals*"},
		"quoted total":      {"id,a\n\"Total\",3", "2:Total|3"},
		"text format":       {"id\ta\n1\t\\N\n2\t\"\\N\"", `2!*as CSV* 3:2|\N`},
		"text formula":      {"id,a,b\n=\"007\",=A1,\"=\"\"7\"\"\"", `2:007|=A1|="7"`},
		"pandas":            {",id\n0,7", "2:0|7"},
		"mixed encodings":   {clean + "9,\xeb", rows + " 4!*--encoding"},
		"duplicate header":  {"id,A b,a_b\n", `!*two columns named "a_b"*`},
		"missing column":    {"Users\nkey,a\n1,2", `!*"key,a" has no column "id"*`},
		"aligned table":     {" id | a\n----+---\n  1 | x\n", "!*psql --csv"},
		"xlsx":              {"PK\x03\x04\x14\x00", "!*xlsx*as CSV*"},
		"truncated gzip":    {zipped(clean)[:25], "!*truncated*"},
		"empty":             {"", ""},
		"only a header":     {"id,a", ""},
		"JSON lines":        {"{\"a\":\n\n[1]\r\n{\"a\":12345678901234567890}", `1!*not valid JSON* 3!*object 4:{"a":12345678901234567890}`},
		"commented JSON":    {"# users\n{}", "1!*not valid JSON* 2:{}"},
		"JSON array":        {`[{"a":"\"}"},{a},{"b":[{}]}]`, `1:{"a":"\"}"} 1!* 1:{"b":[{}]}`},
		"pretty-printed":    {"{\n \"a\": 1\n}\n{\n}\n", "1:{\n \"a\": 1\n} 4:{\n}"},
		"truncated array":   {"[{},\n{}", "1:{} 2:{} !line 2*truncated*"},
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
	for consumed := int64(0); err == nil; consumed += 4 {
		if read, total := r.Progress(); read < consumed || read > consumed+3*chunkSize || total != int64(len(text)) {
			t.Fatalf("read %d of %d bytes for %d bytes of rows", read, total, consumed)
		}
		_, err = r.Next()
	}
	expect(t, fmt.Sprint(err, r.Index("user_id"), r.Index("b")), "EOF 1 -1")
}

func TestNumber_KeepsDigitsAndRefusesAmbiguity(t *testing.T) {
	for _, c := range []struct{ header, decimal, text, want string }{
		{"a,b", "", "12345678901234567890.10", "12345678901234567890.10"},
		{"a,b", "", " +007 ", "7"},
		{"a,b", "", "−.5E+3", "-0.5E+3"},
		{"a,b", "", "1.234", "1.234"},
		{"a,b", "", "1,234,567", "1234567"},
		{"a,b", "", "1,234", "*--decimal*"},
		{"a;b", "", "1.234", "*--decimal*"},
		{"a;b", "", "0,234", "0.234"},
		{"a;b", "", "1.234,5", "1234.5"},
		{"a;b", "", "1\u202f234,5", "1234.5"},
		{"a;b", ",", "1,234", "1.234"},
		{"a;b", ".", "1,234", "1234"},
		{"a;b", ".", "1,5", "*not a number*"},
		{"a,b", "", "1.2.2024", "*not a number*"},
		{"a,b", "", "NaN", "*not a number*"},
		{"a,b", "", "-", "*not a number*"},
	} {
		r, _ := NewReader(strings.NewReader(c.header), Options{Decimal: c.decimal})
		if number, err := r.Number(c.text); err != nil {
			expect(t, err.Error(), c.want)
		} else {
			expect(t, number.String(), c.want)
		}
	}
}

func TestBool(t *testing.T) {
	for text, want := range map[string]string{"t": "true <nil>", "f": "false <nil>", " TRUE": "true <nil>", "2": "*not a boolean*"} {
		expect(t, fmt.Sprint(Bool(text)), want)
	}
}

// FuzzReader checks that any input gives well-formed rows, and that any text survives as a cell of encoding/csv.
func FuzzReader(f *testing.F) {
	for _, form := range forms() {
		f.Add(form.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		r, err := NewReader(strings.NewReader(text), Options{})
		for err == nil {
			var row Row
			if row, err = r.Next(); err != nil || row.Err != nil {
				continue
			}
			if !utf8.ValidString(row.Raw) || len(row.Cells) != len(r.Columns()) || r.IsJSON() != json.Valid(row.Object) {
				t.Fatalf("malformed row %+v", row)
			}
			if number, err := r.Number(row.Raw); err == nil && !json.Valid([]byte(number)) {
				t.Fatalf("%q became the number %q", row.Raw, number)
			}
		}
		if text != "" && utf8.ValidString(text) {
			var file strings.Builder
			csv.NewWriter(&file).WriteAll([][]string{{"id", "a"}, {"1", text}})
			if got := describe(file.String(), Options{Encoding: "utf-8"}); got != "2:1|"+text {
				t.Fatalf("%q became %q", text, got)
			}
		}
	})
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
