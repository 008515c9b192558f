package node

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/core/records"
)

func TestMeetingOnOneNode(t *testing.T) {
	t.Parallel()
	r := newMeetingRig(t, 1, true)
	r.convene(ballots.BallotDraft{Proxies: 1, Meeting: &ballots.DraftMeeting{Quorum: 5}}, 10, func(i int, in *ballots.Registering) {
		if i == 9 {
			in.Proxy = voterID(0)
		}
	})
	board := ballots.BallotDraft{Title: "Chair", Sealed: new(ballots.DraftSealed), Questions: []ballots.DraftQuestion{{
		Options: []ballots.DraftOption{{Label: "Ana"}, {Label: "Ben"}, {Label: "Cy"}},
	}}}
	r.add(motion("Accounts", false), motion("Fee of 30", true), board, motion("Picnic", true))

	// Members check in themselves. Staff overrule one, and the old statement does not undo that.
	for _, voter := range voterIDs(0, 3) {
		must(t, r.send(0, r.key(voter), true, election.ActionCast, election.AttendancePresent))
	}
	must(t, r.send(0, r.key(voterID(3)), true, election.ActionCast))
	r.follow(0, func(s *ballots.MeetingState) bool { return s.Attendance.Present.Number == 5 })
	r.attend(nil, voterIDs(2, 3))
	_, err := r.tryChair(ballots.Chairing{Action: ballots.ChairOpen})
	r.refused(err, "no-quorum")
	r.refused(r.send(0, r.key(voterID(0)), true, election.ActionWithdraw), "malformed")
	r.chair(ballots.Chairing{Action: ballots.ChairOpen, WithoutQuorum: true})
	r.offered()
	r.vote(0, "yes", voterID(0), voterID(9))
	r.refused(r.send(0, r.key(voterID(2)), false, election.ActionCast, "no"), "not-registered")
	if s := r.status(0); s.Unassisted != 1 {
		t.Errorf("%d voters may have no phone, want the one from the tablet", s.Unassisted)
	}
	client := r.nodes[0].casting.Client(hallAddress)
	promised, err := client.Ballot(t.Context(), r.genesis().Network(), r.id)
	must(t, err)
	promised.Definition = new(*promised.Definition)
	promised.Definition.Meeting = &election.Meeting{Secret: true} // as if a node offered this item to the card of a secret meeting
	_, err = client.Item(t.Context(), promised, election.CardKeyOf(r.key(voterID(0))))
	r.refused(err, "node-lies")
	_, err = r.tryChair(ballots.Chairing{Action: ballots.ChairEnd})
	r.refused(err, "item-open")
	accounts := r.close()
	r.want(accounts, "yes 2, no 0, abstain 0 of 4: carried")
	if len(accounts.Warnings) != 1 || !strings.Contains(accounts.Warnings[0], "no quorum") {
		t.Errorf("the warnings are %q", accounts.Warnings)
	}
	r.refused(r.send(0, r.key(voterID(1)), false, election.ActionCast, "no"), "closed")

	// An amendment stops the motion, which is never decrypted, and changes its wording.
	r.attend(voterIDs(2, 6), nil)
	stopped := r.open()
	r.vote(0, "no", voterIDs(0, 4)...)
	r.chair(ballots.Chairing{Action: ballots.ChairAmend, Text: "Fee of 28"})
	_, err = r.tryChair(ballots.Chairing{Action: ballots.ChairOpen, Item: "2"})
	r.refused(err, "amendment-first")
	if item := r.open(); item.Number != "2a" || !item.Secret {
		t.Errorf("the amendment is %+v", item)
	}
	r.vote(0, "yes", voterIDs(0, 3)...)
	r.want(r.close(), "yes 3, no 0, abstain 0 of 7: carried")
	_, err = r.elections(0).Act(t.Context(), ballots.Act{Action: election.ActionCountSum, Ballot: stopped.Ballot.String()}, nil)
	r.refused(err, "void-item")
	if item := r.open(); item.Definition.Questions[0].Text != "Fee of 28" {
		t.Errorf("the motion reads %q", item.Definition.Questions[0].Text)
	}

	// In mid-item: an arrival, a departure, a lost card, a proxy granted and one ended, and a restart.
	r.vote(0, "no", voterID(1), voterID(2), voterID(9))
	r.attend(voterIDs(6, 7), voterIDs(5, 6))
	lost := r.key(voterID(1))
	replace := func(voter string, in ballots.Registering) {
		in.Replaces, in.Card = voter, r.newCard(voter)
		r.act(0, ballots.Act{Action: election.ActionRegister, Ballot: r.id.String(), Register: &in})
	}
	replace(voterID(1), ballots.Registering{})
	replace(voterID(2), ballots.Registering{Proxy: voterID(3)})
	replace(voterID(9), ballots.Registering{InPerson: true})
	r.stop(0)
	r.start(0)
	r.vote(0, "yes", voterID(1), voterID(2), voterID(5), voterID(6), voterID(9))
	r.refused(r.send(0, lost, false, election.ActionCast, "no"), "card-replaced")
	r.chair(ballots.Chairing{Action: ballots.ChairClose, NoWait: true})
	r.stop(0)
	r.start(0)
	r.want(r.counted(0), "yes 5, no 0, abstain 0 of 8: carried")

	// A tie, and its run-off. With two votes, the officer decides on the decryption.
	r.open()
	r.vote(0, "ana", voterIDs(0, 2)...)
	r.vote(0, "ben", voterIDs(2, 4)...)
	r.want(r.close(), "ana 2, ben 2, cy 0 of 6: ")
	r.chair(ballots.Chairing{Action: ballots.ChairRunOff})
	runOff := r.offered()
	r.vote(0, "ben", voterIDs(0, 2)...)
	if s := r.chair(ballots.Chairing{Action: ballots.ChairClose}); !s.Item.NeedsApproval || s.Item.Number != "3a" {
		t.Errorf("two votes lead to %+v", s.Item)
	}
	r.act(0, ballots.Act{Action: election.ActionCountSum, Ballot: runOff.Ballot.String()})
	r.want(r.counted(0), "ana 0, ben 2 of 6: ben")

	_, err = r.elections(0).Status(t.Context(), ballots.BallotQuestion{Ballot: "Picnic"}, nil)
	r.refused(err, "no-such-ballot") // it is private until it is announced
	r.chair(ballots.Chairing{Action: ballots.ChairAnnounce})
	r.until("the next item is prepared", func() bool {
		kept, _ := trustee.In(r.nodes[0].o.Data).Ballots()
		return slices.ContainsFunc(kept, func(id record.ContentID) bool { return id != runOff.Ballot })
	})
	r.chair(ballots.Chairing{Action: ballots.ChairWithdraw, Item: "4"})
	s := r.chair(ballots.Chairing{Action: ballots.ChairEnd})
	var agenda []string
	for _, item := range s.Agenda {
		agenda = append(agenda, item.Number+" "+string(item.Phase))
	}
	if got := strings.Join(agenda, ", "); got != "1 counted, 2a counted, 2 counted, 3 counted, 3a counted, 4 withdrawn" ||
		s.Phase != election.PhaseClosed || !slices.Equal(s.Notes, []string{"Withdrawn: 4. Picnic"}) {
		t.Errorf("the meeting is %s with the agenda %s and the notes %q", s.Phase, got, s.Notes)
	}
	r.keysDestroyed()
	if old, err := r.elections(0).Tally(t.Context(), ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: stopped.Ballot.String()}}, nil); err != nil ||
		!old.Sealed.Hides() || !old.Item.Stopped || len(old.Outcomes) > 0 {
		t.Errorf("the stopped motion: %+v, %v", old, err)
	}
}

