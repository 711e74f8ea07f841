package crdt_test

import (
	"maps"
	"testing"

	"pgregory.net/rapid"

	"github.com/pangea-db/pangea/crdt"
)

func aStock() *rapid.Generator[crdt.Stock] {
	us, eu := crdt.Origin{Region: "us", Epoch: 1}, crdt.Origin{Region: "eu", Epoch: 7}
	lines := []crdt.Line{
		{Till: us, Move: crdt.Added, Log: us},
		{Till: us, Move: crdt.Added, Log: crdt.Origin{Region: "us", Epoch: 2}},
		{Till: eu, Move: crdt.Taken, Log: eu},
		{Till: us, Move: crdt.Given, Other: eu, Log: us},
		{Till: eu, Move: crdt.Counted, Other: us, Log: eu},
	}
	return rapid.Custom(func(t *rapid.T) crdt.Stock {
		return rapid.MapOfN(rapid.SampledFrom(lines), rapid.Int64Range(1, crdt.MaxTotal), 1, len(lines)).Draw(t, "totals")
	})
}

func TestStock_JoinLaws(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a, b, c := aStock().Draw(t, "a"), aStock().Draw(t, "b"), aStock().Draw(t, "c")
		if !maps.Equal(a.Join(b), b.Join(a)) || !maps.Equal(a.Join(b).Join(c), a.Join(b.Join(c))) || !maps.Equal(a.Join(a), a) {
			t.Fatal("the order or a repeat matters")
		}
		if read, err := crdt.ParseStock(a.String()); err != nil || !maps.Equal(read, a) {
			t.Fatalf("%s is read as %s, %v", a, read, err)
		}
	})
}

func TestStock_Units(t *testing.T) {
	s, err := crdt.ParseStock("ap taken ap 9,eu counted sa eu 2,eu given us eu 1,eu taken eu 1,us added us 20,us given ap us 5,us given eu us 5,us given sa us 2,us taken us 2,us taken us.2 1")
	want := map[crdt.Origin]int64{{Region: "us", Epoch: 1}: 6, {Region: "eu", Epoch: 1}: 3}
	if got := s.Units(); err != nil || !maps.Equal(got, want) {
		t.Errorf("got %v, %v, want %v", got, err, want)
	}
}

// What is read is written and read again as the same stock.
func FuzzParseStock(f *testing.F) {
	const valid = "us added us 9,us given eu us 3"
	for _, text := range []string{valid, "", "us added us 0", "us given us us 1", "us added eu us 1", "us taken us 1,us taken us 2", "us lost us 1", "us given us 1"} {
		f.Add(text)
		if _, err := crdt.ParseStock(text); (err == nil) != (text == valid) {
			f.Errorf("%q: %v", text, err)
		}
	}
	f.Fuzz(func(t *testing.T, text string) {
		s, err := crdt.ParseStock(text)
		if again, _ := crdt.ParseStock(s.String()); err == nil && !maps.Equal(s, again) {
			t.Errorf("%s is read as %s", s, again)
		}
	})
}
