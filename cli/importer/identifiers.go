package importer

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"

	"github.com/pangea-db/pangea/client"
)

var (
	// roundedNumber matches a long number as spreadsheets, R and SQLite shorten it.
	roundedNumber = regexp.MustCompile(`^\d([.,]\d+)?[eE]\+\d\d$`)
	// sheetError matches the errors of spreadsheets.
	sheetError = regexp.MustCompile(`^(#N/A|#REF!|#VALUE!|#NAME\?|#DIV/0!)$`)
	// decoratedID matches an integer as pandas writes it in a column with gaps, and an id in the CSV of mongoexport.
	decoratedID = regexp.MustCompile(`^(\d+[.,]0+|ObjectI[dD]\(.*\))$`)
)

// checkIdentifiers refuses a row if a part of its key, tag or claimant is probably not what the source database has.
func (m *mapping) checkIdentifiers(values columnValues) error {
	parts := m.key
	if m.class == client.ClassHandle || m.class == client.ClassTags && !isContainer(values[m.tagColumn()]) {
		parts = slices.Concat(m.key, m.value)
	}
	for _, column := range parts.columns() {
		if err := m.checkIdentifier(column, values[column]); err != nil {
			return fmt.Errorf("the column %q has %.40s, %w; to use it as it is, add --text %[1]s", column, textOf(values[column]), err)
		}
	}
	return nil
}

func (m *mapping) checkIdentifier(column string, value json.RawMessage) error {
	switch text := textOf(value); {
	case text == "", m.flagByColumn[column] == "text", m.reader.IsJSON() && value[0] == '"':
	case isContainer(value):
		return fmt.Errorf("which is not a single value; name a nested member as in {%s.id}", column)
	case roundedNumber.MatchString(text):
		return errors.New("which looks as if a spreadsheet has rounded it; save the column with all digits")
	case sheetError.MatchString(text):
		return errors.New("which means no value")
	case decoratedID.MatchString(text):
		m.reader.Notes().Add("id "+column, "The column %q has ids such as %.40s, which were used as they are written.", column, text)
	}
	return nil
}
