package ballots_test

import (
	"bytes"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/electiontest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

// TestInjectedRecords writes altered, replayed and misattributed copies of every kind of ballot record
// during the vote, after the close and after the decryption. No query may fail, wrong totals are
// never called proved, and a settled result never changes.
func TestInjectedRecords(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	for seed := range ledgertest.Number(t, "PYVNODE_HISTORIES", 4) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			rules := []int{3, 5}[seed%2]
			s, _ := electiontest.NewRigged(t, rules)
			random := rand.New(rand.NewPCG(uint64(seed), 0))
			n := &injector{nodeOf(t, s), &ledgertest.Garbler{Rand: random, Once: 1}, originals(t, rules)}

			// The registrar's copies can be valid orders, such as an early closing. With those, there
			// may be no result, and only the queries are tested.
			writers, honestRegistrar := electiontest.SecretParties, seed%4 < 2
			if honestRegistrar {
				writers = writers[:3]
			}
			n.inject(writers)
			n.Close()
			n.inject(electiontest.SecretParties)
			if !honestRegistrar {
				return
			}
			n.decrypt()

			before, archive := n.tally(), n.exported("")
			exposed := rules == 3 && fmt.Sprint(before.ProvedTotals) == "[[1 7 4]]"
			if got := totalsOf(before); got != "7:4 proved" && !exposed {
				t.Errorf("the totals are %s", got)
			}

			n.inject(electiontest.SecretParties)
			for _, n.e = range []ballots.Elections{n.e, ballottest.Elections(n.node)} { // running, and restarted
				if after := n.tally(); after.Digest != before.Digest || after.Decryption != before.Decryption {
					t.Errorf("the settled result changed from %s to %s", totalsOf(before), totalsOf(after))
				}
				if again := n.exported(""); !bytes.Equal(again.Archive, archive.Archive) || !bytes.Equal(again.Proofs, archive.Proofs) {
					t.Error("the settled archive or its proofs changed")
				}
			}
		})
	}
}

// originals returns the records of a finished twin of the rigged ballot by action, with at least one
// for each action.
func originals(t *testing.T, rules int) map[election.Action][]*ledger.Entry {
	t.Helper()
	s, wrong := electiontest.NewRigged(t, rules)
	s.Close()
	s.OpenCount()
	s.Publish("anna", wrong.Shifted)
	s.Publish("anna", wrong.Garbled)
	s.Publish("anna", ceremony.Complaint{Complaint: sealed.Complaint{Dealer: 2}})

	id, hash := s.Definition.ID, ledger.Hash{1}
	write := func(payload *record.Dict, err error) {
		t.Helper()
		nodetest.Must(t, err)
		s.Write("registrar", election.KindBallot, payload)
	}
	item, amendment := *s.Definition, *s.Definition
	item.Item = &id
	amendment.Amends = []record.ContentID{id}
	write(item.Payload())
	write(amendment.Payload())
	write(election.StopPayload(id))
	write(election.ConsentPayload(id))
	write(election.OfficerPayload(election.ActionServe, id))
	write(election.ClosingsPayload(election.ActionShut, []ledger.Hash{hash}))
	write((&election.Schedule{Closes: "2030-01-01T00:00:00Z"}).Payload(id))
	write((&election.ResultClaim{Digest: hash, At: hash}).Payload(id))
	write((&election.Certification{Ballot: id, Digest: hash, At: hash}).Payload())
	write((&election.Decision{Ballot: id, Digest: hash, Question: "q", By: election.ByLot, Options: []string{"b", "a"}}).Payload())
	write((&election.MeetingNote{Meeting: id, Text: "note"}).Payload())
	write((&election.Attend{Meeting: id, In: []string{"v1"}}).Payload())
	for _, action := range []election.Action{election.ActionUncast, election.ActionWithdraw, election.ActionChallenge} {
		st := &election.Statement{Network: s.Network.Genesis.Network(), Ballot: id, Reg: s.Voters[0].ID, Action: action, N: 2}
		nodetest.Must(t, st.Sign(electiontest.SecretCard(1))) // another voter's card, or it would count
		payload, err := st.Payload(s.Definition, s.Voters[0])
		nodetest.Must(t, err)
		s.Write("anna", election.KindVote, payload)
	}

	all := map[election.Action][]*ledger.Entry{}
	for _, e := range s.Network.Entries {
		r, err := record.Parse(e.Record)
		nodetest.Must(t, err)
		if action := election.Decode(e.Header.Kind, r).Action; action != "" {
			all[action] = append(all[action], e)
		}
	}
	return all
}

