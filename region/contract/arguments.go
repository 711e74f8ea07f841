package contract

import (
	"encoding/json"
	"encoding/json/jsontext"
	"math"
	"slices"
	"strings"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/region"
)

// parseIncrement parses the member "by", a positive integer that defaults to 1.
func parseIncrement(in object) (w region.Write, err error) {
	if in[0] == nil {
		return region.Write{Amount: 1}, nil
	}
	n, ok := parseInteger(in[0])
	if !ok || n < 1 {
		err = Unprocessable.WithDetail(`Send "by" as an integer from 1 to 2^63-1.`)
	}
	return region.Write{Amount: n}, err
}

func parseDecrement(in object) (region.Write, error) {
	w, err := parseIncrement(in)
	return region.Write{Amount: -w.Amount}, err
}

func parseStockQuantity(in object) (w region.Write, err error) {
	if w, err = parseIncrement(in); err != nil || w.Amount > region.MaxStockUnitsPerWrite {
		err = Unprocessable.WithDetail(`Send "by" as a whole number from 1 to %d, or leave it out for 1.`, int64(region.MaxStockUnitsPerWrite))
	}
	return w, err
}

// ParseStockRelease parses the body of POST /release/{key}.
func ParseStockRelease(scratch *[]byte, body []byte) (region.Write, error) {
	release := Operation{Op: region.ReleaseFrozenStock, Members: []string{"by"}, parse: parseCountedUnits, body: optionalObject}
	return release.ParseBody(scratch, body)
}

func parseCountedUnits(in object) (w region.Write, err error) {
	if !isPresentAndNotNull(in[0]) {
		return w, Unprocessable.WithDetail(`Send "by": how many of the frozen units you have counted. It may be 0.`)
	}
	if w, err = parseStockQuantity(in); err != nil && string(in[0]) != "0" {
		return w, Unprocessable.WithDetail(`Send "by" as a whole number from 0 to the number of frozen units.`)
	}
	return w, nil
}

func parseCounterSet(in object) (w region.Write, err error) {
	n, ok := parseInteger(in[0])
	if !ok {
		err = Unprocessable.WithDetail(`Send "value" as an integer from -2^60 to 2^60.`)
	}
	return region.Write{Amount: n}, err
}

func parseStockSet(in object) (w region.Write, err error) {
	value, restock := in[0], in[1]
	n, ok := parseInteger(value)
	w = region.Write{Amount: n, Stock: region.StockArgs{Restock: string(restock) == "true"}}
	if !ok || n < 0 || n > region.MaxStockUnitsPerWrite {
		err = Unprocessable.WithDetail(`Send "value" as a whole number from 0 to %d.`, int64(region.MaxStockUnitsPerWrite))
	} else if isPresentAndNotNull(restock) && !w.Stock.Restock && string(restock) != "false" {
		err = Unprocessable.WithDetail(`Send "restock" as true or false.`)
	}
	return w, err
}

func parseProfile(in object) (w region.Write, err error) {
	if in[0] == nil {
		err = Unprocessable.WithDetail(`Send "value": any JSON value.`)
	}
	return region.Write{Value: string(in[0])}, err
}

func parseTag(in object) (region.Write, error) {
	tag, err := parseName("tag", in[0])
	return region.Write{Member: tag}, err
}

func parseClaimant(in object) (region.Write, error) {
	claimant, err := parseName("claimant", in[0])
	return region.Write{Value: claimant}, err
}

// maxPatchFields limits the number of fields in a JSON merge patch, so that the whole patch fits into one log entry.
const maxPatchFields = 1000

// parsePatch parses a one-level JSON merge patch, in which null removes a field.
func parsePatch(in object) (w region.Write, err error) {
	if in[0] == nil || in[0][0] != '{' {
		return w, Unprocessable.WithDetail("Send a JSON object with the fields to change; null removes one.")
	}
	fields := make([]region.Field, 0, 32) // This stays on the stack, and the result is a copy of the exact size.
	for raw, value := range objectMembers(in[0]) {
		name, ok := unquoteName(raw)
		if !ok {
			return w, Unprocessable.WithDetail("Name fields with 1 to %d bytes of UTF-8 without control characters, unlike %.64s.", MaxNameBytes, raw)
		}
		if len(fields) == maxPatchFields {
			return w, Unprocessable.WithDetail("Change at most %d fields at once.", maxPatchFields)
		}
		fields = append(fields, newPatchField(name, value))
	}
	return region.Write{Fields: append([]region.Field{}, fields...)}, nil
}

