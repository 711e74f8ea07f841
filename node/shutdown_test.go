package node_test

import (
	"bytes"
	"errors"
	"os"
	"testing"
)

// The stream is removed and the peer misses nothing, so only the record of the shutdown can show a lost commit (I18).
func TestPromotion_DuringARestart(t *testing.T) {
	t.Parallel()
	for name, want := range map[string]string{"lossless": "20 10 0", "lagging": "20 0 10", "old record": "20 0 10", "dump": "20 0 10"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, proxy, _ := promotableShop(t)
			standby, file := w.StartStandby(t), w.Config("us").ShutdownFile
			postUntilAccepted(t, w, "/counter/a/incr", "before")
			w.WaitConverged(t)
			w.Stop(t, "us")
			w.RemoveStream(t, "us")
			switch name {
			case "lagging":
				w.Exec(t, "us", w.DatabaseName("us"), "update log_head set cycle = cycle - 1")
			case "old record":
				text, err := os.ReadFile(file)
				if err := errors.Join(err, os.WriteFile(file, bytes.Replace(text, []byte(`_at":"2`), []byte(`_at":"1`), 1), 0o600)); err != nil {
					t.Fatal(err)
				}
			case "dump":
				w.DumpDatabase(t, "us")
				w.Restore(t, "us")
			}
			w.Promote(t, standby, proxy)
			w.Start(t, "us")
			postUntilAccepted(t, w, "/counter/a/incr", "after")
			waitStock(t, w, "us", "lamp", want)
			if text, err := os.ReadFile(file); err != nil || len(text) > 0 {
				t.Errorf("the record would count again after a crash: %s, %v", text, err)
			}
		})
	}
}
