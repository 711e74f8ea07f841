package nemesis

import (
	"reflect"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/local/stack"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

// Whatever the generator makes is a scenario, and reads back as the same plan.
func TestGenerate_MakesPlansThatCanBePlayed(t *testing.T) {
	var worlds []*stack.Stack
	for _, root := range []string{stacktest.RootDir(t, "us", "eu", "ap"), stacktest.RootDir(t, "us", "eu", region.Witness)} {
		s, err := stack.Open(root)
		if err != nil {
			t.Fatal(err)
		}
		worlds = append(worlds, s)
	}
	kinds := map[string]int{}
	for seed := range uint64(500) {
		s := worlds[seed/2%2]
		p := planForSeed(seed, s.Topology(), []string{"", "/old/region"}[seed%2])
		if seed%6 == 0 {
			p = p.withErasures()
		}
		again, err := parsePlan("plan", p.String(), s)
		if err != nil {
			t.Fatalf("seed %d: %v\n%s", seed, err, p)
		}
		if !reflect.DeepEqual(p, again) {
			t.Fatalf("seed %d reads back as\n%s\nand not as\n%s", seed, again, p)
		}
		if len(p.regionsLosingDisks()) > 1 {
			t.Errorf("seed %d: %v lose their disks: nothing is promised then", seed, p.regionsLosingDisks())
		}
		for flag := range strings.FieldsSeq(p.load.String()) {
			kinds[flag]++
		}
		for _, s := range p.steps {
			kinds[faultKind(s.command)]++
		}
	}
	for kind := range strings.SplitSeq("partition,latency,bandwidth,skew,stall,restore,destroy,harm,fill,swap,kill witness,pause witness,world add,world remove,world replace,world recover,-alone,-pin,-away", ",") {
		if kinds[kind] < 30 {
			t.Errorf("%d faults of kind %s in 500 plans", kinds[kind], kind)
		}
	}
}

// A file may change regions only, and says what is wrong with such a line.
func TestParse_OfChangedRegions(t *testing.T) {
	s, err := stack.Open(stacktest.RootDir(t, "us", "eu", "ap"))
	if err != nil {
		t.Fatal(err)
	}
	p, err := parsePlan("plan", "at 1s world remove eu # it leaves\nat 2s world add eu", s)
	if err != nil || len(p.steps) != 2 || p.steps[0].command != "world remove eu" {
		t.Errorf("it reads as %v, %v", p, err)
	}
	for line, want := range map[string]string{"at 1s world add xx": "plan:2", "at 1s world forget eu": "one of [add", "at soon world add eu": `"soon"`} {
		if _, err := parsePlan("plan", "at 0s kill us\n"+line, s); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v, want an error about %s", line, err, want)
		}
	}
}

// A file says what is wrong with its load.
func TestParse_OfAWrongLoad(t *testing.T) {
	for text, want := range map[string]string{
		"-rate fast":     `"fast"`,
		"-mix counter":   "CLASS=NUMBER",
		"-buyers 99":     "0 to 16",
		"-people 4":      "-log-age",
		"-pin a -away a": "different regions",
		"-keys 3 please": `"please"`,
	} {
		if _, err := parseLoad(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("load %s: %v, want an error about %s", text, err, want)
		}
	}
}
