package election_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/electiontest"
	"pyvnode/ledger/election/ranked"
	"pyvnode/ledger/recounttest"
)

// TestRecountMeetings compares the Go and the Python count on random meetings, and on their signed
// summaries.
func TestRecountMeetings(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	v := recounttest.NewVerifier(t)
	states := map[election.ItemState]int{}
	for _, seed := range recounttest.Seeds(t, 12) {
		m := newRandomMeeting(t, seed)
		for _, item := range m.certify().Items {
			states[item.State]++
		}
		if v.Compare(fmt.Sprint("meeting-", seed), m.entryFile(), m.midway).Fails {
			t.Errorf("meeting %d: a signature does not agree with the count", seed)
		}
	}

	t.Log("the items are", states)
	if len(states) < 4 {
		t.Errorf("the items reach only the states %v", states)
	}
}

// TestRecountMeetingVectors checks the published meetings with the Go and the Python count.
func TestRecountMeetingVectors(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	v := recounttest.NewVerifier(t)
	for name, seed := range map[string]uint64{"ranked": 0, "tellers": 2, "amendments": 4} {
		v.CheckVector(filepath.Join("testdata", "meetings", name), func() []byte {
			m := newRandomMeeting(t, seed)
			m.certify()
			return m.entryFile()
		})
	}
}

// randomMeeting generates a meeting whose office makes mistakes. The embedded ballot is the meeting
// between items, and otherwise the current item.
type randomMeeting struct {
	*secret
	*rand.Rand
	meeting *election.Definition
	members map[string]*election.Registration
	midway  ledger.Hash // an entry of the office while an item is open

	motion  int    // the number of the next motion
	wording string // its wording, as far as the office knows
}

func newRandomMeeting(t *testing.T, seed uint64) *randomMeeting {
	t.Helper()
	m := &randomMeeting{Rand: rand.New(rand.NewPCG(seed, 110))}
	m.secret = newSecret(t, func(d *election.Definition) {
		d.Meeting = &election.Meeting{Sealed: d.Sealed, Quorum: m.Int64N(8), Secret: m.chance(4)}
		d.Sealed = nil
		d.Version = election.MeetingRulesVersion + min(1, int(seed%3))
		d.Weights = m.chance(30)
		d.Late = true
		d.Proxies = 1
		d.Overwrite = -1
	})
	m.meeting = m.d
	m.members = m.regs

	for range 4 + m.IntN(4) {
		m.addMember()
	}
	m.openRoll()
	for range 3 {
		m.changeAttendance()
		m.holdBusiness()
		m.d = m.meeting
		m.regs = m.members
	}
	if m.chance(80) {
		m.close()
	}
	m.changeAttendance()
	return m
}

func (m *randomMeeting) chance(percent int) bool { return m.IntN(100) < percent }

func (m *randomMeeting) anyMember() string { return fmt.Sprint("m", m.IntN(len(m.members))) }

func (m *randomMeeting) addMember() {
	m.register(fmt.Sprint("m", len(m.members)), func(r *election.Registration) {
		if m.d.Weights {
			r.Weight += m.Int64N(3)
		}
	})
}

func (m *randomMeeting) replay() *election.MeetingLog {
	log, _ := m.graph.LogOf(m.meeting.Registrar)
	tip := m.graph.Tail(m.graph.Chains(log)[0])
	replayed, err := election.ReplayMeeting(m.graph, &m.net.Genesis.Rules, m.ev, m.meeting.ID, tip)
	m.must(err)
	return replayed
}

func (m *randomMeeting) changeAttendance() {
	voter := m.anyMember()
	switch m.IntN(4) {
	case 0:
		m.addMember()
	case 1:
		m.announce((&election.MeetingNote{Meeting: m.meeting.ID, Text: "Zoë said \"no\" <\u2028>"}).Payload())
	default: // grant or end a proxy, which the count may refuse
		m.members[voter].Proxy = []string{"", m.anyMember(), m.anyMember()}[m.IntN(3)]
		m.replaceCard(voter)
		m.members[voter] = new(*m.replay().Member(voter))
	}

	attend := election.Attend{Meeting: m.meeting.ID}
	for _, voter := range slices.Sorted(maps.Keys(m.members)) {
		if m.chance(60) {
			attend.In = append(attend.In, voter)
		} else if m.chance(30) {
			attend.Out = append(attend.Out, voter)
		}
		if m.chance(20) {
			action := []election.Action{election.ActionCast, election.ActionCast, election.ActionUncast, election.ActionChallenge}[m.IntN(4)]
			m.cast(voter, voter, &election.Statement{Action: action, N: uint64(len(m.net.Entries))})
		}
	}
	m.announce(attend.Payload())
}

