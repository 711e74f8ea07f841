package audit

import (
	"cmp"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/pangea-db/pangea/crdt"
	"github.com/pangea-db/pangea/gen/history"
	"github.com/pangea-db/pangea/gen/measure"
	"github.com/pangea-db/pangea/gen/workload"
	"github.com/pangea-db/pangea/region"
)

//go:embed written.txt
var exampleHistories string // the example histories; the head of the file explains their syntax

// exampleHistoryLine is one line of an example history: a request and its alternative responses.
type exampleHistoryLine struct {
	request              string
	alternativeResponses []responseVariant
}

// responseVariant is one alternative response, which is either correct or has a planted fault.
type responseVariant struct {
	response           string
	fault              string   // a description of the fault; "" for a correct response
	violatedProperties []string // the names of the properties that must report the fault
}

// testCase is an example history in which one request gets a chosen alternative response, and all other requests get
// their default (first) response.
type testCase struct {
	lines            []exampleHistoryLine
	alteredLineIndex int
	responseVariant
}

// parseTestCases returns a test case for each variant in the example histories of text.
func parseTestCases(text string) (all []testCase) {
	for block := range strings.SplitSeq(text, "\n\n") {
		var story []exampleHistoryLine
		for text := range strings.Lines(block) {
			text, note, _ := strings.Cut(strings.TrimSpace(text), " // ")
			asked, response, _ := strings.Cut(text, " -> ")
			if text == "" || text[0] == '#' {
				continue
			}
			if asked != "or" && asked != "not" {
				story = append(story, exampleHistoryLine{request: asked})
			}
			v, last := responseVariant{response: response}, &story[len(story)-1]
			if breaks, fault, wrong := strings.Cut(note, ": "); wrong {
				v.fault, v.violatedProperties = fault, strings.Split(breaks, ", ")
			}
			last.alternativeResponses = append(last.alternativeResponses, v)
		}
		for i, l := range story {
			for n, v := range l.alternativeResponses {
				if n > 0 || i == 0 { // alternative 0 is the unmodified history for every line, so add it only once
					all = append(all, testCase{story, i, v})
				}
			}
		}
	}
	return all
}

// checkerInput is a history and the final state of the regions.
type checkerInput struct {
	history history.History
	state   FinalState
}

// build constructs the history and the final state of the test case.
func (t testCase) build() (*checkerInput, error) {
	sc := &checkerInput{state: FinalState{Regions: []string{"us", "eu", "ap"}, Vector: crdt.Vector{}, Ledgers: history.LedgersByRegion{}}}
	sc.state.Epochs = map[string]uint32{"us": 1, "eu": 1, "ap": 1}
	sc.state.ReadStart, sc.state.ReadEnd = time.Time{}.Add(exampleEndTime), time.Time{}.Add(exampleEndTime)
	for i, l := range t.lines {
		response := l.alternativeResponses[0].response
		if i == t.alteredLineIndex {
			response = t.response
		}
		words := append(strings.SplitN(l.request, " ", 5), "", "", "")
		do := sc.addOperation
		switch words[0] {
		case "end":
			do = sc.addFinalReads
		case "books":
			do = sc.setLedger
		case "listed":
			do = func(_ []string, class string) error { sc.state.AddLossToDeletion(class, "a"); return nil }
		case "reserved":
			do = func(_ []string, names string) error { sc.state.ReservedHandles = strings.Fields(names); return nil }
		}
		if err := do(words, response); err != nil {
			return nil, fmt.Errorf("%s -> %s: %w", l.request, response, err)
		}
	}
	return sc, nil
}

// exampleEndTime is the time at which an example history ends, and with it the operations that are still in flight.
const exampleEndTime = 1000

// addOperation appends an operation that starts after the previous one has ended.
func (sc *checkerInput) addOperation(words []string, response string) error {
	n := len(sc.history.Records)
	r := history.Record{
		Index: uint64(n), Session: int(words[0][0]), ServedBy: words[1], Key: "a", StartNanos: int64(10 * n), EndNanos: int64(10*n + 5), Outcome: measure.Unknown,
	}
	if err := errors.Join(r.Class.UnmarshalText([]byte(words[2])), parseKindAndHeaders(&r, words[3])); err != nil {
		return err
	}
	if strings.HasSuffix(words[0], "~") {
		r.EndNanos = exampleEndTime
	}
	if words[2] == workload.Tags.String() && strings.HasPrefix(words[4], "[") {
		r.BatchLines = parseBatchLines(r.Kind, words[4])
	} else if r.Kind == workload.Read {
		r.MinVector = words[4]
	} else {
		r.RequestBody = json.RawMessage(words[4])
		var edit struct{ Taken string }
		_ = json.Unmarshal(r.RequestBody, &edit) // ignore the error: only the body of a text edit needs to parse
		r.DeletedText = edit.Taken
	}
	if response != "" {
		if err := sc.setResponse(&r, response); err != nil {
			return err
		}
	}
	sc.history.Records = append(sc.history.Records, r)
	return nil
}

