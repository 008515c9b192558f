package frontend_test

import (
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/cards"
	"pyvnode/node/apps/ballots/members"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
	"pyvnode/node/services/mail"
	"pyvnode/node/services/mail/mailtest"
	"pyvnode/node/services/serviceops"
)

var card = mail.Mailing{Kind: mail.Card}

func (o *office) editMember(name, address string) {
	o.withRegistry(func(r *registry.Registry) error {
		found, err := members.Search(r.Vault, name)
		if err == nil {
			found[0].Person.Email = address
			_, err = members.Save(o.Context(), r.Vault, found[0])
		}
		return err
	})
}

func TestCards(t *testing.T) {
	t.Parallel()
	o := openOffice(t, mailtest.Options{}, `name,email,language,desk
Ada Byron,ada@example.org,,card
Amira Haddad,amira@example.org,ar,card
Farid Testa,farid@typo.example,,card
Elsie Mockford,,,card
Gus Garbled,gus@localhost,,card
Hal Twin,twins@example.org,,card
Ida Twin,Twins@Example.org,,card
Desmond Desk,desk@example.org,,Hall
`)
	plan := o.queue(mail.Mailing{Kind: mail.Card, DryRun: true}, 3)
	var attention []string
	for _, r := range plan.Recipients {
		if r.NeedsAttention() {
			attention = append(attention, r.Name+" "+string(r.Obstacle))
		}
	}
	if want := []string{"Desmond Desk no-card", "Elsie Mockford no-address", "Gus Garbled malformed-address", "Hal Twin ", "Ida Twin "}; !slices.Equal(attention, want) {
		t.Errorf("before sending, %q need attention, want %q", attention, want)
	}
	entries := o.node.Status().Entries

	sent := o.send(card, 3)
	ada, amira := messageTo(t, sent, "ada@example.org"), messageTo(t, sent, "amira@example.org")
	wantText(t, ada.Text, "Dear Ada Byron,", "\n"+o.node.Status().CastPage+"/#", "recorded vote")
	wantText(t, amira.HTML, `dir="rtl"`, "/ar#", "تُرجمت", codeIn(amira))
	if len(sent) != 2 || codeIn(ada) == "" || strings.Contains(plan.Preview.Text(), codeIn(ada)) {
		t.Fatalf("%d messages; the code is %q, and the preview:\n%s", len(sent), codeIn(ada), plan.Preview.Text())
	}
	farid := o.recipient(mail.Card, "Farid Testa")
	if farid.State != mail.Refused || !strings.HasPrefix(farid.Reply, "550 5.1.1") || !farid.MayChangeAddress {
		t.Errorf("the unknown recipient: %+v", farid)
	}
	o.send(card, 0) // a second click
	o.send(mail.Mailing{Kind: mail.Card, Shared: true}, 2)
	o.send(mail.Mailing{Kind: mail.Card, Only: o.recipient(mail.Card, "Elsie Mockford").ID, Address: "elsie@example.org"}, 1)

	// The same code goes to the same address, even without the card files and after an edit of the list.
	nodetest.Must(t, o.cardFiles().Remove())
	o.editMember("Ada Byron", "thief@example.org")
	again := mail.Mailing{Kind: mail.Card, Only: o.recipient(mail.Card, "Ada Byron").ID, Address: "ada@example.org"}
	if m := messageTo(t, o.send(again, 1), "ada@example.org"); codeIn(m) != codeIn(ada) {
		t.Errorf("the card was sent again with the code %s, not %s", codeIn(m), codeIn(ada))
	}
	again.Address = "thief@example.org"
	o.refused(again, "address-fixed")
	messageTo(t, o.send(mail.Mailing{Kind: mail.Card, Only: farid.ID, Address: "farid@example.org"}, 1), "farid@example.org")
	o.refused(mail.Mailing{Kind: mail.Card, Only: farid.ID, Address: "third@example.org"}, "address-fixed")
	o.send(mail.Mailing{Kind: mail.Card, Again: true}, 6)

	if now := o.node.Status().Entries; now != entries {
		t.Errorf("the ledger grew from %d to %d entries", entries, now)
	}
	if !o.node.Mail().Idle() {
		t.Error("the outbox stays in memory")
	}
	o.keepsSecret(codeIn(ada), strings.ReplaceAll(codeIn(ada), "-", ""), "ada@example.org", "farid@typo.example", "Byron")
}

