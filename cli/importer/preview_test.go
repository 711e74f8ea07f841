package importer

import (
	"os"
	"strings"
	"testing"
)

// dryRun is an input with flags, and the exit status and a part of the output that --dry-run must give.
type dryRun struct {
	input, flags string
	status       int
	want         string
}

func checkDryRuns(t *testing.T, commonFlags string, runs []dryRun) {
	t.Helper()
	t.Chdir(t.TempDir())
	for _, r := range runs {
		runImport(t, r.input, "--dry-run "+commonFlags+" "+r.flags, r.status, r.want)
	}
	if files, _ := os.ReadDir("."); len(files) != 1 {
		t.Errorf("the directory has %v", files)
	}
}

func TestDryRun_ShowsTheFirstRecords(t *testing.T) {
	const export = `{"class":"profile","key":"a","value":{"$oid":"\u202e"},"expires":"2100-01-01T00:00:00Z"}`
	checkDryRuns(t, "", []dryRun{
		{export, "", 0, export},
		{`{"class":"prefs","key":"a","key":"b","value":{}}` + "\n" + `{"class":"prefs","key":"c","value":{"a":{"b":1,"b":2}}}`, "", 1, "2 refused"},
		{"id,a\n" + repeat(1500, "%d,\n"), "--class prefs --key {id}", 0, `"value":{"id":"9"}}` + "\nDry run of 1000 rows: 1000 valid"},
		{"id,a\n1,\u009b\n", "--class text --key {id} --value {a}", 0, `"text":"\u009b"`},
		{`{"a":[{"id":1}],"b":[{"id":2}]}`, "--class prefs --key {id} --rows b", 0, `"key":"2"`},
		{`{"class":"stock","key":"a","left":1,"frozen":2}`, "", 0, "Frozen units"},
		{`{"id":1,"a":"` + strings.Repeat("x", maxValueBytes) + `"}`, "--class profile --key {id}", 1, "1 too-large"},
	})
}

func TestImport_GivesAColumnOneDecimalMark(t *testing.T) {
	checkDryRuns(t, "--class prefs --key {id} --number a,b --ignore id", []dryRun{
		{"id,a,b\n1,2.000,2.000\n2,1.250.000,0.5\n", "", 0, `{"a":2000,"b":2.000}`},
		{"id;a;b\n1;1.299;1,299\n2;12,5;12,5\n", "", 0, `{"a":1299,"b":1.299}`},
		{"id,a,b\n1,2.000,\n", "", 0, `If "2.000" means 2000, add --decimal ,`},
		{"id;a;b\n1;1.5;\n2;1,5;\n3;1.500;\n", "", 1, "name the decimal mark"},
	})
}

func TestImport_ConvertsOrRefusesValues(t *testing.T) {
	checkDryRuns(t, "--class prefs --key {id} --ignore id", []dryRun{
		{`[{"id":1,"a":1,"b":0}]`, "--bool a,b", 0, `{"a":true,"b":false}`},
		{`{"id":1,"a":2}`, "--bool a", 1, "not a boolean"},
		{`{"_id":null,"id":1,"a":{"$numberDecimal":"1.5"}}`, "--number a", 0, `{"a":1.5}`},
		{`{"id":1,"a":{"$numberDecimal":"1.5"}}`, "--number a --format json", 1, "not a number"},
		{"id,a\n1,\"{x,y}\"\n", "--array a", 0, `{"a":["x","y"]}`},
		{"id,a\n1,\"{x,y}\"\n", "", 0, "For arrays add --array"},
		{"id,a,b,c\n1,NULL,\\N,\"NULL\"\n", `--null NULL,\N`, 0, `{"c":"NULL"}`},
		{"id,a\n1,NULL\n", "", 0, "add --null 'NULL'"},
		{"id,a\n1,\\N\n", "", 1, `add --null '\N'`},
		{"id,a\n1,\\N\n", "--null=", 0, `{"a":"\\N"}`},
		{"id\ta\n1\t\"x\"\n", "", 0, "add --format copy"},
		{"id\ta\n1\t\"x\\n\\101\\x42\"\n", "--format copy", 0, `{"a":"\"x\nAB\""}`},
		{"id\ta\n1\t\"x\\n\"\n", "--format csv", 0, `{"a":"x\\n"}`},
		{"Id,FirstName,lastName\n1,a,b\n", "", 0, `["FirstName"] became the fields ["firstname"]`},
	})
}

func TestImport_ReadsArraysAsTags(t *testing.T) {
	checkDryRuns(t, "--class tags --key {id} --value {a}", []dryRun{
		{"id;a\n1;{x}\n2;{x,y}\n", "", 0, `"tags":["x"]`},
		{"id;a\n1;[\"x\", \"y\"]\n", "", 0, `"tags":["x","y"]`},
		{"id;a\n1;{}\n", "--json a", 0, `"tags":[]`},
		{"id;a\n1;{x}\n", "", 1, "add --text a or --array a"},
		{"id;a\n1;{x}\n", "--text a", 0, `"tags":["{x}"]`},
		{"id;a\n1;x\n2;{x,y}\n", "", 0, "was read as text"},
		{"id;a\n1;['x']\n", "", 1, "export it as JSON"},
		{`{"_id":1,"id":1,"a":[{"$oid":"x"}]}`, "", 0, `"tags":["x"]`},
		{`{"id":1,"a":[{"b":"x"}]}`, "", 1, "a tag must be"},
	})
}

func TestImport_ChecksThePartsOfKeys(t *testing.T) {
	checkDryRuns(t, "--class prefs --key", []dryRun{
		{"id\n#REF!\n#N/A\n1e+05\n1E+15\n1.0e+15\n", "{id}", 1, "5 refused"},
		{"id\n1E+15\n", "{id} --text id", 0, `"key":"1E+15"`},
		{"id\n42.0\n", "{id}", 0, "ids such as 42.0"},
		{`{"_id":{"$oid":"65a"}}`, "{_id}/{_id.$oid}", 0, `"key":"65a/65a"`},
		{`{"a":{"b":1}}`, "{a}", 1, "name a nested member"},
		{`{"a":{"b":1,"c":2},"a.c":3}`, "{a.b}/{a.c}", 0, `"key":"1/3"`},
		{`{"ID":1,"id":2}`, "{ID}", 0, `"key":"1"`},
	})
}

func TestImport_ReadsExpiries(t *testing.T) {
	const want = `"expires":"2100-01-01T00:00:00Z"`
	checkDryRuns(t, "--class prefs --key {id} --expires", []dryRun{
		{`{"id":0}` + "\n" + `{"id":1,"e":{"$date":"2100-01-01T00:00:00Z"}}`, "{e.$date}", 0, want},
		{`{"id":1}`, "{e}", 1, `has the member "e" of --expires`},
		{`{"id":1}`, "{e} --keep-going", 0, "1 valid"},
		{`{"Item":{"id":{"S":"a"},"e":{"N":"4102444800"}}}`, "{e} --epoch s", 0, want},
		{"id,e\n1,4102444800000\n", "{e} --epoch ms", 0, want},
		{"id,e\n1,4102444800\n", "{e}", 1, "add --epoch s"},
		{"id,e\n1,4102444800000\n2,0\n3,3600\n4,NaN\n", "{e} --epoch s", 1, "4 refused"},
		{"id,day,time\n1,2100-01-01,\n", "{day}T{time}Z", 1, `"time" has no value`},
	})
}