// holdBusiness holds an election, or a motion with its amendments.
func (m *randomMeeting) holdBusiness() {
	if m.chance(90) { // otherwise the office repeats a vote
		m.motion++
	}
	uuid := fmt.Sprint("item ", m.motion)
	if m.chance(55) {
		m.define(uuid, m.electionQuestion(), nil)
		m.hold()
		return
	}

	m.wording = "Buy a boat"
	m.define(uuid, m.motionQuestion(m.wording), nil)
	for i := range m.IntN(3) {
		amended := fmt.Sprintf("Buy %d boats", i+2)
		m.define(fmt.Sprint(uuid, "/", i), m.motionQuestion(amended), &election.Rewording{Motion: uuid, Base: m.wording})
		m.hold()
		if m.chance(60) {
			m.wording = amended
		}
	}

	amendment := m.d
	m.define(uuid, m.motionQuestion(m.wording), nil)
	m.hold()
	m.d = amendment
	m.decideTies() // too late
}

func (m *randomMeeting) motionQuestion(wording string) election.Question {
	q := secretDefinition().Questions[0]
	q.Text = wording
	q.Motion = true
	q.Threshold = &election.Threshold{Of: election.OfForAndAgainst, More: [2]int64{1, 2}}
	return q
}

func (m *randomMeeting) electionQuestion() election.Question {
	q := election.Question{ID: "q", Details: "One term", Max: 1, Seats: 1 + m.IntN(2)}
	for _, id := range []string{"a", "b", "c", "d", "e"}[:3+m.IntN(3)] {
		q.Options = append(q.Options, election.Option{ID: id, Label: "Label " + id})
	}
	if m.chance(50) {
		q.Max = len(q.Options)
		q.Rule = ranked.ScottishSTV
		if q.Seats == 1 {
			q.Rule = ranked.InstantRunoff
		}
	}
	return q
}

// define defines an item, and makes it the current ballot.
func (m *randomMeeting) define(uuid string, q election.Question, rewords *election.Rewording) {
	d := secretDefinition()
	d.UUID = uuid
	d.Number = fmt.Sprint(m.motion)
	d.Item = &m.meeting.ID
	d.Version = m.meeting.Version
	d.Weights = m.meeting.Weights
	d.Proxies = m.meeting.Proxies
	d.Members = m.replay().Attendance().Members.Measure(d.Weights)
	d.NeedsVote = m.chance(50)
	d.Rewords = rewords
	if m.chance(4) {
		d.Members++
	}
	if m.chance(20) {
		q.Turnout = &election.Threshold{Of: election.OfMembers, Least: [2]int64{1, 2}, Members: d.Members}
	}
	d.Questions = []election.Question{q}

	d.Sealed = nil
	switch {
	case q.Rule != "":
	case q.Motion && m.chance(15):
		d.Sealed = &election.Sealed{Trustees: m.meeting.Meeting.Sealed.Trustees[:2], Threshold: 2}
	case d.Version == election.ProofRulesVersion && m.chance(30):
		d.By = []election.Method{election.ByHands, election.ByPaper}[m.IntN(2)]
	}
	d.Late = d.By == ""

	d.ID = m.announce(d.Payload())
	m.d = d
	m.regs = map[string]*election.Registration{}
}

// hold takes the current item from its roll to its result.
func (m *randomMeeting) hold() {
	if m.d.Sealed != nil {
		m.Trustees = electiontest.NewTrustees(m, m.d, m.net.Genesis.Network())
		m.makeKey()
	}
	for _, represented := range []bool{false, true} { // holders come first
		for r, present := range m.replay().Members() {
			if present && m.d.By == "" && represented == (r.Proxy != "") {
				m.copyMember(r.VoterID)
			}
		}
	}
	m.openRoll()
	m.midway = m.newest()
	if voter := m.anyMember(); m.regs[voter] == nil {
		m.copyMember(voter)
	}

	for _, voter := range slices.Sorted(maps.Keys(m.regs)) {
		m.castRandom(voter)
	}
	if m.d.By != "" {
		m.reportCount()
		m.reportCount()
	}
	if m.chance(8) {
		m.announce(election.StopPayload(m.d.ID))
		return
	}
	m.close()
	m.decrypt()
	m.decideTies()
}

