package workload

import (
	"bytes"
	"slices"
	"strings"
	"testing"
)

// Batches have every class, and up to three names. A look shows all that they write, and nothing else writes that, names aside.
func TestAt_KeepsAtomicBatchesToKeysOfTheirOwn(t *testing.T) {
	w, err := New(Config{Seed: 1, KeysPerClass: 5, ZipfExponent: 1.1, Mix: ClassMix{1, 1, 1, 1, 1, 1}, ReadPercent: 30, AtomicBatchPercent: 50, OpsPerKeyRotation: 1000})
	if err != nil {
		t.Fatal(err)
	}
	ops, claims := map[string]bool{}, map[int]bool{}
	for i := range uint64(5000) {
		op := w.OpAt(i)
		if op.BatchLines == nil && op.Class != Handle && strings.HasPrefix(op.Key, "b") {
			t.Fatalf("%v %s is written alone", op.Class, op.Key)
		}
		if op.Kind != Batch {
			continue
		}
		claims[bytes.Count(op.Request.Body, []byte("handle.put"))] = true
		if bytes.Contains(op.Request.Body, []byte("handle.put")) && !op.batch.ClaimsUniqueHandle {
			t.Fatalf("a router may repeat %s after its names are released", op.Request.Body)
		}
		look := RecordGroupKey(op.Key).ReadAllOp().BatchLines
		for _, l := range op.BatchLines {
			class, _, _, err := l.AsSingleOp()
			shown := slices.ContainsFunc(look, func(read BatchLine) bool { return read.Class == class.String() && read.Key == l.Key })
			order := l.Key == op.Key+"-"+l.Claimant
			if ops[l.Op] = true; err != nil || !shown && !order && l.IfMatch == "" {
				t.Fatalf("no look shows %+v: %v", l, err)
			}
		}
	}
	if len(ops) != len(Classes())+2 || len(claims) != 4 { // profiles and names are deleted too
		t.Errorf("batches have %v, and so many claims: %v", ops, claims)
	}
}

func TestAgain_IsOfBatchesThatClaim(t *testing.T) {
	closes, opens := BatchSpec{Group: "b", UniqueTag: "r", CounterIncrement: 1, UserToDelete: "ab"}.BuildOp(), BatchSpec{Group: "b", UniqueTag: "r", CounterIncrement: 1, UserToCreate: "ab"}.BuildOp()
	if _, is := closes.CopyBatchForRetry(); is {
		t.Error("a batch that claims nothing is repeated")
	}
	again, _ := opens.CopyBatchForRetry()
	if want := strings.NewReplacer(`"r"`, `"r-again"`).Replace(string(opens.Request.Body)); string(again.Request.Body) != want {
		t.Errorf("the repeat is\n%swant\n%s", again.Request.Body, want)
	}
}
