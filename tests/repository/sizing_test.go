package repository_test

import (
	"encoding/json"
	"fmt"
	"go/constant"
	"go/token"
	"go/types"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"
)

const sizingPage = "docs/sizing.md"

// TestSizing_TheExampleFollowsFromTheFormulas: each comment of the calculation begins with the value of its line.
func TestSizing_TheExampleFollowsFromTheFormulas(t *testing.T) {
	values := calculate(t, nil)
	for _, f := range formulas(t) {
		if want := rounded(values[f.name]); strings.Fields(f.comment)[0] != want {
			t.Errorf("%s is %s, and the page says %q", f.name, want, f.comment)
		}
	}
}

// TestSizing_TheComparisonFollowsFromTheRecords: the table has what the formulas predict, and what the records say now.
func TestSizing_TheComparisonFollowsFromTheRecords(t *testing.T) {
	var table strings.Builder
	row := func(record, what string, predicted, measured float64) {
		fmt.Fprintf(&table, "| [%[1]s](results/%[1]s.md) | %s | %s | %s | %+.0f %% |\n",
			record, what, rounded(predicted), rounded(measured), 100*(predicted/measured-1))
	}
	r := readRecord(t, "soak-12000")
	p := calculate(t, map[string]float64{"writes": 12000, "regions": 3, "bytes": 16, "routed": 0})
	row("soak-12000", "processors", p["processors"], r.most(t, "processors", "region-")+r.most(t, "processors", "postgres-"))
	row("soak-12000", "memory, MB", p["memory"], r.most(t, "most", "region-")+r.most(t, "most", "postgres-")+r.most(t, "most", "router-"))
	r = readRecord(t, "catchup")
	rate := r.most(t, "writes/s", "median")
	p = calculate(t, map[string]float64{"writes": rate, "regions": 1}) // one region writes
	row("catchup", "entries/s", p["entries"], r.most(t, "entries", "median")*rate/r.most(t, "backlog events", "median"))
	if !strings.Contains(readFile(t, sizingPage), "|\n"+table.String()+"\n") {
		t.Errorf("%s should have these rows; check its text too:\n%s", sizingPage, &table)
	}
}

type formula struct{ name, expression, comment string }

// formulas are the lines of the page's first block of code: name = expression // comment.
func formulas(t *testing.T) (all []formula) {
	t.Helper()
	for line := range strings.Lines(strings.Split(readFile(t, sizingPage), "```")[1]) {
		if strings.TrimSpace(line) == "" {
			continue
		}
		name, rest, _ := strings.Cut(line, "=")
		expression, comment, ok := strings.Cut(rest, "// ")
		if !ok {
			t.Fatalf("%q is not name = expression // value", line)
		}
		all = append(all, formula{strings.TrimSpace(name), expression, strings.TrimSpace(comment)})
	}
	return all
}

// calculate evaluates the formulas as constants of Go. Given values take the place of the example's.
func calculate(t *testing.T, given map[string]float64) map[string]float64 {
	t.Helper()
	values, known := map[string]float64{}, types.NewPackage("sizing", "sizing")
	for _, f := range formulas(t) {
		result, err := types.Eval(token.NewFileSet(), known, token.NoPos, f.expression)
		if err != nil {
			t.Fatalf("%s: %v", f.name, err)
		}
		value, ok := given[f.name]
		if !ok {
			value, _ = constant.Float64Val(result.Value)
		}
		values[f.name] = value
		known.Scope().Insert(types.NewConst(token.NoPos, known, f.name, types.Typ[types.UntypedFloat], constant.MakeFloat64(value)))
	}
	return values
}

// rounded has three significant digits, and commas between thousands.
func rounded(x float64) string {
	x, _ = strconv.ParseFloat(strconv.FormatFloat(x, 'g', 3, 64), 64)
	text := strconv.FormatFloat(x, 'f', -1, 64)
	for at := len(text) - 3; x >= 1000 && at > 0; at -= 3 {
		text = text[:at] + "," + text[at:]
	}
	return text
}

type record struct {
	Command string
	Tables  []struct {
		Header []string
		Rows   [][]string
	}
}

func readRecord(t *testing.T, name string) (r record) {
	t.Helper()
	if err := json.Unmarshal([]byte(readFile(t, "docs/results/"+name+".json")), &r); err != nil {
		t.Fatal(err)
	}
	return r
}

// most is the highest number of a column, among the rows whose name has the prefix.
func (r record) most(t *testing.T, column, prefix string) (most float64) {
	t.Helper()
	for _, table := range r.Tables {
		for _, row := range table.Rows {
			if i := slices.Index(table.Header, column); i >= 0 && strings.HasPrefix(row[0], prefix) {
				most = max(most, parseNumber(t, strings.Fields(row[i])[0]))
			}
		}
	}
	if most == 0 {
		t.Fatalf("the record of %q has no %s of %s", r.Command, column, prefix)
	}
	return most
}

func parseNumber(t *testing.T, text string) float64 {
	t.Helper()
	x, err := strconv.ParseFloat(text, 64)
	if err != nil {
		t.Fatal(err)
	}
	return x
}

func readFile(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