// parseBatchLines parses the lines of a batch, such as "[tags.add:x handle.put:ann profile.put/if:x]", or of an atomic read,
// such as "[tags handle]".
func parseBatchLines(kind workload.OpKind, text string) (lines []workload.BatchLine) {
	for word := range strings.FieldsSeq(strings.Trim(text, "[]")) {
		op, arg, _ := strings.Cut(word, ":")
		l := workload.BatchLine{Op: strings.TrimSuffix(op, "/if"), Key: "a"}
		if l.Op != op {
			l.IfMatch = "*"
		}
		switch l.Op {
		case "counter.incr":
			l.IncrementBy, _ = strconv.ParseInt(arg, 10, 64) // an invalid number adds 0
		case "tags.add":
			l.Tag = arg
		case "profile.put":
			l.Value = strconv.AppendQuote(nil, arg)
		case "prefs.patch":
			l.Value = fmt.Appendf(nil, `{%q:1}`, arg)
		default:
			l.Claimant = arg
		}
		if kind == workload.Read {
			l = workload.BatchLine{Class: word, Key: l.Key}
		}
		lines = append(lines, l)
	}
	return lines
}

// parseKindAndHeaders parses an operation and its headers, such as "put/if/until=3", into r.
func parseKindAndHeaders(r *history.Record, text string) error {
	text, until, _ := strings.Cut(text, "/until=")
	text, r.IfMatch = strings.CutSuffix(text, "/if")
	if n, err := strconv.Atoi(until); err == nil {
		until = time.Time{}.Add(time.Duration(10*n - 2)).Format(time.RFC3339Nano)
	}
	r.Expires = until
	return r.Kind.UnmarshalText([]byte(text))
}

// setResponse parses text as the response of r. For an acknowledged write it also adds an event to the region's ledger.
func (sc *checkerInput) setResponse(r *history.Record, text string) error {
	vector, body, _ := strings.Cut(text, " ")
	seen, err := crdt.ParseVector(vector)
	if err != nil {
		return err
	}
	sc.state.Vector.Join(seen)
	r.Response = fmt.Appendf(nil, `{"version_vector":%q,%s`, vector, cmp.Or(body, `{"key":"a"}`)[1:])
	if r.Kind == workload.Read && r.BatchLines != nil { // each record in the response to a multi-record read carries the version vector
		lines := strings.ReplaceAll(" "+body, " {", fmt.Sprintf(`,{"version_vector":%q,`, vector))
		r.Response = fmt.Appendf(nil, `{"lines":[%s]}`, lines[1:])
	}
	r.Status = statusOf(r.Response)
	r.Outcome = measure.OutcomeOf(r.Kind, r.Status, nil)
	if r.Kind == workload.Read || r.Outcome != measure.OK || seen[crdt.Origin{Region: r.ServedBy, Epoch: 1}] == 0 {
		return nil
	}
	parts, err := r.SplitBatch()
	for _, p := range parts {
		sc.state.Ledgers[r.ServedBy] = append(sc.state.Ledgers[r.ServedBy], region.LedgerRow{Class: p.Class.String(), Origin: r.ServedBy, Committed: 1, Live: 1})
	}
	return err
}

// statusOf returns the "status" member of body, or 200 if there is none.
func statusOf(body []byte) int {
	said := struct{ Status int }{200}
	_ = json.Unmarshal(body, &said) // the checker parses the body again and reports errors
	return said.Status
}

// addFinalReads adds each region's final value of a record. If text has fewer values than regions, the last value is
// repeated.
func (sc *checkerInput) addFinalReads(words []string, text string) error {
	var class workload.DataClass
	if err := class.UnmarshalText([]byte(words[1])); err != nil {
		return err
	}
	responses := json.NewDecoder(strings.NewReader(text))
	var body json.RawMessage
	for _, name := range sc.state.Regions {
		if err := responses.Decode(&body); err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		a, err := NewFinalRead(name, class, "a", statusOf(body), body)
		if err != nil {
			return err
		}
		sc.state.FinalReads = append(sc.state.FinalReads, a)
	}
	return nil
}

// setLedger replaces the ledger of a region with the rows in text.
func (sc *checkerInput) setLedger(words []string, text string) error {
	sc.state.Ledgers[words[1]] = nil
	for rows := json.NewDecoder(strings.NewReader(text)); rows.More(); {
		var row region.LedgerRow
		if err := rows.Decode(&row); err != nil {
			return err
		}
		sc.state.Ledgers[words[1]] = append(sc.state.Ledgers[words[1]], row)
	}
	return nil
}
