package ballots

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// waitsFactor is how long the registrar waits for views, as a multiple of view_after.
const waitsFactor = 2

// prepareClose waits for the records that belong in the past of a close.
func (o *Office) prepareClose(ctx context.Context, a *Act, p problem.Progress) error {
	if o.reader.Genesis().Quorum == 0 {
		return o.shutOwnDesk(ctx, a.Ballot, p)
	}
	if a.NoWait {
		return nil
	}
	return o.awaitViews(ctx, a.Ballot, p)
}

// shutPatience is how long a running node gets to shut its own desk before the close does it.
const shutPatience = 10 * time.Second

// shutOwnDesk makes sure that the registrar's own desk has shut. Without cosigners nothing else waits
// for that, and the result would name the registrar as missing. A running node writes the record by
// itself, so shutOwnDesk first waits for it, to avoid a duplicate.
func (o *Office) shutOwnDesk(ctx context.Context, ballot string, p problem.Progress) error {
	timeout := time.After(shutPatience)
	wait := o.live
	for {
		changed := o.tallies.Changed()
		if err := o.countHeld(ctx, p); err != nil {
			return err
		}
		s, err := o.loadState(ctx, ballot, p)
		if err != nil {
			return err
		}
		if s.own != s.Registrar || s.closed != nil || !slices.Contains(s.course.Unshut(), s.own) {
			return nil
		}
		if !wait {
			return o.writeShut(ctx, s.course.Closing.Hash)
		}

		select {
		case <-changed:
		case <-timeout:
			wait = false
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
}

// writeShut shuts this node's desk in response to a closing in its own log.
func (o *Office) writeShut(ctx context.Context, closing ledger.Hash) error {
	if o.writer == nil || o.nodeWrite == nil {
		return nil
	}
	payload, err := election.ClosingsPayload(election.ActionShut, []ledger.Hash{closing})
	if err != nil {
		return err
	}
	if err := o.nodeWrite(ctx, election.KindBallot, payload, nil); err != nil {
		return fmt.Errorf("shut this node's desk: %w", err)
	}
	return o.countHeld(ctx, nil)
}

// awaitViews waits until every cosigner has published its view of the closing, or until a timeout.
// The timeout runs from the closing, or from now while there are too few views to close. It returns
// at once if there are no cosigners, there is no closing, or the node is not running.
func (o *OfficeReader) awaitViews(ctx context.Context, ballot string, p problem.Progress) error {
	if !o.live {
		return nil
	}
	start := time.Now()
	for {
		changed := o.tallies.Changed()
		if err := o.countHeld(ctx, p); err != nil {
			return err
		}
		s, err := o.loadState(ctx, ballot, p)
		if err != nil {
			return err
		}
		if s.own != s.Registrar || s.word.Closing == nil || s.closed != nil {
			return nil // the caller reports the refusal
		}
		missing := s.course.Unviewed()
		if len(missing) == 0 {
			return nil
		}
		since, err := o.timeOf(ctx, *s.word.Closing)
		if err != nil {
			return err
		}
		if len(s.course.Views) < s.course.Quorum && start.After(since) {
			since = start
		}
		patience := waitsFactor * o.viewAfter
		if s.InMeeting() && len(s.course.Views) >= s.course.Quorum {
			patience = itemWaitsFactor * o.itemPause()
		}
		left := time.Until(since.Add(patience))
		if left <= 0 {
			return nil
		}
		p.Tell(problem.Work{What: "waiting for what cosigners had seen", Done: uint64(len(s.course.Views)), Total: uint64(len(s.course.Views) + len(missing)),
			Awaited: s.awaitedWords(left)})
		timer := time.NewTimer(left)
		select {
		case <-changed:
		case <-timer.C:
		case <-ctx.Done():
			timer.Stop()
			return context.Cause(ctx)
		}
		timer.Stop()
	}
}

// timeOf returns the time at which an entry was written, by its author's clock.
func (o *OfficeReader) timeOf(ctx context.Context, at election.Place) (time.Time, error) {
	return o.tallies.TimeOf(ctx, at)
}

// awaitedWords describes the parties that the close is still waiting for.
func (s *ballotState) awaitedWords(left time.Duration) (words []string) {
	for _, desk := range s.course.Unshut() {
		words = append(words, fmt.Sprintf("%s has not shut its desk", s.parties.Of(desk)))
	}
	for _, cosigner := range s.course.Unviewed() {
		words = append(words, fmt.Sprintf("%s has not said what it had seen", s.parties.Of(cosigner)))
	}
	return append(words, fmt.Sprintf("at most %v more", left.Round(time.Second)))
}

// closedByItself returns the result of a request to close a ballot that this node closes by itself and has
// closed, or else nil. The node does that right after an officer's closing, so their close would otherwise
// fail or succeed by chance.
func (o *OfficeReader) closedByItself(ctx context.Context, a *Act, p problem.Progress) (*Acted, error) {
	if a.Action != election.ActionClose || a.DryRun {
		return nil, nil
	}
	s, err := o.loadState(ctx, a.Ballot, p)
	if err != nil || s.closed == nil || s.own != s.Registrar || !s.plan().Autoclose {
		return nil, err
	}

	at := *s.closed.Close
	return &Acted{
		Action:   a.Action,
		Ballot:   nameOf(s.Definition),
		Kind:     election.KindBallot,
		MustCite: []records.Place{},
		Changes:  []string{"nothing more: the ballot is closed"},
		Put:      &records.PutResult{Fate: records.Duplicate, Kind: election.KindBallot, Origin: &at.Origin, Seq: &at.Seq},
	}, nil
}

// close plans the close.
func (o *OfficeReader) close(ctx context.Context, p *recordPlan, s *ballotState) (err error) {
	if err := s.asRegistrar("close it"); err != nil {
		return err
	}
	if s.closed != nil {
		return problem.Refuse(problem.ClassFailure, "already", "see the result", "the ballot was closed already, with entry %s", placeText(*s.closed.Close)).
			Try(problem.CountBallot, p.Ballot.Short())
	}
	if s.word.Closing == nil {
		return problem.Refuse(problem.ClassFailure, "before-closing", "announce it first", "the end of the ballot was not announced").Try(problem.AnnounceClosing, p.Ballot.Short())
	}
	if err := o.refuseEarlyClose(ctx, p, s); err != nil {
		return err
	}
	o.warnOfGaps(p, s)
	p.payload, err = election.OfficerPayload(election.ActionClose, s.ID)
	for _, view := range s.course.Views {
		if len(p.MustCite) < ledger.MaxSeen || s.course.Quorum > ledger.MaxSeen {
			p.cites(s.own, view)
		}
	}
	if s.course.Quorum == 0 {
		p.changes("the ballot ends; nobody cosigns, so its result is one party's word")
		if err == nil && s.SoleTrustee() {
			err = o.planSoleDecryption(ctx, p, s)
		}
		return err
	}
	p.changes("the ballot ends with what %s had seen", problem.Plural(len(s.course.Views), "cosigner", "cosigners"))
	if missing := s.course.Unviewed(); len(missing) > 0 {
		p.changes("the result names who is missing: %s", o.reader.Genesis().Parties.List(missing))
	}
	p.next("the result is final when the close is confirmed", problem.CountBallot)
	return err
}

// refuseEarlyClose refuses a close that would be invalid because it is too early, and names the
// missing parties.
func (o *OfficeReader) refuseEarlyClose(ctx context.Context, p *recordPlan, s *ballotState) error {
	k := s.course.Quorum
	if k == 0 {
		return nil
	}
	parties := o.reader.Genesis().Parties
	const hint = "try again once they have; see who is offline"
	if have := len(s.course.Views); have < k {
		text := fmt.Sprintf("the ballot cannot be closed yet: %d of the %d cosigners that it takes have said what they had seen. Missing: %s", have, k, parties.List(s.course.Unviewed()))
		if desks := s.course.Unshut(); len(desks) > 0 {
			text += fmt.Sprintf("; they wait for %s to shut", parties.List(desks))
		}
		return problem.Refuse(problem.ClassFailure, "early-close", hint, "%s", text).Try(problem.ShowStatus)
	}
	all, err := o.reader.Standings(ctx, []records.Place{records.Place(*s.word.Closing)})
	if err != nil {
		return err
	}
	if st := all[0]; st != nil && !st.State.AtLeast(records.Backed) {
		return problem.Refuse(problem.ClassFailure, "early-close", hint, "the ballot cannot be closed yet: its closing, entry %s, is %v", placeText(*s.word.Closing), *st).
			Try(problem.ShowStatus)
	}
	return nil
}

// stateResult plans a cosigner's statement of the result.
func (o *OfficeReader) stateResult(ctx context.Context, p *recordPlan, s *ballotState, at string) error {
	rules := &o.reader.Genesis().Rules
	cosigns := false
	for _, c := range rules.Cosigners {
		cosigns = cosigns || c == s.own
	}
	if !cosigns {
		return problem.Refuse(problem.ClassDenied, "not-a-cosigner", "officers of cosigners can; see who they are", "this node, %s, is not a cosigner, so its statement of the result does not count", s.parties.Of(s.own)).
			Try(problem.ShowNetwork)
	}
	r, _, err := o.countAt(ctx, s, at, nil)
	if err != nil {
		return err
	}
	beside, err := o.tallies.Beside(ctx, s.ID, nil)
	if err != nil {
		return err
	}
	if r.Domain == (election.Place{}) {
		return problem.Refuse(problem.ClassFailure, "not-closed", o.withoutRegistrar(beside.Results), "the ballot is %s: there is no result yet", s.phase()).
			Try(problem.StateResultAt, p.Ballot.Short(), agreedEntry(beside.Results))
	}
	if err := cmp.Or(o.refuseEarlyResult(s, r), o.refuseVoid(ctx, r)); err != nil {
		return err
	}
	if err := o.refuseHidden(ctx, s, r, "there is no result to state"); err != nil {
		return err
	}
	if err := refuseContradicted(p.Ballot, r.Sealed.Decryption()); err != nil {
		return err
	}
	for _, stated := range beside.Results {
		if stated.Entry.Origin == s.own && (r.Close == nil || stated.At == r.Domain.Hash) { // a statement about a time before the close does not count
			return problem.Refuse(problem.ClassFailure, "already", "the first one counts; see all that were stated",
				"this node has stated a result already, with entry %s", placeText(stated.Entry)).Try(problem.ShowBallot, p.Ballot.Short())
		}
	}
	doc, err := o.tallies.Document(r)
	if err != nil {
		return err
	}
	item, err := o.itemFacts(ctx, r)
	if err != nil {
		return err
	}
	claim := &election.ResultClaim{At: r.Domain.Hash, Decryption: r.Sealed.Decryption()}
	if claim.Digest, err = doc.Digest(); err != nil {
		return err
	}
	if p.payload, err = claim.Payload(s.ID); err != nil {
		return err
	}
	p.cites(s.own, r.Domain)
	p.Warnings = append(p.Warnings, textsOf(o.caveatsOf(r, doc.Questions, item, beside))...)
	p.changes("this node says that it computed the result document with digest %s", claim.Digest)
	if r.Close != nil {
		return nil
	}

	p.changes("there is no close: agreed by enough cosigners it is a result without the registrar, and never final")
	switch votes, err := o.leftOut(ctx, r); {
	case err != nil:
		return err
	case votes > 0:
		p.warns("%s", describeLeftOut(votes))
	default:
		p.changes("%s", describeLeftOut(votes))
	}
	return nil
}

// withoutRegistrar explains how officers can agree on a result if the registrar will never close
// the ballot. They must all name the same entry, and only each cosigner's first statement counts.
func (o *OfficeReader) withoutRegistrar(stated []election.StatedResult) string {
	if len(stated) > 0 {
		return fmt.Sprintf("if its registrar will never close it, count up to the same entry as %s", o.reader.Genesis().Parties.Of(stated[0].Entry.Origin))
	}
	return fmt.Sprintf("if its registrar will never close it, officers of %d cosigners agree on one entry, such as the last one in the log of one of them, and each states the result up to there",
		o.reader.Genesis().Quorum)
}

// agreedEntry returns the entry named by the first stated result, or "" if there is none.
func agreedEntry(stated []election.StatedResult) string {
	if len(stated) == 0 {
		return ""
	}
	return stated[0].At.Short()
}

// countAt counts a ballot as of the named entry. If at is empty, it counts as of the close or,
// without one, as of now.
func (o *OfficeReader) countAt(ctx context.Context, s *ballotState, at string, p problem.Progress) (*election.Result, Finality, error) {
	if at != "" {
		place, err := o.entry(ctx, at)
		if err != nil {
			return nil, "", err
		}
		worth := Provisional
		if s.course.Quorum == 0 {
			worth = OnePartysWord
		}
		r, err := o.tallies.CountAt(ctx, s.ID, place, p.Counting)
		return r, worth, err
	}
	if s.closed != nil {
		return s.closed, s.worth, nil
	}
	r, err := o.tallies.Result(ctx, s.ID, p.Counting)
	return r, s.worth, err
}

// entry looks up an entry by its position (ORIGIN/SEQ) or a prefix of its hash.
func (o *OfficeReader) entry(ctx context.Context, name string) (election.Place, error) {
	var at election.Place
	if strings.Contains(name, "/") {
		ref, err := records.ParseReference(name)
		if err != nil {
			return at, problem.Refuse(problem.ClassUsage, "usage", "", "%v", err)
		}
		entries, err := store.EntriesAt(ctx, o.reader.Store(), *ref.Place)
		if err != nil {
			return at, err
		}
		if entries, err = records.FilterByHash(ref, entries); err != nil {
			return at, err
		}
		if len(entries) > 1 {
			return at, problem.Refuse(problem.ClassUsage, "ambiguous", "name the entry by its hash",
				"%q names %d entries, because its log is forked", name, len(entries))
		}
		return election.Place(records.PlaceOf(entries[0].Entry)), nil
	}
	lower, found := strings.ToLower(name), 0
	if len(name) >= records.MinPrefix {
		for e, err := range o.reader.Store().Chain(ctx) {
			if err != nil {
				return at, err
			}
			if strings.HasPrefix(e.Hash.String(), lower) {
				at = election.Place{Origin: e.Header.Origin, Seq: e.Header.Seq, Hash: e.Hash}
				found++
			}
		}
	}
	switch found {
	case 0:
		return at, problem.Refuse(problem.ClassNotFound, "not-found", "name it by its place, ORIGIN/SEQ, or by its hash", "no entry %q is held here", name)
	case 1:
		return at, nil
	}
	return at, problem.Refuse(problem.ClassUsage, "ambiguous", "give more of the hash", "%q names %d entries", name, found)
}
