//go:build unix

package simulation

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// saysBookClean runs "book check", and returns "yes" if it finds nothing. If the check has skipped
// the imported bank statements, the answer is "not known", and the output suggests a command that
// checks them. saysBookClean runs that command, unless a simulation event is still in progress.
func (m *machine) saysBookClean() (answer, string) {
	out := m.reply("book", "check", book)
	if out.err != nil {
		return notKnown, out.String()
	}

	checked := decode[struct {
		Warnings   []string
		NotChecked []string `json:"not_checked"`
	}](out.stdout)
	if len(checked.Warnings) > 0 {
		return no, fmt.Sprintf("its findings are %q", checked.Warnings)
	}

	i := slices.IndexFunc(checked.NotChecked, hintedCommand.MatchString)
	if i < 0 {
		return yes, "it has no findings"
	}
	if m.w.atRest {
		m.follow(checked.NotChecked[i], "--key-file", "vault.key")
	}
	return notKnown, checked.NotChecked[i]
}

func (m *machine) bookIsClean() answer {
	w := m.w
	switch {
	case w.forkExposed: // the check names a cosigner that has forked
		return no
	case m.inDoubt(), !w.atRest, len(w.cheats) > 0:
		return notKnown
	}

	misdated := slices.ContainsFunc(w.facts.ids(kindSavings), func(name string) bool { return w.savings[name].misdated })
	return yesIf(!misdated && len(w.facts.ids(kindWaiting))+len(w.facts.ids(kindBalance)) == 0)
}

func (w *world) officeWithSavings() []*machine {
	return only(w.office, len(w.facts.ids(kindSavings)) > 0 && !w.office.isDamaged())
}

func (w *world) newestSavings() string { return slices.Max(w.facts.ids(kindSavings)) }

var annualReport = []string{"book", "report", book, "annual", "--year", "2025", "--basis", "cash"}

type reconciliation struct {
	Account, Statement, Text string
	Agrees                   bool
	Items                    []struct{ Amount string }
}

func reconciliationsIn(report []byte) []reconciliation {
	return decode[struct {
		Annual struct{ Reconciliations []reconciliation }
	}](report).Annual.Reconciliations
}

// saysBankAgrees asks the annual report whether the newest savings account agrees with its bank
// statement. The answer is "yes" only if the report says so, and also lists no reconciling items,
// such as a cheque that has not cleared.
func (m *machine) saysBankAgrees() (answer, string) {
	out := m.reply(annualReport...)
	if out.err != nil {
		return notKnown, out.String()
	}

	for _, r := range reconciliationsIn(out.stdout) {
		if r.Account == m.w.newestSavings() && r.Statement != "" {
			return yesIf(r.Agrees && len(r.Items) == 0), r.Text
		}
	}
	return notKnown, "the report does not reconcile the account"
}

func (m *machine) bankAgrees() answer { return yesIf(m.w.savings[m.w.newestSavings()].agrees) }

// balance returns the money in all accounts.
func (w *world) balance() string {
	total := savingsBalance * float64(len(w.facts.ids(kindSavings)))
	if opening := w.facts[fact{kindOpening, "Cash"}]; opening != "" {
		total += must(strconv.ParseFloat(opening, 64))
	}
	for _, id := range w.facts.ids(kindGift) {
		total += must(strconv.ParseFloat(id, 64)) - w.refunded(id)
	}
	return fmt.Sprintf("%.2f", total)
}

// hasFigures reports whether a recount has the model's balance, votes and meetings.
func (w *world) hasFigures(r auditReport) bool {
	got := facts{}
	for _, b := range r.Recount.Ballots {
		got.put(fact{kindMeeting, b.Title}, b.Digest)
		got.put(fact{kindBallot, b.Title}, b.Status)
		for _, question := range b.Totals {
			for _, option := range question.Options {
				got[fact{kindVotes, b.Title}] += strings.Repeat(option.ID, option.Votes.Number)
			}
		}
		if strings.Contains(fmt.Sprint(b.Warnings), "interrupted") { // the model's meetings have all ended
			return false
		}
	}

	for f, value := range w.facts {
		counted := f.kind == kindVotes && w.facts[fact{kindBallot, f.id}] == "closed"
		if (counted || f.kind == kindMeeting || f.kind == kindBallot) && got[f] != value {
			return false
		}
	}
	newest := r.Recount.Books[len(r.Recount.Books)-1]
	return len(newest.Held) == 1 && newest.Held[0].Balance == w.balance()
}
