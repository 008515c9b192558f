package ballots_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/casting"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/explain"
	"pyvnode/node/core/records"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/ballottest"
)

var errKilled = errors.New("killed")

// mortalOffice is a one-party node that is not running. It fails from a chosen record on, and then
// starts again with nothing but its ledger and its files.
type mortalOffice struct {
	*testing.T
	records.Writer
	party *nodetest.Party
	data  string
	left  int // records until it is killed; negative for never
	e     ballots.Elections
	id    record.ContentID
}

func (o *mortalOffice) restart() {
	write := func(ctx context.Context, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) error {
		if err := o.survives(); err != nil {
			return err
		}
		_, err := o.party.Writer.By(authority.Node()).WriteOne(ctx, records.Make(ctx, o.Genesis(), records.ToMake{Kind: kind, Payload: payload, MustCite: cite}))
		return err
	}
	o.e = ballots.NewElections(o.party.Reader, ballots.ElectionOptions{Writer: o, NodeWrite: write, Secrets: trustee.In(o.data), Venue: ballots.NewVenue(o.data)})
}

func (o *mortalOffice) survives() error {
	if o.left == 0 {
		return errKilled
	}
	o.left--
	return nil
}

func (o *mortalOffice) WriteOne(ctx context.Context, in records.Input) (records.Outcome, error) {
	if in.Admitted != nil && o.left == 0 { // the key share is stored before its offer
		nodetest.Must(o.T, in.Admitted(ctx))
	}
	if err := o.survives(); err != nil {
		return records.Outcome{}, err
	}
	return o.Writer.WriteOne(ctx, in)
}

func (o *mortalOffice) Write(ctx context.Context, inputs iter.Seq2[records.Input, error], _ bool, report func(records.Outcome) error) (s records.Summary, _ error) {
	for in, err := range inputs {
		var out records.Outcome
		if err == nil {
			out, err = o.WriteOne(ctx, in)
		}
		if err = cmp.Or(err, report(out)); err != nil {
			return s, err
		}
	}
	return s, nil
}

func (o *mortalOffice) NotedOnce(_ context.Context, _ string, do func(records.Writer) (string, error)) error {
	_, err := do(o)
	return err
}

// chair performs an action, killing the node after every record and repeating the action until it is
// done. It returns how often the node was killed.
func (o *mortalOffice) chair(c ballots.Chairing) (s *ballots.MeetingStatus, kills int) {
	o.Helper()
	for c.Meeting = o.id.String(); kills < 100; kills++ {
		o.left = 1
		o.restart()
		s, err := ballots.MeetingsOf(o.e).Chair(o.Context(), c, nil)
		if o.left = -1; err == nil {
			return s, kills
		} else if !errors.Is(err, errKilled) {
			o.Fatalf("%s: %v", c.Action, err)
		}
	}
	o.Fatalf("%s makes no progress", c.Action)
	return nil, kills
}

// vote writes the votes of the first members. An empty option skips a member.
func (o *mortalOffice) vote(item record.ContentID, options ...string) {
	o.Helper()
	counts := livetally.New(o.party.S, livecount.New(o.party.S, o.party.Own), o.party.Own)
	def, err := counts.Definition(o.Context(), item)
	nodetest.Must(o.T, err)
	var key *casting.Key
	if def.Sealed != nil {
		made, err := counts.Key(o.Context(), item)
		nodetest.Must(o.T, err)
		key = &casting.Key{Election: made.Election}
	}
	for i, option := range options {
		if option == "" {
			continue
		}
		regs, err := counts.Find(o.Context(), item, fmt.Sprint("v", i))
		nodetest.Must(o.T, err)
		paper := casting.Paper{Genesis: o.Genesis(), Definition: def, Registration: regs[0].Registration, Key: key}
		card := ledgertest.Key(regs[0].VoterID)
		s, _, err := paper.Next(card, election.ActionCast, election.Choices{"q1": {option}}, "", time.Now())
		nodetest.Must(o.T, err)
		nodetest.Must(o.T, s.Sign(card))
		payload, err := s.Payload(def, paper.Registration)
		nodetest.Must(o.T, err)
		_, err = o.WriteOne(o.Context(), records.Make(o.Context(), o.Genesis(), records.ToMake{Kind: election.KindVote, Payload: payload}))
		nodetest.Must(o.T, err)
	}
}

