//go:build unix

package simulation

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"pyvnode/node/core/backup"

	"pyvnode/node/base/settings"
)

const (
	giftDate = "2025-03-02"
	options  = "abcd" // of every ballot; voter n votes for option n
	members  = "Name,Member no.\nCleo Marsh,1\nDara Quinn,2\nEmil Voss,3\nFay Lund,4\n"
)

func (w *world) newGiftID() string { return fmt.Sprint(100+w.next(), ".00") }

// donorOf returns a name that is unique to a gift.
func donorOf(gift string) string {
	return "Amina H" + strings.Map(func(digit rune) rune { return digit - '0' + 'a' }, strings.TrimSuffix(gift, ".00"))
}

func emailOf(gift string) string { return "donor" + gift + "@example.org" }

func donateArgs(gift string) []string {
	return []string{"book", "donate", book, gift, "--to", "Bank", "--ref", "G" + gift, "--date", giftDate, "--donor", donorOf(gift),
		"--key-file", "vault.key"}
}

func (w *world) gift([]string) {
	id := w.newGiftID()
	w.office.run(donateArgs(id)...)
	w.completeGift(id)
}

// completeGift adds the donor's email address to a booked gift.
func (w *world) completeGift(id string) {
	table := fmt.Sprintf("reference,name,email\nG%s,%s,%s\n", id, donorOf(id), emailOf(id))
	w.office.unlocked("book", "donors", book, "--read", w.write("donors.csv", table))
	w.set(fact{kindGift, id}, giftDate)
	w.set(fact{kindDonor, id}, donorOf(id))
}

func (w *world) attach(args []string) {
	id := pick(w.facts.ids(kindGift), args[0])
	content := "%PDF-1.4\nreceipt for " + id
	w.office.unlocked("book", "attach", book, w.office.gifts()[id].Ref, w.write("receipt.pdf", content))
	w.set(fact{kindReceipt, id}, content)
}

// statement writes a bank statement. Its dates are right only if the column Cleared is used.
func (w *world) statement(gifts ...string) string {
	table := "Date,Cleared,Name,Description,Amount\n"
	for _, id := range gifts {
		table += fmt.Sprintf("2025-02-01,%s,%s,gift,%s\n", giftDate, donorOf(id), id)
		if amount := w.facts[fact{kindRefund, id}]; amount != "" {
			table += fmt.Sprintf("2025-02-01,%s,%s,refund of gift,-%s\n", giftDate, donorOf(id), amount)
		}
	}
	return w.write("statement.csv", table)
}

func (w *world) importLine([]string) { w.importGift(w.newGiftID()) }

// importRefund imports a gift, and then a statement in which 1.00 of it is given back.
func (w *world) importRefund([]string) {
	id := w.newGiftID()
	w.importGift(id)
	w.set(fact{kindRefund, id}, "1.00")
	w.importGift(id)
	named := slices.ContainsFunc(w.office.entries(), func(e entry) bool { return e.Type == "refund" && e.Who == donorOf(id) })
	require(named, "the refund has no name")
}

func (w *world) importGift(id string) {
	w.importAnswered(w.statement(id), "Bank", []string{id, "-1.00"}, byClearedDate...)
	w.imported[id] = true
	w.set(fact{kindGift, id}, giftDate)
	w.set(fact{kindDonor, id}, donorOf(id))
}

func (w *world) importedGifts() []string {
	return slices.DeleteFunc(w.facts.ids(kindGift), func(id string) bool { return !w.imported[id] })
}

// amend moves an imported gift to a later day.
func (w *world) amend(args []string) {
	gift := fact{kindGift, pick(w.importedGifts(), args[0])}
	date := must(time.Parse(time.DateOnly, w.facts[gift])).AddDate(0, 0, 2).Format(time.DateOnly)
	w.office.unlocked("book", "amend", book, w.office.gifts()[gift.id].Ref, "--date", date)
	w.set(gift, date)
}

// refund gives back 1.00 of a gift that was not imported, and then tries to give back all of it too.
func (w *world) refund(args []string) {
	id := pick(slices.DeleteFunc(w.facts.ids(kindGift), func(id string) bool { return w.imported[id] }), args[0])
	w.office.run("book", "refund", book, "G"+id, "1.00")
	w.set(fact{kindRefund, id}, fmt.Sprintf("%.2f", w.refunded(id)+1))
	_, err := w.office.try("book", "refund", book, "G"+id, id)
	require(hasReason(err, "exceeds-gift"), "a gift can be refunded twice: %v", err)
}

func (w *world) refunded(gift string) float64 {
	return must(strconv.ParseFloat("0"+w.facts[fact{kindRefund, gift}], 64))
}

// unthanked returns the gifts whose donors have an email address, but no acknowledgement.
func (w *world) unthanked() []string {
	return slices.DeleteFunc(w.facts.ids(kindDonor), func(id string) bool { return w.imported[id] || w.thanked[id] })
}

func (w *world) mail(flags []string) {
	w.deliverCards(nil)
	var want, got []string
	for _, id := range w.unthanked() {
		want = append(want, emailOf(id))
		w.thanked[id] = true
		w.letterAtRisk = true
	}

	before := len(w.smtp.Messages())
	w.office.unlocked(append([]string{"mail", "send", "acknowledgement", book, "--yes"}, flags...)...)
	w.eventually("the mail is sent", func() {
		out := w.office.run("mail", "status")
		require(decode[struct{ Queued int }](out).Queued == 0 && len(w.smtp.Messages()) >= before+len(want), "%s", out)
	})
	for _, message := range w.smtp.Messages()[before:] {
		got = append(got, message.To)
	}
	slices.Sort(got)
	require(slices.Equal(got, want), "mail went to %q, want %q", got, want)
}

