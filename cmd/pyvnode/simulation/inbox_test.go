//go:build unix

package simulation

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"os"
	"slices"
	"strings"
)

type inboxGroup struct {
	Group string
	Lines []struct {
		Amount string
		MayBe  []struct{ Ref string } `json:"may_be"`
	}
}

func (m *machine) inbox() []inboxGroup {
	return decode[struct{ Groups []inboxGroup }](m.unlocked("book", "inbox", book)).Groups
}

func (m *machine) observeInbox(got facts) {
	if !m.w.reviewed { // saves two commands for each check
		return
	}
	for _, g := range m.inbox() {
		for _, l := range g.Lines {
			require(got[fact{kindWaiting, l.Amount}]+got[fact{kindGift, l.Amount}] == "", "the line of %s exists twice", l.Amount)
			got.put(fact{kindWaiting, l.Amount}, "yes")
		}
	}
	for _, r := range decode[struct{ Rules []struct{ Says string } }](m.unlocked("book", "rules", book)).Rules {
		if !strings.HasPrefix(r.Says, "b-") { // otherwise it marks a skipped line
			got.put(fact{kindRule, r.Says}, "yes")
		}
	}
}

// importAnswered imports a statement, and answers its waiting lines of some amounts in a plan. Each is its
// closest candidate, or else a gift or a payment.
func (w *world) importAnswered(file, account string, amounts []string, flags ...string) {
	_, err := w.office.try(append([]string{"book", "import", book, file, "--account", account, "--key-file", "vault.key"}, flags...)...)
	if !hasReason(err, "wrong-lines") {
		check(err)
		return
	}

	w.office.unlocked("book", "inbox", book, "--output", "plan.csv", "--force")
	text, err := os.ReadFile(w.path("plan.csv"))
	check(err)
	rows, err := csv.NewReader(bytes.NewReader(bytes.TrimPrefix(text, []byte("\ufeff")))).ReadAll()
	check(err)

	answered := rows[:1:1]
	for _, row := range rows[1:] {
		cell := func(heading string) *string { return &row[slices.Index(rows[0], heading)] }
		switch {
		case *cell("statement") != account || !slices.Contains(amounts, *cell("amount")):
			continue
		case *cell("may be") != "":
			*cell("settles"), _, _ = strings.Cut(*cell("may be"), " ")
		case strings.HasPrefix(*cell("amount"), "-"):
			*cell("what") = "payment"
		default:
			*cell("what") = "gift"
		}
		answered = append(answered, row)
	}
	var plan strings.Builder
	check(csv.NewWriter(&plan).WriteAll(answered))
	w.office.unlocked("book", "inbox", book, "--plan", w.write("plan.csv", plan.String()))
}

// byClearedDate are the flags for the statements of Bank.
var byClearedDate = []string{"--map", "Cleared=date", "--map", "Date=ignore", "--left", "-"}

// review imports a statement with a new line and those that already wait.
func (w *world) review([]string) {
	id := w.newGiftID()
	file := w.statement(append(w.facts.ids(kindWaiting), id)...)
	_, err := w.office.try("book", "import", book, file, "--account", "Bank", "--key-file", "vault.key",
		"--map", "Cleared=date", "--map", "Date=ignore", "--left", "-")
	require(hasReason(err, "wrong-lines"), "the line does not wait: %v", err)
	w.reviewed = true
	w.set(fact{kindWaiting, id}, "yes")
}

// accept books all waiting lines, and saves a rule for the first donor.
func (w *world) accept([]string) {
	if len(w.facts.ids(kindWaiting)) == 0 {
		w.review(nil)
	}
	waiting := w.facts.ids(kindWaiting)
	w.office.unlocked("book", "inbox", book, "--accept", w.office.inbox()[0].Group, "--what", "gift", "--always", donorOf(waiting[0]))
	w.set(fact{kindRule, donorOf(waiting[0])}, "yes")
	for _, id := range waiting {
		w.imported[id] = true
		w.set(fact{kindWaiting, id}, "")
		w.set(fact{kindGift, id}, giftDate)
		w.set(fact{kindDonor, id}, donorOf(id))
	}
}

// clearLate enters a gift by hand, imports a statement that has it two days later, and corrects it.
func (w *world) clearLate([]string) {
	const cleared = "2025-03-04"
	id := w.newGiftID()
	w.office.run(donateArgs(id)...)
	w.completeGift(id)

	file := w.write("late.csv", fmt.Sprintf("Date,Cleared,Name,Description,Amount\n2025-02-01,%s,%s,gift,%s\n", cleared, donorOf(id), id))
	w.importAnswered(file, "Bank", []string{id}, byClearedDate...)
	w.office.unlocked("book", "amend", book, "G"+id, "--purpose", "by cheque")
	w.set(fact{kindCleared, id}, cleared)
}

// overlap imports a waiting line again in other words, and says that both are the same. The line must
// still exist only once.
func (w *world) overlap([]string) {
	if len(w.facts.ids(kindWaiting)) == 0 {
		w.review(nil)
	}
	row := fmt.Sprintf("2025-02-01,%s,,credit %d,%s\n", giftDate, w.next(), w.facts.ids(kindWaiting)[0])
	file := w.write("overlap.csv", "Date,Cleared,Name,Description,Amount\n"+row)
	_, err := w.office.try("book", "import", book, file, "--account", "Bank", "--key-file", "vault.key",
		"--map", "Cleared=date", "--map", "Date=ignore", "--left", "-")
	require(hasReason(err, "wrong-lines"), "the line does not wait: %v", err)
	if g := w.office.inbox()[0]; len(g.Lines[0].MayBe) > 0 {
		w.office.unlocked("book", "inbox", book, "--accept", g.Group, "--settles", g.Lines[0].MayBe[0].Ref)
	}
}

// importBalance imports a gift from a statement whose closing balance the book does not reach.
func (w *world) importBalance([]string) {
	const balance = "900000.00"
	id := w.newGiftID()
	row := fmt.Sprintf("2025-02-01,%s,%s,gift,%s,%s\n", giftDate, donorOf(id), id, balance)
	file := w.write("balance.csv", "Date,Cleared,Name,Description,Amount,Balance\n"+row)
	w.importAnswered(file, "Bank", []string{id}, append(byClearedDate, "--opening=false")...)

	w.hasBalances = true
	w.imported[id] = true
	w.set(fact{kindGift, id}, giftDate)
	w.set(fact{kindDonor, id}, donorOf(id))
	w.set(fact{kindBalance, balance}, "yes")
}

// stateOpening states the cash box's opening balance, or corrects it. A correction is kept in a note.
func (w *world) stateOpening([]string) {
	amount := fmt.Sprintf("%d.00", w.next())
	w.office.run("book", "opening", book, "Cash", amount, "--fund", "General", "--date", "2025-01-31")
	w.hasBalances = true
	w.set(fact{kindOpening, "Cash"}, amount)
}

// observeBalances reads the stated balances, and the differing bank balances, without the vault's key.
func (m *machine) observeBalances(got facts) {
	if !m.w.hasBalances {
		return
	}
	checked := decode[struct {
		Gaps   []struct{ Bank string }
		Stated []struct{ Account, Amount string }
	}](m.run("book", "check", book))

	for _, gap := range checked.Gaps {
		got.put(fact{kindBalance, gap.Bank}, "yes")
	}
	for _, s := range checked.Stated {
		got.put(fact{kindOpening, s.Account}, s.Amount)
	}
}
