package logview

import (
	"encoding/json"
	"log/slog"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

type logLine struct {
	processName string
	time        time.Time // zero if the line has no timestamp
	level       slog.Level
	text        string
	attrs       []slog.Attr
}

// parse parses a log line in slog, Postgres or JSON format. Any other line is kept as plain text.
func parse(processName, text string) logLine {
	for _, form := range []func(string) (logLine, bool){parseSlog, parsePostgres, parseJSON} {
		if l, ok := form(text); ok {
			l.processName = processName
			return l
		}
	}
	return logLine{processName: processName, text: text}
}

// parseSlog is the inverse of slog.TextHandler.
func parseSlog(text string) (l logLine, ok bool) {
	if !strings.HasPrefix(text, "time=") {
		return l, false
	}
	for text != "" {
		key, rest, found := strings.Cut(text, "=")
		if !found {
			return l, false
		}
		value, after, valid := cutAttrValue(rest)
		if !valid {
			return l, false
		}
		if !l.setTimeLevelOrMessage(key, value) {
			l.attrs = append(l.attrs, slog.String(key, value))
		}
		text = strings.TrimPrefix(after, " ")
	}
	return l, !l.time.IsZero()
}

// cutAttrValue splits text into the leading attribute value, unquoted if necessary, and the remainder.
func cutAttrValue(text string) (value, rest string, ok bool) {
	if !strings.HasPrefix(text, `"`) {
		value, rest, _ = strings.Cut(text, " ")
		return value, rest, true
	}
	quoted, err := strconv.QuotedPrefix(text)
	if err != nil {
		return "", "", false
	}
	value, err = strconv.Unquote(quoted)
	return value, text[len(quoted):], err == nil
}

// setTimeLevelOrMessage stores value if key names the time, level or message, and reports whether it did.
func (l *logLine) setTimeLevelOrMessage(key, value string) bool {
	switch key {
	case "time":
		l.time, _ = time.Parse(time.RFC3339Nano, value)
	case "level":
		_ = l.level.UnmarshalText([]byte(value)) // an unknown level is treated as info
	case "msg", "message":
		l.text = value
	default:
		return false
	}
	return true
}

// postgresLinePattern matches a Postgres log line written with log_line_prefix '%m [%p] '.
var postgresLinePattern = regexp.MustCompile(`^(\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d{3}) UTC \[(\d+)\] (\w+):  (.*)$`)

func parsePostgres(text string) (l logLine, ok bool) {
	m := postgresLinePattern.FindStringSubmatch(text)
	if m == nil {
		return l, false
	}
	l.time, _ = time.Parse("2006-01-02 15:04:05.000", m[1])
	l.text, l.attrs = m[4], []slog.Attr{slog.String("pid", m[2])}
	switch m[3] {
	case "WARNING":
		l.level = slog.LevelWarn
	case "ERROR", "FATAL", "PANIC":
		l.level = slog.LevelError
	case "LOG", "INFO", "NOTICE":
	default: // labels such as DETAIL and STATEMENT continue the previous line
		l.text = m[3] + ": " + l.text
	}
	return l, true
}

// parseJSON parses a line of -log-format json, or of toxiproxy.
func parseJSON(text string) (l logLine, ok bool) {
	var fields map[string]any
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.UseNumber() // otherwise 1000000 would print as 1e+06
	if err := decoder.Decode(&fields); err != nil {
		return l, false
	}
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		value, isText := fields[key].(string)
		if !isText || !l.setTimeLevelOrMessage(key, value) {
			l.attrs = append(l.attrs, slog.Any(key, fields[key]))
		}
	}
	return l, !l.time.IsZero()
}