// injector writes hostile copies of records to the ledger of a node.
type injector struct {
	*secretNode
	random    *ledgertest.Garbler
	originals map[election.Action][]*ledger.Entry
}

// inject writes a copy of each kind for each action, in random order, and runs all queries in between.
func (n *injector) inject(writers []string) {
	n.t.Helper()
	actions := slices.Sorted(maps.Keys(n.originals))
	replay := func(*record.Dict) {}
	for _, change := range []func(*record.Dict){n.random.Garble, n.flipBit, n.misattribute, replay} {
		for _, i := range n.random.Perm(len(actions)) {
			e := anyOf(n.random.Rand, n.originals[actions[i]])
			r, err := record.Parse(bytes.Clone(e.Record))
			nodetest.Must(n.t, err)
			payload := r.Payload()
			change(payload)
			n.Write(anyOf(n.random.Rand, writers), e.Header.Kind, payload)
		}
		n.take()
		n.query()
	}
	n.Settle()
	n.take()
	n.query()
}

func anyOf[T any](random *rand.Rand, all []T) T { return all[random.IntN(len(all))] }

// flipBit changes one bit in some of the texts and byte strings of a payload.
func (n *injector) flipBit(p *record.Dict) {
	flipped := func(b []byte) []byte {
		if len(b) > 0 && n.random.IntN(3) == 0 {
			b[n.random.IntN(len(b))] ^= 1
		}
		return b
	}
	for name, value := range p.All() {
		switch v := value.(type) {
		case record.Bytes:
			p.Set(name, record.Bytes(flipped(v)))
		case record.Text:
			p.Set(name, record.Text(flipped([]byte(v))))
		}
	}
}

// misattribute makes a payload name another trustee, voter or registrar.
func (n *injector) misattribute(p *record.Dict) {
	replace := func(name record.Text, value record.Value) {
		if _, ok := p.Get(name); ok {
			p.Set(name, value)
		}
	}
	replace("trustee", record.NewInt(1+n.random.Int64N(4)))
	replace("dealer", record.NewInt(1+n.random.Int64N(4)))
	replace("reg", record.Text(anyOf(n.random.Rand, n.Voters).ID.String()))
	replace("registrar", record.Text(ledgertest.Origin(anyOf(n.random.Rand, electiontest.SecretParties)).String()))
}

// query asks for the list, and for the status, tally and summary of every official ballot.
func (n *injector) query() {
	n.t.Helper()
	ctx := n.t.Context()
	_, err := n.e.List(ctx, ballots.ListBallots{Deciding: true}, nil)
	nodetest.Must(n.t, err)
	list, err := n.e.List(ctx, ballots.ListBallots{}, nil)
	nodetest.Must(n.t, err)
	for _, b := range list {
		if !b.Official {
			continue
		}
		q := ballots.BallotQuestion{Ballot: b.ID.String()}
		_, err = n.e.Status(ctx, q, nil)
		nodetest.Must(n.t, err)
		_, err = n.e.Tally(ctx, ballots.TallyQuestion{BallotQuestion: q}, nil)
		nodetest.Must(n.t, err)
		_, err = ballots.SummaryOf(ctx, n.e, q, nil)
		nodetest.Must(n.t, err)
	}
}

// decrypt makes all trustees publish honest shares, and settles the result.
func (n *injector) decrypt() {
	n.t.Helper()
	for i, party := range electiontest.SecretParties[:3] {
		n.Publish(party, n.Share(i+1, 0, n.Sum()))
	}
	n.Settle()
	n.take()
}