func (o *mortalOffice) attend(in, out []string) {
	o.Helper()
	_, err := ballots.MeetingsOf(o.e).Attend(o.Context(), ballots.Attending{Meeting: o.id.String(), In: in, Out: out}, nil)
	nodetest.Must(o.T, err)
}

func newMortalOffice(t *testing.T) *mortalOffice {
	t.Helper()
	return openMeeting(t, &ballots.DraftMeeting{Secret: true})
}

// openMeeting opens a meeting of v0 to v5, in which v0 holds the proxy of v5. Nobody is present.
func openMeeting(t *testing.T, rules *ballots.DraftMeeting) *mortalOffice {
	t.Helper()
	o := defineMeeting(t, rules)
	ballottest.Act(t, o.e, ballots.Act{Action: election.ActionOpen, Ballot: "Meeting"})
	return o
}

func defineMeeting(t *testing.T, rules *ballots.DraftMeeting) *mortalOffice {
	t.Helper()
	p := nodetest.NewNode(t)
	o := &mortalOffice{T: t, Writer: p.Writer, party: p, data: t.TempDir(), left: -1}
	o.restart()
	draft := &ballots.BallotDraft{Title: "Meeting", Proxies: 1, Meeting: rules}
	o.id = ballottest.Act(t, o.e, ballots.Act{Action: election.ActionDefine, Draft: draft}).Ballot.ID
	for i := range 6 {
		in := &ballots.Registering{VoterID: fmt.Sprint("v", i), Commit: fmt.Sprint(i), Card: election.CardKeyOf(ledgertest.Key(fmt.Sprint("v", i))).String()}
		if i == 5 {
			in.Proxy = "v0"
		}
		ballottest.Act(t, o.e, ballots.Act{Action: election.ActionRegister, Ballot: "Meeting", Register: in})
	}
	return o
}

func chairElection() ballots.Chairing {
	q := ballots.DraftQuestion{Options: []ballots.DraftOption{{Label: "Ana"}, {Label: "Ben"}, {Label: "Cy"}}}
	return ballots.Chairing{Action: ballots.ChairAdd, Drafts: []ballots.BallotDraft{{Title: "Chair", Questions: []ballots.DraftQuestion{q}}}}
}

func TestMeetingResumesAfterEveryRecord(t *testing.T) {
	t.Parallel()
	o := newMortalOffice(t)
	o.attend([]string{"v0", "v1", "v2", "v3"}, nil)
	o.chair(chairElection())
	s, opening := o.chair(ballots.Chairing{Action: ballots.ChairOpen})
	o.vote(s.Item.Ballot, "ana", "ana", "ben", "ben")
	_, closing := o.chair(ballots.Chairing{Action: ballots.ChairClose})
	s, runOff := o.chair(ballots.Chairing{Action: ballots.ChairRunOff})
	o.vote(s.Item.Ballot, "ben", "ana", "ben")
	o.chair(ballots.Chairing{Action: ballots.ChairClose})
	s, _ = o.chair(ballots.Chairing{Action: ballots.ChairEnd})
	if opening < 8 || closing < 3 || runOff < 9 {
		t.Errorf("the node was killed only %d, %d and %d times", opening, closing, runOff)
	}
	if len(s.Agenda) != 2 || s.Phase != election.PhaseClosed || s.Item.Registered != 5 || !slices.Equal(s.Result.Outcomes[0].Elected, []string{"ben"}) {
		t.Errorf("the meeting ends as %+v with %+v", s, s.Result.Outcomes)
	}
	written := map[election.Action]int{}
	for e, err := range o.party.S.Chain(t.Context()) {
		nodetest.Must(t, err)
		if r, err := record.Parse(e.Record); err == nil {
			written[election.Decode(e.Header.Kind, r).Action]++
		}
	}
	for action, want := range map[election.Action]int{
		election.ActionDefine: 3, election.ActionRegister: 6 + 2*5, election.ActionKeyOffer: 2, election.ActionCountShare: 2, election.ActionDecide: 1,
	} {
		if written[action] != want {
			t.Errorf("%s was written %d times, want %d", action, written[action], want)
		}
	}
	wantShares(t, trustee.In(o.data))
}

