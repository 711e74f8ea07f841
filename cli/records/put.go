package records

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/urfave/cli/v3"

	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region/contract"
)

const maxValueBytes = 4 << 20 // enough for the longest text

func putCommand() *cli.Command {
	return &cli.Command{
		Name: "put", Usage: "write a record", ArgsUsage: "CLASS KEY VALUE", Action: action(3, math.MaxInt, (*invocation).put),
		Description: `The VALUE - is read from standard input.

  pangea put profile ada '{"age":36}'    replace a JSON value
  pangea put prefs ada '{"lang":"en"}'   set these fields; null removes one
  pangea put counter likes -5            set a counter or a stock; needs all regions and the role operator
  pangea put tags ada go sql             add tags
  pangea put text note - < note.txt      replace a text
  pangea put handle ada account:1        claim a name`,
		Flags: []cli.Flag{
			&cli.StringFlag{Name: "expires", Usage: "`WHEN` the record expires: 30m, 7d, 2030-01-01T00:00:00Z or never", DefaultText: "unchanged"},
			&cli.BoolFlag{Name: "add", Usage: "add VALUE to a counter or stock instead of setting it"},
			&cli.BoolFlag{Name: "restock", Usage: "allow setting a stock that has sales to a higher number"},
		},
	}
}

func (v *invocation) put(ctx context.Context) error {
	if v.Bool("add") && v.class != client.ClassCounter && v.class != client.ClassStock {
		return errors.New("--add applies only to a counter or a stock")
	}
	if v.IsSet("expires") && (v.class == client.ClassHandle || v.class == client.ClassStock) {
		return fmt.Errorf("a %s cannot expire: omit --expires", v.class)
	}
	options, err := parseExpiry(v.String("expires"))
	if err != nil {
		return err
	}
	value, err := v.readValue()
	if err != nil {
		return err
	}
	if !utf8.ValidString(value) {
		return errors.New("the value is not UTF-8: convert it first, for example with `iconv -f windows-1252 -t utf-8`")
	}
	key := v.args[0]
	if v.class == client.ClassText {
		old, err := v.session.Text(ctx, key)
		if err == nil {
			_, err = v.session.Splice(ctx, key, client.Edit{Delete: utf8.RuneCountInString(old.Text), Insert: value, Seen: old.Version}, options...)
		}
		return err
	}
	if v.class == client.ClassProfile && json.Valid([]byte(value)) { // The largest values do not fit a line of a batch.
		return v.session.PutProfile(ctx, key, json.RawMessage(value), options...)
	}
	if v.class == client.ClassPrefs && json.Valid([]byte(value)) {
		return v.session.PatchPrefs(ctx, key, json.RawMessage(value), options...)
	}
	var batch client.Batch
	if err := v.addWrites(&batch, key, value); err != nil {
		return err
	}
	results, err := v.session.Do(ctx, &batch, options...)
	for _, result := range results {
		err = cmp.Or(err, result.Err)
	}
	return err
}

// readValue returns the value from the arguments or standard input. Several tags are returned as lines.
func (v *invocation) readValue() (string, error) {
	if len(v.args) > 2 && v.class != client.ClassTags {
		return "", errors.New("only tags take several values: put quotes around a value that has spaces")
	}
	if value := strings.Join(v.args[1:], "\n"); value != "-" {
		return value, nil
	}
	value, err := io.ReadAll(io.LimitReader(decodeText(v.Root().Reader), maxValueBytes+1))
	if len(value) > maxValueBytes {
		return "", errors.New("standard input has over 4 MiB: for many records or tags, use `pangea import`")
	}
	return string(value), err
}

func (v *invocation) addWrites(batch *client.Batch, key, value string) error {
	n, notInteger := strconv.ParseInt(strings.TrimSpace(value), 10, 64)
	switch class, add := v.class, v.Bool("add"); {
	case class == client.ClassTags && strings.Trim(value, "\r\n") == "":
		return errors.New("there is no tag to add: give at least one that is not empty")
	case class == client.ClassTags:
		for tag := range strings.FieldsFuncSeq(value, func(r rune) bool { return r == '\r' || r == '\n' }) {
			batch.AddTag(key, tag)
		}
	case class == client.ClassHandle:
		batch.Claim(key, strings.TrimRight(value, "\r\n"))
	case class == client.ClassProfile, class == client.ClassPrefs:
		return fmt.Errorf(`%q is not JSON: write an object as '{"a":1}', and a string as '"text"'`, shorten(value))
	case notInteger != nil:
		return fmt.Errorf("a %s takes a whole number of 64 bits, not %q", class, shorten(value))
	case class == client.ClassCounter && add:
		batch.Add(key, n)
	case class == client.ClassCounter:
		batch.SetCounter(key, n)
	case !add:
		batch.SetStock(key, n, v.Bool("restock"))
	case n < 0:
		batch.TakeStock(key, -n)
	default:
		batch.AddStock(key, n)
	}
	return nil
}

func parseExpiry(text string) ([]client.Option, error) {
	at, isTime := contract.ParseTime(text)
	after, _ := time.ParseDuration(text)
	if days, err := strconv.ParseUint(strings.TrimSuffix(text, "d"), 10, 16); err == nil && strings.HasSuffix(text, "d") {
		after = time.Duration(days) * 24 * time.Hour
	}
	switch {
	case text == "":
		return nil, nil
	case text == "never":
		return []client.Option{client.Forever()}, nil
	case isTime:
		return []client.Option{client.Until(at)}, nil
	case after > 0:
		return []client.Option{client.TTL(after)}, nil
	}
	return nil, fmt.Errorf("--expires takes a duration such as 30m or 7d, a time such as 2030-01-01T00:00:00Z, or never, not %q", text)
}
