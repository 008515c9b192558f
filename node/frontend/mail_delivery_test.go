package frontend_test

import (
	"fmt"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/emersion/go-smtp"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/mail/mailtest"
	"pyvnode/node/services/serviceops"
)

// pause keeps messages in the queue, by means of a wrong password.
func (o *office) pause() {
	broken := o.setup()
	broken.Password = "guess-1234"
	o.configure(broken)
}

// resume ends a pause without opening the vault, and returns the messages that were waiting.
func (o *office) resume() []mailtest.Message {
	before := len(o.smtp.Messages())
	o.configure(o.setup())
	o.drain()
	return o.smtp.Messages()[before:]
}

// moveAddress gives the node another public address, and returns it.
func (o *office) moveAddress() string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	nodetest.Must(o, err)
	nodetest.Must(o, l.Close())
	a, err := localapi.Call(o.Context(), o.client, operations.ChooseAddress, "http://"+l.Addr().String(), nil)
	nodetest.Must(o, err)
	return a.URL
}

// cardFor returns a request to send one member's card to an address.
func (o *office) cardFor(name, address string) mail.Mailing {
	return mail.Mailing{Kind: mail.Card, Only: o.recipient(mail.Card, name).ID, Address: address}
}

func wantRecipients(t *testing.T, sent []mailtest.Message, want ...string) {
	t.Helper()
	var got []string
	for _, m := range sent {
		got = append(got, m.To)
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		t.Fatalf("messages went to %q, want %q", got, want)
	}
}

func TestQueueFollowsTheFacts(t *testing.T) {
	t.Parallel()
	o := openOffice(t, mailtest.Options{}, numbered(4))
	o.pause()
	o.queue(card, 4)
	o.editMember("member0@example.org", "listed@example.org")
	o.editMember("member3@example.org", "")
	o.queue(o.cardFor("Member 1", "typed@example.org"), 1)

	amended := ballottest.Roof()
	amended.Contact = "the new secretary"
	o.act(ballots.Act{Action: ballots.ActionAmend, Draft: amended})
	page := o.moveAddress()
	sent := o.resume()
	wantRecipients(t, sent, "listed@example.org", "member2@example.org", "typed@example.org")
	wantText(t, sent[0].Text, page+"/#", "the new secretary")

	o.open()
	o.pause()
	o.queue(mail.Mailing{Kind: mail.Reminder}, 3)
	o.act(ballots.Act{Action: election.ActionClosing})
	wantRecipients(t, o.resume())
}

func TestReplaceCard(t *testing.T) {
	t.Parallel()
	var full atomic.Bool
	o := openOffice(t, mailtest.Options{Recipient: func(string) error {
		if full.Load() {
			return smtpError(552, smtp.EnhancedCode{5, 2, 2}, "Mailbox full")
		}
		return nil
	}}, numbered(1))
	old := o.send(card, 1)[0]
	o.open()
	o.editMember("Member 0", "new@example.org")
	if m := messageTo(t, o.send(mail.Mailing{Kind: mail.Reminder}, 1), "new@example.org"); codeIn(m) != "" {
		t.Error("a reminder took the code to a second address")
	}

	// A refused repeat does not undo the first delivery.
	full.Store(true)
	o.send(o.cardFor("Member 0", old.To), 1)
	full.Store(false)
	o.editMember("Member 0", "new@example.org")
	o.refused(o.cardFor("Member 0", "new@example.org"), "address-fixed")

	replace := o.cardFor("Member 0", "")
	replace.Replace = true
	sent := o.send(replace, 1)
	wantRecipients(t, sent, old.To, "new@example.org")
	notice := messageTo(t, sent, old.To)
	wantText(t, notice.Text, "has cancelled the voting card of Member 0", "issued to another address")
	if strings.Contains(notice.Text, "new@example.org") || codeIn(notice) != "" {
		t.Errorf("the notice reveals too much: %+v", notice)
	}
	if code := codeIn(messageTo(t, sent, "new@example.org")); code == "" || !o.outboxHas(code) || o.outboxHas(codeIn(old)) {
		t.Errorf("%q did not replace %q", code, codeIn(old))
	}
	o.send(card, 0)
	o.keepsSecret(old.To, "new@example.org")
}