func TestThreeVotesOfTwoPeopleWaitForApproval(t *testing.T) {
	t.Parallel()
	o := newMortalOffice(t)
	o.attend([]string{"v0", "v1", "v2"}, nil)
	o.chair(chairElection())
	s, _ := o.chair(ballots.Chairing{Action: ballots.ChairOpen})
	o.vote(s.Item.Ballot, "ana", "ben", "", "", "", "ana")
	s, _ = o.chair(ballots.Chairing{Action: ballots.ChairClose})
	if s.Result != nil || !s.Item.NeedsApproval {
		t.Errorf("the item is %+v with the result %+v, want it to wait for approval", s.Item, s.Result)
	}
}

// TestPreparedRollFollowsAttendance changes who is present after the roll was copied.
func TestPreparedRollFollowsAttendance(t *testing.T) {
	t.Parallel()
	o := newMortalOffice(t)
	o.attend([]string{"v0", "v1", "v2"}, nil)
	o.chair(chairElection())
	o.left = 1 + 1 + 3 + 4 // the arrivals, the definition, the key and the roll, but not the opening
	if _, err := ballots.MeetingsOf(o.e).Chair(t.Context(), ballots.Chairing{Meeting: "Meeting", Action: ballots.ChairOpen}, nil); !errors.Is(err, errKilled) {
		t.Fatal(err)
	}
	o.left = -1
	o.attend([]string{"v4"}, []string{"v1"})
	card := election.CardKeyOf(ledgertest.Key("new")).String()
	ballottest.Act(t, o.e, ballots.Act{Action: election.ActionRegister, Ballot: "Meeting", Register: &ballots.Registering{Replaces: "v0", Card: card}})
	s, _ := o.chair(ballots.Chairing{Action: ballots.ChairOpen})
	var roll []string
	nodetest.Must(t, o.e.Voters(t.Context(), ballots.VotersQuestion{Ballot: "Chair"}, nil, func(v *ballots.Voter) error {
		roll = append(roll, v.VoterID+" "+string(v.Class))
		return nil
	}))
	const want = "v0 withdrawn-before-open, v1 withdrawn-before-open, v2 roll, v5 withdrawn-before-open, v0 roll, v4 roll, v5 roll"
	if got := strings.Join(roll, ", "); got != want || s.Item == nil || s.Item.Phase != ballots.ItemOpen {
		t.Errorf("the roll is %s, and the item %+v", got, s.Item)
	}
}

// try performs an action without killing the node.
func (o *mortalOffice) try(c ballots.Chairing) (*ballots.MeetingStatus, error) {
	c.Meeting = o.id.String()
	return ballots.MeetingsOf(o.e).Chair(o.Context(), c, nil)
}

func (o *mortalOffice) refuses(c ballots.Chairing, reason string) {
	o.Helper()
	if _, err := o.try(c); err == nil || explain.Error(err).Reason != reason {
		o.Fatalf("%+v: got %v, want %s", c, err, reason)
	}
}

// queue checks a member in, and returns the number present.
func (o *mortalOffice) queue(voter string) int64 {
	o.Helper()
	s, err := ballots.MeetingsOf(o.e).Attend(o.Context(), ballots.Attending{Meeting: "Meeting", In: []string{voter}}, nil)
	nodetest.Must(o.T, err)
	return s.Attendance.Present.Number
}

func (o *mortalOffice) loseKeys() {
	nodetest.Must(o.T, os.RemoveAll(filepath.Join(o.data, trustee.Dir)))
	o.restart()
}

// backUpAgenda returns a function that restores the office's files, as if partners returned its ledger.
func (o *mortalOffice) backUpAgenda() (restore func()) {
	file := filepath.Join(o.data, ballots.AgendaDir, o.id.String()+".json")
	saved, err := os.ReadFile(file)
	nodetest.Must(o.T, err)
	return func() {
		nodetest.Must(o.T, os.WriteFile(file, saved, 0o600))
		o.loseKeys()
	}
}

func castingVote(item record.ContentID) ballots.Act {
	return ballots.Act{Action: election.ActionDecide, Ballot: item.String(), Decide: &ballots.TieBreak{By: election.ByChair, Order: []string{"yes"}}}
}

func motionDraft(text, amount string, secret bool) []ballots.BallotDraft {
	d := ballots.BallotDraft{Title: "Plan", Recorded: !secret, Questions: []ballots.DraftQuestion{{Motion: true, Details: text, Amount: amount}}}
	return []ballots.BallotDraft{d}
}