func (m *randomMeeting) copyMember(voter string) {
	m.register(voter, func(r *election.Registration) {
		r.BUUID = m.d.UUID
		r.Weight = m.members[voter].Weight
		r.Proxy = m.members[voter].Proxy
		if m.chance(2) {
			r.Commit = "somebody else"
		}
	})
}

func (m *randomMeeting) castRandom(voter string) {
	q := &m.d.Questions[0]
	chosen := m.Perm(len(q.Options))[:1+m.IntN(q.Max)]
	if m.d.Sealed != nil {
		m.vote(voter, voter, 1, nil, chosen...)
		return
	}

	var ids []string
	for _, i := range chosen {
		ids = append(ids, q.Options[i].ID)
	}
	if q.Rule != "" {
		ids = election.Rank(ids)
	}
	m.cast(voter, voter, &election.Statement{Action: election.ActionCast, N: 1, Choices: election.Choices{q.ID: ids}})
}

// reportCount writes a tellers' count, which may be impossible.
func (m *randomMeeting) reportCount() {
	totals := election.TellersTotals{Spoilt: m.Int64N(2)}
	for range m.d.Questions[0].Options {
		votes := m.Int64N(3)
		totals.Options = append(totals.Options, votes)
		totals.Valid += votes
	}
	report := election.TellersReport{Meeting: m.meeting.ID, Item: m.d.ID}
	if m.chance(25) {
		report.Count.Declared = election.Carried
	} else {
		report.Count.Totals = []election.TellersTotals{totals}
	}
	m.announce(report.Payload())
}

// close ends the current ballot. Sometimes a view is missing, so that the close is not valid.
func (m *randomMeeting) close() {
	closing := m.officer(election.ActionClosing)
	m.answer("anna", election.ActionView, closing)
	if m.chance(93) {
		m.answer("bert", election.ActionView, closing)
	}
	m.officer(election.ActionClose)
	m.add(m.net.Put("anna", "registrar"))
	m.add(m.net.Put("cora", "registrar"))
}

// decrypt has the trustees decrypt a secret item. The office may give it up before or after that.
func (m *randomMeeting) decrypt() {
	votes := m.count().Sealed
	if votes == nil {
		return
	}
	sum, err := votes.Sum()
	m.must(err)
	for trustee := 1; trustee <= 2; trustee++ {
		share := m.Share(trustee, 0, sum)
		if m.chance(15) {
			share.Proof = nil
		}
		m.trustee(trustee, share)
		if m.chance(25) {
			m.announce((&election.Supersession{Meeting: m.meeting.ID, Item: m.d.ID}).Payload())
		}
	}
}

// decideTies signs the current item's result, and decides some of its ties.
func (m *randomMeeting) decideTies() {
	result := m.count()
	item := m.replay().Item(m.d.ID)
	if result.Close == nil || item == nil {
		return
	}
	document, err := result.Document(m.net.Genesis.Network())
	m.must(err)
	digest, err := document.Digest()
	m.must(err)
	payload, err := (&election.ResultClaim{Digest: digest, At: document.Domain}).Payload(m.d.ID)
	m.say("cora", election.KindBallot, payload, err)

	var decisions []election.Decision
	for m.chance(70) {
		outcomes, err := result.Attested(item.Tellers).Outcomes(decisions)
		m.must(err)
		if len(outcomes) == 0 || len(outcomes[0].Tied) == 0 {
			return
		}
		tied := outcomes[0].Tied
		m.Shuffle(len(tied), func(i, j int) { tied[i], tied[j] = tied[j], tied[i] })
		by := []election.DecidedBy{election.ByLot, election.ByChair, election.ByRunOff}[m.IntN(3)]
		decision := election.Decision{Ballot: m.d.ID, Digest: digest, Question: "q", By: by, Options: tied}
		m.announce(decision.Payload())
		decisions = append(decisions, decision)
	}
}

// certify has a cosigner sign the meeting's summary, and returns the summary.
func (m *randomMeeting) certify() *election.Summary {
	report := recounttest.Count(m, m.entryFile(), ledger.Hash{})
	summary := new(election.Summary)
	m.must(json.Unmarshal(report.Networks[0].Ballots[m.meeting.ID].Summary, summary))
	certification, err := summary.Certification()
	m.must(err)
	payload, err := certification.Payload()
	m.say("anna", election.KindBallot, payload, err)
	return summary
}
