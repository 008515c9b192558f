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
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
	"pyvnode/node/services/recount"
)

func TestRecountComparesSignedResults(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		alter    func(digest, at *ledger.Hash)
		failures int
	}{
		"honest":        {func(_, _ *ledger.Hash) {}, 0},
		"other digest":  {func(digest, _ *ledger.Hash) { digest[0] ^= 1 }, 2},
		"unknown entry": {func(_, at *ledger.Hash) { at[0] ^= 1 }, 2},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ctx := t.Context()
			g := ledgertest.Genesis(t, ledgertest.Cosigned(ledgertest.Doc("alice")))
			p := nodetest.Opened(t, g, store.Options{Key: ledgertest.Key("alice")})
			e := ballottest.Elections(p)
			id := ballottest.Act(t, e, ballots.Act{Action: election.ActionDefine, Draft: ballottest.Roof()}).Ballot.ID
			ballottest.VoteAtDesk(t, e, id.String(), ballottest.Choosing("Yes", "No", "Yes")...)

			// Without a close, officers sign the count as of an entry of their choice.
			at := p.Logs()[0].Head
			q := ballots.BallotQuestion{Ballot: id.String(), At: at.String()}
			tally, err := e.Tally(ctx, ballots.TallyQuestion{BallotQuestion: q}, nil)
			nodetest.Must(t, err)
			summary, err := ballots.SummaryOf(ctx, e, q, nil)
			nodetest.Must(t, err)

			sign := func(payload *record.Dict, err error) {
				nodetest.Must(t, err)
				_, err = p.WriteOne(ctx, records.Make(ctx, g, records.ToMake{Kind: election.KindBallot, Payload: payload}))
				nodetest.Must(t, err)
			}
			claim := election.ResultClaim{Digest: tally.Digest, At: at}
			c.alter(&claim.Digest, &claim.At)
			sign(claim.Payload(id))
			certification := election.Certification{Ballot: id, Digest: summary.Digest, At: at}
			c.alter(&certification.Digest, &certification.At)
			sign(certification.Payload())

			all := recountOf(t, p.Reader).Ballots
			if len(all) != 1 || len(all[0].Failures) != c.failures || all[0].Agreeing != 2-c.failures {
				t.Errorf("got %+v, want %d of 2 to fail", all, c.failures)
			}

			sign((&election.ResultClaim{Digest: tally.Digest, At: at}).Payload(id))
			sign((&election.ResultClaim{Digest: ledger.Hash{1}, At: at}).Payload(id))
			got := recountOf(t, p.Reader).Ballots[0]
			if len(got.Failures) != c.failures+1 || got.Agreeing != 2-c.failures {
				t.Errorf("after two further statements: got %+v, want the false one to fail and neither to count", got)
			}
		})
	}
}

func TestRecountMentionsABallotWithNewerRules(t *testing.T) {
	t.Parallel()
	n := nodetest.NewNode(t)
	payload := ledgertest.Texts("Action", "define").Set(record.Text("rules"), record.NewInt(99))
	_, err := n.WriteOne(t.Context(), records.Input{Kind: election.KindBallot, Text: ledgertest.Fresh(t, payload)})
	nodetest.Must(t, err)

	const want = "1 ballot or book whose definition needs a newer release"
	if got := recountOf(t, n.Reader).Summary().NotChecked; !slices.Contains(got, want) {
		t.Errorf("not checked: %q, want %q", got, want)
	}
}

func recountOf(t *testing.T, r *records.Reader) *recount.Report {
	t.Helper()
	report, err := recount.Run(t.Context(), r, "", nil)
	nodetest.Must(t, err)
	return report
}