func TestRestoredRollAffectsOnlyLaterItems(t *testing.T) {
	t.Parallel()
	o := newMortalOffice(t)
	o.attend([]string{"v0", "v1", "v2"}, nil)
	hold := func(title string) {
		add := chairElection()
		add.Drafts[0].Title = title
		o.chair(add)
		o.chair(ballots.Chairing{Action: ballots.ChairOpen})
		o.chair(ballots.Chairing{Action: ballots.ChairClose})
	}

	hold("Before")
	gap, err := (&election.Gap{Ballot: o.id, From: time.Now(), Until: time.Now()}).Payload()
	nodetest.Must(t, err)
	_, err = o.WriteOne(t.Context(), records.Make(t.Context(), o.Genesis(), records.ToMake{Kind: election.KindBallot, Payload: gap}))
	nodetest.Must(t, err)
	hold("After")

	for title, want := range map[string]bool{"Before": false, "After": true} {
		s, err := o.e.Status(t.Context(), ballots.BallotQuestion{Ballot: title}, nil)
		nodetest.Must(t, err)
		if strings.Contains(fmt.Sprint(s.Warnings), "the roll was restored") != want {
			t.Errorf("%s has the warnings %q", title, s.Warnings)
		}
	}
}

// "election voters" shows a registration's short ID in place of a long voter ID.
func TestCheckInByShortRegistrationID(t *testing.T) {
	t.Parallel()
	o := newMortalOffice(t)
	var short string
	nodetest.Must(t, o.e.Voters(t.Context(), ballots.VotersQuestion{Ballot: "Meeting", Voter: "v1"}, nil, func(v *ballots.Voter) error {
		short = v.Reg.String()[:records.ShortVoter]
		return nil
	}))

	o.queue(short)
	if present := o.queue("v1"); present != 1 {
		t.Errorf("%d are present after one member came under both names", present)
	}

	o.attend(nil, []string{short})
	if present := o.queue("v2"); present != 1 {
		t.Errorf("%d are present after one member left and another came", present)
	}
}

func TestLedgerHidesTheOrderOfCheckIns(t *testing.T) {
	t.Parallel()
	o := newMortalOffice(t)
	o.queue("v4")
	restore := o.backUpAgenda()
	o.attend(nil, []string{"v4"})
	restore()
	gap, err := (&election.Gap{Ballot: o.id, From: time.Now(), Until: time.Now()}).Payload()
	nodetest.Must(t, err)
	_, err = o.WriteOne(t.Context(), records.Make(t.Context(), o.Genesis(), records.ToMake{Kind: election.KindBallot, Payload: gap}))
	nodetest.Must(t, err)

	for _, voter := range []string{"v3", "v0", "v2", "v1"} {
		o.queue(voter)
		o.restart()
	}
	o.attend(nil, []string{"v2"}) // a departure publishes only that member's check-in
	o.chair(chairElection())
	o.chair(ballots.Chairing{Action: ballots.ChairOpen})
	if present := o.queue("v2"); present != 5 { // a late arrival has to be published in order to vote
		t.Errorf("%d are present, want 5", present)
	}
	_, err = o.try(ballots.Chairing{Action: ballots.ChairStop})
	nodetest.Must(t, err)
	o.queue("v4")
	o.chair(ballots.Chairing{Action: ballots.ChairEnd})

	var got []string
	for e, err := range o.party.S.Chain(t.Context()) {
		nodetest.Must(t, err)
		if r, err := record.Parse(e.Record); err == nil {
			if a := election.Decode(e.Header.Kind, r).Attend; a != nil {
				got = append(got, fmt.Sprint(a.In, a.Out))
			}
		}
	}
	want := []string{"[v4] []", "[] [v4]", "[v2] []", "[] [v2]", "[v0 v1 v3] []", "[v2] []", "[v4] []"}
	if !slices.Equal(got, want) {
		t.Errorf("the ledger has %q, want %q", got, want)
	}
}

