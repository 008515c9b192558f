package electiontest

import (
	"bytes"
	"crypto/ed25519"
	"fmt"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed"
	"pyvnode/ledger/sealed/ceremony"
)

// SecretParties names the parties of a [Secret]: three cosigners and the registrar. Any two
// cosigners form a quorum and can decrypt the tally.
var SecretParties = []string{"anna", "bert", "cora", "registrar"}

// SecretVoters is the number of voters in a [Secret]. The first three vote for Ben, the fourth
// votes blank, the last does not vote, and the rest vote for Ana.
const SecretVoters = 12

// Secret simulates a secret ballot from definition to decryption, without any nodes.
type Secret struct {
	*Trustees
	Network    *ledgertest.Network // holds the entries
	Definition *election.Definition
	Voters     []*election.Registration
	Votes      [][]byte // encrypted votes by voter; nil for the last

	tb testing.TB
}

// SecretCard returns the key of a voter's card.
func SecretCard(voter int) ed25519.PrivateKey {
	return ledgertest.Key(fmt.Sprint("secret voter ", voter))
}

// NewSecret returns an election, optionally weighted, in which all votes are cast but the ballot is
// not yet closed.
func NewSecret(tb testing.TB, weights bool) *Secret {
	tb.Helper()
	s := openSecret(tb, secretPlan{voters: SecretVoters, weights: weights})
	for v := range SecretVoters - 1 {
		s.vote(v)
	}
	s.Votes = append(s.Votes, nil)
	s.vouch()
	return s
}

// NewLargeSecret is like [NewSecret] with a third option and any number of voters, who all vote.
func NewLargeSecret(tb testing.TB, voters int) *Secret {
	tb.Helper()
	s := openSecret(tb, secretPlan{
		voters:      voters,
		rules:       election.ProofRulesVersion,
		moreOptions: []election.Option{{ID: "c", Label: "Cem"}},
	})
	for v := range voters {
		s.vote(v)
	}
	s.vouch()
	return s
}

// secretPlan describes the ballot of a [Secret].
type secretPlan struct {
	voters      int
	weights     bool
	rules       int               // see [election.Definition.Version]
	moreOptions []election.Option // after Ana and Ben
	defined     []byte            // if not nil, the definition's record, which fixes the ballot's ID
}

// openSecret returns an open ballot without votes.
func openSecret(tb testing.TB, plan secretPlan) *Secret {
	tb.Helper()
	doc := ledgertest.Doc(SecretParties...)
	doc.Cosigners, doc.Quorum = slices.Clone(doc.Members[:3]), 2
	doc.Parties = ledger.Parties{}
	for i, name := range []string{"Anna's club", "Bert's bank", "Cora's church", "Election office"} {
		doc.Parties[doc.Members[i]] = name
	}
	s := &Secret{tb: tb, Network: ledgertest.NewNetwork(tb, ledgertest.Genesis(tb, doc))}
	options := append([]election.Option{{ID: "a", Label: "Ana"}, {ID: "b", Label: "Ben"}}, plan.moreOptions...)
	s.Definition = &election.Definition{Registrar: doc.Members[3], Title: "Board", UUID: "u", Voters: election.ByCard, Weights: plan.weights, Version: plan.rules,
		Questions: []election.Question{{ID: "q", Text: "Who?", Max: 1, Seats: 1, Options: options}},
		Sealed:    &election.Sealed{Trustees: doc.Cosigners, Threshold: 2}}
	payload, err := s.Definition.Payload()
	must(tb, err)
	defined := plan.defined
	if defined == nil {
		defined = ledgertest.Fresh(tb, payload)
	}
	s.Definition.ID = s.put("registrar", election.KindBallot, defined)
	s.Trustees = NewTrustees(tb, s.Definition, s.Network.Genesis.Network())
	key := s.MakeKey(s.trustee)
	var weight int64
	for v := range plan.voters {
		r := &election.Registration{Ballot: s.Definition.ID, BUUID: "u", VoterID: fmt.Sprint("v", v), ElectronicID: fmt.Sprint("e", v), Weight: 1, Commit: "x",
			Card: election.CardKeyOf(SecretCard(v))}
		if plan.weights {
			r.Weight = int64(10 * (1 + v%2))
		}
		weight += r.Weight
		payload, err := r.Payload()
		r.ID = s.say("registrar", election.KindVote, payload, err)
		s.Voters = append(s.Voters, r)
	}
	payload, err = key.Payload(s.Definition.ID, election.Open{Registered: int64(plan.voters), Weight: weight})
	s.say("registrar", election.KindBallot, payload, err)
	return s
}

// say writes a record as the given party, citing all other parties.
func (s *Secret) say(who, kind string, payload *record.Dict, err error) record.ContentID {
	s.tb.Helper()
	must(s.tb, err)
	return s.put(who, kind, ledgertest.Fresh(s.tb, payload))
}

