package simulation

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/region"
)

func TestQuestions_ReadAndWriteEveryClass(t *testing.T) {
	g := &scheduleGenerator{Rand: rand.New(rand.NewPCG(1, 1))}
	reads, writes := map[string]bool{}, map[string]bool{}
	for range 10_000 {
		if q := parseRequest(strings.Fields(g.randomRequest())); q.kind == workload.Read {
			reads[q.class.String()] = true
		} else {
			writes[q.class.String()] = true
		}
	}
	for _, c := range region.Classes() {
		if name := c.String(); c != region.Stock && (!reads[name] || !writes[name]) { // that has the verb stock
			t.Errorf("schedules read %s: %t, and write it: %t", c, reads[name], writes[name])
		}
	}
}
