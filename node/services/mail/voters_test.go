package mail

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/language"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/health"
	"pyvnode/node/nodetest"
)

// describeTarget returns the address, language, link and obstacle of a voter's message.
func (f *fixture) describeTarget(m Mailing, voterID string) (text string) {
	f.Helper()
	m.Of = "Roof"
	nodetest.Must(f, f.sender.withOutbox(f.Context(), f.vault, func(o *outbox) error {
		a, err := f.sender.voters(f.Context(), f.vault, o, &m, language.French, true)
		if err != nil {
			return err
		}
		t := a.find(voterID)
		text = fmt.Sprintf("%s %s link=%v %s", t.Address, t.voter.Language, t.card != nil, t.Obstacle)
		return nil
	}))
	return strings.TrimSpace(text)
}

func TestVotersGetTheirOwnAddressAndLink(t *testing.T) {
	t.Parallel()
	f := newFixture(t, `name,email,language,desk,proxy
Emma,emma@example.org,de,card,
Paul,paul@example.org,,card,
Gina,gina@example.org,,card,Hal
Hal,hal@example.org,es,card,
Dora,dora@example.org,,Hall,
Vera,vera@example.org,,Hall,
`)
	f.deliver(Mailing{Kind: Card, Only: "Emma"})
	f.deliver(Mailing{Kind: Card, Only: "Hal"})
	f.send(Mailing{Kind: Card, Only: "Paul"})
	f.openBallot()
	f.act(ballots.Act{Action: election.ActionCast, Voter: f.voterID("Vera"), Chosen: []string{"Yes"}})

	card := Mailing{Kind: Card}
	reminder := Mailing{Kind: Reminder}
	toProxy := Mailing{Kind: Card, Only: f.voterID("Gina"), ToProxy: true}
	for _, c := range []struct {
		rule    string
		mailing Mailing
		voter   string
		want    string
	}{
		{"a card is in the voter's language", card, "Emma", "emma@example.org de link=true"},
		{"a printed card can be emailed, despite a proxy", card, "Gina", "gina@example.org fr link=true"},
		{"a card goes to the proxy holder on request", toProxy, "Gina", "hal@example.org fr link=true"},
		{"a desk voter has no card", card, "Dora", "dora@example.org fr link=false no-card"},
		{"a reminder repeats an accepted link", reminder, "Emma", "emma@example.org de link=true"},
		{"a reminder omits a link that is still queued", reminder, "Paul", "paul@example.org fr link=false"},
		{"a proxy holder is reminded without a link", reminder, "Gina", "hal@example.org es link=false"},
		{"a vote makes a reminder unnecessary", reminder, "Vera", "vera@example.org fr link=false voted"},
		{"a result has no link", Mailing{Kind: Result}, "Emma", "emma@example.org de link=false"},
	} {
		if got := f.describeTarget(c.mailing, f.voterID(c.voter)); got != c.want {
			t.Errorf("%s: got %q, want %q", c.rule, got, c.want)
		}
	}
}

func TestVotersWarnsOfLinksThatMayNotWork(t *testing.T) {
	t.Parallel()
	const page = "https://vote.example.org"
	f := newFixture(t, "name,email\nAda,ada@example.org\n")
	lan := health.Status{CastPage: page, Address: &health.Address{Kind: health.AddressLAN}}
	for _, c := range []struct {
		rule   string
		kind   Kind
		status health.Status
		want   string // a part of the only warning, or empty for none
	}{
		{"a public page needs no warning", Card, health.Status{CastPage: page}, ""},
		{"a loopback page works on one machine", Card, health.Status{CastPage: "http://localhost"}, "only this machine"},
		{"a local page works on one network", Card, lan, "only on the Wi-Fi"},
		{"a blocked mailing has no warnings", Reminder, lan, ""},
	} {
		f.status = c.status
		got := f.send(Mailing{Kind: c.kind, DryRun: true}).Warnings
		switch {
		case c.want == "" && len(got) > 0:
			t.Errorf("%s: got the warnings %q", c.rule, got)
		case c.want != "" && (len(got) != 1 || !strings.Contains(got[0], c.want)):
			t.Errorf("%s: got the warnings %q, want one with %q", c.rule, got, c.want)
		}
	}
}

func TestReminderAfterARestoreDoesNotBlameTheVoter(t *testing.T) {
	t.Parallel()
	b := &ballots.BallotStatus{Definition: new(ballots.BallotDraft), Caveats: []ballots.Caveat{{Kind: ballots.CaveatRestored}}}
	l := voterLetter{voterFacts: voterFacts{Name: "Ada", Language: english}}

	text := (&ballotMailing{ballot: b}).reminderLetter(l, false).Text()
	if strings.Contains(text, "not voted yet") || !strings.Contains(text, "a vote may have been lost") {
		t.Errorf("the reminder says:\n%s", text)
	}
}

func TestRestoredNodeSendsNothing(t *testing.T) {
	t.Parallel()
	f := newFixture(t, "name,email\nAda,ada@example.org\n")
	ballot := f.send(Mailing{Kind: Card}).ID

	// A backup has the settings, with the counts, but no outbox.
	o := f.sender.o
	o.Data = t.TempDir()
	restored, err := New(o)
	nodetest.Must(t, err)
	restored.config.Store(f.sender.config.Load())

	if got := restored.Summary(Card, ballot); got != (Summary{Unrecorded: 1}) {
		t.Errorf("the restored node counts %+v", got)
	}
}

// restore deletes the outbox and restarts the service, because a backup has only the settings.
func (f *fixture) restore() {
	f.Helper()
	nodetest.Must(f, os.Remove(filepath.Join(f.sender.o.Data, vault.Dir, "outbox")))
	restored, err := New(f.sender.o)
	nodetest.Must(f, err)
	f.sender.Service = restored
}

func TestProxyCardsFindTheirRecipientAfterARestore(t *testing.T) {
	t.Parallel()
	f := newFixture(t, `name,email,proxy
Ann,ann@example.org,
Bob,bob@example.org,
Gina,gina@example.org,Hal
Hal,hal@example.org,
`)
	_, err := f.sender.HandOver(t.Context(), f.vault, registry.Proxy{Ballot: "Roof", Voter: f.voterID("Ann"), Holder: f.voterID("Bob")})
	nodetest.Must(t, err)
	f.deliver(Mailing{Kind: Card})
	f.restore()

	for voter, want := range map[string]string{"Ann": "bob@example.org", "Gina": "gina@example.org"} {
		if got := f.describeTarget(Mailing{Kind: Card}, f.voterID(voter)); !strings.HasPrefix(got, want) {
			t.Errorf("the card of %s: got %q, want it to go to %s", voter, got, want)
		}
	}

	// Emailing everybody again clears the count of unrecorded messages.
	f.deliver(Mailing{Kind: Card, Again: true})
	f.send(Mailing{Kind: Card, Only: "Ann", Replace: true})
	if got, want := f.queued(), "card bob@example.org"; got != want {
		t.Errorf("replacing the card queued %q, want %q", got, want)
	}
}
