package ballots

import (
	"cmp"
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ballotindex"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// rollOf returns the numbers of registered and participating voters. They are the same for every
// question.
func rollOf(r *election.Result) (roll Roll) {
	if len(r.Questions) == 0 {
		return roll
	}
	q := &r.Questions[0]
	return Roll{Registered: q.All.Registered, Late: q.Late.Registered, Replaced: q.Replaced.Registered, Contested: q.Contested.Registered,
		Withdrawn: q.All.Withdrawn, Voted: q.All.Voted(), Proxies: r.Proxies}
}

// Status implements [Elections].
func (o *OfficeReader) Status(ctx context.Context, q BallotQuestion, p problem.Progress) (*BallotStatus, error) {
	o, err := o.holder(ctx, q.Ballot, p)
	if err != nil {
		return nil, err
	}
	s, err := o.loadState(ctx, q.Ballot, p)
	if err != nil {
		return nil, err
	}
	r := s.closed
	if r == nil {
		if r, err = o.tallies.Overview(ctx, s.ID, p.Counting); err != nil {
			return nil, err
		}
	}
	beside, err := o.tallies.Beside(ctx, s.ID, p.Counting)
	if err != nil {
		return nil, err
	}
	b := &BallotStatus{
		BallotName: nameOf(s.Definition), Parties: o.reader.Genesis().Parties, Registrar: s.Registrar, Definition: s.draft(), Roles: s.roles(&o.reader.Genesis().Rules),
		Phase: s.phase(), Final: s.worth, Roll: rollOf(r), Held: rollOf(s.word), Quorum: s.course.Quorum, Desks: []DeskStatus{}, Views: []ViewStatus{}, Results: []StatedResult{},
		Awaited: []Awaited{}, Challenges: len(beside.Challenges), Warnings: []string{},
	}
	b.Decryption = r.Sealed.Decryption()
	b.Turnout = b.Roll.Turnout(s.Weights)
	if err := o.addSteps(ctx, b, s); err != nil {
		return nil, err
	}
	if b.Amended, err = o.amendments(ctx, s); err != nil {
		return nil, err
	}
	if b.Moved, err = o.movedEnds(ctx, s); err != nil {
		return nil, err
	}
	for _, d := range s.course.Desks {
		b.Desks = append(b.Desks, DeskStatus{Origin: d.Origin, Own: d.Origin == s.own, Serves: d.Serves, Shut: d.Shut, Frozen: d.Frozen})
	}
	if s.course.Closing != nil {
		missing := s.course.Unviewed()
		for _, c := range o.reader.Genesis().Cosigners {
			b.Views = append(b.Views, ViewStatus{Origin: c, Own: c == s.own, Viewed: !slices.Contains(missing, c)})
		}
	}
	if b.Results, err = o.statedResults(beside, r); err != nil {
		return nil, err
	}
	if b.Sealed, err = o.sealedStatus(ctx, s, s.closed); err != nil {
		return nil, err
	}
	if b.Item, err = o.itemFacts(ctx, s.word); err != nil {
		return nil, err
	}
	var questions []election.QuestionResult
	if r.Close != nil && !b.IsMeeting && !b.Item.Void() {
		d, err := o.tallies.Document(r)
		if err != nil {
			return nil, err
		}
		questions = d.Questions
	}
	b.Caveats = o.caveatsOf(r, questions, b.Item, beside)
	b.ClosingHeld = o.closingHeld(b)
	b.Warnings = append(b.Warnings, textsOf(b.Caveats)...)
	o.addAwaited(b, s)
	b.warn()
	if s.closed == nil {
		if b.PendingChange, err = o.changeWarning(ctx, b.BallotName, b.Phase); err != nil {
			return nil, err
		}
		b.Warnings = appendWarning(b.Warnings, b.PendingChange)
		if s.AcceptsUnproved() {
			b.Warnings = append(b.Warnings, OlderRulesWarning)
		}
	}
	o.markEnded(b)
	return b, o.warnOfNamedSum(ctx, b, s)
}

// roles returns this node's roles in the ballot.
func (s *ballotState) roles(rules *ledger.Rules) []string {
	roles := []string{}
	if s.own == s.Registrar {
		roles = append(roles, "registrar")
	}
	if slices.Contains(s.Desks, s.own) {
		roles = append(roles, "desk")
	}
	if slices.Contains(rules.Cosigners, s.own) {
		roles = append(roles, "cosigner")
	}
	if s.Trustee(s.own) > 0 {
		roles = append(roles, "trustee")
	}
	return roles
}

// Is reports whether this node has a role in the ballot: registrar, desk, cosigner or trustee.
func (b *BallotStatus) Is(role string) bool { return slices.Contains(b.Roles, role) }

// addSteps adds the records that advanced the ballot, with their confirmation states. It includes
// records that are not vouched for yet.
func (o *OfficeReader) addSteps(ctx context.Context, b *BallotStatus, s *ballotState) error {
	named := []*election.Place{&s.at, s.word.Opened, s.word.Closing, nil}
	if s.closed != nil {
		named[3] = s.closed.Close
	}
	to := []**Step{nil, &b.Opened, &b.Closing, &b.Close}
	for i, at := range named {
		if at == nil {
			continue
		}
		step := &Step{Place: records.Place(*at)}
		when, err := o.timeOf(ctx, *at)
		if err != nil {
			return err
		}
		step.Time = problem.Moment{Time: when}
		all, err := o.reader.Standings(ctx, []records.Place{step.Place})
		if err != nil {
			return err
		}
		if step.Standing = all[0]; i == 0 {
			b.Defined = *step
		} else {
			*to[i] = step
		}
	}
	return nil
}

// statedResults lists the results that officers stated and compares each with this node's count.
func (o *OfficeReader) statedResults(beside *election.Beside, r *election.Result) ([]StatedResult, error) {
	list := []StatedResult{}
	if len(beside.Results) == 0 {
		return list, nil
	}
	var digest ledger.Hash
	if r.Domain != (election.Place{}) {
		doc, err := o.tallies.Document(r)
		if err != nil {
			return nil, err
		}
		if digest, err = doc.Digest(); err != nil {
			return nil, err
		}
	}
	for c, counts := range ballotindex.StatedResults(&o.reader.Genesis().Rules, r, beside.Results) {
		list = append(list, StatedResult{Origin: c.Entry.Origin, At: records.Place(c.Entry), Digest: c.Digest, Of: c.At, Counts: counts,
			Agrees: c.At == r.Domain.Hash && c.Digest == digest})
	}
	return list, nil
}

// addAwaited adds the actions that the ballot is waiting for.
func (o *OfficeReader) addAwaited(b *BallotStatus, s *ballotState) {
	add := func(from ledger.Origin, since problem.Moment, format string, args ...any) {
		b.Awaited = append(b.Awaited, Awaited{What: fmt.Sprintf(format, args...), From: from, Since: since})
	}
	if s.closed == nil {
		for _, d := range s.course.Desks {
			if !d.Serves && !d.Frozen && s.course.Closing == nil {
				add(d.Origin, problem.Moment{}, "desk %s, to serve the ballot", s.parties.Of(d.Origin))
			}
		}
	}
	switch {
	case s.closed != nil:
		if b.Final == Provisional && b.Close.Standing != nil {
			add(ledger.Origin{}, b.Close.Time, "cosigners, to confirm the close: %v", *b.Close.Standing)
		}
		b.awaitTrustees(b.Close.Time)
		return
	case s.word.Opened == nil && b.KeyDoubt() != "":
		if b.awaitTrustees(problem.Moment{}); b.Sealed.Key == ceremony.Failed {
			add(s.Registrar, problem.Moment{}, "the registrar, to define the ballot again")
		}
		return
	case s.word.Opened == nil:
		add(s.Registrar, problem.Moment{}, "the registrar, to open the ballot")
		return
	case s.word.Closing == nil:
		if b.Overdue() {
			what := "%s, to end the voting: the planned end is over, and people can still vote"
			if b.ClosingHeld {
				what = "%s, to extend the deadline or end the voting after an outage or a restore: the planned end is over"
			} else if b.Definition.ClosesItself() {
				what = "the node of %s, to end the voting by itself: the planned end is over"
			}
			add(s.Registrar, problem.Moment{Time: b.PlannedEnd()}, what, s.parties.Of(s.Registrar))
		}
		return
	}
	since := b.Closing.Time
	for _, a := range o.tallies.Awaited() {
		if a.Ballot == s.ID {
			since = problem.Moment{Time: a.Since}
		}
	}
	for _, desk := range s.course.Unshut() {
		add(desk, since, "desk %s, to shut", s.parties.Of(desk))
	}
	for _, c := range s.course.Unviewed() {
		add(c, since, "cosigner %s, to say what it had seen", s.parties.Of(c))
	}
	if len(s.course.Views) >= s.course.Quorum {
		add(s.Registrar, since, "the registrar, to close the ballot")
	}
}

// warn adds the problems with the ballot's progress.
func (b *BallotStatus) warn() {
	add := func(format string, args ...any) { b.Warnings = append(b.Warnings, fmt.Sprintf(format, args...)) }
	b.warnOfTrustees(add)
	if by, of := b.agreed(); b.Close == nil && len(by) > 0 {
		add("a result was agreed without the registrar, and is never final: %s counted the past of entry %s",
			b.Parties.List(by), of.Short())
	}
}

// agreed returns the cosigners that stated the same result, and the entry as of which they counted.
// It returns none unless they form a quorum.
func (b *BallotStatus) agreed() (by []ledger.Origin, of ledger.Hash) {
	for _, one := range b.Results {
		by = nil
		for _, r := range b.Results {
			if r.Counts && r.Of == one.Of && r.Digest == one.Digest {
				by = append(by, r.Origin)
			}
		}
		if b.Quorum > 0 && len(by) >= b.Quorum {
			return by, one.Of
		}
	}
	return nil, of
}

// Signed returns the cosigners whose officers stated exactly this count.
func (b *BallotStatus) Signed(t *Tally) (by []ledger.Origin) {
	for _, r := range b.Results {
		if r.Counts && t.Document != nil && r.Of == t.Document.Domain && r.Digest == t.Digest {
			by = append(by, r.Origin)
		}
	}
	return by
}

// Certifies reports whether enough cosigners stated this count to form a certificate. Contradicted
// totals have none.
func (b *BallotStatus) Certifies(t *Tally) bool {
	return b.Quorum > 0 && len(b.Signed(t)) >= b.Quorum && t.Decryption != election.DecryptionContradicted
}

// Tally implements [Elections].
func (o *OfficeReader) Tally(ctx context.Context, q TallyQuestion, p problem.Progress) (*Tally, error) {
	o, err := o.holder(ctx, q.Ballot, p)
	if err != nil {
		return nil, err
	}
	s, err := o.loadState(ctx, q.Ballot, p)
	if err != nil {
		return nil, err
	}
	t := &Tally{BallotName: nameOf(s.Definition), Parties: o.reader.Genesis().Parties, Phase: s.phase(), Final: s.worth, Definition: s.draft(), Beside: []string{}}
	var r *election.Result
	if q.Sums && q.At == "" && s.closed == nil {
		if r, err = o.tallies.Overview(ctx, s.ID, p.Counting); err != nil {
			return nil, err
		}
		t.Document = new(election.Document)
		if t.Document.Questions, err = r.QuestionResults(); err != nil {
			return nil, err
		}
	} else {
		if r, t.Final, err = o.countAt(ctx, s, q.At, p); err != nil {
			return nil, err
		}
		if t.Document, err = o.tallies.Document(r); err != nil {
			return nil, err
		}
		if t.Bytes, err = t.Document.Bytes(); err != nil {
			return nil, err
		}
		t.Digest = sha256.Sum256(t.Bytes)
	}
	t.Weights = s.Weights
	t.addDecryption(r)
	if q.Proofs && r.Sealed.Opened() {
		if t.Proofs, err = r.Proofs(); err != nil {
			return nil, err
		}
	}
	if t.Item, err = o.itemFacts(ctx, r); err != nil {
		return nil, err
	}
	if err := o.addOutcomes(ctx, t, r, q.At); err != nil {
		return nil, err
	}
	if t.addFigures(); q.Rankings {
		t.Rankings = rankingsOf(r)
	}
	if t.Sealed, err = o.sealedStatus(ctx, s, r); err != nil {
		return nil, err
	}
	if q.At == "" {
		t.EndedAs = o.endedAs(t.Phase, t.Sealed.Hides(), t.Item)
	} else {
		t.Phase, t.At = r.Phase, new(records.Place)
		*t.At = records.Place(r.Domain)
	}
	if q.At != "" && r.Close == nil && s.course.Quorum > 0 {
		t.LeftOut = new(int)
		if *t.LeftOut, err = o.leftOut(ctx, r); err != nil {
			return nil, err
		}
	}
	return t, o.addCaveats(ctx, t, r, p)
}

// resultFor returns the count that q requests.
func (o *OfficeReader) resultFor(ctx context.Context, q BallotQuestion, p problem.Progress) (*ballotState, *election.Result, Finality, error) {
	if err := o.countHeld(ctx, p); err != nil {
		return nil, nil, "", err
	}
	s, err := o.loadState(ctx, q.Ballot, p)
	if err != nil {
		return nil, nil, "", err
	}
	r, worth, err := o.countAt(ctx, s, q.At, p)
	return s, r, worth, err
}

// Certificate implements [Elections].
func (o *OfficeReader) Certificate(ctx context.Context, q BallotQuestion, p problem.Progress) (*Certificate, error) {
	o, err := o.holder(ctx, q.Ballot, p)
	if err != nil {
		return nil, err
	}
	s, r, _, err := o.resultFor(ctx, q, p)
	if err != nil {
		return nil, err
	}
	signedAlone := o.reader.Genesis().Quorum == 0 && len(o.tallies.Certifications(s.ID)) > 0
	if s.Meeting != nil || signedAlone {
		return SummaryCertificate(ctx, o, q, p)
	}
	if r.Domain == (election.Place{}) {
		return nil, problem.Refuse(problem.ClassFailure, "not-closed", "if officers agreed on a result without the registrar, name the entry up to which they counted; see it",
			"the ballot is %s: there is no result yet", s.phase()).Try(problem.ShowBallot, nameOf(s.Definition).Short())
	}
	if err := o.refuseHidden(ctx, s, r, "there is no certificate"); err != nil {
		return nil, err
	}
	if err := refuseContradicted(nameOf(s.Definition), r.Sealed.Decryption()); err != nil {
		return nil, err
	}
	doc, err := o.tallies.Document(r)
	if err != nil {
		return nil, err
	}
	beside, err := o.tallies.Beside(ctx, s.ID, p.Counting)
	if err != nil {
		return nil, err
	}
	var stated []*ledger.Entry
	for _, c := range beside.Results {
		e, err := o.reader.Store().Exact(ctx, store.Ref{Origin: c.Entry.Origin, Seq: c.Entry.Seq}, c.Entry.Hash)
		if err != nil {
			return nil, err
		}
		stated = append(stated, e)
	}
	made, err := election.NewCertificate(o.reader.Genesis(), doc, stated)
	if err != nil && !o.reader.Ended().IsZero() {
		return nil, ErrNeverCertified
	}
	if err != nil && o.reader.Genesis().Quorum == 0 {
		return nil, problem.Refuse(problem.ClassFailure, "no-certificate", "officers can sign the ballot's summary instead",
			"there is no certificate yet: %v", err).Try(problem.CertifySummary, nameOf(s.Definition).Short())
	}
	if err != nil {
		return nil, problem.Refuse(problem.ClassFailure, "no-certificate", "officers of cosigners have to state the result", "there is no certificate yet: %v", err).Try(problem.StateResult, nameOf(s.Definition).Short())
	}
	c := &Certificate{BallotName: nameOf(s.Definition), Signed: len(made.Results)}
	c.Bytes, err = made.Bytes()
	return c, err
}

// CheckedCertificate is a certificate that passed verification.
type CheckedCertificate struct {
	Document *election.Document `json:"document"`
	Signed   []ledger.Origin    `json:"signed"` // the cosigners that signed it
	// Definition gives the labels for the IDs in the document. It is nil if the ballot is not
	// stored here.
	Definition *BallotDraft `json:"definition,omitempty"`
	Warnings   []string     `json:"warnings,omitempty"` // reasons to doubt the result
	// Decryption says whether secret totals were proved at the time of signing.
	Decryption election.Decryption `json:"decryption,omitempty"`
	// LeftOut is [Tally.LeftOut] once a result without a close has been recounted.
	LeftOut *int `json:"left_out,omitempty"`
	// NotChecked lists the questions that the file cannot answer.
	NotChecked []string `json:"not_checked"`

	parties ledger.Parties
}

// SetDefinition names the questions and options of the certificate, and renews the warnings.
func (c *CheckedCertificate) SetDefinition(d *BallotDraft) {
	c.Definition = d
	c.Warnings = append(certificateWarnings(c.Decryption), textsOf(DocumentCaveats(c.Document, c.parties))...)
	if c.LeftOut != nil && *c.LeftOut > 0 {
		c.Warnings = append(c.Warnings, describeLeftOut(*c.LeftOut))
	}
	for i := range c.Document.Questions {
		if text := c.question(i).ReversalWarning(); text != "" {
			c.Warnings = append(c.Warnings, text)
		}
	}
}

// question returns a question from the definition. Without one, it has only the document's IDs.
func (c *CheckedCertificate) question(i int) *DraftQuestion {
	if c.Definition != nil {
		return &c.Definition.Questions[i]
	}
	r := &c.Document.Questions[i]
	q := &DraftQuestion{ID: r.ID, Motion: r.Motion != ""}
	for _, o := range r.All.Options {
		q.Options = append(q.Options, DraftOption{ID: o.ID})
	}
	return q
}

// Results describes the outcome of each question as pairs of name and text. Options appear by ID if
// the ballot is not stored here.
func (c *CheckedCertificate) Results() (all [][2]string) {
	d := c.Document
	t := Tally{Phase: election.PhaseClosing, Document: d, Decryption: c.Decryption}
	if d.Close != nil {
		t.Phase = election.PhaseClosed
	}
	for i := range d.Questions {
		r, q := &d.Questions[i], c.question(i)
		if c.Definition != nil {
			all = append(all, [2]string{r.ID, q.Text})
		}
		if r.Ranked != nil {
			all = append(all, [2]string{r.ID, firstChoicesNote})
		}
		for n, o := range r.All.Options {
			label := cmp.Or(q.Options[n].Label, o.ID)
			if q.Motion {
				label += " (" + q.Role(n) + ")"
			}
			text := fmt.Sprintf("%s: %d (weight %d)", label, o.Number, o.Weight)
			if r.All.WeightsAlone() {
				text = fmt.Sprintf("%s: weight %d", label, o.Weight)
			}
			if outcome := t.Outcome(r, o.ID); outcome != "" {
				text += ", " + outcome
			}
			all = append(all, [2]string{r.ID, text})
		}
		unvoted := func(o election.OptionTotals) bool {
			return o.Amount == election.Amount{} && slices.Contains(r.Elected, o.ID)
		}
		if len(r.Tie()) > 0 || slices.ContainsFunc(r.All.Options, unvoted) {
			all = append(all, [2]string{r.ID, "a certificate covers the count alone: the tally shows how ties and candidates without votes were settled"})
		}
	}
	// Any other number is reported among the warnings.
	if c.LeftOut != nil && *c.LeftOut == 0 {
		all = append(all, [2]string{"no close", describeLeftOut(0)})
	}
	for _, text := range c.Warnings {
		all = append(all, [2]string{"warning", text})
	}
	return all
}

// CheckCertificate reads a certificate from a file and verifies it using only the genesis document.
// An invalid certificate yields a [*problem.RefusedError].
func CheckCertificate(g *ledger.Genesis, file string) (*CheckedCertificate, error) {
	raw, err := durable.ReadFile(file, election.MaxCertificate)
	if err != nil {
		return nil, err
	}
	doc, signed, err := election.CheckCertificate(g, raw)
	if err != nil {
		return nil, badCertificate(file, err)
	}
	c := &CheckedCertificate{Document: doc, Signed: signed, parties: g.Parties}
	c.NotChecked = []string{notInCertificate, "for an item of a meeting, whether it was valid and had a quorum"}
	if doc.Close == nil {
		c.NotChecked = append(c.NotChecked, leftOutUnknown)
	}
	if c.Decryption, err = election.CertifiedDecryption(g, raw); err != nil {
		return nil, badCertificate(file, err)
	}
	c.SetDefinition(nil)
	return c, nil
}

func badCertificate(file string, err error) error {
	const hint = "do not rely on it; ask the parties for a new certificate. " +
		"If it is for another network and the parties have changed, give handovers.json as the genesis document"
	return problem.Refuse(problem.ClassBad, "bad-certificate", hint, "%s proves nothing: %v", file, err)
}