func TestMajorityOfMembers(t *testing.T) {
	t.Parallel()
	r := newMeetingRig(t, 1, true)
	r.convene(ballots.BallotDraft{Meeting: &ballots.DraftMeeting{Recorded: true}}, 120, nil)
	r.chair(ballots.Chairing{Action: ballots.ChairDoor, Door: true})
	must(t, r.send(0, r.key(voterID(119)), true, election.ActionCast, election.AttendancePresent))
	r.attend(voterIDs(0, 84), nil)
	arrivals := make([]byte, 256)
	for _, voter := range voterIDs(0, 84) {
		arrivals[election.CardKeyOf(r.key(voter))[0]]++
	}
	r.follow(0, func(s *ballots.MeetingState) bool { return slices.Equal(s.Arrivals(), arrivals) })
	for of, outcome := range map[election.ThresholdOf]string{election.OfRegistered: "carried", election.OfMembers: "rejected"} {
		d := motion(string(of), false)
		d.Questions[0].Threshold = &ballots.DraftThreshold{Of: of, More: [2]int64{1, 2}}
		r.add(d)
		r.open()
		r.vote(0, "yes", voterIDs(0, 50)...)
		r.want(r.close(), "yes 50, no 0, abstain 0 of 84: "+outcome)
	}
}

