package mail

import (
	"context"
	"log/slog"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/health"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// fixture is a mail service with a ballot and its voters. The service does not run, so messages
// stay queued until the test accepts them.
type fixture struct {
	*testing.T
	sender      Sender
	vault       *vault.Vault
	status      health.Status
	unreachable error // the result of testing the voting page
}

// newFixture defines the ballot "Roof" and registers the voters of a CSV list.
func newFixture(t *testing.T, list string) *fixture {
	t.Helper()
	n := nodetest.NewNode(t)
	key, err := vault.CreateKeyFile(filepath.Join(t.TempDir(), "key"), n.Dir)
	nodetest.Must(t, err)
	nodetest.Must(t, registry.CreateVault(t.Context(), n.Dir, key))
	v, err := registry.OpenVault(t.Context(), n.Dir, key)
	nodetest.Must(t, err)
	t.Cleanup(func() { nodetest.Must(t, v.Close()) })

	f := &fixture{T: t, vault: v, status: health.Status{CastPage: "https://vote.example.org"}}
	elections := ballottest.Elections(n)
	s, err := New(Options{
		Data:          n.Dir,
		Secret:        make([]byte, 32),
		Genesis:       n.Genesis(),
		Elections:     elections,
		Status:        func() health.Status { return f.status },
		Links:         func() (string, string) { return f.status.CastPage, f.status.Public },
		VerifyAddress: func(context.Context) error { return f.unreachable },
		Branding:      func() Branding { return Branding{Name: "Allotment Society"} },
		Log:           slog.New(slog.DiscardHandler),
	})
	nodetest.Must(t, err)
	nodetest.Must(t, s.Configure(Setup{Mailbox: Mailbox{From: "office@example.org", Host: "mail.example.org", Port: 587}}))
	f.sender = Sender{s, elections}

	draft := ballottest.Roof()
	draft.Proxies = 1
	ballot := ballottest.Act(t, elections, ballots.Act{Action: election.ActionDefine, Draft: draft}).Ballot.ID

	r := &registry.Registry{Elections: elections, Genesis: n.Genesis(), Vault: v, Names: map[ledger.Origin]string{n.Own: "Hall"}}
	ask := registry.EnterRoll{Ballot: "Roof", Cards: registry.CardFilesOf(n.Dir, ballot).Dir, KeepMembers: true, DryRun: true}
	ask.Read.Otherwise = "card"
	plan, err := r.EnterRoll(t.Context(), strings.NewReader(list), ask, nil)
	nodetest.Must(t, err)
	ask.DryRun = false
	ask.Agreed = plan.Agree
	_, err = r.EnterRoll(t.Context(), strings.NewReader(list), ask, nil)
	nodetest.Must(t, err)
	return f
}

// try carries out a mailing about the ballot. Its Only is a voter's name instead of an ID.
func (f *fixture) try(m Mailing) (*Report, error) {
	m.Of = "Roof"
	if m.Only != "" {
		m.Only = f.voterID(m.Only)
	}
	return f.sender.Send(f.Context(), f.vault, m)
}

func (f *fixture) send(m Mailing) *Report {
	f.Helper()
	report, err := f.try(m)
	nodetest.Must(f, err)
	return report
}

func (f *fixture) voterID(name string) string {
	f.Helper()
	all := f.send(Mailing{Kind: Card, DryRun: true}).Recipients
	i := slices.IndexFunc(all, func(r Recipient) bool { return r.Name == name })
	if i < 0 {
		f.Fatalf("%s is not among %+v", name, all)
	}
	return all[i].ID
}

// deliver queues a mailing, and records that a mail server has accepted every queued message.
func (f *fixture) deliver(m Mailing) {
	f.Helper()
	f.send(m)
	nodetest.Must(f, f.sender.withOutbox(f.Context(), f.vault, func(o *outbox) error {
		for _, key := range slices.Clone(o.queue) {
			accepted := o.deliveries[key].ended(Accepted, "")
			accepted.Undelivered = false
			nodetest.Must(f, o.update(accepted))
		}
		return nil
	}))
}

// queued describes the queued messages by kind and address, in sorted order.
func (f *fixture) queued() string {
	var all []string
	if o := f.sender.outbox; o != nil {
		for _, key := range o.queue {
			all = append(all, string(key.Kind)+" "+o.deliveries[key].Address)
		}
	}
	slices.Sort(all)
	return strings.Join(all, ", ")
}

func (f *fixture) act(a ballots.Act) {
	f.Helper()
	a.Ballot = "Roof"
	ballottest.Act(f, f.sender.Elections, a)
}

func (f *fixture) openBallot() {
	f.act(ballots.Act{Action: election.ActionServe})
	f.act(ballots.Act{Action: election.ActionOpen})
}

func (f *fixture) closeBallot() {
	f.act(ballots.Act{Action: election.ActionClosing})
	f.act(ballots.Act{Action: election.ActionClose})
}
