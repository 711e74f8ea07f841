package input

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"runtime/debug"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/dustin/go-humanize"
	"golang.org/x/text/encoding/unicode"
)

// FuzzReader checks that any input gives well-formed rows in the order of their lines, whichever format is detected.
func FuzzReader(f *testing.F) {
	for _, form := range forms() {
		f.Add(form.text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		for _, options := range []Options{{}, {Columns: []string{"id"}}, {Format: "copy"}, {Rows: "users"}} {
			r, err := NewReader(strings.NewReader(text), options)
			for line := 1; err == nil || err == ErrIdle; {
				var row Row
				if row, err = r.Next(); err != nil || row.Err != nil {
					continue
				}
				isObject := json.Valid(row.Object) && row.Object[0] == '{'
				if row.Line < line || !utf8.ValidString(fmt.Sprint(row.Raw, row.Cells)) || len(row.Cells) != len(r.Columns()) || r.IsJSON() != isObject {
					t.Fatalf("malformed row %+v with %+v", row, options)
				}
				line = row.Line
			}
		}
		if number, err := newNumberColumn().Parse(text); err == nil && !jsonNumber.MatchString(number.String()) {
			t.Fatalf("%q became the number %q", text, number)
		}
		if array, err := Array(text); err == nil && (!json.Valid(array) || array[0] != '[') {
			t.Fatalf("%q became the array %s", text, array)
		}
	})
}

// FuzzFormats writes a text and a number in one of the formats, and checks that they are read unchanged.
func FuzzFormats(f *testing.F) {
	const formats = 17
	for i, text := range []string{"a", `\N`, "\"x\r\n\t\\", `"}],{"$oid":`, "NULL", " é,\u2028", `\.`} {
		for format := range uint8(formats) {
			f.Add(format, text, int64(i-3)*617_000)
		}
	}
	// Each reader allocates its buffers. On a heap as small as this one, every few runs would start a collection.
	defer debug.SetGCPercent(debug.SetGCPercent(1000))
	f.Fuzz(func(t *testing.T, format uint8, text string, n int64) {
		switch format %= formats; {
		case text == "", !utf8.ValidString(text):
		case format < 12:
			checkJSON(t, format, string(Quote(text)), n)
		case format < 15:
			checkCSV(t, format-12, text)
		case format == 15:
			checkCopy(t, text)
		default:
			checkNumber(t, n)
			checkArray(t, text)
		}
	})
}

func checkArray(t *testing.T, text string) {
	array, err := Array(`{a,"` + strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(text) + `",NULL}`)
	if string(array) != `["a",`+string(Quote(text))+`,null]` {
		t.Fatalf("an array with %q became %s, %v", text, array, err)
	}
}

func checkFile(t *testing.T, file string, options Options, want string) {
	t.Helper()
	options.Columns, options.Encoding = []string{"id"}, "utf-8"
	if got := describe(file, options); got != want {
		t.Fatalf("%q became %q, want %q", file, got, want)
	}
}

// checkCSV checks one of three variants: plain, gzip and UTF-16.
func checkCSV(t *testing.T, variant uint8, text string) {
	var plain strings.Builder
	csv.NewWriter(&plain).WriteAll([][]string{{"id", "a"}, {"1", text}})
	file := plain.String()
	switch variant {
	case 1:
		file = zipped(file)
	case 2:
		file = utf16(byteOrderMark+file, unicode.BigEndian)
	}
	checkFile(t, file, Options{Nulls: []string{""}}, "2:1|"+text)
}

func checkCopy(t *testing.T, text string) {
	escaped := strings.NewReplacer(`\`, `\\`, "\b", `\b`, "\f", `\f`, "\n", `\n`, "\r", `\r`, "\t", `\t`, "\v", `\v`).Replace(text)
	checkFile(t, "id\ta\n1\t\\N\n2\t"+escaped+"\n", Options{}, "2:1|NULL 3:2|"+text)
}

// checkJSON checks one of twelve variants: four kinds of rows in three layouts.
func checkJSON(t *testing.T, variant uint8, text string, n int64) {
	plain := fmt.Sprintf(`{"id":%s,"_id":[%d,{%[1]s:null,"":true}]}`, text, n)
	mongo := fmt.Sprintf(`{"id":{"$oid":%s},"_id":[{"$numberLong":"%d"},{%[1]s:null,"":true}]}`, text, n)
	dynamo := fmt.Sprintf(`{"id":{"S":%s},"_id":{"L":[{"N":"%d"},{"M":{%[1]s:{"NULL":true},"":{"BOOL":true}}}]}}`, text, n)
	row := []string{plain, mongo, dynamo, `{"Item":` + dynamo + `}`}[variant%4]
	layout := []string{"%s\n%[1]s", "[%s,\r\n%[1]s]", "{\"users\":[%s,\n%[1]s],\"next\":%s}"}[variant/4]
	checkFile(t, fmt.Sprintf(layout, row, text), Options{}, "1:"+plain+" 2:"+plain)
}

// checkNumber writes n with each thousands separator, in a column in which another cell shows the decimal mark.
func checkNumber(t *testing.T, n int64) {
	for separator, other := range map[string]string{",": "0.5", ".": "0,5"} {
		column, text := newNumberColumn(), strings.ReplaceAll(humanize.Comma(n), ",", separator)
		column.Observe(other)
		if got, err := column.Parse(text); got.String() != fmt.Sprint(n) {
			t.Fatalf("%s beside %s became %s, %v", text, other, got, err)
		}
	}
}

func newNumberColumn() *NumberColumn {
	return (&Reader{table: table{notes: &Notes{}}}).NumberColumn("a")
}
