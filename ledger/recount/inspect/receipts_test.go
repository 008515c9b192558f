package inspect

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/recount"
)

// club is a network of one party, with proofs of its first entry.
type club struct {
	genesis            *ledger.Genesis
	entry              *ledger.Entry
	receipt, voteProof string
	resultProof        string
}

// newClub returns a club whose first entry holds the record with the given number.
func newClub(tb testing.TB, party string, number int) *club {
	tb.Helper()
	g := ledgertest.Genesis(tb, ledgertest.Doc(party))
	origin := ledgertest.Origin(party)
	e := ledgertest.Sign(tb, g, party, &ledger.Log{Origin: origin}, number)
	signed, err := proof.SignCheckpoint(g, ledgertest.Key(party), proof.Checkpoint{Origin: origin, Size: 1, Root: e.Hash})
	must(tb, err)

	receipt := proof.Receipt{Entry: e, Checkpoint: signed.Note}
	leaf := signedLeaf{Hash: e.Hash, Checkpoint: string(signed.Note)}
	vote, err := json.Marshal(browserProof{Format: 1, Network: g.Network(), Origin: origin, signedLeaf: leaf})
	must(tb, err)
	result, err := json.Marshal(browserProof{
		ResultFormat: 1,
		Network:      g.Network(),
		Origin:       origin,
		signedLeaf:   signedLeaf{Hash: e.Hash},
		Leaf:         slices.Concat(e.RawHeader, e.Signature[:]),
	})
	must(tb, err)
	return &club{g, e, string(receipt.Append(nil)), string(vote), string(result)}
}

func (c *club) file(tb testing.TB, entries ...*ledger.Entry) []byte {
	tb.Helper()
	var file bytes.Buffer
	w, err := ledger.NewEntryFileWriter(&file, c.genesis)
	must(tb, err)
	for _, e := range entries {
		must(tb, w.Write(e))
	}
	must(tb, w.Close())
	return file.Bytes()
}

func TestReceipts(t *testing.T) {
	t.Parallel()
	c := newClub(t, "alice", 1)
	rewritten := newClub(t, "alice", 2)
	other := newClub(t, "bob", 1)
	honest := c.file(t, c.entry)
	withLater := func(later string) string { return strings.Replace(c.voteProof, `"later":null`, `"later":`+later, 1) }
	falseProofs := []string{
		strings.Replace(c.voteProof, c.entry.Hash.String(), rewritten.entry.Hash.String(), 1),
		strings.Replace(c.voteProof, `"seq":0`, `"seq":1`, 1),
		strings.Replace(c.voteProof, `"origin":"`+c.entry.Header.Origin.String(), `"origin":"`+other.entry.Header.Origin.String(), 1),
		strings.Replace(c.resultProof, c.entry.Hash.String(), rewritten.entry.Hash.String(), 1),
		strings.Replace(c.resultProof, `"seq":0`, `"seq":1`, 1),
		strings.Replace(other.resultProof, other.genesis.Network().String(), c.genesis.Network().String(), 1),
		rewritten.receipt[:len(rewritten.receipt)-9],
		`{"document":{"network":"` + c.genesis.Network().String() + `"}}`,
		"",
	}

	for name, test := range map[string]struct {
		entries        []byte
		texts          []string
		state          recount.Presence
		dropped, saved Outcome
	}{
		"kept":        {honest, []string{c.receipt, c.voteProof, c.resultProof, string(c.genesis.Bytes())}, recount.Present, NoResult, NoResult},
		"two entries": {honest, []string{withLater(rewritten.voteProof)}, Equivocated, Forked, NoResult},
		"false later": {honest, []string{withLater(c.voteProof), withLater(falseProofs[0])}, recount.Present, NoResult, NoResult},
		"as JSON":     {honest, []string{fmt.Sprintf(`{"receipt":%q,"seen":[]}`, c.receipt)}, recount.Present, NoResult, NoResult},
		"other case":  {honest, []string{fmt.Sprintf(`{"receipt":%q,"Receipt":"x"}`, c.receipt)}, recount.Present, NoResult, NoResult},
		"mailed":      {honest, []string{strings.ReplaceAll(c.receipt, "\n", "\r\n")}, recount.Present, NoResult, NoResult},
		"rewritten":   {c.file(t, rewritten.entry), []string{c.receipt, c.voteProof, c.resultProof}, recount.Contradicted, Rewritten, Rewritten},
		"older copy":  {c.file(t), []string{c.receipt, c.voteProof, c.resultProof}, recount.Absent, LacksReceipt, LacksReceipt},
		"other club":  {honest, []string{other.receipt, other.voteProof, string(other.genesis.Bytes())}, Foreign, UnusableFile, NoResult},
		"false":       {honest, falseProofs, Invalid, UnusableFile, NoResult},
	} {
		t.Run(name, func(t *testing.T) {
			for _, text := range test.texts {
				expect(t, test.saved, Request{Entries: test.entries, Receipts: []File{{Text: text, Saved: true}}})
				r := expect(t, test.dropped, Request{Entries: test.entries, Receipts: []File{{Text: text}}})
				if got := r.Receipts[0].State; got != test.state {
					t.Errorf("%q is %s, want %s", text, got, test.state)
				}
			}
		})
	}
}

func TestOtherCopies(t *testing.T) {
	t.Parallel()
	c := newClub(t, "alice", 1)
	other := newClub(t, "bob", 1)
	older := c.file(t)
	newer := c.file(t, c.entry)
	rewritten := c.file(t, newClub(t, "alice", 2).entry)
	compare := func(counted, other []byte) Request {
		return Request{Entries: counted, Copies: []Copy{{Entries: other}}}
	}

	expect(t, NoResult, compare(newer, newer))
	expect(t, NoResult, compare(newer, older))
	expect(t, CopyHasMore, compare(older, newer))
	expect(t, CopiesDiffer, compare(newer, rewritten))
	expect(t, UnusableFile, compare(newer, rewritten[:len(rewritten)-1]))
	expect(t, UnusableFile, compare(newer, other.file(t, other.entry)))
}

// FuzzReceipts checks that no file makes an honest ledger look rewritten or incomplete.
func FuzzReceipts(f *testing.F) {
	c := newClub(f, "alice", 1)
	l, err := recount.Read(f.Context(), bytes.NewReader(c.file(f, c.entry)), recount.Options{})
	must(f, err)
	f.Add([]byte(c.receipt))
	f.Add([]byte(c.voteProof))
	f.Add([]byte(c.resultProof))

	f.Fuzz(func(t *testing.T, raw []byte) {
		if state, err := findReceipt(t.Context(), l, raw); err != nil || state == recount.Contradicted || state == recount.Absent {
			t.Errorf("got %q, %v", state, err)
		}
	})
}