// newPatchField converts one member of a merge patch to a region.Field.
func newPatchField(name string, value []byte) region.Field {
	if string(value) == "null" {
		return region.Field{Name: name, Null: true}
	}
	return region.Field{Name: name, Value: string(value)}
}

// FieldsOfLosingWrite returns the map fields that a write lost in a conflict. That is one field, or all of the write's
// fields if it lost to a deletion of the record.
func FieldsOfLosingWrite(lost region.Conflict) (fields []region.Field) {
	if lost.Field != "" {
		return []region.Field{newPatchField(lost.Field, lost.Loser.Value)}
	}
	for raw, value := range objectMembers(lost.Loser.Value) {
		name, _ := unquoteName(raw)
		fields = append(fields, newPatchField(name, value))
	}
	return fields
}

// parseSplice builds a text edit from the raw JSON members of a request.
func parseSplice(in object) (w region.Write, err error) {
	at, deleteCount, insert, baseVersion := in[0], in[1], in[2], in[3]
	if w.Text.Offset, err = parseCharCount("at", at, region.EndOfText); err != nil {
		return w, err
	}
	if w.Text.RemoveCount, err = parseCharCount("delete", deleteCount, 0); err != nil {
		return w, err
	}
	if insert != nil {
		chars, err := jsontext.AppendUnquote(nil, insert)
		if w.Value = string(chars); err != nil || strings.ContainsRune(w.Value, 0) {
			return w, Unprocessable.WithDetail(`Send "insert" as a string without the character U+0000.`)
		}
	}
	if baseVersion != nil {
		if w.BaseVersion, err = crdt.ParseVector(string(unquote(baseVersion))); err != nil {
			return w, Unprocessable.WithDetail(`Send "seen" as the version_vector of the response that the edit is based on: %v.`, err)
		}
	}
	return w, nil
}

// parseCharCount parses a position or length in characters. It returns fallback if the member is absent.
func parseCharCount(name string, raw []byte, fallback int) (int, error) {
	if raw == nil {
		return fallback, nil
	}
	n, ok := parseInteger(raw)
	if !ok || n < 0 || n > math.MaxInt32 {
		return 0, Unprocessable.WithDetail(`Send %q as a number of characters (code points), 0 or more.`, name)
	}
	return int(n), nil
}

// ParseErasureSubject parses the body of POST /erasures.
func ParseErasureSubject(body []byte) (s region.Subject, err error) {
	found, err := parseBodyObject(new([]byte), body, "prefixes", "keys")
	if err != nil {
		return s, err
	}
	if s.Prefixes, err = parseNames("prefixes", found[0]); err != nil {
		return s, err
	}
	if s.Keys, err = parseNames("keys", found[1]); err != nil {
		return s, err
	}
	if n := len(s.Prefixes) + len(s.Keys); n == 0 || n > region.MaxPatternsPerErasure {
		return s, Unprocessable.WithDetail(`Send 1 to %d prefixes and keys, such as {"prefixes":["person/42/"],"keys":["cart:42"]}.`, region.MaxPatternsPerErasure)
	}
	if at := slices.IndexFunc(s.Prefixes, func(p string) bool { return !region.IsErasurePrefix(p) }); at >= 0 {
		return s, Unprocessable.WithDetail("Send prefixes that end with a / after something else, unlike %.64q: person/4 would also match person/42.", s.Prefixes[at])
	}
	return s, nil
}

// parseNames parses a JSON member that must be an array of names, null, or absent.
func parseNames(member string, raw []byte) (names []string, err error) {
	var items []json.RawMessage
	if raw != nil && json.Unmarshal(raw, &items) != nil {
		return nil, Unprocessable.WithDetail("Send %q as an array of strings.", member)
	}
	for _, item := range items {
		name, ok := unquoteName(item)
		if !ok {
			return nil, Unprocessable.WithDetail("Send %q as strings of 1 to %d bytes of UTF-8 without control characters.", member, MaxNameBytes)
		}
		names = append(names, name)
	}
	return names, nil
}
