package ballots_test

import (
	"bytes"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// A node that learns of a freeze before the confirmed votes describes them like one that had them first.
func TestEventsOfAFrozenLog(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("alice", "bob", "carol")))
	early := nodetest.Opened(t, g, store.Options{Key: ledgertest.Key("alice")})
	office := ballottest.Elections(early)
	ballottest.Act(t, office, ballots.Act{Action: election.ActionDefine, Draft: ballottest.Roof()})
	ballottest.VoteAtDesk(t, office, "Roof", ballottest.Choosing("Yes", "No")...)

	head, _ := early.S.LogInfo(early.Own)
	for _, party := range []string{"bob", "carol"} {
		_, err := early.S.Ingest(ctx, ledgertest.Sign(t, g, party, &ledger.Log{Origin: ledgertest.Origin(party)}, 1, head.Citation))
		nodetest.Must(t, err)
	}
	evidence, err := proof.Revoke(g, ledgertest.Key("alice"), 0)
	nodetest.Must(t, err)
	_, err = early.S.AddEvidence(ctx, evidence)
	nodetest.Must(t, err)

	var file bytes.Buffer
	_, err = early.ExportEntries(ctx, &file, nil)
	nodetest.Must(t, err)
	late := nodetest.Opened(t, g, store.Options{})
	_, err = late.ImportEntries(ctx, &file, nil)
	nodetest.Must(t, err)

	for name, e := range map[string]ballots.Elections{"early": ballottest.Elections(early), "late": ballottest.Elections(late)} {
		for _, rows := range []int{0, 100} {
			chosen := map[string]string{}
			nodetest.Must(t, e.Events(ctx, ballots.EventsQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: "Roof"}, Rows: rows}, nil,
				func(event *ballots.ToldEvent) error {
					chosen[event.Voter] += event.Chosen
					return nil
				}))
			if !strings.Contains(chosen["v0"], "Yes") || !strings.Contains(chosen["v1"], "No") {
				t.Errorf("the %s node, with rows=%d, lists the votes %q", name, rows, chosen)
			}
		}

		q := ballots.ExplainQuestion{What: store.Ref{Origin: head.Origin, Seq: head.Seq}.String()}
		q.Ballot = "Roof"
		story, err := e.Explain(ctx, q, nil)
		if err != nil || !strings.Contains(story.Outcome, "No") {
			t.Errorf("the %s node explains the last vote as %+v: %v", name, story, err)
		}
	}
}
