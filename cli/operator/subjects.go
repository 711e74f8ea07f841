package operator

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/urfave/cli/v3"
	encoding "golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

const (
	maxErasurePatterns     = state.MaxActiveErasurePatterns // the most prefixes and keys that regions erase at a time
	maxErasurePatternBytes = 256                            // length limit of one prefix or key
	maxErasureRequestBytes = 63 << 10                       // limit on the JSON size of one request's prefixes and keys; below the API's 64 KiB
)

// parseErasurePatterns returns the validated prefixes and keys to erase, from the arguments and from --from.
func parseErasurePatterns(c *cli.Command) ([]string, error) {
	args := c.Args().Slice()
	for _, arg := range args {
		if strings.IndexAny(arg, "-–—") == 0 { // probably a misplaced flag; pasted text may have typographic dashes
			return nil, fmt.Errorf("%q looks like a flag: give a key that begins with - in a list, and standard input as --from -", arg)
		}
		if err := checkErasurePattern(arg); err != nil {
			return nil, err
		}
	}
	if !c.IsSet("from") {
		return args, nil
	}
	list, name := c.Root().Reader, "standard input"
	if c.String("from") != "-" {
		file, err := os.Open(c.String("from"))
		if err != nil {
			return nil, err
		}
		defer file.Close()
		list, name = file, file.Name()
	}
	listed, err := readErasurePatterns(list, c.Bool("literal"))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return append(args, listed...), nil
}

// suspiciousErasureLineRegexp matches likely mistakes in a list of keys to erase, such as comments. The name of the
// matching group appears in the error message.
const suspiciousErasureLineRegexp = `(?P<a_comment>(?:^|[ /])#|^//|^--)|(?P<quotes_or_brackets>["\x60“”„«]|^['‘\[<(]|^[{}\]]$|['’]$)|(?P<several_columns>[,;]|(?:^|/)\|)|` +
	`(?P<a_wildcard>\*|/(?:%|\.\.\.|…)$)|(?P<percent_encoding>%[[:xdigit:]]{2})|(?P<a_backslash>\\)|` +
	`(?P<a_URL_or_its_path>^https?://|^localhost:\d+/|^/(?:profile|counter|tags|prefs|text|handle|stock)/)|` +
	`(?P<a_note_beside_the_key>[^\pL\pM] | \PL)|(?P<a_heading>^(?i:keys?|prefix(?:es)?)$)|` +
	`(?P<an_invisible_or_damaged_character>[\x{a0}\x{ad}\x{200b}\x{200e}\x{200f}\x{2028}-\x{202f}\x{2060}\x{feff}\x{fffd}])`

// readErasurePatterns reads the prefixes and keys to erase, one per line. A mistyped line would silently erase nothing,
// so surrounding white space is an error. Unless literal is true, so are quotes and other likely mistakes.
func readErasurePatterns(list io.Reader, literal bool) (patterns []string, err error) {
	lines, n := bufio.NewScanner(transform.NewReader(list, encoding.BOMOverride(transform.Nop))), 1
	mistake := regexp.MustCompile(suspiciousErasureLineRegexp)
	for ; lines.Scan(); n++ {
		line := strings.TrimPrefix(lines.Text(), "\ufeff") // concatenated files may each begin with a byte order mark
		switch trimmed := strings.TrimSpace(line); {
		case trimmed == "":
			continue
		case trimmed != line:
			return nil, fmt.Errorf("line %d: %.300q has white space at an end: remove it, or give the key as an argument", n, line)
		case len(patterns) == maxErasurePatterns:
			return nil, fmt.Errorf("it has over %d prefixes and keys: divide it", maxErasurePatterns)
		}
		if err := checkErasurePattern(line); err != nil {
			return nil, fmt.Errorf("line %d: %w", n, err)
		}
		if groups := mistake.FindStringSubmatch(line); groups != nil && !literal {
			what := strings.ReplaceAll(mistake.SubexpNames()[1+slices.Index(groups[1:], groups[0])], "_", " ")
			return nil, fmt.Errorf("line %d: %q seems to have %s: write only a prefix or key, such as person/42/, or add --literal if this is one", n, line, what)
		}
		patterns = append(patterns, line)
	}
	if err := lines.Err(); err != nil {
		return nil, fmt.Errorf("line %d: %w", n, err)
	}
	return patterns, nil
}

func checkErasurePattern(pattern string) error {
	switch {
	case pattern == "" || len(pattern) > maxErasurePatternBytes || !utf8.ValidString(pattern) || strings.ContainsFunc(pattern, unicode.IsControl):
		return fmt.Errorf("%.300q is no prefix or key: they have 1 to %d bytes of UTF-8 without control characters", pattern, maxErasurePatternBytes)
	case pattern == "/":
		return errors.New("/ alone is no prefix: name one such as person/42/")
	}
	return nil
}

// erasureRequest holds the prefixes and keys of one erasure. If their data is pinned to a single region, pinnedRegion
// names that region.
type erasureRequest struct {
	client.Subject
	pinnedRegion string
}

// splitIntoErasureRequests groups prefixes and keys by the region they are pinned to, and packs each group into as few
// requests as the size limits allow.
func splitIntoErasureRequests(patterns []string, pins region.Pins) (all []erasureRequest) {
	byHome := map[string][]string{}
	for _, pattern := range slices.Compact(slices.Sorted(slices.Values(patterns))) {
		_, home := pins.Find(pattern)
		byHome[home] = append(byHome[home], pattern)
	}
	for _, home := range slices.Sorted(maps.Keys(byHome)) {
		count, size := 0, 0
		for i, pattern := range byHome[home] {
			quoted, _ := json.Marshal(pattern) // encoding a string cannot fail
			if i == 0 || count == region.MaxPatternsPerErasure || size+len(quoted) > maxErasureRequestBytes {
				all, count, size = append(all, erasureRequest{pinnedRegion: home}), 0, 0
			}
			all[len(all)-1].addKeyOrPrefix(pattern)
			count, size = count+1, size+len(quoted)+len(",")
		}
	}
	return all
}

func (o *erasureRequest) addKeyOrPrefix(pattern string) {
	if region.IsErasurePrefix(pattern) {
		o.Prefixes = append(o.Prefixes, pattern)
	} else {
		o.Keys = append(o.Keys, pattern)
	}
}

// String returns the number of prefixes and keys. It omits their values, because the output may end up in logs.
func (o erasureRequest) String() string {
	text := pluralize(len(o.Prefixes), "prefix", "prefixes") + " and " + pluralize(len(o.Keys), "key", "keys")
	if o.pinnedRegion != "" {
		text += ", pinned to " + o.pinnedRegion
	}
	return text
}

func pluralize(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}