func TestAmendmentToAnAmendment(t *testing.T) {
	t.Parallel()
	o := openMeeting(t, &ballots.DraftMeeting{Recorded: true, Tellers: true})
	o.attend([]string{"v1"}, nil)
	o.chair(ballots.Chairing{Action: ballots.ChairAdd, Drafts: motionDraft("Paint it red.", "90 GBP", false)})
	o.refuses(ballots.Chairing{Action: ballots.ChairAmend, Text: "Paint it blue."}, "bad-agenda")
	o.chair(ballots.Chairing{Action: ballots.ChairAmend, Text: "Paint it blue.", Amount: "40 GBP"})
	o.chair(ballots.Chairing{Action: ballots.ChairAmend, Item: "1a", Text: "Leave it.", Amount: ballots.NoAmount})
	var s *ballots.MeetingStatus
	for range 3 {
		o.chair(ballots.Chairing{Action: ballots.ChairOpen, By: election.ByHands})
		o.refuses(ballots.Chairing{Action: ballots.ChairClose}, "bad-count")
		s, _ = o.chair(ballots.Chairing{Action: ballots.ChairClose, Declared: election.Carried})
	}
	if r := s.Result; r.Title != "Motion 1, as amended" || r.Definition.Questions[0].Details != "Leave it." || r.OutcomeOf(0).Motion != election.Carried {
		t.Errorf("the result is %v for %+v", r.Outcomes, r.Definition)
	}
}

func FuzzParseAmount(f *testing.F) {
	for _, text := range []string{"4000 GBP", "1.250,50 eur", "5k GBP", "£5", "500 rice-kg/0", "1.250 KWD", "0 GBP", ""} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		want, err := ballots.ParseAmount(text)
		if err != nil {
			return
		}
		once, err := motionDraft("Buy it.", text, false)[0].Normalised("de")
		nodetest.Must(t, err)
		twice, err := once.Normalised("fr")
		nodetest.Must(t, err)
		if got, err := ballots.ParseAmount(twice.Questions[0].Amount); err != nil || got != want || twice.Wording(0) != "Buy it." {
			t.Errorf("%q became %+v", text, twice.Questions[0])
		}
	})
}

func TestWithdrawalSurvivesRestoreAndPublishesNoTitle(t *testing.T) {
	t.Parallel()
	o := openMeeting(t, &ballots.DraftMeeting{Recorded: true})
	o.attend([]string{"v1"}, nil)
	add := ballots.Chairing{Action: ballots.ChairAdd, Drafts: motionDraft("Paint it red.", "", false)}
	o.chair(add)
	file := filepath.Join(o.data, ballots.AgendaDir, o.id.String()+".json")
	backup, err := os.ReadFile(file)
	nodetest.Must(t, err)
	o.chair(add)
	o.chair(ballots.Chairing{Action: ballots.ChairWithdraw, Item: "1"})
	o.chair(ballots.Chairing{Action: ballots.ChairWithdraw, Item: "2", Text: "too late"})
	nodetest.Must(t, os.WriteFile(file, backup, 0o600))

	s, _ := o.chair(add)
	o.refuses(ballots.Chairing{Action: ballots.ChairOpen, Item: "1"}, "already")
	if s.Next == nil || s.Next.Number != "3" {
		t.Errorf("the next item is %+v, want number 3", s.Next)
	}
	if want := []string{"Withdrawn: 1.", "Withdrawn: 2. (too late)"}; !slices.Equal(s.Notes, want) {
		t.Errorf("the notes are %q, want %q", s.Notes, want)
	}
}

func TestRestoredAgendaInAnEarlierOrderFollowsTheLedger(t *testing.T) {
	t.Parallel()
	o := defineMeeting(t, &ballots.DraftMeeting{Recorded: true})
	for _, text := range []string{"red", "green", "blue"} {
		o.chair(ballots.Chairing{Action: ballots.ChairAdd, Drafts: motionDraft(text, "", false)})
	}
	restore := o.backUpAgenda()
	o.chair(ballots.Chairing{Action: ballots.ChairMove, Item: "1"})
	ballottest.Act(t, o.e, ballots.Act{Action: election.ActionOpen, Ballot: "Meeting"})
	o.attend([]string{"v1"}, nil)
	o.chair(ballots.Chairing{Action: ballots.ChairWithdraw, Item: "1"})
	o.chair(ballots.Chairing{Action: ballots.ChairOpen, Item: "2"})
	restore()

	s, _ := o.chair(ballots.Chairing{Action: ballots.ChairNote, Text: "The laptop was replaced."})
	var got []string
	for _, item := range s.Agenda {
		got = append(got, fmt.Sprint(item.Number, " ", item.Draft.Questions[0].Details, " ", item.Phase))
	}
	if want := []string{"3 red waiting", "1 green withdrawn", "2 blue open"}; !slices.Equal(got, want) {
		t.Errorf("the agenda is %q, want %q", got, want)
	}
}

