package ballots_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// newestEntry returns the name of a new entry whose past is the whole ledger.
func (c council) newestEntry() string {
	c.spread()
	ref := c.node("a").write(ledger.KindWitness, new(record.Dict))
	c.spread()
	return ref.String()
}

// holdRoof opens a ballot, in which two of three voters cast confirmed votes. It returns entries from
// before the opening, before the votes and after them.
func (c council) holdRoof(t *testing.T) (defined, opened, voted string) {
	office := c.node("office").office
	ballottest.Act(t, office, ballots.Act{Action: election.ActionDefine, Draft: ballottest.Roof()})
	defined = c.newestEntry()

	ballottest.VoteAtDesk(t, office, "Roof", ballottest.Choosing("", "", "")...)
	c.witness()
	opened = c.newestEntry()

	for _, voter := range []string{"v0", "v1", "v1"} {
		ballottest.Act(t, office, ballots.Act{Action: election.ActionCast, Ballot: "Roof", Voter: voter, Chosen: []string{"Yes"}})
	}
	c.witness()
	c.witness()
	return defined, opened, c.newestEntry()
}

// countSafeVotes asks a node about every vote record that it holds.
func (n *councillor) countSafeVotes() (safe, leftOut int) {
	ctx := n.t.Context()
	nodetest.Must(n.t, n.tallies.Update(ctx))
	for e, err := range n.store.Chain(ctx) {
		nodetest.Must(n.t, err)
		if e.Header.Kind != election.KindVote {
			continue
		}

		safety, err := n.tallies.Safe(ctx, election.Place(records.PlaceOf(e)))
		nodetest.Must(n.t, err)
		if safety.Safe() {
			safe++
		}
		if safety.Outlook.LeftOut {
			leftOut++
		}
	}
	return safe, leftOut
}

func signRoofAt(entry string) ballots.Act {
	return ballots.Act{Action: election.ActionResult, Ballot: "Roof", At: entry}
}

func TestSignedResultCannotSkipTheViews(t *testing.T) {
	t.Parallel()
	c := newCouncil(t)
	defined, opened, voted := c.holdRoof(t)
	ballottest.Act(t, c.node("office").office, ballots.Act{Action: election.ActionClosing, Ballot: "Roof"})
	announced := c.newestEntry()
	c.node("b").write(ledger.KindWitness, new(record.Dict))
	backed := c.newestEntry()

	officer := c.node("b").office
	for _, entry := range []string{defined, opened, voted, announced, backed} {
		refused(t, officer, signRoofAt(entry), "early-close", "announced")
	}

	c.witness()
	done := ballottest.Act(t, officer, signRoofAt(c.newestEntry()))
	if said := strings.Join(done.Changes, "\n"); !strings.Contains(said, "leaves out 0 confirmed votes") {
		t.Errorf("the officer is told %q", said)
	}
}

func TestResultWithoutClosingCountsTheVotesLeftOut(t *testing.T) {
	t.Parallel()
	c := newCouncil(t)
	_, opened, _ := c.holdRoof(t)
	unconfirmed := ballots.Act{Action: election.ActionCast, Ballot: "Roof", Voter: "v2", Chosen: []string{"No"}}
	ballottest.Act(t, c.node("office").office, unconfirmed)
	c.spread()

	auditor := c.node("desk")
	if safe, leftOut := auditor.countSafeVotes(); safe != 3 || leftOut != 0 {
		t.Errorf("before the signatures, %d votes are safe and %d left out", safe, leftOut)
	}

	const want = "leaves out 2 confirmed votes"
	for _, name := range []string{"a", "b", "c"} {
		done := ballottest.Act(t, c.node(name).office, signRoofAt(opened))
		if !strings.Contains(strings.Join(done.Warnings, "\n"), want) {
			t.Errorf("%s is warned of %q", name, done.Warnings)
		}
	}
	c.spread()
	if safe, leftOut := auditor.countSafeVotes(); safe != 0 || leftOut != 4 {
		t.Errorf("after the signatures, %d votes are safe and %d left out", safe, leftOut)
	}

	certificate, err := auditor.office.Certificate(t.Context(), ballots.BallotQuestion{Ballot: "Roof", At: opened}, nil)
	nodetest.Must(t, err)
	file := filepath.Join(t.TempDir(), "certificate.json")
	nodetest.Must(t, os.WriteFile(file, certificate.Bytes, 0o600))

	checked, err := ballots.CheckCertificate(auditor.store.Genesis(), file)
	nodetest.Must(t, err)
	if checked.LeftOut != nil || !strings.Contains(strings.Join(checked.NotChecked, "\n"), "leaves out") {
		t.Errorf("without a ledger, the check says %+v", checked)
	}

	_, err = ballots.RecountCertificate(t.Context(), auditor.office, checked)
	nodetest.Must(t, err)
	checked.SetDefinition(nil)
	if !strings.Contains(strings.Join(checked.Warnings, "\n"), want) || strings.Contains(strings.Join(checked.NotChecked, "\n"), "leaves out") {
		t.Errorf("with the ledger, the check says %+v", checked)
	}
}
