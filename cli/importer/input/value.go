package input

import (
	"cmp"
	"encoding/json"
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

// Number converts text to a JSON number without rounding. It accepts thousands separators and both decimal marks.
// Without Options.Decimal it refuses 1,234 as ambiguous, and also 1.234 in CSV whose delimiter is not a comma.
func (r *Reader) Number(text string) (json.Number, error) {
	plain := strings.ReplaceAll(norm.NFKC.String(strings.TrimSpace(text)), "−", "-")
	if plain != "" && plain[0] != '0' && strings.Trim(plain, "0123456789") == "" {
		return json.Number(plain), nil
	}
	var point, comma json.Number
	if r.decimal != "," {
		point = parseNumber(withDecimalPoint, plain)
	}
	if r.decimal != "." {
		comma = parseNumber(withDecimalComma, plain)
	}
	switch pointIsUsual := r.IsJSON() || r.delimiter == ','; {
	case point == "" && comma == "":
		return "", fmt.Errorf("%.40q is not a number such as -1234%s5", text, cmp.Or(r.decimal, "."))
	case point == "", comma == "", point == comma, pointIsUsual && strings.Contains(plain, "."):
		return cmp.Or(point, comma), nil
	}
	return "", fmt.Errorf("%.40q is ambiguous; use --decimal . to read it as %s, or --decimal , to read it as %s", text, point, comma)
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

// Bool converts the spellings of true and false that Postgres and spreadsheets use, in any letter case.
func Bool(text string) (bool, error) {
	switch strings.ToLower(strings.TrimSpace(text)) {
	case "true", "t", "yes", "y", "on", "1":
		return true, nil
	case "false", "f", "no", "n", "off", "0":
		return false, nil
	}
	return false, fmt.Errorf("%.40q is not a boolean; use true or false, t or f, yes or no, or 1 or 0", text)
}
