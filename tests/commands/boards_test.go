package commands_test

import (
	"strings"
	"testing"

	"github.com/pangea-db/pangea/tests/kit/stacktest"
)

func TestBoards_NeedAStackToWatch(t *testing.T) {
	err := run(t.Context(), t.Output(), stacktest.RootDir(t, "us", "eu"), "boards")
	if err == nil || !strings.Contains(err.Error(), "pangea up") {
		t.Errorf("got %v, want a hint on how to start it", err)
	}
}