func TestUnansweredCodeMayHaveArrived(t *testing.T) {
	t.Parallel()
	o := openOffice(t, mailtest.Options{Received: func(mailtest.Message) error { return mailtest.ErrHangUp }}, numbered(1))
	o.queue(card, 1)
	o.until("sending pauses", func() bool { return o.status().Problem != nil })
	if r := o.recipient(mail.Card, "Member 0"); !strings.Contains(r.Reply, "may have arrived") {
		t.Errorf("during the pause: %+v", r)
	}
	o.editMember("Member 0", "new@example.org")
	if r := o.recipient(mail.Card, "Member 0"); r.State != mail.Cancelled || r.NewAddress != "new@example.org" {
		t.Errorf("after the correction: %+v", r)
	}
	o.queue(card, 0)
	o.refused(o.cardFor("Member 0", "new@example.org"), "address-fixed")
}

func TestCorrectionOvertakesAttempt(t *testing.T) {
	t.Parallel()
	named, corrected := make(chan struct{}), make(chan struct{})
	o := openOffice(t, mailtest.Options{Recipient: func(to string) error {
		if to == "member0@example.org" {
			close(named)
			<-corrected
		}
		return nil
	}}, numbered(1))
	o.queue(card, 1)
	<-named
	o.editMember("Member 0", "new@example.org")
	o.withRegistry(func(r *registry.Registry) error { // as the console does
		o.node.Mail().VaultUsed(r.Vault)
		return nil
	})
	close(corrected)
	o.drain()
	wantRecipients(t, o.smtp.Messages(), "new@example.org")
}

func TestCodeStaysBoundAfterErasureAndRestore(t *testing.T) {
	t.Parallel()
	o := openOffice(t, mailtest.Options{}, numbered(3))
	table, err := o.cardFiles().Read("cards.csv")
	nodetest.Must(t, err)
	o.send(o.cardFor("Member 0", "typed@example.org"), 1)
	o.send(card, 2)

	erased := o.cardFor("Member 1", "other@example.org")
	o.withRegistry(func(r *registry.Registry) error {
		found, _, err := r.Vault.Search("member1@example.org", o.ballot.String(), vault.MaxFound)
		if err == nil {
			_, err = r.Vault.Forget(t.Context(), found[0].ID)
		}
		return err
	})
	o.refused(erased, "address-fixed")

	o.restore()
	wantRecipients(t, o.send(mail.Mailing{Kind: mail.Card, Again: true, Cards: string(table)}, 2), "member2@example.org", "typed@example.org")
	again := o.cardFor("Member 0", "member0@example.org")
	again.Cards = string(table)
	o.refused(again, "address-fixed")
	again.Address = "typed@example.org"
	o.send(again, 1)
}

func TestRepeatedRefusalPauses(t *testing.T) {
	t.Parallel()
	var lifted atomic.Bool
	var session atomic.Int32
	o := openOffice(t, mailtest.Options{Recipient: func(to string) error {
		if !lifted.Load() || to < "member3" {
			return smtpError(550, smtp.NoEnhancedCode, fmt.Sprintf("<%s>: Not today, id=%d", to, session.Add(1)))
		}
		return nil
	}}, numbered(5))
	o.queue(card, 5)
	o.until("sending pauses", func() bool { return o.status().Problem != nil })
	if s := o.status(); s.Queued != 5 || s.Problem.Reason != "mail-policy" {
		t.Errorf("after three equal refusals: %+v", s)
	}
	wantText(t, o.node.Mail().Warnings()[0].Message, "Not today")

	// Those who are still refused once others get through do not hold up the queue.
	lifted.Store(true)
	wantRecipients(t, o.resume(), "member3@example.org", "member4@example.org")
	o.queue(mail.Mailing{Kind: mail.Card, DryRun: true}, 3)
	o.keepsSecret("member2@example.org")
}

func TestStrictServer(t *testing.T) {
	t.Parallel()
	var disabled atomic.Bool
	o := openOffice(t, mailtest.Options{
		Login: func() error {
			if disabled.Load() {
				return smtpError(535, smtp.EnhancedCode{5, 7, 139}, "Authentication unsuccessful")
			}
			return nil
		},
		Sender: func(ehlo string, earlier int) error {
			switch {
			case !strings.Contains(ehlo, "."):
				return smtpError(504, smtp.EnhancedCode{5, 5, 2}, "Helo command rejected")
			case earlier == 2:
				return smtpError(421, smtp.NoEnhancedCode, "too many messages in this connection")
			}
			return nil
		},
	}, numbered(5))
	if sent := o.send(card, 5); len(sent) != 5 || strings.Contains(o.log.String(), "email is paused") {
		t.Errorf("%d messages arrived:\n%s", len(sent), o.log.String())
	}

	disabled.Store(true)
	_, err := localapi.Call(t.Context(), o.client, serviceops.TestMail, "me@example.org", nil)
	wantReason(t, err, "mail-login")
	wantText(t, explain.Error(err).Hint, mail.MicrosoftAdvice)
}

