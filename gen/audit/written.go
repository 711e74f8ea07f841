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
var written string // it says what the lines mean

// line is one of a written history, with the answers that it may have.
type line struct {
	asked   string
	answers []variant
}

// variant is an answer, and what is wrong with it.
type variant struct {
	answer string
	fault  string   // "" if nothing is
	breaks []string // the properties that find it
}

// trial is a written history in which one line has any of its answers, and all others their first.
type trial struct {
	story   []line
	changed int
	variant
}

// trials reads written histories.
func trials(text string) (all []trial) {
	for block := range strings.SplitSeq(text, "\n\n") {
		var story []line
		for text := range strings.Lines(block) {
			text, note, _ := strings.Cut(strings.TrimSpace(text), " // ")
			asked, answer, _ := strings.Cut(text, " -> ")
			if text == "" || text[0] == '#' {
				continue
			}
			if asked != "or" && asked != "not" {
				story = append(story, line{asked: asked})
			}
			v, last := variant{answer: answer}, &story[len(story)-1]
			if breaks, fault, wrong := strings.Cut(note, ": "); wrong {
				v.fault, v.breaks = fault, strings.Split(breaks, ", ")
			}
			last.answers = append(last.answers, v)
		}
		for i, l := range story {
			for n, v := range l.answers {
				if n > 0 || i == 0 { // all first answers together are one history
					all = append(all, trial{story, i, v})
				}
			}
		}
	}
	return all
}

// scene is a history, and what the regions hold after it.
type scene struct {
	history history.History
	state   State
}

// play has the history happen.
func (t trial) play() (*scene, error) {
	sc := &scene{state: State{Regions: []string{"us", "eu", "ap"}, Vector: crdt.Vector{}, Ledgers: history.Ledgers{}}}
	sc.state.From, sc.state.To = time.Time{}.Add(underWay), time.Time{}.Add(underWay)
	for i, l := range t.story {
		answer := l.answers[0].answer
		if i == t.changed {
			answer = t.answer
		}
		words := append(strings.SplitN(l.asked, " ", 5), "", "", "")
		do := sc.operate
		switch words[0] {
		case "end":
			do = sc.show
		case "books":
			do = sc.book
		case "reserved":
			do = func(_ []string, names string) error { sc.state.Reserved = strings.Fields(names); return nil }
		}
		if err := do(words, answer); err != nil {
			return nil, fmt.Errorf("%s -> %s: %w", l.asked, answer, err)
		}
	}
	return sc, nil
}

// underWay is when operations end that are under way until the end.
const underWay = 1000

// operate adds an operation that begins when those before it have ended.
func (sc *scene) operate(words []string, answer string) error {
	n := len(sc.history.Records)
	r := history.Record{
		Index: uint64(n), Session: int(words[0][0]), By: words[1], Key: "a", Start: int64(10 * n), End: int64(10*n + 5), Outcome: measure.Unanswered,
	}
	if err := errors.Join(r.Class.UnmarshalText([]byte(words[2])), stipulate(&r, words[3])); err != nil {
		return err
	}
	if strings.HasSuffix(words[0], "~") {
		r.End = underWay
	}
	if words[2] == workload.Tags.String() && strings.HasPrefix(words[4], "[") {
		r.Lines = linesOf(r.Kind, words[4])
	} else if r.Kind == workload.Read {
		r.Min = words[4]
	} else {
		r.Arg = json.RawMessage(words[4])
		var edit struct{ Taken string }
		_ = json.Unmarshal(r.Arg, &edit) // of a text; a profile is no object
		r.Taken = edit.Taken
	}
	if answer != "" {
		if err := sc.tell(&r, answer); err != nil {
			return err
		}
	}
	sc.history.Records = append(sc.history.Records, r)
	return nil
}

// linesOf reads those of a batch, such as "[tags.add:x handle.put:ann profile.put/if:x]", or of a read, such as "[tags handle]".
func linesOf(kind workload.Kind, text string) (lines []workload.Line) {
	for _, word := range strings.Fields(strings.Trim(text, "[]")) {
		op, arg, _ := strings.Cut(word, ":")
		l := workload.Line{Op: strings.TrimSuffix(op, "/if"), Key: "a"}
		if l.Op != op {
			l.IfMatch = "*"
		}
		switch l.Op {
		case "counter.incr":
			l.By, _ = strconv.ParseInt(arg, 10, 64) // else it adds nothing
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
			l = workload.Line{Class: word, Key: l.Key}
		}
		lines = append(lines, l)
	}
	return lines
}

// stipulate reads an operation and its headers, such as "put/if/until=3".
func stipulate(r *history.Record, text string) error {
	text, until, _ := strings.Cut(text, "/until=")
	text, r.IfMatch = strings.CutSuffix(text, "/if")
	if n, err := strconv.Atoi(until); err == nil {
		until = time.Time{}.Add(time.Duration(10*n - 2)).Format(time.RFC3339Nano)
	}
	r.Expires = until
	return r.Kind.UnmarshalText([]byte(text))
}

// tell adds what the client was told, and the event of a write to the books.
func (sc *scene) tell(r *history.Record, text string) error {
	vector, body, _ := strings.Cut(text, " ")
	seen, err := crdt.ParseVector(vector)
	if err != nil {
		return err
	}
	sc.state.Vector.Join(seen)
	r.Answer = fmt.Appendf(nil, `{"version_vector":%q,%s`, vector, cmp.Or(body, `{"key":"a"}`)[1:])
	if r.Kind == workload.Read && r.Lines != nil { // each line has the vector
		lines := strings.ReplaceAll(" "+body, " {", fmt.Sprintf(`,{"version_vector":%q,`, vector))
		r.Answer = fmt.Appendf(nil, `{"lines":[%s]}`, lines[1:])
	}
	r.Status = statusOf(r.Answer)
	r.Outcome = measure.OutcomeOf(r.Kind, r.Status, nil)
	if r.Kind == workload.Read || r.Outcome != measure.OK || seen[crdt.Origin{Region: r.By, Epoch: 1}] == 0 {
		return nil
	}
	parts, err := r.Split()
	for _, p := range parts {
		sc.state.Ledgers[r.By] = append(sc.state.Ledgers[r.By], region.LedgerRow{Class: p.Class.String(), Origin: r.By, Committed: 1, Live: 1})
	}
	return err
}

// statusOf is 200, unless an answer says something else.
func statusOf(body []byte) int {
	said := struct{ Status int }{200}
	_ = json.Unmarshal(body, &said) // it is read again, and better, by the judge
	return said.Status
}

// show adds what the regions hold of a key: the last answer is that of all that have none of their own.
func (sc *scene) show(words []string, text string) error {
	var class workload.Class
	if err := class.UnmarshalText([]byte(words[1])); err != nil {
		return err
	}
	answers := json.NewDecoder(strings.NewReader(text))
	var body json.RawMessage
	for _, name := range sc.state.Regions {
		if err := answers.Decode(&body); err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		a, err := NewAnswer(name, class, "a", statusOf(body), body)
		if err != nil {
			return err
		}
		sc.state.Answers = append(sc.state.Answers, a)
	}
	return nil
}

// book replaces the books of a region.
func (sc *scene) book(words []string, text string) error {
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
