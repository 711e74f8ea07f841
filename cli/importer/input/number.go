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

// ErrMixedMarks means that the cells of a column need different decimal marks.
var ErrMixedMarks = errors.New("name the decimal mark with --decimal . or --decimal ,")

// NumberColumn converts the cells of one column to JSON numbers, without rounding. It accepts thousands separators, and
// one decimal mark: that of the options, or else that of the first cell which allows only one.
type NumberColumn struct {
	reader   *Reader
	name     string
	mark     string // empty while it is unknown
	evidence string // the cell that has set the mark
}

// NumberColumn returns a converter for the column with the given name.
func (r *Reader) NumberColumn(name string) *NumberColumn {
	return &NumberColumn{reader: r, name: name, mark: r.decimal}
}

// Observe learns the decimal mark from a cell, so that Parse can read ambiguous cells above it. Its only error is
// ErrMixedMarks.
func (c *NumberColumn) Observe(text string) error {
	point, comma := readings(text)
	return c.observe(text, point, comma)
}

func (c *NumberColumn) observe(text string, point, comma json.Number) error {
	mark := "."
	if point == "" {
		mark = ","
	}
	switch {
	case c.reader.decimal != "", (point == "") == (comma == ""):
	case c.mark == "":
		c.mark, c.evidence = mark, text
	case c.mark != mark:
		return fmt.Errorf("%.40q was read with the decimal mark %q, but %.40q needs %q; %w", c.evidence, c.mark, text, mark, ErrMixedMarks)
	}
	return nil
}

// Parse converts a cell. While the mark is unknown it refuses 1,234, and also 1.234 in CSV whose delimiter is not a comma.
func (c *NumberColumn) Parse(text string) (json.Number, error) {
	point, comma := readings(text)
	if err := c.observe(text, point, comma); err != nil {
		return "", err
	}
	if r := c.reader; c.mark == "" && point != comma {
		if pointIsUsual := r.IsJSON() || r.isCopy || r.delimiter == ','; !pointIsUsual || !strings.Contains(text, ".") {
			return "", fmt.Errorf("%.40q is ambiguous; use --decimal . to read it as %.40s, or --decimal , to read it as %.40s", text, point, comma)
		}
		c.mark, c.evidence = ".", text
		r.notes.Add("decimal "+c.name, "The column %q was read with a decimal point. If %.40q means %.40s, add --decimal ,", c.name, text, comma)
	}
	number := point
	if c.mark == "," {
		number = comma
	}
	if number == "" {
		return "", fmt.Errorf("%.40q is not a number such as -1234%s5", text, cmp.Or(c.mark, "."))
	}
	return number, nil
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
