package trustee_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/node/apps/ballots"
)

func warns(warnings []string, text string) bool {
	return slices.ContainsFunc(warnings, func(w string) bool { return strings.Contains(w, text) })
}

// keyed defines a ballot and has all parties make its key.
func (w *world) keyed(d *ballots.BallotDraft) {
	w.Helper()
	w.ballot = w.parties[0].act(ballots.Act{Action: election.ActionDefine, Draft: d}).Ballot.ID.String()
	w.pass(10 * time.Second)
	for _, p := range w.parties {
		p.accept()
	}
	w.pass(time.Minute)
}

// register registers one voter for each weight.
func (w *world) register(weights ...int64) {
	w.Helper()
	for i, weight := range weights {
		voter := fmt.Sprint("v", i)
		card := election.CardKeyOf(ledgertest.Key(voter)).String()
		w.parties[0].act(ballots.Act{Action: election.ActionRegister, Register: &ballots.Registering{VoterID: voter, Commit: commitment, Card: card, Weight: weight}})
	}
}

// TestOfficersDecide holds ballots in which ten people vote, and checks when nodes wait for their
// officers and who is warned.
func TestOfficersDecide(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	equal := func(n int) []int64 { return slices.Repeat([]int64{1}, n) }
	const rare, early = "the weight 7", "before the planned time"
	for name, c := range map[string]struct {
		weights    []int64
		onTime     bool
		atOpening  bool
		waitsAbout string
	}{
		"rare weight":             {weights: append([]int64{7}, equal(10)...), atOpening: true, waitsAbout: "the weights 1, 7"},
		"rare weight has no vote": {weights: append(equal(10), 7), atOpening: true},
		"early close":             {weights: equal(20), waitsAbout: early},
		"most have voted":         {weights: equal(19)},
		"at the planned end":      {weights: equal(20), onTime: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				w := newWorld(t, 7, "anna", "bert")
				anna, bert := w.parties[0], w.parties[1]
				d := draft()
				end := time.Now().Add(time.Hour)
				if c.onTime {
					end = time.Now().Add(3 * time.Minute) // less than a minute after the closing
				}
				d.Weights, d.Closes = true, end.UTC().Format(time.RFC3339)
				w.keyed(d)
				w.register(c.weights...)
				if opened := anna.act(ballots.Act{Action: election.ActionOpen, AcceptRisk: c.atOpening}); warns(opened.Warnings, rare) != c.atOpening {
					t.Errorf("the opening warns: %q", opened.Warnings)
				}
				for voter := range 10 {
					w.cast(voter)
				}
				w.pass(time.Minute)
				waits := c.waitsAbout != ""
				closing := anna.act(ballots.Act{Action: election.ActionClosing})
				if warns(closing.Warnings, "waits for the officers") != waits || (waits && !warns(closing.Warnings, c.waitsAbout)) {
					t.Errorf("the closing warns: %q", closing.Warnings)
				}
				w.pass(2 * time.Minute)
				anna.act(ballots.Act{Action: election.ActionClose})
				w.pass(time.Minute)
				if s := bert.status().Sealed; s.Officers != waits || (s.Count == ceremony.Opened) == waits {
					t.Fatalf("after the close: %+v", s)
				}
				if !waits {
					return
				}
				for _, p := range w.parties {
					if done := p.act(ballots.Act{Action: election.ActionCountSum}); !warns(done.Warnings, c.waitsAbout) {
						t.Errorf("the decryption warns: %q", done.Warnings)
					}
				}
				w.pass(time.Minute)
				if s := bert.status().Sealed; s.Count != ceremony.Opened {
					t.Errorf("after the officers decided: %+v", s)
				}
			})
		})
	}
}

// TestCountAfterClosing checks that once a closing is held, only a past with the closing and
// enough views is decrypted, whatever the officer says of the registrar.
func TestCountAfterClosing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 8, "anna", "bert")
		anna, bert := w.parties[0], w.parties[1]
		w.keyed(draft())
		w.vote(2, false)
		voting := w.newest(bert)
		closing := anna.act(ballots.Act{Action: election.ActionClosing}).Put
		viewed := w.newest(bert)
		for _, at := range []string{voting, fmt.Sprintf("%v/%d", *closing.Origin, *closing.Seq)} {
			bert.refused(ballots.Act{Action: election.ActionCountSum, At: at, RegistrarLost: true}, "early-close")
		}
		bert.act(ballots.Act{Action: election.ActionCountSum, At: viewed})
	})
}

func TestCountWaitsForAConfirmedClose(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 8, "anna", "bert")
		anna, bert := w.parties[0], w.parties[1]
		w.keyed(draft())
		w.vote(2, false)
		anna.act(ballots.Act{Action: election.ActionClosing})
		w.pass(2 * time.Minute)
		anna.act(ballots.Act{Action: election.ActionClose})
		anna.refused(ballots.Act{Action: election.ActionCountSum}, "not-final")

		w.pass(time.Minute)
		bert.act(ballots.Act{Action: election.ActionCountSum})
	})
}

// TestAmendKeepsSecrecy checks that secrecy can be weakened only until a card is registered.
func TestAmendKeepsSecrecy(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		w := newWorld(t, 9, "anna", "bert", "cora", "dora")
		anna := w.parties[0]
		amend := func(threshold int, trustees ...string) ballots.Act {
			d := draft(trustees...)
			if d.Sealed.Threshold = threshold; threshold == 0 {
				d.Sealed, d.Recorded = nil, true
			}
			return ballots.Act{Action: ballots.ActionAmend, Draft: d}
		}
		w.define("anna", "bert")
		if done := anna.act(amend(0)); !warns(done.Warnings, "no longer secret") {
			t.Errorf("making the ballot open warns: %q", done.Warnings)
		}
		anna.act(amend(3, "anna", "bert", "cora"))
		w.register(1)
		anna.refused(amend(0), "secrecy-weakened")
		anna.refused(amend(2, "anna", "bert", "cora"), "secrecy-weakened")
		anna.refused(amend(3, "anna", "bert", "dora"), "secrecy-weakened")
		same := amend(3, "anna", "bert", "cora")
		same.Draft.Title = "Board 2027"
		anna.act(same)
		if all, err := anna.office.List(t.Context(), ballots.ListBallots{}, nil); err != nil || len(all) != 1 {
			t.Errorf("the ballots are %+v, %v", all, err)
		}
	})
}
