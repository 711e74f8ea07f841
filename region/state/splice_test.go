package state_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

// A text does not outgrow its limit by edits that remove what others have removed already.
func TestPlan_TextsHaveALimit(t *testing.T) {
	const size = 50_000
	r := newReplica("us", state.HLC)
	write := func(w region.Write) error {
		t.Helper()
		w.Op, w.Key = region.SpliceText, "k"
		_, errs := r.write(time.Now(), w)
		return errs[0]
	}
	chars := strings.Repeat("x", size)
	for range state.MaxTextChars / size {
		if err := write(region.Write{Value: chars}); err != nil {
			t.Fatal(err)
		}
	}
	if err := write(region.Write{Value: "x"}); !errors.Is(err, region.ErrEditTooLarge) {
		t.Errorf("one more character: %v", err)
	}
	replace := region.Write{Text: region.TextArgs{RemoveCount: size}, Value: chars, BaseVersion: r.applied.Clone()}
	if err := write(replace); err != nil {
		t.Errorf("as many characters in place of others: %v", err)
	}
	if err := write(replace); !errors.Is(err, region.ErrEditTooLarge) {
		t.Errorf("and again, by somebody who has not seen that: %v", err)
	}
	if err := write(region.Write{Text: region.TextArgs{RemoveCount: size}}); err != nil {
		t.Errorf("fewer characters: %v", err)
	}
}
