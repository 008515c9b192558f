//go:build unix

package simulation

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"

	"github.com/emersion/go-smtp"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/services/mail/mailtest"
)

// cardMailing is the model of a ballot whose cards are emailed.
type cardMailing struct {
	ballot    string
	addresses []string // where the emailedMembers really are
	backedUp  bool     // nothing has been queued since the last backup
	again     bool     // the office cannot know who still needs a card
}

// emailedMembers never vote, so replacing their cards does not disturb the other events.
var emailedMembers = []string{"Gus Hale", "Ida Jost", "Kai Lowe", "Mia Nagy"}

// mailFaults are the mail server's answers to a message.
var mailFaults = map[string]error{
	"limit":   &smtp.SMTPError{Code: 550, EnhancedCode: smtp.EnhancedCode{5, 4, 5}, Message: "Daily user sending limit exceeded"},
	"policy":  &smtp.SMTPError{Code: 554, EnhancedCode: smtp.EnhancedCode{5, 7, 1}, Message: "Refused"},
	"hang-up": mailtest.ErrHangUp,
}

var emailedCode = regexp.MustCompile(`(?m)^[0-9A-Z]{4,5}(-[0-9A-Z]{4,5})+$`)

func (w *world) answerMail(mailtest.Message) error {
	name, _ := w.mailFault.Load().(string)
	return mailFaults[name]
}

func (w *world) newAddress() string { return fmt.Sprintf("member%d@example.org", w.next()) }

func (w *world) importMembers(m *cardMailing) {
	list := "name,number,email\nCleo Marsh,1,\nDara Quinn,2,\nEmil Voss,3,\nFay Lund,4,\n"
	for i, name := range emailedMembers {
		list += fmt.Sprintf("%s,%d,%s\n", name, 5+i, m.addresses[i])
	}
	w.office.unlocked("members", "import", w.write("members.csv", list))
}

func (w *world) cardArgs(verb string, flags ...string) []string {
	title := w.mailing.ballot
	return append([]string{"mail", verb, "card", title, "--cards", title + "/cards.csv", "--key-file", "vault.key"}, flags...)
}

// emailCards opens a ballot, and emails its cards through a server with the given fault.
func (w *world) emailCards(args []string) {
	w.closeBallot(nil)
	m := &cardMailing{again: w.onRelease && args[0] == "policy"} // the release blames the members
	for range emailedMembers {
		m.addresses = append(m.addresses, w.newAddress())
	}
	w.importMembers(m)
	w.openBallot([]string{"--members"})
	m.ballot = w.currentBallot()
	w.mailing = m

	w.mailFault.Store(args[0])
	w.office.run(w.cardArgs("send", "--yes")...)
	w.awaitMail(true)
}

// awaitMail waits until the queue is empty or, if that is allowed, paused.
func (w *world) awaitMail(mayPause bool) {
	w.eventually("the mail is sent", func() {
		out := w.office.run("mail", "status")
		s := decode[struct {
			Queued  int
			Problem any
		}](out)
		require(s.Queued == 0 || (mayPause && s.Problem != nil), "%s", out)
	})
}

type cardRecipient struct{ ID, Name, Address, Obstacle string }

func (w *world) cardRecipient(member int) cardRecipient {
	all := decodeLines[cardRecipient](w.office.run(w.cardArgs("list")...))
	return all[slices.IndexFunc(all, func(r cardRecipient) bool { return r.Name == emailedMembers[member] })]
}

// move gives a member a new address. The officer enters it in the member list, or for the card.
func (w *world) move(args []string) {
	if w.mailing == nil {
		w.emailCards([]string{"limit"})
	}
	member := must(strconv.Atoi(args[0]))
	w.mailing.addresses[member] = w.newAddress()
	w.mailing.backedUp = false
	if args[1] == "list" {
		w.importMembers(w.mailing)
	} else {
		w.fixAddress(member)
	}
	w.awaitMail(true)
}

// fixAddress sends a card to a member's real address, and replaces it only if the office insists.
func (w *world) fixAddress(member int) {
	args := w.cardArgs("send", "--only", w.cardRecipient(member).ID, "--address", w.mailing.addresses[member])
	_, err := w.office.try(args...)
	if hasReason(err, "address-fixed") || hasReason(err, "no-code") {
		_, err = w.office.try(append(args, "--replace")...)
	}
	check(err)
}

// fixMailServer ends the server's fault, and lets the queue drain.
func (w *world) fixMailServer() {
	w.mailFault.Store("")
	w.office.unlocked("mail", "resume")
	w.office.run("mail", "test", mailtest.User)
	w.awaitMail(false)
}

// deliverCards finishes the mailing as an officer would. Every member must then have a working card.
func (w *world) deliverCards([]string) {
	m := w.mailing
	if m == nil {
		return
	}
	w.ensure(upgraded | everyone)
	if w.mailing == nil { // lost in a restore
		return
	}
	w.eventually("the address for the cards works", func() { w.office.run("address", "--test") })
	w.fixMailServer()
	w.office.run(w.cardArgs("send", "--yes", fmt.Sprint("--again=", m.again))...)
	for i, address := range m.addresses {
		if r := w.cardRecipient(i); r.Address != address || r.Obstacle != "" {
			w.fixAddress(i)
		}
	}
	m.again = false
	m.backedUp = false
	w.awaitMail(false)
	w.checkCodes()

	network := decode[struct{ Network ledger.Hash }](w.office.run("status")).Network
	ballot := decode[struct{ Ballot record.ContentID }](w.office.run("election", "status", m.ballot)).Ballot
	voters := decodeLines[struct{ Card election.CardKey }](w.office.unlocked("election", "voters", m.ballot))
	working := map[string]bool{}
	for _, message := range w.smtp.Messages() {
		if code, err := election.ParseCode(emailedCode.FindString(message.Text)); err == nil {
			key := election.CardKeyOf(code.CardKey(network, ballot))
			if slices.ContainsFunc(voters, func(v struct{ Card election.CardKey }) bool { return v.Card == key }) {
				working[message.To] = true
			}
		}
	}
	got := slices.Sorted(maps.Keys(working))
	require(slices.Equal(got, slices.Sorted(slices.Values(m.addresses))), "working cards are at %q, want %q", got, m.addresses)
}

// adoptMailing continues a mailing after a restore, unless the backup cannot know where its codes went.
func (w *world) adoptMailing() {
	switch {
	case w.mailing == nil:
	case w.mailing.backedUp && !w.upgrades:
		w.mailing.again = true
	default:
		w.mailing = nil
		w.fixMailServer()
	}
}

func (w *world) checkCodes() {
	reached := map[string]string{}
	for _, m := range w.smtp.Messages() {
		if code := emailedCode.FindString(m.Text); code != "" {
			require(reached[code] == "" || reached[code] == m.To, "a code reached %s and %s", reached[code], m.To)
			reached[code] = m.To
		}
	}
}
