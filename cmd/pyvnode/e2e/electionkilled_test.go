//go:build unix

package e2e

import (
	"fmt"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/p2p/netstatus"
)

// TestElectionKilled holds an election whose nodes are killed all the time: after each step the one
// that wrote, which has just acknowledged it, and another one by turns. Nothing is said twice, and in the
// end all have the same final result.
func TestElectionKilled(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	ps := foundParties(t, func(doc *ledger.GenesisDoc) { doc.Cosigners, doc.Quorum = doc.Members, 2 }, "registrar", "desk", "cosigner")
	registrar, desk, cosigner := ps.all[0], ps.all[1], ps.all[2]
	start := func(p *party) { p.start("--witness-after", "1", "--view-after", "1") }
	for _, p := range ps.all {
		start(p)
	}
	kills, turn := 0, 0
	act := func(p *party, a ballots.Act) *ballots.Acted {
		t.Helper()
		ps.awaitSigning(netstatus.SigningReady, p)
		var done *ballots.Acted
		ps.await(fmt.Sprint(p.name, " to ", a.Action), func() (bool, string) {
			err := p.elections(func(e ballots.Elections) (err error) {
				done, err = e.Act(t.Context(), a, nil)
				return err
			})
			return err == nil, fmt.Sprint(err) // what it rests on may not have come here yet
		})
		for turn++; ps.all[turn%3] == p; turn++ {
		}
		victims := []*party{p, ps.all[turn%3]}
		for _, victim := range victims {
			victim.kill()
			kills++
		}
		for _, victim := range victims {
			start(victim)
		}
		return done
	}
	ballot := act(registrar, ballots.Act{Action: election.ActionDefine, Draft: &ballots.BallotDraft{Title: "Roof", Recorded: true, Desks: []string{desk.own.String()},
		Questions: []ballots.DraftQuestion{{Options: []ballots.DraftOption{{ID: "yes", Label: "Yes"}, {ID: "no", Label: "No"}}}}}}).Ballot.ID.String()
	act(desk, ballots.Act{Action: election.ActionServe, Ballot: ballot})
	for _, voter := range []string{"ana", "ben"} {
		act(registrar, ballots.Act{Action: election.ActionRegister, Ballot: ballot, Register: &ballots.Registering{VoterID: voter, Commit: voter, Desk: desk.own.String()}})
	}
	act(registrar, ballots.Act{Action: election.ActionOpen, Ballot: ballot})
	for _, vote := range [][2]string{{"ana", "yes"}, {"ben", "yes"}, {"ana", "no"}} {
		act(desk, ballots.Act{Action: election.ActionCast, Ballot: ballot, Voter: vote[0], Chosen: vote[1:]})
	}
	act(registrar, ballots.Act{Action: election.ActionClosing, Ballot: ballot})
	act(registrar, ballots.Act{Action: election.ActionClose, Ballot: ballot})
	for _, officer := range []*party{cosigner, registrar} {
		act(officer, ballots.Act{Action: election.ActionResult, Ballot: ballot})
	}

	var first *ballots.Tally
	for _, p := range ps.all {
		ps.await(p.name+" to have the certificate of a final result", func() (bool, string) {
			var now *ballots.Tally
			err := p.elections(func(e ballots.Elections) (err error) {
				if now, err = e.Tally(t.Context(), ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: ballot}}, nil); err == nil {
					_, err = e.Certificate(t.Context(), ballots.BallotQuestion{Ballot: ballot}, nil)
				}
				return err
			})
			if err != nil || now.Final != ballots.Final {
				return false, fmt.Sprint(now, err)
			}
			if first == nil {
				first = now
			}
			if now.Digest != first.Digest {
				t.Errorf("%s computes another result", p.name)
			}
			return true, ""
		})
	}
	one := election.Amount{Number: 1, Weight: 1}
	votes := first.Document.Questions[0].All.Options
	if want := []election.OptionTotals{{ID: "yes", Amount: one}, {ID: "no", Amount: one}}; !slices.Equal(votes, want) {
		t.Errorf("counted %v, want %v", votes, want)
	}
	for _, p := range ps.all {
		p.stop()
	}
	figure(t, "kills", kills)
}

// elections asks a node about ballots.
func (p *party) elections(ask func(ballots.Elections) error) error {
	c, err := localapi.Dial(p.of.t.Context(), p.dir)
	if err != nil {
		return err
	}
	defer c.Close()
	return ask(remote.Elections(c))
}
