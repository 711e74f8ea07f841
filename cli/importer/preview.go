package importer

import (
	"cmp"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"fmt"
	"io"
	"slices"

	"github.com/pangea-db/pangea/cli/importer/input"
	"github.com/pangea-db/pangea/cli/program"
	"github.com/pangea-db/pangea/cli/terminal"
	"github.com/pangea-db/pangea/client"
	"github.com/pangea-db/pangea/region"
)

const previewRecords = 10

// preview implements --dry-run. It prints the first records, and a summary of the first chunk.
func preview(records *recordReader, rp *report) error {
	c := chunk{maxRows: maxChunkRows}
	inputErr := records.fillChunk(&c)
	if inputErr == io.EOF || inputErr == input.ErrIdle {
		inputErr = nil
	}
	shown := 0
	for _, r := range c.records {
		if r.err == nil && r.hasExpired() {
			r.err = errExpired
		}
		if r.err != nil || shown == previewRecords {
			continue
		}
		if _, err := fmt.Fprintln(rp.stdout, terminal.Escape(r.exportLine())); err != nil {
			return err
		}
		shown++
	}
	err := cmp.Or(inputErr, rp.add(c.records), rp.finish(records.mapping.notes()))
	if err == nil && rp.refused > 0 {
		return program.ExitStatus(1)
	}
	return err
}

// exportLine returns r in the format of `pangea export`.
func (r *record) exportLine() string {
	key, content, expiry := r.Key, input.Quote(r.text), ""
	switch r.Class {
	case client.ClassProfile:
		content, _ = jsontext.AppendFormat(nil, []byte(r.value), jsontext.PreserveRawStrings(true)) // the value has been validated
	case client.ClassPrefs:
		content = prefsPatch(nil, r.fields, false).encode()
	case client.ClassTags:
		content, _ = jsonv2.Marshal(slices.Compact(slices.Sorted(slices.Values(r.tags)))) // strings always encode
	case client.ClassCounter, client.ClassStock:
		content = fmt.Append(nil, r.count)
	case client.ClassHandle:
		key = region.NormalizeHandleName(key)
	}
	if r.expires != nil && !r.expires.IsZero() {
		expiry = fmt.Sprintf(`,"expires":%q`, formatExpiry(*r.expires))
	}
	return fmt.Sprintf(`{"class":%q,"key":%s,%q:%s%s}`, r.Class, input.Quote(key), contentMember(r.Class), content, expiry)
}
