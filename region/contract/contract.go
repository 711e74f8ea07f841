package contract

import (
	"fmt"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// Code is the reason for which a request is refused.
type Code uint8

const (
	Malformed     Code = iota // the syntax or an option is wrong
	BadKey                    // the key is invalid
	Unprocessable             // the request is well-formed, but an argument is invalid
	TooLarge                  // a limit is exceeded
	NoIndex                   // the index is not declared
	Forbidden                 // the caller's role is too low
)

// Error refuses a request that breaks the contract. Nothing was written.
type Error struct {
	Code   Code
	Detail string // a sentence that says what the client can do
}

func (e *Error) Error() string { return e.Detail }

// WithDetail returns an *Error with this code.
func (c Code) WithDetail(format string, args ...any) error {
	return &Error{c, fmt.Sprintf(format, args...)}
}

// MaxWaitOfBegunBatch bounds the wait between two chunks of a batch. New batches give up much earlier, and so make room.
const MaxWaitOfBegunBatch = 5 * time.Minute

// Limits of a request.
const (
	MaxNameBytes          = 256      // of a key, tag, field name or claimant
	MaxBodyBytes          = 64 << 10 // of a body or a line of a batch, unless the Operation has its own limit
	MaxBatchBytes         = 8 << 20  // of a body that has many records
	MaxRecordsPerResponse = 1000     // of a page, or of POST /read
	maxJSONDepth          = 64       // of nested arrays and objects
	maxTagsPerPage        = 1000
	maxTestedTags         = 100 // of the tags whose membership one request tests
	defaultPageSize       = "100"
)

// IsValidName reports whether s is 1 to MaxNameBytes of UTF-8 without control characters.
func IsValidName(s string) bool {
	return s != "" && len(s) <= MaxNameBytes && utf8.ValidString(s) && !strings.ContainsFunc(s, unicode.IsControl)
}

// CheckKey refuses keys that could not be stored, shown or put into a URL.
func CheckKey(key string) error {
	if !IsValidName(key) {
		return BadKey.WithDetail("Use a key of 1 to %d bytes of UTF-8 without control characters.", MaxNameBytes)
	}
	if key == "." || key == ".." {
		return BadKey.WithDetail("Use a key other than . and .., which URLs cannot carry.")
	}
	return nil
}
