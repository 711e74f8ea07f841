package api

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/pangea-db/pangea/internal/recordpath"
	"github.com/pangea-db/pangea/region"
)

func TestClasses_HaveRoutes(t *testing.T) {
	reads, writes := map[string]bool{}, map[string]bool{}
	for _, r := range singleRecordRoutes() {
		if s := recordpath.Parse(r.method, r.path); r.kind == kindRead {
			reads[s.Root] = true
		} else {
			writes[s.Root] = true
		}
	}
	for _, c := range region.Classes() {
		if name := c.String(); !reads[name] || !writes[name] {
			t.Errorf("%s has a route that reads: %t, that writes: %t", c, reads[name], writes[name])
		}
	}
}

func TestClasses_HaveLinesInABatch(t *testing.T) {
	has := map[region.Class]bool{region.Handle: true}
	for _, op := range regexp.MustCompile(`\w+\.\w+`).FindAllString(batchOpNames, -1) {
		w, _ := parseBatchOp([]byte(strconv.Quote(op)), &rawJSONFields{})
		if has[w.Op.Class()] = true; !strings.HasPrefix(op, w.Op.Class().String()+".") {
			t.Errorf("%s makes a write with op %d", op, w.Op)
		}
	}
	for _, c := range region.Classes() {
		if !has[c] {
			t.Errorf("no line writes %s", c)
		}
	}
}
