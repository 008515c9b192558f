package books_test

import (
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/handover"
	"pyvnode/node/apps/books"
)

func legalName(name string) books.BookAct {
	return books.BookAct{Organisation: &book.Organisation{LegalName: name}}
}

// takeOver has dave take the book over after the given transaction, or keep all of it if after is
// empty. Alice, the former writer, changes the legal name while the proposal waits, and again after
// the takeover.
func (n *network) takeOver(after string) {
	n.sync()
	old := n.balance("dave").ID.String()
	n.act("dave", books.BookAct{Continue: &books.Continuing{After: after}})
	n.act("alice", legalName("During the takeover"))
	n.sync()

	proposal := n.approve().ID.String()
	n.act("carol", books.BookAct{Approve: proposal})
	n.sync()
	n.act("dave", books.BookAct{Continue: &books.Continuing{}})
	n.sync()

	late := legalName("After the takeover")
	late.Book = old
	n.act("alice", late)
	n.sync()
}

func TestTakeoverCutsNotes(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ after, legalName, takeover string }{
		"the whole book": {"", "Newest", "dave took the book over from alice after transaction G3. No transaction was dropped"},
		"after an entry": {"G2", "Oldest", "after transaction G2. That drops 1 transaction of the old book"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := reliefNetwork(t)
			n.act("alice", legalName("Oldest"), posting("donation", "G2", "2026-01-11", "70"))
			n.act("alice", legalName("Between"), posting("donation", "G3", "2026-01-12", "400"), legalName("Newest"))
			n.takeOver(c.after)

			expect := func(when string) {
				if got := n.balance("dave").LegalName; got != c.legalName {
					t.Errorf("%s, the legal name is %q, want %q", when, got, c.legalName)
				}
				got := n.check("dave").Takeovers
				if len(got) != 1 || !strings.Contains(got[0], c.takeover) {
					t.Errorf("%s, the takeovers are %q, want %q", when, got, c.takeover)
				}

				for year, want := range map[string]bool{"2025": false, "2026": c.after != ""} {
					r := reportOf(t, n.books["dave"], books.ReportQuestion{Kind: books.AnnualReport, Year: year})
					if notes := strings.Join(r.Annual.Notes, "\n"); strings.Contains(notes, c.takeover) != want {
						t.Errorf("%s, the notes for %s are %q", when, year, notes)
					}
				}
			}
			expect("after the takeover")

			n = n.next(&handover.Terms{}, everybody...)
			n.carry("dave")
			expect("after a change of parties")
		})
	}
}
