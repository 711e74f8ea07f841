package httpserver

import (
	"bytes"
	"iter"
	"strconv"
	"time"
)

// MaxPreferredWait is the longest wait that a client can request with the Prefer header.
const MaxPreferredWait = 30 * time.Second

// PreferredWait returns the duration of the first valid "Prefer: wait=N" among the header values, capped at MaxPreferredWait,
// and whether there is one. Invalid preferences are ignored, as RFC 7240 requires.
func PreferredWait(headerValues [][]byte) (time.Duration, bool) {
	return preferredDuration(headerValues, "wait")
}

// PreferredVectorWait is like PreferredWait for "vector-wait=N", which limits only the wait for a version vector.
func PreferredVectorWait(headerValues [][]byte) (time.Duration, bool) {
	return preferredDuration(headerValues, "vector-wait")
}

func preferredDuration(headerValues [][]byte, preference string) (time.Duration, bool) {
	for name, value := range preferences(headerValues) {
		if !bytes.EqualFold(name, []byte(preference)) {
			continue
		}
		if seconds, err := strconv.ParseFloat(string(value), 64); err == nil && seconds >= 0 {
			return time.Duration(min(seconds, MaxPreferredWait.Seconds()) * float64(time.Second)), true
		}
	}
	return 0, false
}

// PrefersMinimal reports whether the first "return" preference is "return=minimal", which asks for a response without a
// body.
func PrefersMinimal(headerValues [][]byte) bool {
	for name, value := range preferences(headerValues) {
		if bytes.EqualFold(name, []byte("return")) {
			return bytes.EqualFold(value, []byte("minimal"))
		}
	}
	return false
}

// preferences yields the name and value of each preference in the values of Prefer headers, without parameters.
func preferences(headerValues [][]byte) iter.Seq2[[]byte, []byte] {
	return func(yield func(name, value []byte) bool) {
		for _, list := range headerValues {
			for preference := range bytes.SplitSeq(list, []byte{','}) {
				preference, _, _ = bytes.Cut(preference, []byte{';'})
				name, value, _ := bytes.Cut(preference, []byte{'='})
				if !yield(bytes.TrimSpace(name), bytes.Trim(value, " \t\"")) {
					return
				}
			}
		}
	}
}
