package inspect

import (
	"bytes"
	"maps"
	"os"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/electiontest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/recount"
)

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// expect runs a request, and checks its outcome.
func expect(tb testing.TB, want Outcome, q Request) *Report {
	tb.Helper()
	r, err := Run(tb.Context(), q, func(stage Stage, done float64) {
		if !(done >= 0 && done <= 1) {
			tb.Errorf("the progress of %s is %v", stage, done)
		}
	})
	must(tb, err)
	if r.Outcome != want {
		tb.Fatalf("got %+v, want the outcome %q", r, want)
	}
	return r
}

func vector(t *testing.T, name string) []byte {
	t.Helper()
	file, err := os.ReadFile("../../" + name + ".entries")
	must(t, err)
	return file
}

// lastHash returns the hash of the newest entry with a ballot record.
func lastHash(s *electiontest.Secret) (hash ledger.Hash) {
	for _, e := range s.Network.Entries {
		if e.Header.Kind == election.KindBallot {
			hash = e.Hash
		}
	}
	return hash
}

func TestSecretBallot(t *testing.T) {
	t.Parallel()
	s := electiontest.NewSecret(t, false)
	s.Close()
	closed := lastHash(s)
	expect(t, NoResult, Request{Entries: s.File()})

	s.OpenCount()
	file := s.File()
	got := expect(t, Counted, Request{Entries: file}).Ballots[0]
	want := []Option{{"Ana", "7", 10}, {"Ben", "3", 10}}
	figures := got.Questions[0].Figures
	if got.Votes != 11 || !slices.Equal(figures.Options, want) || figures.Sums.Blank.Number != 1 {
		t.Errorf("got %+v", got)
	}

	expect(t, Same, Request{Entries: file, Subject: s.Definition.ID, Digests: []ledger.Hash{got.Digest}})
	expect(t, NotAsShown, Request{Entries: file, Digests: []ledger.Hash{{1}}})
	expect(t, NoResult, Request{Entries: file, Subject: record.ContentID{1}})
	expect(t, Damaged, Request{Entries: file[:len(file)-1]})
	expect(t, Damaged, Request{})

	s.Sign(&election.ResultClaim{Digest: got.Digest, At: closed})
	expect(t, Same, Request{Entries: s.File()})

	wrong, err := (&election.ResultClaim{Digest: ledger.Hash{1}, At: closed}).Payload(s.Definition.ID)
	must(t, err)
	s.Write("cora", election.KindBallot, wrong)
	expect(t, Differs, Request{Entries: s.File(), Digests: []ledger.Hash{got.Digest}})
}

func TestDecisionOnATieAwaitsCosigners(t *testing.T) {
	t.Parallel()
	s := electiontest.NewLargeSecret(t, 7) // three for Ana, three for Ben and one blank
	s.Close()
	s.OpenCount()
	wantOutcome := func(want ...string) *Ballot {
		t.Helper()
		b := &expect(t, Counted, Request{Entries: s.File()}).Ballots[0]
		var got []string
		for _, phrase := range b.Questions[0].Outcome {
			got = append(got, phrase.Key)
		}
		if !slices.Equal(got, want) {
			t.Errorf("the outcome is %q, want %q", got, want)
		}
		return b
	}

	lot := election.Decision{
		Ballot:   s.Definition.ID,
		Digest:   wantOutcome("tied").Digest,
		Question: "q",
		By:       election.ByLot,
		Options:  []string{"a", "b"},
	}
	payload, err := lot.Payload()
	must(t, err)
	s.Write("registrar", election.KindBallot, payload)
	wantOutcome("tied", "decision-pending")

	for _, cosigner := range electiontest.SecretParties[:3] {
		s.Network.Put(cosigner, "registrar")
	}
	wantOutcome("elected", "by-lot")
}

func TestBookAcrossNetworks(t *testing.T) {
	t.Parallel()
	expect(t, Differs, Request{Entries: vector(t, "book/testdata/histories/forward-wrong")})

	file := vector(t, "book/testdata/histories/forward")
	l, err := recount.Read(t.Context(), bytes.NewReader(file), recount.Options{})
	must(t, err)
	b := l.Books(record.ContentID{})[0]

	q := Request{Entries: file, Subject: b.ID, UpTo: b.Newest}
	for _, asset := range slices.Sorted(maps.Keys(b.Held)) {
		q.Held = append(q.Held, string(asset)+" "+asset.Text(b.Held[asset].Units))
	}
	expect(t, Same, q)

	q.Held[0] += "1"
	expect(t, NotAsShown, q)

	q.UpTo = ledger.Hash{1} // the treasurer has added an entry since
	expect(t, Counted, q)
}

func TestFork(t *testing.T) {
	t.Parallel()
	expect(t, Forked, Request{Entries: vector(t, "count/testdata/histories/alarm")})
}

func TestTellersCountNoVotes(t *testing.T) {
	t.Parallel()
	r, err := Run(t.Context(), Request{Entries: vector(t, "election/testdata/meetings/tellers")}, func(Stage, float64) {})
	must(t, err)

	inRoom := slices.DeleteFunc(r.Ballots, func(b Ballot) bool { return !b.InRoom })
	if len(inRoom) == 0 || slices.ContainsFunc(inRoom, func(b Ballot) bool { return b.Votes > 0 }) {
		t.Errorf("got %+v", inRoom)
	}
}

// BenchmarkSecretVotes recounts 2,000 secret votes of three options. If RECOUNT_FILE is set,
// it writes their entry file there, for scripts/browser.d/recount.bench.mjs.
func BenchmarkSecretVotes(b *testing.B) {
	s := electiontest.NewLargeSecret(b, 2000)
	s.Close()
	s.OpenCount()
	file := s.File()
	if name := os.Getenv("RECOUNT_FILE"); name != "" {
		must(b, os.WriteFile(name, file, 0o600))
	}

	for b.Loop() {
		expect(b, Counted, Request{Entries: file})
	}
}
