package ballots_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// officeAlone returns the ballots of one of three parties, which has never seen the others.
func officeAlone(t *testing.T) (*nodetest.Party, ballots.Elections) {
	t.Helper()
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "carol")))
	p := nodetest.Opened(t, g, store.Options{Key: ledgertest.Key("alice")})
	return p, ballots.NewElections(p.Reader, ballots.ElectionOptions{Writer: p.Writer})
}

func secretRoof() *ballots.BallotDraft {
	d := ballottest.Roof()
	d.Desks = nil
	d.Recorded = false
	return d
}

func wantRules(t *testing.T, done *ballots.Acted, rules int) {
	t.Helper()
	if !strings.Contains(string(done.Payload), fmt.Sprintf(`"rules":%d`, rules)) {
		t.Errorf("defined %s, want rules %d", done.Payload, rules)
	}
}

func TestRulesDependOnTheBallotAlone(t *testing.T) {
	t.Parallel()
	_, e := officeAlone(t)
	for _, c := range []struct {
		name  string
		draft *ballots.BallotDraft
		rules int
	}{
		{"election", ballottest.Roof(), 3},
		{"motion", &ballots.BallotDraft{Title: "Fee", Recorded: true, Questions: []ballots.DraftQuestion{{Text: "Now?", Motion: true}}}, 3},
		{"secret ballot", secretRoof(), 5},
		{"meeting", &ballots.BallotDraft{Title: "AGM", Meeting: new(ballots.DraftMeeting)}, 5},
		{"meeting without trustees", &ballots.BallotDraft{Title: "AGM", Meeting: &ballots.DraftMeeting{Recorded: true}}, 5},
	} {
		t.Run(c.name, func(t *testing.T) {
			done := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: c.draft})
			wantRules(t, done, c.rules)
			if slices.Contains(done.Warnings, ballots.OlderRulesWarning) {
				t.Errorf("warnings: %q", done.Warnings)
			}
		})
	}
}

func TestAmendmentOfUnprovedBallotKeepsItsRules(t *testing.T) {
	t.Parallel()
	p, e := officeAlone(t)
	old := secretRoof()
	old.Sealed = &ballots.DraftSealed{Trustees: []string{"this", short("bob")}, Threshold: 2}
	ballottest.DefineUnchecked(t, p.Writer, ledgertest.Origin("alice"), old, func(*election.Definition) {})

	amended := secretRoof()
	amended.Contact = "the office"
	done := ballottest.Act(t, e, ballots.Act{Action: ballots.ActionAmend, Ballot: old.Title, Draft: amended})
	wantRules(t, done, 3)
	if !slices.Contains(done.Warnings, ballots.OlderRulesWarning) {
		t.Errorf("warnings: %q", done.Warnings)
	}

	status, err := e.Status(t.Context(), ballots.BallotQuestion{Ballot: old.Title}, nil)
	nodetest.Must(t, err)
	if !slices.Contains(status.Warnings, ballots.OlderRulesWarning) {
		t.Errorf("the status warns %q", status.Warnings)
	}
}

func short(name string) string { return ledgertest.Origin(name).String() }