type mailingPlan struct {
	Selected, Unrecorded int
	Recipients           []struct{ ID, State string }
}

func (w *world) planMailing() mailingPlan {
	return decode[mailingPlan](w.office.unlocked("mail", "send", "acknowledgement", book, "--dry-run"))
}

// vaultEntries returns the IDs under which the vault has a gift's donor.
func (m *machine) vaultEntries(gift string) (ids []string) {
	out, err := m.try("vault", "search", "--query-file", m.w.write("query", donorOf(gift)), "--key-file", "vault.key")
	if hasReason(err, "not-found") {
		return nil
	}
	for _, e := range decodeLines[struct{ ID string }](must(out, err)) {
		ids = append(ids, e.ID)
	}
	return ids
}

func (w *world) erase(args []string) {
	if len(w.facts.ids(kindDonor)) == 0 {
		w.gift(nil)
	}
	id := pick(w.facts.ids(kindDonor), args[0])
	w.office.unlocked(append([]string{"vault", "forget"}, w.office.vaultEntries(id)...)...)
	w.set(fact{kindDonor, id}, "")
	w.set(fact{kindRule, donorOf(id)}, "")
	w.erased[id] = true
}

// currentBallot returns the title of the open ballot, or "".
func (w *world) currentBallot() string {
	for f, phase := range w.facts {
		if f.kind == kindBallot && phase == "open" {
			return f.id
		}
	}
	return ""
}

var cardText = regexp.MustCompile(`pyvnode:card/1[^,"]*`)

// openBallot opens a ballot. An argument replaces the file of voters.
func (w *world) openBallot(args []string) {
	if w.onRelease && w.office.status().ID != w.firstKey { // the release loses its address with its key
		w.ensure(upgraded | everyone)
	}
	w.eventually("the address for the cards works", w.checkAddress)
	w.closeBallot(nil)
	title := fmt.Sprintf("Seat%03d", w.next())
	define := w.withNewFlag("--recorded", "election", "define", "--title", title, "--question", "Who?")
	for _, option := range options {
		define = append(define, "--option", string(option))
	}
	w.office.run(define...)

	roll := w.write("roll.csv", members)
	if len(args) > 0 {
		roll = args[0]
	}
	w.cards[title] = w.issueCards(title, roll)
	w.office.run("election", "open", title)
	w.set(fact{kindBallot, title}, "open")
	w.settle()
}

// issueCards registers the voters in a file, and returns their cards.
func (w *world) issueCards(title, file string, flags ...string) []string {
	w.office.unlocked(append([]string{"election", "roll", file, "--ballot", title, "--cards", title}, flags...)...)
	return cardText.FindAllString(string(must(os.ReadFile(w.path(title+"/cards.csv")))), -1)
}

func (w *world) cast(card, option string) []byte {
	return w.office.run("vote", w.write("card", card), "--choice", "q1="+option, "--yes", "--node", w.office.listen+"/p2p/"+w.office.status().ID)
}

func (w *world) vote([]string) {
	if title := w.currentBallot(); title == "" || w.facts[fact{kindVotes, title}] == options {
		w.openBallot(nil)
	}
	w.castNextVote()
	w.keepVoteProof()
}

// castNextVote has the next member vote in the open ballot, and take over the phone.
func (w *world) castNextVote() {
	votes := fact{kindVotes, w.currentBallot()}
	n := len(w.facts[votes])
	out := w.cast(w.cards[votes.id][n], options[n:n+1])
	warns := decode[struct{ Restored bool }](out).Restored
	require(warns == (w.facts[fact{kindGap, votes.id}] != ""), "the vote command warns of a restore: %v", warns)
	w.set(votes, options[:n+1])
	w.rememberVote(votes.id, w.cards[votes.id][n], options[n:n+1])
}

func (w *world) closeBallot([]string) {
	w.deliverCards(nil)
	w.mailing = nil
	title := w.currentBallot()
	if title == "" {
		return
	}
	w.office.run("election", "closing", title)
	w.office.run("election", "close", title)
	w.set(fact{kindBallot, title}, "closed")
	w.keepResultProof(title)
	if len(w.partners) == 0 {
		return
	}
	w.settle()
	for _, m := range w.parties() { // a change of parties waits for the certificate
		w.eventually("the result can be signed", func() { m.run("election", "result", title, "--sign") })
	}
}

// choose saves a setting as the console does.
func (w *world) choose(name, value string) {
	check(settings.Choose(w.office.data, map[string]string{name: value}))
	w.set(fact{kindSetting, name}, value)
}

// chooseSetting adds a second key for backups, or replaces it.
func (w *world) chooseSetting([]string) {
	second := must(backup.NewIdentity())
	w.choose(settings.BackupRecipients, w.backupKey.Recipient().String()+","+second.Recipient().String())
}

func (w *world) toggleUser(args []string) {
	user := fact{kindUser, "user" + args[0]}
	if w.facts[user] == "" {
		w.office.run("user", "add", user.id, "--web-only=false", "--password-file", "password")
		w.set(user, "yes")
	} else {
		w.office.run("user", "delete", user.id)
		w.set(user, "")
	}
}
