package local

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region"
	"github.com/pangea-db/pangea/region/state"
)

const (
	maxTerms   = state.MaxDeletingTerms // prefixes and keys in a list: regions refuse more until they have deleted these
	maxTerm    = 256                    // bytes of one, as of any key
	orderBytes = 63 << 10               // of those of one order, as JSON: a body has 64 KiB
)

// terms returns the prefixes and keys that erase was given, if all of them are valid.
func terms(c *cli.Command) ([]string, error) {
	args := c.Args().Slice()
	for _, arg := range args {
		if strings.HasPrefix(arg, "-") { // a flag may have become an argument, as after --
			return nil, fmt.Errorf("%q looks like a flag: give a key that begins with - in a list, and standard input as --from -", arg)
		}
		if err := checkTerm(arg); err != nil {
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
	listed, err := readTerms(list)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return append(args, listed...), nil
}

// readTerms reads a prefix or a key from each line that is not blank. It refuses white space around one: that would be another
// key, whose erasure is done while the person stays.
func readTerms(list io.Reader) (terms []string, err error) {
	lines, n := bufio.NewScanner(list), 1
	for ; lines.Scan(); n++ {
		line := strings.TrimPrefix(lines.Text(), "\ufeff") // lists may have been joined, each with its byte order mark
		switch trimmed := strings.TrimSpace(line); {
		case trimmed == "":
			continue
		case trimmed != line:
			return nil, fmt.Errorf("line %d: %.300q has white space at an end: remove it, or give the key as an argument", n, line)
		case len(terms) == maxTerms:
			return nil, fmt.Errorf("it has over %d prefixes and keys: divide it", maxTerms)
		}
		if err := checkTerm(line); err != nil {
			return nil, fmt.Errorf("line %d: %w", n, err)
		}
		terms = append(terms, line)
	}
	if err := lines.Err(); err != nil {
		return nil, fmt.Errorf("line %d: %w", n, err)
	}
	return terms, nil
}

func checkTerm(term string) error {
	switch {
	case term == "" || len(term) > maxTerm || !utf8.ValidString(term) || strings.ContainsFunc(term, unicode.IsControl):
		return fmt.Errorf("%.300q is no prefix or key: they have 1 to %d bytes of UTF-8 without control characters", term, maxTerm)
	case term == "/":
		return errors.New("/ alone is no prefix: name one such as person/42/")
	}
	return nil
}

// order is the subject of one erasure, and the region in which its terms stay; "" if they are not pinned.
type order struct {
	client.Subject
	home string
}

// orders divides terms into as few orders as the limits allow, each with one home or none.
func orders(terms []string, pins region.Pins) (all []order) {
	byHome := map[string][]string{}
	for _, term := range slices.Compact(slices.Sorted(slices.Values(terms))) {
		_, home := pins.Find(term)
		byHome[home] = append(byHome[home], term)
	}
	for _, home := range slices.Sorted(maps.Keys(byHome)) {
		count, size := 0, 0
		for i, term := range byHome[home] {
			quoted, _ := json.Marshal(term) // no text fails
			if i == 0 || count == region.MaxSubject || size+len(quoted) > orderBytes {
				all, count, size = append(all, order{home: home}), 0, 0
			}
			all[len(all)-1].add(term)
			count, size = count+1, size+len(quoted)+len(",")
		}
	}
	return all
}

func (o *order) add(term string) {
	if region.IsPrefix(term) {
		o.Prefixes = append(o.Prefixes, term)
	} else {
		o.Keys = append(o.Keys, term)
	}
}

// String counts the terms, and names none: what is printed may be kept.
func (o order) String() string {
	counted := func(n int, one, many string) string {
		if n == 1 {
			return "1 " + one
		}
		return fmt.Sprintf("%d %s", n, many)
	}
	text := counted(len(o.Prefixes), "prefix", "prefixes") + " and " + counted(len(o.Keys), "key", "keys")
	if o.home != "" {
		text += ", pinned to " + o.home
	}
	return text
}
