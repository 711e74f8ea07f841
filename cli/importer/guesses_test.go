package importer

import (
	"strings"
	"testing"
)

func TestImport_TellsTabSeparatedSheetsFromCopy(t *testing.T) {
	beyondDetection := "id\ta\n" + repeat(100, "%d\t"+strings.Repeat("x", 1000)+"\n")
	checkDryRuns(t, "--class prefs --key {id} --ignore id", []dryRun{
		{"id\ta\n1\tC:\\new\\temp\n", "", 0, `{"a":"C:\\new\\temp"}`},
		{"id\ta\n1\t\\\\nas\\team\n2\tCORP\\nancy\n3\tsrc\\bin\n", "", 0, "add --format copy"},
		{"id\ta\n1\t[\"x\\ny\"]\n", "--json a", 0, `{"a":["x\ny"]}`},
		{"id\ta\n1\tC:\\\\new\n", "", 1, "add --format copy"},
		{"id\ta\n1\tone\\ntwo\n", "", 1, "add --format copy"},
		{beyondDetection + "a\t\"x\ny\"\n", "", 0, "101 valid"},
		{beyondDetection + "a\tsrc\\data\nb\tsrc\\new\n", "", 0, "102 valid"},
		{beyondDetection + "a\t\\N\n", "", 1, "add --format copy"},
	})
}

func TestImport_KeepsDataThatResemblesAnotherForm(t *testing.T) {
	const guid = "{3F2504E0-4F89-11D3-9A0C-0305E82C3301}"
	checkDryRuns(t, "--key {id} --class", []dryRun{
		{"id\nNULL\nNA\n", "prefs", 0, "add --null 'NULL'"},
		{"id\n\"NULL\"\n", "prefs", 0, `"key":"NULL"`},
		{"id,a,b\n1,x,\\N\n", "handle --value {a}", 0, "1 valid"},
		{"id,a,B\n1,x,\\N\n", "prefs --ignore b", 0, "1 valid"},
		{"id,a\n\\N,x\n", "prefs --ignore id", 1, "add --null"},
		{`{"id":1,"size":{"S":"1"}}`, "prefs", 0, `"size":{"S":"1"}`},
		{`{"id":1,"a":{"$date":5,"_id":1},"b":{"$date":5}}`, "prefs", 0, `"b":{"$date":5}`},
		{`{"_id":1,"id":1,"a":{"$date":{"$gt":5}}}`, "prefs", 0, `"a":{"$date":{"$gt":5}}`},
		{"id,a\n1," + guid + "\n", "tags --value {a}", 0, `["` + guid + `"]`},
		{"id,a\n1,{{name}}\n2,[1st]\n", "tags --value {a}", 0, `["{{name}}"]`},
		{"id;a\n1;1.5\n2;2,5\n", "prefs --number a", 0, `"a":2.5`},
	})
}

func TestImport_NotesDoubtfulReadings(t *testing.T) {
	checkDryRuns(t, "--class prefs --key {id}", []dryRun{
		{`{"id":"export-7","users":[{"id":1},{"id":2}]}`, "", 0, "add --rows"},
		{`{"ids":[` + repeat(30_000, "%d,") + `0],"users":[{"id":1}]}`, "", 0, `from the array "users"`},
		{`{"id":1,"a":"one\\ntwo"}`, "", 0, "psql -At"},
		{`{"Items":[{"id":{"S":"a"}}],"LastEvaluatedKey":{"id":{"S":"a"}}}`, "", 0, "only one page"},
		{"id,a\n1,1.250\n2,2.375\n3,\"2,5\"\n", "--number a", 0, `If "1.250" means 1.250, add --decimal .`},
		{"id" + repeat(60, ",a%d") + "\n1" + strings.Repeat(",{}", 60) + "\n", "", 0, "Further notes"},
	})
}

func TestImport_FindsRareAndIrregularExpiries(t *testing.T) {
	const at = `"2100-01-01T00:00:00Z"`
	checkDryRuns(t, "--class prefs --key {_id} --expires", []dryRun{
		{repeat(5000, `{"_id":%d}`+"\n") + `{"_id":"a","e":` + at + "}", "{e}", 0, "1000 valid"},
		{`{"_id":1,"e":{"$date":"2099-01-01T00:00:00Z"}}` + "\n" + `{"_id":2,"e":` + at + "}", "{e.$date}", 0, `"expires":` + at},
		{`{"_id":1,"e":{"$date":{"$numberLong":"4102444800000"}}}`, "{e.$date}", 0, `"expires":` + at},
	})
}
