package logview

import (
	"encoding/json"
	"log/slog"
	"slices"
	"strings"
)

// parseCollected reads a line of a region or router as it comes from wherever logs are collected: as it was written, after
// a prefix of journalctl or docker, as the MESSAGE of `journalctl -o json`, or as an object of `pangea logs -json`. The line
// itself says whose it is.
func parseCollected(text string) line {
	var journal struct {
		Message string `json:"MESSAGE"`
		Cursor  string `json:"__CURSOR"`
	}
	if strings.HasPrefix(text, "{") && json.Unmarshal([]byte(text), &journal) == nil && journal.Cursor != "" {
		text = journal.Message
	}
	if at := strings.Index(text, " time="); at >= 0 && !strings.HasPrefix(text, "{") && !strings.HasPrefix(text, "time=") {
		text = text[at+1:]
	}
	l := parse("", text)
	if l.part = "region-" + l.attr("region"); l.attr("router") != "" {
		l.part = "router-" + l.attr("router")
	}
	l.attrs = slices.DeleteFunc(l.attrs, func(a slog.Attr) bool { return a.Key == "part" })
	return l
}

// attr is the value of an attribute, "" if the line has none.
func (l line) attr(key string) string {
	for _, a := range l.attrs {
		if a.Key == key {
			return a.Value.String()
		}
	}
	return ""
}

// entry names the entry that the line is about, "" if there is none.
func (l line) entry() string {
	if l.attr("seq") == "" {
		return ""
	}
	return l.attr("origin") + " " + l.attr("epoch") + " " + l.attr("seq")
}
