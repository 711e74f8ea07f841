package linear

import (
	"testing"

	"github.com/anishathalye/porcupine"
)

// The checker is no use unless it refuses histories that no single owner can produce.
func TestModel_DistinguishesHistories(t *testing.T) {
	t.Parallel()
	op := func(from, to int64, kind OpKind, claimant string, status int, holder string) porcupine.Operation {
		return porcupine.Operation{Input: Request{kind, claimant}, Output: Response{status, holder}, Call: from, Return: to}
	}
	for name, c := range map[string]struct {
		want    bool
		history []porcupine.Operation
	}{
		"claimed, refused, released, claimed": {true, []porcupine.Operation{
			op(0, 1, Claim, "a", 201, "a"), op(2, 3, Claim, "b", 409, "a"), op(4, 5, Release, "a", 200, ""), op(6, 7, Claim, "b", 201, "b"),
		}},
		"claimed by two": {false, []porcupine.Operation{
			op(0, 5, Claim, "a", 201, "a"), op(1, 6, Claim, "b", 201, "b"),
		}},
		"read from a copy that is behind": {false, []porcupine.Operation{
			op(0, 1, Claim, "a", 201, "a"), op(2, 3, Read, "", 404, ""),
		}},
		"read while it is claimed": {true, []porcupine.Operation{
			op(0, 3, Claim, "a", 201, "a"), op(1, 2, Read, "", 404, ""),
		}},
		"a claim without a response is seen": {true, []porcupine.Operation{
			op(0, PendingReturnTime, Claim, "a", 0, ""), op(1, 2, Read, "", 404, ""), op(3, 4, Read, "", 200, "a"),
		}},
		"a claim without a response is seen and undone": {false, []porcupine.Operation{
			op(0, PendingReturnTime, Claim, "a", 0, ""), op(1, 2, Read, "", 200, "a"), op(3, 4, Claim, "b", 201, "b"),
		}},
		"a response names the wrong holder": {false, []porcupine.Operation{
			op(0, 1, Claim, "a", 201, "a"), op(2, 3, Claim, "b", 409, "c"),
		}},
	} {
		if got := porcupine.CheckOperations(Model, c.history); got != c.want {
			t.Errorf("%s: linearizable %t, want %t", name, got, c.want)
		}
	}
}
