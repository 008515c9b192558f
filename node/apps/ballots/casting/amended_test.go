package casting

import (
	"encoding/json"
	"errors"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
)

// amend lets the office amend the ballot and register card 0 in the amendment, without any check.
func (w *world) amend(secrecy *election.Sealed) (def *election.Definition, defined, registered *ledger.Entry) {
	w.tb.Helper()
	def = new(*w.ballot)
	def.Title, def.Sealed, def.Amends = "Amended", secrecy, []record.ContentID{w.ballot.ID}
	payload, err := def.Payload()
	defined, def.ID = w.put("office", election.KindBallot, payload, err)
	r := w.registration(w.card(0))
	r.Ballot = def.ID
	payload, err = r.Payload()
	registered, _ = w.put("office", election.KindVote, payload, err)
	return def, defined, registered
}

func trustees(threshold int, names ...string) *election.Sealed {
	s := &election.Sealed{Threshold: threshold}
	for _, name := range names {
		s.Trustees = append(s.Trustees, ledgertest.Origin(name))
	}
	return s
}

// TestAmendedSecrecy checks that a card follows only an amendment that keeps its ballot secret,
// both at an honest node and at one that offers any amendment.
func TestAmendedSecrecy(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		secrecy *election.Sealed
		follows bool
	}{
		"same trustees": {trustees(2, "observer", "office"), true},
		"open":          {nil, false},
		"other trustee": {trustees(2, "office", "node"), false},
		"added trustee": {trustees(3, "office", "observer", "node"), false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w, _ := following(t, worldOptions{secret: true, closed: true})
			honest, network := w.dial(), w.g.Network()
			printed := w.paper(honest, 0).Defined
			amended, defined, registered := w.amend(c.secrecy)

			if p := w.paper(honest, 0); (p.Definition.ID == amended.ID) != c.follows {
				t.Errorf("the honest node offers %q", p.Definition.Title)
			}
			// An older client asks for the amendment itself, with the key of the secret ballot.
			p, err := honest.Card(t.Context(), network, amended.ID, w.card(0))
			if err != nil || (p.Ended == RefusedSecrecy) == c.follows {
				t.Errorf("asked for the amendment: %+v, %v", p, err)
			}

			modified := &Client{here: func(raw []byte) *Answer {
				var q Request
				if err := json.Unmarshal(raw, &q); err != nil {
					t.Error(err)
				}
				if q.Ballot == w.ballot.ID {
					return &Answer{Genesis: w.g.Bytes(), Definition: printed.Append(nil), AmendedBy: &amended.ID}
				}
				a := &Answer{Genesis: w.g.Bytes(), Definition: defined.Append(nil)}
				if *q.Card == w.card(0) {
					a.Registration = registered.Append(nil)
				}
				return a
			}}
			for how, id := range map[string]record.ContentID{"scanned": w.ballot.ID, "typed": amended.ID} {
				p, _, err := modified.CardOf(t.Context(), network, id, w.codes[0])
				if (c.follows && (err != nil || p.Registration == nil)) || (!c.follows && !errors.As(err, new(*LieError))) {
					t.Errorf("a %s card at a modified node: %+v, %v", how, p, err)
				}
			}
		})
	}
}

func TestRisks(t *testing.T) {
	t.Parallel()
	secret := trustees(2, "office", "observer")
	for _, c := range []struct {
		def    election.Definition
		voters int64
		want   []Risk
	}{
		{election.Definition{Weights: true}, 3, nil},
		{election.Definition{Sealed: secret}, 10, nil},
		{election.Definition{Sealed: secret}, 9, []Risk{RiskFewVoters}},
		{election.Definition{Sealed: secret, Weights: true}, 500, []Risk{RiskWeights}},
	} {
		if got := (&Paper{Definition: &c.def, Open: true, Voters: c.voters}).Risks(); !slices.Equal(got, c.want) {
			t.Errorf("%d voters, %+v: got %v, want %v", c.voters, c.def, got, c.want)
		}
	}
}