func TestMeetingOnThreeNodes(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	r := newMeetingRig(t, 3, true)
	r.convene(ballots.BallotDraft{Weights: true, Meeting: &ballots.DraftMeeting{Secret: true}}, 12, func(i int, in *ballots.Registering) {
		in.Weight = int64(i + 1)
	})
	r.add(motion("First", true), motion("Second", true), motion("Third", true))
	r.until("a partner takes the check-in", func() bool {
		return r.send(2, r.key(voterID(11)), true, election.ActionCast, election.AttendancePresent) == nil
	})
	r.attend(voterIDs(0, 10), nil)
	r.follow(0, func(s *ballots.MeetingState) bool { return s.Attendance.Present.Number == 11 })

	// Once the chair has accepted the unequal weights, no officer is asked, although the turnout is low.
	_, err := r.tryChair(ballots.Chairing{Action: ballots.ChairOpen})
	r.refused(err, "reveals-votes")
	r.chair(ballots.Chairing{Action: ballots.ChairOpen, AcceptRisk: true})
	r.offered()
	r.attend(voterIDs(10, 11), nil)
	r.vote(1, "yes", voterID(0), voterID(10))
	r.vote(2, "no", voterID(1))
	first := r.close()
	r.want(first, "yes 12, no 2, abstain 0 of 12: carried")
	if other := r.counted(2); other.Digest != first.Digest {
		t.Errorf("a partner counts %s", totals(other))
	}

	// A trustee goes offline in mid-item, and is omitted from the next one.
	r.open()
	r.vote(1, "no", voterIDs(0, 3)...)
	r.stop(2)
	r.want(r.close(), "yes 0, no 6, abstain 0 of 12: rejected")
	r.add(motion("From the floor", true))
	r.chair(ballots.Chairing{Action: ballots.ChairOpen, Item: "4"})
	if s := r.offered().Definition.Sealed; len(s.Trustees) != 2 || s.Threshold != 2 {
		t.Errorf("with one trustee offline, the item has %+v", s)
	}
	r.vote(1, "yes", voterIDs(0, 3)...)
	r.chair(ballots.Chairing{Action: ballots.ChairClose, NoWait: true})
	r.stop(0)
	r.start(0)
	r.want(r.counted(0), "yes 6, no 0, abstain 0 of 12: carried")

	r.chair(ballots.Chairing{Action: ballots.ChairEnd})
	r.start(2)
	r.keysDestroyed()
	r.until("the trustee has caught up", func() bool { return r.status(2).Phase == election.PhaseClosed })
	if agenda := r.status(2).Agenda; len(agenda) != 3 {
		t.Errorf("the partner knows the items %+v", agenda)
	}
}

func TestStalledTrusteeIsOmitted(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	r := newMeetingRig(t, 3, true)
	writeFile(t, r.options[2].Data, trustee.Dir, "a file, so that no key share can be stored")
	r.convene(ballots.BallotDraft{Meeting: new(ballots.DraftMeeting)}, 7, nil)
	r.attend(voterIDs(0, 7), nil)
	r.add(motion("Committee", true))
	if s := r.open().Definition.Sealed; len(s.Trustees) != 2 || s.Threshold != 2 || slices.Contains(s.Trustees, r.nodes[2].host.Own.String()) {
		t.Errorf("the item has %+v", s)
	}
	r.vote(2, "yes", voterIDs(0, 7)...)
	r.want(r.close(), "yes 7, no 0, abstain 0 of 7: carried")

	// Both trustees are needed, so the partner's share must follow the office's.
	var shares []ledger.Origin
	for e, err := range r.nodes[1].host.Reader.Store().Chain(t.Context()) {
		must(t, err)
		if rec, err := record.Parse(e.Record); err == nil && election.Decode(e.Header.Kind, rec).Action == election.ActionCountShare {
			shares = append(shares, e.Header.Origin)
		}
	}
	if !slices.Equal(shares, []ledger.Origin{r.nodes[0].host.Own, r.nodes[1].host.Own}) {
		t.Errorf("the partial decryptions came from %v", shares)
	}
}

