package input

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"golang.org/x/text/unicode/norm"
)

// numberSyntax captures the sign, integer, fraction and exponent, given a thousands separator and a decimal mark.
const numberSyntax = `^(?:\+|(-))?(\d*|[1-9]\d{0,2}(?:%[1]s\d{2,3})*%[1]s\d{3})(?:%[2]s(\d*))?([eE][-+]?\d+)?$`

var (
	withDecimalPoint = regexp.MustCompile(fmt.Sprintf(numberSyntax, `[, '’]`, `\.`))
	withDecimalComma = regexp.MustCompile(fmt.Sprintf(numberSyntax, `[. '’]`, `,`))
	ungroup          = strings.NewReplacer(",", "", ".", "", " ", "", "'", "", "’", "")
)

// ErrMixedMarks means that a column has an ambiguous number, and that its other cells disagree on the decimal mark.
var ErrMixedMarks = errors.New("name the decimal mark with --decimal . or --decimal ,")

// NumberColumn converts the cells of one column to JSON numbers, without rounding. It accepts thousands separators. All
// ambiguous cells, such as 2.000, get one decimal mark: that of the options, or else that of the other cells.
type NumberColumn struct {
	reader *Reader
	name   string

	// These are the first cells that were read with a decimal point, were read with a decimal comma, and allow both.
	withPoint, withComma, ambiguous string
}

// NumberColumn returns a converter for the column with the given name.
func (r *Reader) NumberColumn(name string) *NumberColumn {
	return &NumberColumn{reader: r, name: name}
}

// Observe learns the decimal mark from a cell, so that Parse can read ambiguous cells above it. Its only error is
// ErrMixedMarks.
func (c *NumberColumn) Observe(text string) error {
	point, comma := readings(text)
	return c.observe(text, point, comma)
}

func (c *NumberColumn) observe(text string, point, comma json.Number) error {
	switch {
	case c.reader.decimal != "", point == comma:
		return nil
	case comma == "":
		c.withPoint = cmp.Or(c.withPoint, text)
	case point == "":
		c.withComma = cmp.Or(c.withComma, text)
	default:
		c.ambiguous = cmp.Or(c.ambiguous, text)
	}
	if c.withPoint == "" || c.withComma == "" {
		return nil
	}
	if c.ambiguous != "" {
		return fmt.Errorf("%.40q was read with a decimal point, but %.40q needs a decimal comma; %w", c.withPoint, c.withComma, ErrMixedMarks)
	}
	c.reader.notes.Add("decimal "+c.name, "The column %q has both decimal marks, as in %.40q and %.40q. To allow only one, add --decimal.", c.name, c.withPoint, c.withComma)
	return nil
}

// Parse converts a cell. While the mark is unknown it refuses 1,234, and also 1.234 in CSV whose delimiter is not a comma.
func (c *NumberColumn) Parse(text string) (json.Number, error) {
	point, comma := readings(text)
	if err := c.observe(text, point, comma); err != nil {
		return "", err
	}
	number := cmp.Or(point, comma)
	switch {
	case c.reader.decimal == ".":
		number = point
	case c.reader.decimal == ",":
		number = comma
	case point != "" && comma != "" && point != comma:
		return c.choose(text, point, comma)
	}
	if number == "" {
		return "", fmt.Errorf("%.40q is not a number such as -1234%s5", text, cmp.Or(c.reader.decimal, "."))
	}
	return number, nil
}

// choose returns one of the two readings of an ambiguous cell.
func (c *NumberColumn) choose(text string, point, comma json.Number) (json.Number, error) {
	const note = "The column %q was read with a decimal %s. If %.40q means %.40s, add --decimal %s"
	r := c.reader
	switch pointIsUsual := r.IsJSON() || r.isCopy || r.delimiter == ','; {
	case c.withPoint != "":
		return point, nil
	case c.withComma != "":
		r.notes.Add("decimal "+c.name, note, c.name, "comma", text, point, ".")
		return comma, nil
	case pointIsUsual && strings.Contains(text, "."):
		c.withPoint = text
		r.notes.Add("decimal "+c.name, note, c.name, "point", text, comma, ",")
		return point, nil
	}
	return "", fmt.Errorf("%.40q is ambiguous; use --decimal . to read it as %.40s, or --decimal , to read it as %.40s", text, point, comma)
}

// readings returns the number that text means with each decimal mark, or "" if it means none.
func readings(text string) (point, comma json.Number) {
	plain := strings.ReplaceAll(norm.NFKC.String(strings.TrimSpace(text)), "−", "-")
	if plain != "" && plain[0] != '0' && strings.Trim(plain, "0123456789") == "" {
		return json.Number(plain), json.Number(plain)
	}
	return parseNumber(withDecimalPoint, plain), parseNumber(withDecimalComma, plain)
}

// parseNumber returns "" if text does not have the syntax.
func parseNumber(syntax *regexp.Regexp, text string) json.Number {
	match := syntax.FindStringSubmatch(text)
	if match == nil || match[2]+match[3] == "" {
		return ""
	}
	sign, integer, fraction, exponent := match[1], ungroup.Replace(match[2]), match[3], match[4]
	return json.Number(sign + cmp.Or(strings.TrimLeft(integer, "0"), "0") + strings.TrimSuffix("."+fraction, ".") + exponent)
}
