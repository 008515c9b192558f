package localapi_test

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"

	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/frontend/localapi/remote"
	"pyvnode/node/nodetest"
)

// TestElections: what the running node says of ballots is what is said in its process, and a
// refusal arrives as what it was.
func TestElections(t *testing.T) {
	t.Parallel()
	dir, here := localapi.ServeElections(t, ledgertest.Genesis(t, ledgertest.Doc("alice")))
	c, err := localapi.Dial(t.Context(), dir)
	nodetest.Must(t, err)
	defer c.Close()
	there := remote.Elections(c)

	draft := &ballots.BallotDraft{Title: "Roof", Recorded: true, Questions: []ballots.DraftQuestion{{Text: "Now?", Options: []ballots.DraftOption{{Label: "Yes"}, {Label: "No"}}}}}
	defined, err := there.Act(t.Context(), ballots.Act{Action: election.ActionDefine, Draft: draft}, nil)
	nodetest.Must(t, err)
	_, err = there.Act(t.Context(), ballots.Act{Action: election.ActionServe, Ballot: "Roof"}, nil)
	var refused *problem.RefusedError
	if !errors.As(err, &refused) || refused.Reason != "not-a-desk" || explain.Error(err).Class != problem.ClassDenied || explain.Error(err).Hint == "" {
		t.Errorf("a refusal arrives as %v: %+v", err, refused)
	}
	q := ballots.BallotQuestion{Ballot: defined.Ballot.Short()}
	for name, ask := range map[string]func(ballots.Elections) (any, error){
		"list":   func(e ballots.Elections) (any, error) { return e.List(t.Context(), ballots.ListBallots{}, nil) },
		"status": func(e ballots.Elections) (any, error) { return e.Status(t.Context(), q, nil) },
		"explain": func(e ballots.Elections) (any, error) {
			return e.Explain(t.Context(), ballots.ExplainQuestion{BallotQuestion: q, What: defined.Put.Hash.String()}, nil)
		},
		"tally": func(e ballots.Elections) (any, error) {
			tally, err := e.Tally(t.Context(), ballots.TallyQuestion{BallotQuestion: q}, nil)
			return tally.Bytes, err
		},
		"enroll": func(e ballots.Elections) (any, error) {
			voter := ballots.Registering{VoterID: "v1", Commit: strings.Repeat("ab", 32), Card: election.CardKeyOf(ledgertest.Key("card")).String()}
			_, err := e.Enroll(t.Context(), ballots.Enrolling{Ballot: q.Ballot, Voters: []ballots.Registering{voter}}, nil)
			if err != nil {
				return nil, err
			}
			return e.Enroll(t.Context(), ballots.Enrolling{Ballot: q.Ballot, Voters: []ballots.Registering{voter}}, nil) // again, so that both say the same
		},
		"voters": func(e ballots.Elections) (any, error) {
			var voters []ballots.Voter
			err := e.Voters(t.Context(), ballots.VotersQuestion{Ballot: q.Ballot}, nil, func(v *ballots.Voter) error {
				voters = append(voters, *v)
				return nil
			})
			return voters, err
		},
		"events": func(e ballots.Elections) (any, error) {
			var told []ballots.ToldEvent
			err := e.Events(t.Context(), ballots.EventsQuestion{BallotQuestion: q}, nil, func(one *ballots.ToldEvent) error {
				told = append(told, *one)
				return nil
			})
			return told, err
		},
	} {
		want, err := ask(here)
		nodetest.Must(t, err)
		got, err := ask(there)
		nodetest.Must(t, err)
		if asJSON(t, got) != asJSON(t, want) {
			t.Errorf("%s: %s, want %s", name, asJSON(t, got), asJSON(t, want))
		}
	}
	if _, err := there.Certificate(t.Context(), q, nil); !errors.As(err, &refused) || refused.Reason != "not-closed" {
		t.Errorf("a certificate: %v", err)
	}
	stop := errors.New("enough")
	if err := there.Events(t.Context(), ballots.EventsQuestion{BallotQuestion: q}, nil, func(*ballots.ToldEvent) error { return stop }); !errors.Is(err, stop) {
		t.Errorf("stopping a list: %v", err)
	}
}

func asJSON(t *testing.T, v any) string {
	t.Helper()
	raw, err := json.Marshal(v)
	nodetest.Must(t, err)
	return string(raw)
}
