package traceparent

import "strings"

// Headers are a valid traceparent, and the tracestate that came with it. The zero value is no trace.
type Headers struct {
	Parent string
	State  string // "" if there is none
}

// Size limits of the trace headers. They keep a forwarded request within the receiver's header size limit.
const (
	maxParentBytes = 512 // allows for future versions with more fields
	maxStateBytes  = 4096
)

// version00Length is the length of a version 00 traceparent. Later versions start with the same fields.
const version00Length = len("00-4bf92f3577b34da6a3ce929d0e0e4736-00f067aa0ba902b7-01")

// Parse takes the values of both headers. It returns false unless there is exactly one traceparent, and that is valid. A
// tracestate that is too long, or not printable ASCII, is left out.
func Parse(parents, states []string) (Headers, bool) {
	if len(parents) != 1 {
		return Headers{}, false
	}
	parent, state := strings.Trim(parents[0], " \t"), strings.Trim(strings.Join(states, ","), " \t")
	if !valid(parent) {
		return Headers{}, false
	}
	if len(state) > maxStateBytes || !printable(state) {
		state = ""
	}
	return Headers{parent, state}, true
}

func valid(parent string) bool {
	if len(parent) > maxParentBytes || !printable(parent) {
		return false
	}
	fields := strings.SplitN(parent, "-", 5)
	if len(fields) < 4 || fields[0] == "ff" || fields[0] == "00" && len(parent) != version00Length {
		return false
	}
	return isHex(fields[0], 2) && IsID(fields[1]) && isHex(fields[2], 16) && !isZero(fields[2]) && isHex(fields[3], 2)
}

// IsID reports whether s is a trace id: 32 hexadecimal digits in lower case, not all of them 0.
func IsID(s string) bool { return isHex(s, 32) && !isZero(s) }

func isHex(s string, digits int) bool {
	return len(s) == digits && strings.Trim(s, "0123456789abcdef") == ""
}

func isZero(s string) bool { return strings.Trim(s, "0") == "" }

func printable(s string) bool {
	return !strings.ContainsFunc(s, func(r rune) bool { return r != '\t' && (r < ' ' || r > '~') })
}

// ID returns the trace id. h must come from Parse.
func (h Headers) ID() string { return h.Parent[3:35] }

// Sampled reports whether the caller records the trace, which is the lowest bit of the flags. h must come from Parse.
func (h Headers) Sampled() bool {
	return strings.Contains("13579bdf", h.Parent[version00Length-1:version00Length])
}

// Set adds the trace headers to header, with names in lower case as the specification recommends.
func (h Headers) Set(header map[string][]string) {
	if h.Parent != "" {
		header["traceparent"] = []string{h.Parent}
	}
	if h.State != "" {
		header["tracestate"] = []string{h.State}
	}
}