// TestModifiedOffice writes items that the office's own checks would refuse.
func TestModifiedOffice(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	r := newMeetingRig(t, 3, true)
	r.convene(ballots.BallotDraft{Meeting: &ballots.DraftMeeting{Secret: true}}, 4, nil)
	r.attend(voterIDs(0, 4), nil)
	r.add(motion("Honest", true))
	honest := r.open()
	r.vote(1, "yes", voterIDs(0, 3)...)

	office := r.nodes[0]
	write := func(kind string, payload *record.Dict, err error) record.ContentID {
		t.Helper()
		must(t, err)
		out, err := office.host.Writer.WriteOne(t.Context(), records.Make(t.Context(), r.genesis(), records.ToMake{Kind: kind, Payload: payload}))
		must(t, err)
		return out.ContentID
	}
	register := func(item record.ContentID, voter, commit string) {
		t.Helper()
		reg := election.Registration{Ballot: item, BUUID: honest.Definition.UUID, VoterID: voter, ElectronicID: voter, Weight: 1, Commit: commit}
		reg.Card = election.CardKeyOf(r.key(voter))
		payload, err := reg.Payload()
		write(election.KindVote, payload, err)
	}
	notOffered := func(item record.ContentID) {
		t.Helper()
		for _, n := range r.nodes {
			r.until("the node has seen the item", func() bool {
				s, err := n.elections.Office(nil).Status(t.Context(), ballots.BallotQuestion{Ballot: item.String()}, nil)
				return err == nil && s.Item.Invalid != "" && s.Opened.Standing.State.AtLeast(records.Backed)
			})
			must(t, n.elections.Tally().Update(t.Context()))
			_, err := n.casting.Client(hallAddress).Ballot(t.Context(), r.genesis().Network(), item)
			r.refused(err, "no-such-ballot")
		}
	}

	// The office adds a voter of its own to a secret item.
	r.newCard("stranger")
	register(honest.Ballot, "stranger", "x")
	notOffered(honest.Ballot)
	r.act(0, ballots.Act{Action: election.ActionClosing, Ballot: honest.Ballot.String()})
	for i, n := range r.nodes {
		r.until("the key share is destroyed", func() bool {
			_, err := trustee.In(n.o.Data).Of(honest.Ballot)
			return errors.Is(err, fs.ErrNotExist)
		})
		r.until("the item is closed", func() bool {
			tally, err := r.elections(i).Tally(t.Context(), ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: honest.Ballot.String()}}, nil)
			if must(t, err); !tally.Sealed.Hides() {
				t.Fatal("an invalid item was decrypted")
			}
			return tally.Phase == election.PhaseClosed
		})
		for _, action := range []election.Action{election.ActionCountSum, election.ActionResult} {
			_, err := r.elections(i).Act(t.Context(), ballots.Act{Action: action, Ballot: honest.Ballot.String()}, nil)
			r.refused(err, "void-item")
		}
	}

	// It repeats the item without secrecy, and then with a trustee of its own choice.
	open := *honest.Definition
	open.Sealed = nil
	def, err := open.Definition(office.host.Own, nil)
	must(t, err)
	payload, err := def.Payload()
	id := write(election.KindBallot, payload, err)
	for i := range 4 {
		register(id, voterID(i), fmt.Sprintf("%064d", i))
	}
	payload, err = (&election.Open{Registered: 4, Weight: 4}).Payload(id)
	write(election.KindBallot, payload, err)
	notOffered(id)
	if s := r.status(1); s.Item != nil {
		t.Errorf("phones are told of %+v", s.Item)
	}

	def.Sealed, def.Overwrite = &election.Sealed{Trustees: []ledger.Origin{r.nodes[1].host.Own, ledgertest.Origin("accomplice")}, Threshold: 2}, 1
	payload, err = def.Payload()
	id = write(election.KindBallot, payload, err)
	r.until("the partner refuses to make the key", func() bool {
		_, err = r.elections(1).Act(t.Context(), ballots.Act{Action: election.ActionKeyOffer, Ballot: id.String()}, nil)
		return reasonOf(err) != "no-such-ballot"
	})
	r.refused(err, "void-item")
}

