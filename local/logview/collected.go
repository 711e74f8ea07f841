package logview

import (
	"encoding/json"
	"log/slog"
	"slices"
	"strings"
)

// parseLogCollectorLine parses a region or router log line that may have passed through a log collector. It accepts the raw
// line, the line with a journalctl, docker or kubectl prefix, and the JSON of `journalctl -o json` or `pangea logs -json`. The
// process name is derived from the line's attributes.
func parseLogCollectorLine(text string) logLine {
	var journal struct {
		Message string `json:"MESSAGE"`
		Cursor  string `json:"__CURSOR"`
	}
	if strings.HasPrefix(text, "{") && json.Unmarshal([]byte(text), &journal) == nil && journal.Cursor != "" {
		text = journal.Message
	}
	if at := max(strings.Index(text, " time="), strings.Index(text, ` {"time":`)); at >= 0 && !strings.HasPrefix(text, "{") && !strings.HasPrefix(text, "time=") {
		text = text[at+1:]
	}
	l := parse("", text)
	if l.processName = "region-" + l.attr("region"); l.attr("router") != "" {
		l.processName = "router-" + l.attr("router")
	}
	l.attrs = slices.DeleteFunc(l.attrs, func(a slog.Attr) bool { return a.Key == "part" })
	return l
}

// attr returns the value of the attribute key, or "" if the line lacks it.
func (l logLine) attr(key string) string {
	for _, a := range l.attrs {
		if a.Key == key {
			return a.Value.String()
		}
	}
	return ""
}

// replicationEntryID returns the origin, epoch and sequence number of the replication log entry that the line refers to, or "".
func (l logLine) replicationEntryID() string {
	if l.attr("seq") == "" {
		return ""
	}
	return l.attr("origin") + " " + l.attr("epoch") + " " + l.attr("seq")
}
