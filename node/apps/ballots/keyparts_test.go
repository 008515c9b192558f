package ballots_test

import (
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// trusteeNode returns a node that is the registrar and a trustee of the secret ballots it defines.
func trusteeNode(t *testing.T) (*nodetest.Party, *trustee.Secrets, ballots.Elections) {
	t.Helper()
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("alice", "bob")))
	p := nodetest.Opened(t, g, store.Options{Key: ledgertest.Key("alice")})
	secrets := trustee.In(t.TempDir())
	return p, secrets, ballots.NewElections(p.Reader, ballots.ElectionOptions{Writer: p.Writer, Secrets: secrets})
}

func secretDraft(title string) *ballots.BallotDraft {
	d := ballottest.Roof()
	d.Title, d.Desks, d.Recorded = title, nil, false
	d.Sealed = new(ballots.DraftSealed)
	return d
}

func wantShares(t *testing.T, secrets *trustee.Secrets, want ...record.ContentID) {
	t.Helper()
	got, err := secrets.Ballots()
	nodetest.Must(t, err)
	if !slices.Equal(got, want) {
		t.Errorf("the node holds key shares of %v, want %v", got, want)
	}
}

func TestRefusedAcceptLeavesNoShare(t *testing.T) {
	t.Parallel()
	p, secrets, e := trusteeNode(t)
	ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: secretDraft("Board")})
	guest := ballots.NewElections(p.Reader, ballots.ElectionOptions{Writer: p.Writer.By(authority.Author{Who: "guest"}), Secrets: secrets})
	if _, err := guest.Act(t.Context(), ballots.Act{Action: election.ActionKeyOffer, Ballot: "Board"}, nil); err == nil {
		t.Error("a user without a role accepted the role of trustee")
	}
	wantShares(t, secrets)
}

// A definition can claim to amend any ballot. Forgetting it destroys only the shares of those it replaced.
func TestForgetSparesOtherBallots(t *testing.T) {
	t.Parallel()
	p, secrets, e := trusteeNode(t)
	accept := func(title string) record.ContentID {
		return ballottest.Act(t, e, ballots.Act{Action: election.ActionKeyOffer, Ballot: title}).Ballot.ID
	}
	ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: secretDraft("First")})
	replaced := accept("First")
	foreign := record.ContentID{1} // not a ballot of this registrar
	nodetest.Must(t, secrets.Keep(t.Context(), trustee.New(p.Genesis().Network(), foreign, 1)))

	def, err := secretDraftWithTrustees("Trial").Definition(p.Own, ledger.Parties{})
	nodetest.Must(t, err)
	def.Amends = []record.ContentID{foreign, replaced}
	payload, err := def.Payload()
	nodetest.Must(t, err)
	_, err = p.Writer.WriteOne(t.Context(), records.Make(t.Context(), p.Genesis(), records.ToMake{Kind: election.KindBallot, Payload: payload}))
	nodetest.Must(t, err)
	accept("Trial")

	part, err := ballots.KeyPartOf(statusOf(t, e, "Trial"), secrets)
	nodetest.Must(t, err)
	nodetest.Must(t, part.Forget(t.Context(), true))
	wantShares(t, secrets, foreign)
}

func secretDraftWithTrustees(title string) *ballots.BallotDraft {
	d := secretDraft(title)
	d.Sealed = &ballots.DraftSealed{Trustees: []string{"this", short("bob")}, Threshold: 2}
	return d
}