func TestQueuedCheckInsCountAsAttended(t *testing.T) {
	t.Parallel()
	moveProxy := func(o *mortalOffice, voter, holder string) {
		card := election.CardKeyOf(ledgertest.Key("new")).String()
		in := &ballots.Registering{Replaces: voter, Card: card, Proxy: holder}
		ballottest.Act(o.T, o.e, ballots.Act{Action: election.ActionRegister, Ballot: "Meeting", Register: in})
	}
	for name, c := range map[string]struct {
		change  func(*mortalOffice)
		present int64
	}{
		"a member leaves":        {func(o *mortalOffice) { o.attend(nil, []string{"v1"}) }, 3},
		"a holder leaves":        {func(o *mortalOffice) { o.attend(nil, []string{"v0"}) }, 2},
		"a member gives a proxy": {func(o *mortalOffice) { moveProxy(o, "v1", "v4") }, 3},
		"a proxy moves":          {func(o *mortalOffice) { moveProxy(o, "v5", "v4") }, 3},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := newMortalOffice(t)
			o.attend([]string{"v0", "v1", "v2"}, nil)
			c.change(o)
			o.chair(ballots.Chairing{Action: ballots.ChairEnd})

			s, err := ballots.SummaryOf(t.Context(), o.e, ballots.BallotQuestion{Ballot: "Meeting"}, nil)
			nodetest.Must(t, err)
			if m := s.Document.Meeting; m.Attended.Number != 4 || m.Attendance.Present.Number != c.present {
				t.Errorf("%d attended and %d stayed, want 4 and %d", m.Attended.Number, m.Attendance.Present.Number, c.present)
			}
		})
	}
}

// openWeightedMeeting opens a meeting in which v0 to v9 have the weight 1, and v10 to v19 the weight 25.
// The first members are present.
func openWeightedMeeting(t *testing.T, present int) *mortalOffice {
	t.Helper()
	p := nodetest.NewNode(t)
	o := &mortalOffice{T: t, Writer: p.Writer, party: p, data: t.TempDir(), left: -1}
	o.restart()
	draft := &ballots.BallotDraft{Title: "Meeting", Weights: true, Meeting: &ballots.DraftMeeting{Secret: true}}
	o.id = ballottest.Act(t, o.e, ballots.Act{Action: election.ActionDefine, Draft: draft}).Ballot.ID

	var voters []string
	for i := range 20 {
		id := fmt.Sprint("v", i)
		in := &ballots.Registering{VoterID: id, Commit: id, Card: election.CardKeyOf(ledgertest.Key(id)).String(), Weight: 1}
		if i >= 10 {
			in.Weight = 25
		}
		ballottest.Act(t, o.e, ballots.Act{Action: election.ActionRegister, Ballot: "Meeting", Register: in})
		voters = append(voters, id)
	}
	ballottest.Act(t, o.e, ballots.Act{Action: election.ActionOpen, Ballot: "Meeting"})
	o.attend(voters[:present], nil)
	return o
}

func TestItemWithARareWeightWaitsForApproval(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		present, votes int
		accept, waits  bool
	}{
		"one vote has another weight": {present: 20, votes: 11, waits: true},
		"all votes have one weight":   {present: 20, votes: 3},
		"the chair accepted the risk": {present: 11, votes: 11, accept: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			o := openWeightedMeeting(t, c.present)
			o.chair(chairElection())
			s, err := o.try(ballots.Chairing{Action: ballots.ChairOpen, AcceptRisk: c.accept})
			nodetest.Must(t, err)
			o.vote(s.Item.Ballot, slices.Repeat([]string{"ana"}, c.votes)...)

			s, err = o.try(ballots.Chairing{Action: ballots.ChairClose})
			nodetest.Must(t, err)
			if hidden := s.Result == nil; hidden != c.waits || s.Item.NeedsApproval != c.waits {
				t.Errorf("the totals are hidden: %v, and need approval: %v; want %v", hidden, s.Item.NeedsApproval, c.waits)
			}
		})
	}
}

