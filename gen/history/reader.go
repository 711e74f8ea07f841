package history

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/pangea-db/pangea/gen/workload"
)

// History is the decoded content of a history file.
type History struct {
	Header
	Records []Record
}

// Read reads a history from path, which names the file or its directory. It fails if the file is not a history or is
// truncated.
func Read(path string) (*History, error) {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		path = filepath.Join(path, HistoryFile)
	}
	f, err := os.Open(path)
	if err != nil {
		return nil, fmt.Errorf("read the history: %w", err)
	}
	defer f.Close()
	h, err := decode(f)
	if err != nil {
		return nil, fmt.Errorf("%s %w", path, err)
	}
	return h, nil
}

var errTruncated = errors.New("is cut short: the run was killed, or its disk was full; record another one")

func decode(in io.Reader) (*History, error) {
	lines := bufio.NewReaderSize(in, 1<<20)
	first, err := lines.ReadBytes('\n')
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, err
	}
	h := &History{}
	if err := json.Unmarshal(first, &h.Header); err != nil || h.FormatVersion == 0 {
		return nil, errors.New("is not a history: make one with gen run -record")
	}
	if h.FormatVersion != FormatVersion {
		return nil, fmt.Errorf("is a history of format %d, and this program reads %d", h.FormatVersion, FormatVersion)
	}
	config, _ := h.Config.(map[string]any)
	ack, _ := config["ack"].(string) // the run's acknowledgement level, used for recorded writes that do not state their own
	for n := 2; ; n++ {
		line, err := lines.ReadBytes('\n')
		if err != nil && !errors.Is(err, io.EOF) {
			return nil, err
		}
		if err != nil { // EOF before the trailer
			return nil, errTruncated
		}
		if bytes.HasPrefix(line, []byte(`{"operations":`)) {
			return h, h.checkTrailer(line)
		}
		var r Record
		if err := json.Unmarshal(line, &r); err != nil {
			return nil, fmt.Errorf("has a line %d that is no operation: %w", n, err)
		}
		if r.AckLevel == "" && r.Kind != workload.Read {
			r.AckLevel = ack
		}
		h.Records = append(h.Records, r)
	}
}

// checkTrailer verifies that the count in the trailer line matches the number of records read.
func (h *History) checkTrailer(line []byte) error {
	var t trailer
	if err := json.Unmarshal(line, &t); err != nil || t.OperationCount == nil || *t.OperationCount != uint64(len(h.Records)) {
		return errTruncated
	}
	return nil
}