func TestAddressOnCardsIsWatched(t *testing.T) {
	t.Parallel()
	o := openOffice(t, mailtest.Options{}, numbered(1))
	first := o.moveAddress()
	o.send(card, 1)
	o.moveAddress()
	if a := o.node.Status().Address; a.Previous != first {
		t.Errorf("before voting opens, the cards lead to %s: %+v", first, a)
	}
	o.send(mail.Mailing{Kind: mail.Card, Again: true}, 1)
	if a := o.node.Address().Test(t.Context()); a.Previous != "" {
		t.Errorf("after sending them again: %+v", a)
	}
}

func TestSummaryCountsMovedVoters(t *testing.T) {
	t.Parallel()
	o := openOffice(t, mailtest.Options{}, numbered(1))
	o.send(card, 1)
	o.editMember("Member 0", "new@example.org")
	o.withRegistry(func(r *registry.Registry) error {
		o.node.Mail().VaultUsed(r.Vault)
		return nil
	})
	if sum := o.node.Mail().Summary(mail.Card, o.ballot); sum.Moved != 1 {
		t.Errorf("after the change: %+v", sum)
	}
	o.send(o.newCardFor("Member 0", ""), 1)
	if sum := o.node.Mail().Summary(mail.Card, o.ballot); sum.Moved != 0 {
		t.Errorf("after the replacement: %+v", sum)
	}
}

// A registration may reuse the commitment of an entry that the vault stores under another ballot.
func TestMovedVoterWithReusedEntry(t *testing.T) {
	t.Parallel()
	o := openOffice(t, mailtest.Options{}, numbered(1))
	o.withRegistry(func(r *registry.Registry) error {
		ada := vault.Person{Name: "Ada", Email: "ada@example.org"}
		member, err := r.Vault.Enter(t.Context(), vault.MemberList, ada)
		nodetest.Must(t, err)
		otherBallot := strings.Repeat("ab", 32)
		voter, err := r.Vault.EnterWith(t.Context(), otherBallot, []vault.Person{ada}, []vault.Details{{Member: member[0].ID}})
		nodetest.Must(t, err)
		network := o.genesis.Network()
		o.act(ballots.Act{Action: election.ActionRegister, Register: &ballots.Registering{
			VoterID: "ada",
			Commit:  voter[0].Commitment(network).String(),
			Card:    election.CardKeyOf(election.NewCode().CardKey(network, o.ballot)).String(),
		}})
		return nil
	})
	o.send(o.newCardFor("Ada", ""), 1)

	o.editMember("Ada", "new@example.org")
	if r := o.recipient(mail.Reminder, "Ada"); r.Address != "new@example.org" {
		t.Errorf("a reminder would go to %s", r.Address)
	}
	if sum := o.node.Mail().Summary(mail.Card, o.ballot); sum.Moved != 1 {
		t.Errorf("%d voters have moved, want 1", sum.Moved)
	}
}

func TestStatesOfStoppedCards(t *testing.T) {
	t.Parallel()
	o := openOffice(t, mailtest.Options{}, numbered(2))
	o.send(o.cardFor("Member 0", ""), 1)
	o.pause()
	o.queue(mail.Mailing{Kind: mail.Card, Again: true}, 2)
	erased := o.cardFor("Member 1", "")
	o.withRegistry(func(r *registry.Registry) error {
		found, _, err := r.Vault.Search("member1@example.org", o.ballot.String(), vault.MaxFound)
		if err == nil {
			_, err = r.Vault.Forget(t.Context(), found[0].ID)
		}
		return err
	})
	o.queue(mail.Mailing{Kind: mail.Card, Cancel: true}, 0)
	o.refused(erased, "no-address")
	wantText(t, o.recipient(mail.Card, "Member 0").Reply, "an earlier email")
}

func TestDeadAddressesDoNotPause(t *testing.T) {
	t.Parallel()
	o := openOffice(t, mailtest.Options{Recipient: func(to string) error {
		if to != mailtest.User && to != "member5@example.org" {
			return smtpError(550, smtp.NoEnhancedCode, "Cannot help you there")
		}
		return nil
	}}, numbered(6))

	wantRecipients(t, o.send(card, 6), "member5@example.org")
	wantRecipients(t, o.send(card, 5))
	if strings.Contains(o.log.String(), "email is paused") {
		t.Error("five dead addresses paused the mailing")
	}
}