func TestCodesAreErased(t *testing.T) {
	t.Parallel()
	o := openOffice(t, mailtest.Options{}, numbered(3))
	sent := o.send(card, 3)
	replaced, forgotten, kept := messageTo(t, sent, "member0@example.org"), messageTo(t, sent, "member1@example.org"), messageTo(t, sent, "member2@example.org")
	unlock := func() {
		_, err := localapi.Call(t.Context(), o.client, serviceops.ResumeMail, serviceops.KeyedMailing{}.Keyed(o.key), nil)
		nodetest.Must(t, err)
	}

	amended := ballottest.Roof()
	amended.Contact = "the secretary"
	o.act(ballots.Act{Action: ballots.ActionAmend, Draft: amended})
	o.withRegistry(func(r *registry.Registry) error {
		codes, err := o.node.Mail().Codes(t.Context(), r.Vault, o.ballot)
		if len(codes) != 3 {
			t.Errorf("%d codes are kept after an amendment", len(codes))
		}
		return err
	})
	o.open()
	o.withRegistry(func(r *registry.Registry) error {
		_, err := r.Reissue(t.Context(), registry.Reissue{Ballot: "Roof", Voter: o.recipient(mail.Card, "Member 0").ID}, nil, func(about *cards.About, v *cards.Voter) error {
			return ballottest.WriteCardFile(o.cardFiles().Dir, about, v)
		})
		return err
	})
	unlock()
	if o.outboxHas(codeIn(replaced)) || !o.outboxHas(codeIn(kept)) {
		t.Error("replacing a card must erase its code, and no other")
	}
	fresh := o.send(mail.Mailing{Kind: mail.Card, Only: o.recipient(mail.Card, "Member 0").ID, Address: "new@example.org"}, 1)
	if code := codeIn(messageTo(t, fresh, "new@example.org")); code == "" || code == codeIn(replaced) {
		t.Errorf("the replacement has the code %q", code)
	}

	o.withRegistry(func(r *registry.Registry) error {
		found, _, err := r.Vault.Search("member1@example.org", o.ballot.String(), vault.MaxFound)
		if err == nil {
			_, err = r.Vault.Forget(t.Context(), found[0].ID)
		}
		return err
	})
	unlock()
	if o.outboxHas(codeIn(forgotten)) || o.outboxHas(forgotten.To) {
		t.Error("the outbox remembers a forgotten person")
	}

	o.close()
	unlock()
	if o.outboxHas(codeIn(kept)) || o.recipient(mail.Card, "Member 2").State != mail.Accepted {
		t.Error("closing must erase the codes, and keep the states")
	}
	o.refused(mail.Mailing{Kind: mail.Card, Again: true}, "not-open")
}

func TestRemindersAndResult(t *testing.T) {
	t.Parallel()
	o := openOffice(t, mailtest.Options{}, `name,email,language,desk
Ada Byron,ada@example.org,,card
Paul Printed,paul@example.org,,card
Desmond Desk,desk@example.org,de,Hall
Vera Voted,vera@example.org,,Hall
`)
	reminder, result := mail.Mailing{Kind: mail.Reminder}, mail.Mailing{Kind: mail.Result}
	emailed := o.send(mail.Mailing{Kind: mail.Card, Only: o.recipient(mail.Card, "Ada Byron").ID}, 1)[0]
	o.refused(reminder, "not-open")
	o.open()
	o.refused(result, "not-closed")
	vote := func(name string) {
		o.act(ballots.Act{Action: election.ActionCast, Voter: o.recipient(mail.Reminder, name).ID, Chosen: []string{"Yes"}})
	}
	vote("Vera Voted")

	sent := o.send(reminder, 3)
	wantText(t, messageTo(t, sent, "ada@example.org").Text, "not voted yet", codeIn(emailed))
	wantText(t, messageTo(t, sent, "desk@example.org").Text, "Schalter", "maschinell übersetzt")
	if m := messageTo(t, sent, "paul@example.org"); codeIn(m) != "" || strings.Contains(m.Text, "#") {
		t.Errorf("a reminder reveals a printed card:\n%s", m.Text)
	}

	// Somebody who votes while their reminder is queued does not get it.
	broken := o.setup()
	broken.Password = "wrong"
	o.configure(broken)
	o.queue(mail.Mailing{Kind: mail.Reminder, Again: true}, 3)
	o.until("sending pauses", func() bool { return o.status().Problem != nil })
	vote("Desmond Desk")
	if r := o.recipient(mail.Reminder, "Desmond Desk"); r.State != mail.Cancelled {
		t.Errorf("after voting: %+v", r)
	}
	o.queue(mail.Mailing{Kind: mail.Reminder, Cancel: true}, 0)
	o.configure(o.setup())

	o.close()
	for range 2 { // the first preview must not sign
		wantText(t, strings.Join(o.queue(mail.Mailing{Kind: mail.Result, DryRun: true}, 4).Warnings, "\n"), "also signs the result")
	}
	sent = o.send(result, 4)
	if _, _, err := election.CheckSummaryCertificate(o.genesis, []byte(sent[3].Files["certificate.json"])); err != nil {
		t.Errorf("the attached certificate: %v", err)
	}
	wantText(t, messageTo(t, sent, "paul@example.org").Text, "Turnout: 2 of 4.", "Yes is elected.", "- Yes: 2\n- No: 0", o.node.Status().Public+"/en/elections/"+o.ballot.String())
	if all := o.smtp.Messages(); len(all) != 1+3+4 {
		t.Errorf("%d messages were sent", len(all))
	}
}

func TestProxies(t *testing.T) {
	t.Parallel()
	o := newMailOffice(t, mailtest.Options{})
	o.start()
	o.configure(o.setup())
	o.register("name,email,proxy\nAda Byron,ada@example.org,Hal Holder\nHal Holder,hal@example.org,\n", func(d *ballots.BallotDraft) { d.Proxies = 1 })
	given := messageTo(t, o.send(card, 2), "ada@example.org")
	wantText(t, given.Text, "Hal Holder votes for you")
	o.open()
	var texts string
	for _, m := range o.send(mail.Mailing{Kind: mail.Reminder}, 2) {
		if texts += m.Text; m.To != "hal@example.org" || codeIn(m) == codeIn(given) {
			t.Errorf("a reminder went to %s with the code %q", m.To, codeIn(m))
		}
	}
	wantText(t, texts, "You vote for Ada Byron", "You have not voted yet")
}
