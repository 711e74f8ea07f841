package audit

import (
	"slices"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/region"
)

// The checker must detect each planted fault, and raise no false alarm.
func TestCheck_FindsEachPlantedFault(t *testing.T) {
	r, err := SelfTest(1)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range r.Findings {
		if err := (&SelfTestReport{Findings: []DetectionResult{f}}).Err(); err != nil {
			t.Error(err)
		}
	}
}

// Each class of the regions has a written history in which its final state is wrong.
func TestWritten_HasAFaultOfEveryClass(t *testing.T) {
	for _, class := range region.Classes() {
		if class == region.Stock { // no history has it: see workload.DataClass
			continue
		}
		if !slices.ContainsFunc(parseTestCases(exampleHistories), func(t testCase) bool {
			return t.fault != "" && t.lines[t.alteredLineIndex].request == "end "+class.String()
		}) {
			t.Errorf("no fault of %v: add one to written.txt, and its rules to classes.go", class)
		}
	}
}

// A self-test that cannot fail proves nothing.
func TestSelfTest_ReportsWhatTheCheckerMissed(t *testing.T) {
	const story = `ann us counter incr {"by":1} -> us=1
end counter -> `
	for text, want := range map[string]string{
		`{"value":1}`: "",
		`{"value":2}`: "raises a false alarm",
		"{\"value\":1}\nnot -> {\"value\":1} // counters: none":         "misses a fault",
		"{\"value\":1}\nnot -> {\"value\":2} // tags: a tag is lost":    "misses a fault",
		"{\"value\":1}\nnot -> {\"value\":2} // counters: one too many": "",
	} {
		r, err := selfTest(story+text, 1)
		if err != nil {
			t.Fatal(err)
		}
		if err := r.Err(); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}

// The ledger of a region that has left the world is unavailable, but the region's writes are still checked.
func TestCheck_ARegionMayHaveLeft(t *testing.T) {
	for shown, want := range map[string]bool{`{"tags":["a"]}`: false, `{"tags":[]}`: true} {
		sc, err := parseTestCases(`ann ap tags add {"tag":"a"} -> ap=1
end tags -> ` + shown)[0].build()
		if err != nil {
			t.Fatal(err)
		}
		delete(sc.state.Ledgers, "ap")
		sc.state.Regions = []string{"us", "eu"}
		sc.state.FinalReads = slices.DeleteFunc(sc.state.FinalReads, func(a FinalRead) bool { return a.Region == "ap" })
		if report, err := Check(&sc.history, &sc.state, nil); err != nil || (report.NumViolations() > 0) != want {
			t.Errorf("the others show %s: %v, violations %+v, want some: %t", shown, err, report, want)
		}
	}
}

// What an experiment plants in its own history is found, unless no key is fit for it.
func TestFindsPlanted(t *testing.T) {
	const whole = `ann us counter incr {"by":1} -> us=1
ann us profile put "a" -> us=2
ann us tags add {"tag":"a"} -> us=3
ann us text splice {"insert":"a "} -> us=4 {"text":"a "}
ann us prefs patch {"f":"a"} -> us=5
ann us handle claim {"claimant":"ann"} -> us=5 {"status":201,"claimant":"ann"}
end counter -> {"value":1}
end profile -> {"value":"a"}
end tags -> {"tags":["a"]}
end text -> {"text":"a "}
end prefs -> {"value":{"f":"a"}}
end handle -> {"claimant":"ann"}`
	sc, err := parseTestCases(whole)[0].build()
	if err != nil {
		t.Fatal(err)
	}
	if err := CheckDetectsPlantedFaults(&sc.history, &sc.state); err != nil {
		t.Error(err)
	}
	for _, class := range workload.Classes() {
		unfit := sc.state
		unfit.readsByRecord, unfit.FinalReads = nil, slices.DeleteFunc(slices.Clone(unfit.FinalReads), func(a FinalRead) bool { return a.Class == class })
		if err := CheckDetectsPlantedFaults(&sc.history, &unfit); err == nil || !strings.Contains(err.Error(), "no key is fit") {
			t.Errorf("no region shows a %v: got %v, want that said", class, err)
		}
	}
}