// closeWithTwoVotes closes a secret item whose decryption needs approval.
func closeWithTwoVotes(t *testing.T) *mortalOffice {
	t.Helper()
	o := newMortalOffice(t)
	o.attend([]string{"v0", "v1", "v2"}, nil)
	o.chair(chairElection())
	s, _ := o.chair(ballots.Chairing{Action: ballots.ChairOpen})
	o.vote(s.Item.Ballot, "ana", "ben")
	o.chair(ballots.Chairing{Action: ballots.ChairClose})
	return o
}

func TestMeetingDoesNotEndWhileAnItemNeedsApproval(t *testing.T) {
	t.Parallel()
	o := closeWithTwoVotes(t)
	o.refuses(ballots.Chairing{Action: ballots.ChairEnd}, "not-counted")
	o.chair(ballots.Chairing{Action: ballots.ChairStop, Item: "1"})
	o.chair(ballots.Chairing{Action: ballots.ChairEnd})
	wantShares(t, trustee.In(o.data))
}

func TestEarlierItemStillSaysThatItNeedsApproval(t *testing.T) {
	t.Parallel()
	o := closeWithTwoVotes(t)
	o.chair(chairElection())
	s, _ := o.chair(ballots.Chairing{Action: ballots.ChairOpen})
	if first, second := s.Agenda[0].NeedsApproval, s.Agenda[1].NeedsApproval; !first || second {
		t.Errorf("the items need approval: %v and %v, want only the first", first, second)
	}

	_, err := o.try(ballots.Chairing{Action: ballots.ChairStop})
	nodetest.Must(t, err)
	o.loseKeys() // otherwise the meeting waits for this node's own officer
	s, err = o.try(ballots.Chairing{Action: ballots.ChairEnd})
	nodetest.Must(t, err)
	if !strings.Contains(fmt.Sprint(s.Warnings), "item 1 has no result yet: it waits for approval") {
		t.Errorf("the end has the warnings %q", s.Warnings)
	}
}

func TestUncountedItemCanBeSetAsideAfterTheEnd(t *testing.T) {
	t.Parallel()
	o := closeWithTwoVotes(t)
	o.loseKeys()
	s, err := o.try(ballots.Chairing{Action: ballots.ChairEnd})
	nodetest.Must(t, err)
	if !strings.Contains(fmt.Sprint(s.Warnings), "item 1 has no result yet") {
		t.Errorf("the end has the warnings %q", s.Warnings)
	}

	_, err = o.try(ballots.Chairing{Action: ballots.ChairStop, Item: "1"})
	nodetest.Must(t, err)
	summary, err := ballots.SummaryOf(t.Context(), o.e, ballots.BallotQuestion{Ballot: "Meeting"}, nil)
	nodetest.Must(t, err)
	if state := summary.Document.Items[0].State; state != "stopped" {
		t.Errorf("the summary has the item as %s", state)
	}
}

func TestBallotDoesNotOpenWithoutItsKey(t *testing.T) {
	t.Parallel()
	o := defineMeeting(t, &ballots.DraftMeeting{Recorded: true})
	ballottest.Act(t, o.e, ballots.Act{Action: election.ActionDefine, Draft: &motionDraft("Buy a boat", "", true)[0]})
	o.loseKeys()

	open := ballots.Act{Action: election.ActionOpen, Ballot: "Plan", WithoutVoters: true, AcceptRisk: true}
	if _, err := o.e.Act(t.Context(), open, nil); err == nil || explain.Error(err).Reason != "no-key" {
		t.Errorf("the opening returned %v, want no-key", err)
	}
	s, err := o.e.Status(t.Context(), ballots.BallotQuestion{Ballot: "Plan"}, nil)
	nodetest.Must(t, err)
	if !strings.Contains(s.Secrecy(), "lost the only key") {
		t.Errorf("the status says %q", s.Secrecy())
	}

	// An amendment has a new key. It needs no other change, but only while the key is lost.
	amend := ballots.Act{Action: ballots.ActionAmend, Ballot: "Plan", Draft: s.Definition}
	ballottest.Act(t, o.e, amend)
	if _, err := o.e.Act(t.Context(), amend, nil); err == nil || explain.Error(err).Reason != "unchanged" {
		t.Errorf("the second amendment returned %v, want unchanged", err)
	}
	ballottest.Act(t, o.e, open)
}
