package experiment

import (
	"os"
	"testing"
	"time"
)

func TestMachineSpeed_IsMeasuredWithoutLeavingFiles(t *testing.T) {
	dir := t.TempDir()
	speed, err := measureMachineSpeed(dir)
	if err != nil {
		t.Fatal(err)
	}
	t.Logf("%+v", speed)
	if speed.ReferenceWork < time.Microsecond || speed.PipeRoundTrip < time.Microsecond || speed.Fdatasync <= 0 {
		t.Errorf("got %+v, want plausible times", speed)
	}
	if left, _ := os.ReadDir(dir); len(left) > 0 {
		t.Errorf("%v was left behind", left)
	}
}
