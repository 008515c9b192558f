package recount

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"os"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
)

// vector holds the parts of a published report (rule A4) that the tests compare.
type vector struct {
	Networks []struct {
		Network ledger.Hash
		Entries map[ledger.Hash]string
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func readFile(t *testing.T, name string) []byte {
	t.Helper()
	raw, err := os.ReadFile(name)
	must(t, err)
	return raw
}

func readLedger(t *testing.T, name string) *Ledger {
	t.Helper()
	l, err := Read(t.Context(), bytes.NewReader(readFile(t, name)), Options{})
	must(t, err)
	return l
}

// Package recounttest compares the ballots and books of all vectors and generated ledgers.
func TestSoundnessOfDisputedEntries(t *testing.T) {
	t.Parallel()
	unsound := 0
	for _, name := range []string{"unsound", "forks", "alarm", "nobody"} {
		base := "../count/testdata/histories/" + name
		var want vector
		must(t, json.Unmarshal(readFile(t, base+".json"), &want))

		n := readLedger(t, base+".entries").network(want.Networks[0].Network)
		for hash, state := range want.Networks[0].Entries {
			id, err := n.find(hash)
			must(t, err)
			if n.graph.Sound(id) == (state == "unsound") {
				t.Errorf("%s: entry %v should be %s", name, hash, state)
			}
			if got := (&Ledger{[]*network{n}}).FindEntry(n.genesis.Network(), n.place(id)); got != Present {
				t.Errorf("%s: entry %v is %s", name, hash, got)
			}
			if state == "unsound" {
				unsound++
			}
		}
	}
	if unsound == 0 {
		t.Error("the vectors have no unsound entry")
	}
}

func TestOpeningIsComparedWithEarlierNetwork(t *testing.T) {
	t.Parallel()
	for name, failures := range map[string]int{"forward": 0, "forward-wrong": 1} {
		newest := readLedger(t, "../book/testdata/histories/"+name+".entries").Books(record.ContentID{})[0]
		if len(newest.Failures) != failures || newest.Agreeing != 1-failures {
			t.Errorf("%s: got %+v, want %d failures", name, newest, failures)
		}
	}
}

func TestItemIsCountedWithItsMeeting(t *testing.T) {
	t.Parallel()
	l := readLedger(t, "../election/testdata/meetings/amendments.entries")
	all, err := l.Ballots(t.Context(), record.ContentID{})
	must(t, err)
	item := all[slices.IndexFunc(all, func(b Ballot) bool { return b.Item != nil && b.Outcomes != nil })]

	got, err := l.Ballots(t.Context(), item.ID)
	must(t, err)
	if len(got) != 2 || got[0].ID != *item.Item || got[1].Digest != item.Digest || got[1].Signed != item.Signed {
		t.Errorf("got %+v, want the meeting and %+v", got, item)
	}
}

func TestReadFails(t *testing.T) {
	t.Parallel()
	file := readFile(t, "../count/testdata/histories/honest.entries")
	if _, err := Read(t.Context(), bytes.NewReader(file[:len(file)/2]), Options{}); !errors.Is(err, ledger.ErrEntryFile) {
		t.Errorf("half a file: %v", err)
	}

	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := Read(ctx, bytes.NewReader(file), Options{}); !errors.Is(err, context.Canceled) {
		t.Errorf("after cancelling: %v", err)
	}
}

func TestFindResult(t *testing.T) {
	t.Parallel()
	l := readLedger(t, "../election/testdata/meetings/ranked.entries")
	all, err := l.Ballots(t.Context(), record.ContentID{})
	must(t, err)
	b := all[slices.IndexFunc(all, func(b Ballot) bool { return b.Totals != nil })]
	closed, err := newTallier(t.Context(), l.networks[0]).closed(b.ID)
	must(t, err)

	for name, c := range map[string]struct {
		alter func(*election.Document)
		want  Presence
	}{
		"same":           {func(*election.Document) {}, Present},
		"other total":    {func(d *election.Document) { d.Questions[0].All.Options[0].Number++ }, Contradicted},
		"other close":    {func(d *election.Document) { d.Domain[0]++ }, Contradicted},
		"unknown ballot": {func(d *election.Document) { d.Ballot[0]++ }, Absent},
	} {
		d, err := closed.Document(b.Network)
		must(t, err)
		c.alter(d)
		if got, err := l.FindResult(t.Context(), d); err != nil || got != c.want {
			t.Errorf("%s: got %q, %v; want %q", name, got, err, c.want)
		}
	}
}
