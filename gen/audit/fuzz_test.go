package audit

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/pangea-db/pangea/gen/history"
)

// A history file is either rejected, or all of its operations are checked.
func FuzzHistory(f *testing.F) {
	var states []*FinalState
	for _, t := range parseTestCases(exampleHistories) {
		if t.alteredLineIndex > 0 || t.response != t.lines[0].alternativeResponses[0].response {
			continue
		}
		sc, err := t.build()
		if err != nil {
			f.Fatal(err)
		}
		var lines bytes.Buffer
		for _, r := range sc.history.Records {
			_ = json.NewEncoder(&lines).Encode(r) // the target would show it
		}
		f.Add(uint8(len(states)), lines.Bytes())
		states = append(states, &sc.state)
	}
	head, _ := json.Marshal(history.Header{FormatVersion: history.FormatVersion})
	name := filepath.Join(f.TempDir(), history.HistoryFile)
	f.Fuzz(func(t *testing.T, state uint8, lines []byte) {
		count := bytes.Count(lines, []byte{'\n'})
		if err := os.WriteFile(name, fmt.Appendf(nil, "%s\n%s{\"operations\":%d}\n", head, lines, count), 0o600); err != nil {
			t.Fatal(err)
		}
		h, err := history.Read(name)
		if err != nil {
			return
		}
		if report, err := Check(h, states[int(state)%len(states)], nil); err == nil && report.Operations != len(h.Records) {
			t.Errorf("%d of %d operations are checked", report.Operations, len(h.Records))
		}
	})
}
