package conflict

import (
	"fmt"
	"testing"

	"github.com/pangea-db/pangea/gen/workload"
)

// Every class shows which of the two writes are there, and anything else is noticed.
func TestPair_Decode(t *testing.T) {
	p := WritePair{Key: "k", Writes: [2]ConflictingWrite{{UniqueValue: "us-1", Increment: 7}, {UniqueValue: "eu-1", Increment: 30}}}
	none, first, second, both := [2]bool{}, [2]bool{true, false}, [2]bool{false, true}, [2]bool{true, true}
	for _, test := range []struct {
		class   workload.DataClass
		body    string
		want    [2]bool
		strange bool
	}{
		{workload.Profile, `{"value":"us-1"}`, first, false},
		{workload.Profile, `{"value":"eu-1"}`, second, false},
		{workload.Profile, ``, none, false},
		{workload.Profile, `{"value":"us-2"}`, none, true},
		{workload.Profile, `{"value":{}}`, none, true},
		{workload.Counter, `{"value":37}`, both, false},
		{workload.Counter, `{"value":7}`, first, false},
		{workload.Counter, `{"value":30}`, second, false},
		{workload.Counter, `{"value":0}`, none, false},
		{workload.Counter, `{"value":44}`, none, true}, // the first one twice
		{workload.Counter, `{"value":67}`, none, true},
		{workload.Counter, `{"value":-3}`, none, true},
		{workload.Tags, `{"tags":["eu-1","us-1"]}`, both, false},
		{workload.Tags, `{"tags":["eu-1"]}`, second, false},
		{workload.Tags, `{"tags":["us-1","us-1"]}`, none, true},
		{workload.Tags, `{"tags":[]}`, none, false},
		{workload.Tags, `{"tags":["ap-1","us-1"]}`, none, true},
		{workload.Text, `{"text":"us-1eu-1"}`, both, false},
		{workload.Text, `{"text":"eu-1us-1"}`, both, false},
		{workload.Text, `{"text":"eu-1"}`, second, false},
		{workload.Text, `{"text":""}`, none, false},
		{workload.Text, `{"text":"useu-1-1"}`, none, true},
		{workload.Text, `{"text":"us-1us-1"}`, none, true},
		{workload.Prefs, `{"value":{"first":"us-1","second":"eu-1"}}`, both, false},
		{workload.Prefs, `{"value":{"first":"us-1"}}`, first, false},
		{workload.Prefs, `{"value":{"first":"eu-1"}}`, none, true},
		{workload.Prefs, `{"value":{"third":"eu-1"}}`, none, true},
	} {
		t.Run(fmt.Sprint(test.class, test.body), func(t *testing.T) {
			got, err := p.findSurvivingWrites(test.class, []byte(test.body))
			if got.WriteSurvived != test.want || (err != nil) != test.strange {
				t.Errorf("got %v, %v, want %v, and an error: %t", got.WriteSurvived, err, test.want, test.strange)
			}
		})
	}
}