// TestItemWaitsForItsLostKey restarts the office without the key of an open item, as after a restore.
func TestItemWaitsForItsLostKey(t *testing.T) {
	t.Parallel()
	r := newMeetingRig(t, 1, true)
	r.convene(ballots.BallotDraft{Meeting: new(ballots.DraftMeeting)}, 3, nil)
	r.attend(voterIDs(0, 3), nil)
	r.add(motion("Hall", true), motion("Roof", true))
	secrets := trustee.In(r.options[0].Data)

	openAndLoseKey := func() (saved *trustee.Secret) {
		saved, err := secrets.Of(r.open().Ballot)
		must(t, err)
		r.vote(0, "yes", voterIDs(0, 3)...)
		r.stop(0)
		must(t, os.RemoveAll(filepath.Join(r.options[0].Data, trustee.Dir)))
		r.start(0)
		return saved
	}
	restoreKey := func(saved *trustee.Secret) error {
		status, err := r.elections(0).Status(t.Context(), ballots.BallotQuestion{Ballot: saved.Ballot.String()}, nil)
		must(t, err)
		share, err := ballots.KeyPartOf(status, secrets)
		must(t, err)
		return share.Restore(t.Context(), saved)
	}
	wantWarning := func(want bool) {
		t.Helper()
		if warnings := r.status(0).Warnings; strings.Contains(fmt.Sprint(warnings), "restore the saved key share") != want {
			t.Fatalf("the chair is told %q", warnings)
		}
	}

	saved := openAndLoseKey()
	wantWarning(true)
	must(t, restoreKey(saved))
	wantWarning(false)
	r.chair(ballots.Chairing{Action: ballots.ChairClose})
	r.act(0, ballots.Act{Action: election.ActionCountSum, Ballot: saved.Ballot.String()}) // A restored key waits for its officer.
	r.want(r.counted(0), "yes 3, no 0, abstain 0 of 3: carried")

	// Without the copy, the chair stops the item and repeats it.
	saved = openAndLoseKey()
	r.chair(ballots.Chairing{Action: ballots.ChairStop})
	wantWarning(false)
	r.open()
	r.vote(0, "yes", voterIDs(0, 3)...)
	r.want(r.close(), "yes 3, no 0, abstain 0 of 3: carried")
	if err := restoreKey(saved); err == nil || !strings.Contains(err.Error(), "never be counted") {
		t.Errorf("restoring the key of the stopped item: %v", err)
	}
}

// TestChairGoesOnWithoutATrustee repeats an amendment whose decryption waits for an offline trustee.
func TestChairGoesOnWithoutATrustee(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	r := newMeetingRig(t, 3, true)
	r.convene(ballots.BallotDraft{Meeting: &ballots.DraftMeeting{Threshold: 3}}, 3, nil)
	r.attend(voterIDs(0, 3), nil)
	r.add(motion("Fee of 30", true))
	r.chair(ballots.Chairing{Action: ballots.ChairAmend, Text: "Fee of 20"})
	r.open()
	r.vote(0, "yes", voterIDs(0, 3)...)
	r.close()

	r.chair(ballots.Chairing{Action: ballots.ChairAmend, Text: "Fee of 10"})
	stuck := r.open().Ballot
	r.vote(0, "yes", voterIDs(0, 3)...)
	r.stop(2)
	r.chair(ballots.Chairing{Action: ballots.ChairClose, NoWait: true})
	r.until("the count can be given up", func() bool {
		_, err := r.tryChair(ballots.Chairing{Action: ballots.ChairStop, Item: "1b"})
		return err == nil
	})
	for _, answer := range []string{"no", "yes"} {
		r.chair(ballots.Chairing{Action: ballots.ChairOpen, By: election.ByPaper})
		r.offered()
		r.chair(ballots.Chairing{Action: ballots.ChairClose, Figures: []ballots.TellersFigures{{Votes: map[string]int64{answer: 3}}}})
		r.counted(0)
	}
	r.chair(ballots.Chairing{Action: ballots.ChairEnd})
	r.start(2)
	r.keysDestroyed()
	r.until("the trustee has caught up", func() bool { return r.status(2).Phase == election.PhaseClosed })

	for i := range r.nodes {
		if result := r.counted(i); result.Definition.Wording(0) != "Fee of 20" || result.OutcomeOf(0).Motion != election.Carried {
			t.Errorf("node %d has %v for %q", i, result.Outcomes, result.Definition.Wording(0))
		}
		if item := r.summary(i).Document.Items[1]; item.Ballot != stuck || !item.Superseded || item.Document != nil {
			t.Errorf("node %d summarises the abandoned vote as %+v", i, item)
		}
	}
}