func (s *Secret) put(who, kind string, raw []byte) record.ContentID {
	s.tb.Helper()
	checker := ledger.Checker{Genesis: s.Network.Genesis}
	d, err := checker.Draft(kind, raw)
	must(s.tb, err)
	s.Network.PutDraft(who, d, othersThan(who)...)
	return d.Facts.ContentID
}

func othersThan(who string) []string {
	return slices.DeleteFunc(slices.Clone(SecretParties), func(p string) bool { return p == who })
}

func (s *Secret) trustee(number int, says ceremony.Statement) record.ContentID {
	s.tb.Helper()
	return s.say(SecretParties[number-1], election.KindBallot, says.Payload(s.Definition.ID), nil)
}

// vouch makes all parties cite each other's entries.
func (s *Secret) vouch() {
	s.tb.Helper()
	for range 2 {
		for _, p := range SecretParties {
			s.Network.Put(p, othersThan(p)...)
		}
	}
}

func (s *Secret) vote(v int) {
	s.tb.Helper()
	choices := election.Choices{"q": {"a"}}
	switch {
	case v < 3:
		choices["q"] = []string{"b"}
	case v == 3:
		choices = nil
	}
	plain, err := s.Definition.Plain(choices)
	must(s.tb, err)
	vote, _, err := s.Election.Encrypt(SecretCard(v), 1, plain, ledgertest.NewRand(uint64(v)))
	must(s.tb, err)
	s.cast(v, vote)
}

func (s *Secret) cast(v int, vote []byte) {
	s.tb.Helper()
	s.Votes = append(s.Votes, vote)
	st := &election.Statement{Network: s.Network.Genesis.Network(), Ballot: s.Definition.ID, Reg: s.Voters[v].ID, Action: election.ActionCast, Sealed: vote, N: 1}
	must(s.tb, st.Sign(SecretCard(v)))
	payload, err := st.Payload(s.Definition, s.Voters[v])
	s.say(SecretParties[v%3], election.KindVote, payload, err)
}

// Close closes the ballot. The tally then needs two trustees to decrypt it.
func (s *Secret) Close() {
	s.tb.Helper()
	payload, err := election.OfficerPayload(election.ActionClosing, s.Definition.ID)
	s.say("registrar", election.KindBallot, payload, err)
	closing := s.Network.Entries[len(s.Network.Entries)-1].Hash
	s.vouch()
	for _, c := range SecretParties[:3] {
		payload, err := election.ClosingsPayload(election.ActionView, []ledger.Hash{closing})
		s.say(c, election.KindBallot, payload, err)
	}
	payload, err = election.OfficerPayload(election.ActionClose, s.Definition.ID)
	s.say("registrar", election.KindBallot, payload, err)
	s.vouch()
}

// Sum returns the sum of the votes.
func (s *Secret) Sum() *sealed.Sum {
	s.tb.Helper()
	sum := s.Election.NewSum()
	for v, vote := range s.Votes {
		if vote != nil {
			must(s.tb, sum.Add(vote, s.Voters[v].Weight))
		}
	}
	return sum
}

// Publish writes a trustee's statement to any party's log.
func (s *Secret) Publish(party string, says ceremony.Statement) {
	s.tb.Helper()
	s.Write(party, election.KindBallot, says.Payload(s.Definition.ID))
}

// Write writes a record to a party's log.
func (s *Secret) Write(party, kind string, payload *record.Dict) {
	s.tb.Helper()
	s.say(party, kind, payload, nil)
}

// Settle confirms all entries, and puts them in the past of the registrar's log.
func (s *Secret) Settle() { s.vouch() }

// OpenCount makes two trustees decrypt the tally.
func (s *Secret) OpenCount() {
	s.tb.Helper()
	sum := s.Sum()
	for _, number := range []int{1, 3} {
		s.trustee(number, ceremony.NamedSum{Sum: sum.Hash()})
	}
	for _, number := range []int{1, 3} {
		s.trustee(number, s.Share(number, 0, sum))
	}
	s.vouch()
}

// Sign makes the officers of two cosigners state the result.
func (s *Secret) Sign(r *election.ResultClaim) {
	s.tb.Helper()
	for _, c := range SecretParties[:2] {
		payload, err := r.Payload(s.Definition.ID)
		s.say(c, election.KindBallot, payload, err)
	}
	s.vouch()
}

// File returns the ledger as an entry file.
func (s *Secret) File() []byte {
	s.tb.Helper()
	var file bytes.Buffer
	w, err := ledger.NewEntryFileWriter(&file, s.Network.Genesis)
	must(s.tb, err)
	for _, e := range slices.SortedFunc(slices.Values(s.Network.Entries), ledger.CompareCanonical) {
		must(s.tb, w.Write(e))
	}
	must(s.tb, w.Close())
	return file.Bytes()
}
