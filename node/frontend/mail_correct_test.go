package frontend_test

import (
	"strings"
	"testing"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/apps/ballots/members"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/settings"
	"pyvnode/node/nodetest"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/mail/mailtest"
)

func (o *office) newCardFor(name, address string) mail.Mailing {
	m := o.cardFor(name, address)
	m.Replace = true
	return m
}

func TestRepeatSkipsOutdatedAddress(t *testing.T) {
	t.Parallel()
	o := openOffice(t, mailtest.Options{}, numbered(2))
	o.send(card, 2)
	o.editMember("member0@example.org", "new@example.org")
	wantRecipients(t, o.send(mail.Mailing{Kind: mail.Card, Again: true}, 1), "member1@example.org")
	o.refused(o.cardFor("Member 0", ""), "address-fixed")
}

func TestCorrectionIsStoredInVault(t *testing.T) {
	t.Parallel()
	o := openOffice(t, mailtest.Options{}, numbered(1))
	o.send(card, 1)
	o.send(o.newCardFor("Member 0", "new@example.org"), 1)
	o.restore()
	o.withRegistry(func(r *registry.Registry) error {
		found, err := members.Search(r.Vault, "new@example.org")
		if len(found) != 1 {
			t.Fatalf("%d members have the new address: %v", len(found), err)
		}
		_, err = r.Vault.Forget(t.Context(), found[0].ID)
		return err
	})
	if r := o.recipient(mail.Card, "Member 0"); r.Address != "new@example.org" {
		t.Errorf("the voter's own entry has %q", r.Address)
	}
}

func TestReplacementToSharedAddress(t *testing.T) {
	t.Parallel()
	o := openOffice(t, mailtest.Options{}, numbered(2))
	o.send(card, 2)
	m := o.newCardFor("Member 0", "Member1@example.org")
	o.refused(m, "shared-address")
	m.Shared = true
	wantText(t, strings.Join(o.queue(m, 1).Warnings, "\n"), "another voter has this address")
}

// voteWith casts a vote with the card in a message.
func (o *office) voteWith(m mailtest.Message) {
	peers, err := settings.ParsePeers(o.node.Status().Listen)
	nodetest.Must(o, err)
	c, err := casting.Dial(o.Context(), peers[0])
	nodetest.Must(o, err)
	defer func() { _ = c.Close() }()

	code, err := election.ParseCode(codeIn(m))
	nodetest.Must(o, err)
	paper, key, err := c.CardOf(o.Context(), o.genesis.Network(), o.ballot, code)
	nodetest.Must(o, err)
	chosen, err := paper.Definition.Choose([]string{"Yes"})
	nodetest.Must(o, err)
	vote, _, err := paper.Next(key, election.ActionCast, chosen, "", time.Now())
	nodetest.Must(o, err)
	nodetest.Must(o, vote.Sign(key))
	_, err = c.Send(o.Context(), o.genesis, vote, election.CardKeyOf(key), casting.Recorded)
	nodetest.Must(o, err)
}

func TestVoteOfCancelledCardIsReported(t *testing.T) {
	t.Parallel()
	o := openOffice(t, mailtest.Options{}, numbered(1))
	old := o.send(card, 1)[0]
	o.open()
	o.voteWith(old)

	report := o.queue(o.newCardFor("Member 0", "new@example.org"), 1)
	wantText(t, strings.Join(report.Warnings, "\n"), "already been cast")
	o.drain()
	fresh := messageTo(t, o.smtp.Messages(), "new@example.org")
	wantText(t, fresh.Text, "an earlier card")

	reminder := mail.Mailing{Kind: mail.Reminder, Again: true}
	wantText(t, messageTo(t, o.send(reminder, 1), fresh.To).Text, "an earlier card")
	o.voteWith(fresh)
	o.send(reminder, 0)
}
