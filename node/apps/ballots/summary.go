package ballots

import (
	"context"
	"crypto/sha256"
	"errors"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Summary is the summary of a meeting or of a single ballot, with the parties that have signed it.
type Summary struct {
	BallotName
	Parties  ledger.Parties    `json:"parties,omitempty"`
	Document *election.Summary `json:"document"`
	// Bytes is the document in its canonical encoding.
	Bytes []byte `json:"bytes"`
	// Digest is the hash of Bytes.
	Digest ledger.Hash `json:"digest"`
	// At is the entry as of which the summary was computed.
	At    records.Place `json:"at"`
	Final Finality      `json:"final"`
	Ended bool          `json:"ended"` // the meeting or ballot is closed
	// Lacks describes something that this node holds and the summary does not report, if anything.
	Lacks string        `json:"lacks,omitempty"`
	Items []SummaryItem `json:"items"` // in the order of the document's items
	// Decryption is the worst state of the secret items, by all proofs that this node holds.
	Decryption election.Decryption `json:"decryption,omitempty"`
	// Warnings lists the reasons to doubt the items, including those that arose after the summary.
	Warnings []string `json:"warnings,omitempty"`
	// Gaps lists the restores during a meeting, in which whole items may have been lost.
	Gaps []Caveat `json:"gaps,omitempty"`

	Signers []ledger.Origin `json:"signers"` // the parties that can sign
	// Signed lists the parties that signed this summary.
	Signed []ledger.Origin `json:"signed"`
	// Differ lists the parties that signed a different summary as of the same entry.
	Differ []ledger.Origin `json:"differ"`
	// Needed is the number of signatures for a certificate, or 0 if the network can have none.
	Needed int  `json:"needed"`
	Alone  bool `json:"alone"` // the office is the only party
	// ReadOnly means that the parties have changed since, so nobody can sign any more.
	ReadOnly bool `json:"read_only,omitempty"`
	// Certificate is the certificate of format 2. It is empty until enough parties have signed.
	Certificate []byte `json:"certificate,omitempty"`
}

// SummaryItem holds the details of an item that minutes show beside the signed summary.
type SummaryItem struct {
	// Invalid says why the item is invalid, if it is.
	Invalid string `json:"invalid,omitempty"`
	// Opened is the time of the opening by the office's clock. It is zero without a close.
	Opened problem.Moment `json:"opened,omitzero"`
	Tally  *Tally         `json:"tally,omitempty"` // nil unless the item is counted

	// The remaining fields are empty for a single ballot.
	Definition *BallotDraft `json:"definition,omitempty"`
	// Moved is the motion that an amendment amends, as it was last published.
	Moved *BallotDraft `json:"moved,omitempty"`
	// Superseded is set if the item was set aside after its closing.
	Superseded  bool `json:"superseded,omitempty"`
	NotesBefore int  `json:"notes_before,omitempty"` // how many of the meeting's notes precede its opening
}

// Certified reports whether enough parties have signed the summary.
func (s *Summary) Certified() bool { return len(s.Certificate) > 0 }

// Summariser is implemented by the [Elections] of this release.
type Summariser interface {
	// Summary recounts a meeting with all its items, or a single ballot. Without q.At, it does so as
	// of the last entry of the office that matters, on which all parties agree.
	Summary(ctx context.Context, q BallotQuestion, p problem.Progress) (*Summary, error)
}

// SummaryOf calls [Summariser.Summary].
func SummaryOf(ctx context.Context, e Reader, q BallotQuestion, p problem.Progress) (*Summary, error) {
	if s, ok := e.(Summariser); ok {
		return s.Summary(ctx, q, p)
	}
	return nil, errors.ErrUnsupported
}

// Summary implements [Summariser].
func (o *OfficeReader) Summary(ctx context.Context, q BallotQuestion, p problem.Progress) (*Summary, error) {
	o, err := o.holder(ctx, q.Ballot, p)
	if err != nil {
		return nil, err
	}
	b, _, err := o.find(ctx, q.Ballot)
	if err != nil {
		return nil, err
	}
	def, err := o.tallies.Definition(ctx, b.ID)
	if err != nil {
		return nil, err
	}
	made, err := o.summarise(ctx, def, q.At, p)
	if err != nil {
		return nil, err
	}
	g := o.reader.Genesis()
	s := &Summary{
		BallotName: nameOf(def), Parties: g.Parties, Document: made.Summary, At: records.Place(made.Place), Ended: made.Ended,
		Lacks: made.Lacks, Items: make([]SummaryItem, len(made.Items)), Alone: OneParty(&g.Rules),
	}
	if s.Final, err = o.summaryFinality(ctx, made.Place); err != nil {
		return nil, err
	}
	if !made.Ended && g.Quorum > 0 {
		s.Final = Provisional
	}
	if s.Bytes, err = made.Bytes(); err != nil {
		return nil, err
	}
	s.Digest = sha256.Sum256(s.Bytes)
	s.Warnings = summaryWarnings(s.Document, s.Parties)
	if def.Meeting != nil {
		s.Gaps = o.gapCaveats(def.ID)
		s.Warnings = append(s.Warnings, textsOf(s.Gaps)...)
		s.Warnings = append(s.Warnings, textsOf(o.rollCaveats(def, nil))...)
	}
	for i, item := range made.Items {
		if r := made.Results[i]; r != nil {
			if s.Items[i].Opened.Time, err = o.timeOf(ctx, *r.Opened); err != nil {
				return nil, err
			}
		}
		if def.Meeting != nil {
			s.Items[i].addProceedings(made.Summarised, i)
		}
		s.Items[i].Invalid = made.Faults[i]
		if item.State == election.StateCounted && made.Faults[i] != "" {
			s.Warnings = append(s.Warnings, item.Title+": the older rules of this meeting list its result, but "+made.Faults[i])
		} else if item.State == election.StateCounted {
			if s.Items[i].Tally, err = o.tallyIn(ctx, s, made.Results[i], &item); err != nil {
				return nil, err
			}
			t := s.Items[i].Tally
			t.addDecryption(made.Current(i))
			if err := o.addCaveats(ctx, t, made.Current(i), p); err != nil {
				return nil, err
			}
			s.Decryption = s.Decryption.Worse(t.Decryption)
			s.Warnings = MergeWarnings(s.Warnings, titled(item.Title, t.Warnings))
		}
	}
	return s, o.addSignatures(ctx, s)
}

// addProceedings adds the place in its meeting of the item at an index.
func (s *SummaryItem) addProceedings(made *election.Summarised, index int) {
	item := &made.Opened[index]
	s.Definition = DraftOf(item.Definition)
	s.Superseded = item.Superseded != nil && item.Abandoned(made.Results[index])
	if item.Moved != nil {
		s.Moved = DraftOf(item.Moved)
	}
	for _, note := range made.Notes {
		if note.At.Seq < item.Opened.Seq {
			s.NotesBefore++
		}
	}
}

// summarise computes a summary as of the named entry, or of the usual one if at is empty.
func (o *OfficeReader) summarise(ctx context.Context, def *election.Definition, at string, p problem.Progress) (*livetally.Summary, error) {
	var place *election.Place
	if at != "" {
		entry, err := o.entry(ctx, at)
		if err != nil {
			return nil, err
		}
		place = &entry
	}
	s, err := o.tallies.Summary(ctx, def.ID, place, p.Counting)
	switch {
	case errors.Is(err, election.ErrItemSummary):
		return nil, problem.Refuse(problem.ClassUsage, "usage", "name the meeting, "+def.Item.String()[:records.ShortBallot], "%v", err)
	case place != nil && errors.As(err, new(*election.UnknownBallotError)):
		return nil, problem.Refuse(problem.ClassUsage, "usage", "name an entry of the registrar's log that follows the definition",
			"there is no summary as of entry %s", placeText(*place))
	}
	return s, err
}

// tallyIn returns the count of an item as of a summary's entry.
func (o *OfficeReader) tallyIn(ctx context.Context, s *Summary, r *election.Result, item *election.ItemSummary) (t *Tally, err error) {
	course, err := o.tallies.Course(ctx, r.Definition.ID)
	if err != nil {
		return nil, err
	}

	t = &Tally{
		BallotName: nameOf(r.Definition), Parties: s.Parties, Phase: r.Phase, Final: s.Final, Weights: r.Definition.Weights,
		Definition: rescheduledDraft(r.Definition, course.Plan), Document: item.Document, Beside: []string{},
	}
	if item.Tellers != nil {
		t.Item = &ItemFacts{Meeting: s.ID, Number: item.Number, Attendance: *item.Attendance, Tellers: item.Tellers}
	}
	if t.Digest, err = item.Document.Digest(); err != nil {
		return nil, err
	}
	if err := o.addOutcomesUpTo(ctx, t, r, new(election.Place(s.At))); err != nil {
		return nil, err
	}
	t.addFigures()
	return t, nil
}

// addSignatures adds the parties that have signed, and the certificate if they suffice.
func (o *OfficeReader) addSignatures(ctx context.Context, s *Summary) error {
	g := o.reader.Genesis()
	signers, needed := election.Certifiers(&g.Rules, s.Document.Office)
	s.Signers, s.Needed = append([]ledger.Origin{}, signers...), needed
	s.ReadOnly = !o.reader.Ended().IsZero()
	s.Signed, s.Differ = []ledger.Origin{}, []ledger.Origin{}
	var entries []*ledger.Entry
	for _, c := range o.tallies.Certifications(s.ID) {
		switch party := c.Entry.Origin; {
		case c.At != s.At.Hash, slices.Contains(s.Signed, party), slices.Contains(s.Differ, party):
		case c.Digest != s.Digest:
			s.Differ = append(s.Differ, party)
		default:
			e, err := o.reader.Store().Exact(ctx, store.Ref{Origin: party, Seq: c.Entry.Seq}, c.Entry.Hash)
			if err != nil {
				return err
			}
			s.Signed, entries = append(s.Signed, party), append(entries, e)
		}
	}
	if needed == 0 || len(entries) < needed || s.Decryption == election.DecryptionContradicted {
		return nil
	}
	c, err := election.NewSummaryCertificate(g, s.Document, entries)
	if err == nil {
		s.Certificate, err = c.Bytes()
	}
	return err
}

// SummaryCertificate returns the certificate of a summary, or a refusal if there is none yet.
func SummaryCertificate(ctx context.Context, e Reader, q BallotQuestion, p problem.Progress) (*Certificate, error) {
	s, err := SummaryOf(ctx, e, q, p)
	if err != nil {
		return nil, err
	}
	return s.AsCertificate()
}

// HasCertificate reports whether a count has a certificate of either format. Meetings, and the ballots of
// a network without cosigners, can only have that of a summary.
func HasCertificate(ctx context.Context, e Reader, s *BallotStatus, t *Tally) bool {
	if s.Quorum > 0 && !s.IsMeeting {
		return s.Certifies(t)
	}
	if s.Phase != election.PhaseClosed || s.ItemOf != nil || t.Document == nil || t.Document.Close == nil {
		return false
	}
	_, err := e.Certificate(ctx, BallotQuestion{Ballot: s.ID.String()}, nil)
	return err == nil
}

// AsCertificate returns the summary's certificate, or a refusal if there is none yet.
func (s *Summary) AsCertificate() (*Certificate, error) {
	if err := s.refuseContradicted(); err != nil {
		return nil, err
	}
	if !s.Certified() && s.ReadOnly {
		return nil, ErrNeverCertified
	}
	if !s.Certified() {
		return nil, problem.Refuse(problem.ClassFailure, "no-certificate", "officers have to sign the summary", "there is no certificate yet: %v",
			&election.NoQuorumError{Have: len(s.Signed), Need: s.Needed}).Try(problem.CertifySummary, s.Short())
	}
	return &Certificate{BallotName: s.BallotName, Signed: len(s.Signed), Bytes: s.Certificate}, nil
}

// refuseContradicted returns a refusal if the totals of any item are known to be wrong.
func (s *Summary) refuseContradicted() error {
	for _, item := range s.Items {
		if t := item.Tally; t != nil && t.Decryption == election.DecryptionContradicted {
			return refuseContradicted(t.BallotName, t.Decryption)
		}
	}
	return nil
}

// CheckedSummary is the certificate of a summary that passed verification.
type CheckedSummary struct {
	Document *election.Summary `json:"summary"`
	Signed   []ledger.Origin   `json:"signed"`
	// Decryption says whether all secret totals were proved at the time of signing.
	Decryption election.Decryption `json:"decryption,omitempty"`
	Warnings   []string            `json:"warnings,omitempty"`
	// NotChecked lists the questions that the file cannot answer.
	NotChecked []string `json:"not_checked"`
}

// CheckSummaryCertificate is like [CheckCertificate] for the certificate of a summary. It returns nil
// if the file does not claim to be one.
func CheckSummaryCertificate(g *ledger.Genesis, file string) (*CheckedSummary, error) {
	raw, err := durable.ReadFile(file, election.MaxCertificate)
	if err != nil || !election.IsSummaryCertificate(raw) {
		return nil, err
	}
	s, signed, err := election.CheckSummaryCertificate(g, raw)
	if err != nil {
		return nil, badCertificate(file, err)
	}
	state, err := election.CertifiedDecryption(g, raw)
	if err != nil {
		return nil, badCertificate(file, err)
	}
	return &CheckedSummary{
		Document:   s,
		Signed:     signed,
		Decryption: state,
		Warnings:   append(certificateWarnings(state), summaryWarnings(s, g.Parties)...),
		NotChecked: []string{notInCertificate},
	}, nil
}

// certify plans the record with which an officer signs a summary.
func (o *OfficeReader) certify(ctx context.Context, p *recordPlan, b *ballotState, at string, progress problem.Progress) error {
	s, err := o.Summary(ctx, BallotQuestion{Ballot: b.ID.String(), At: at}, progress)
	if err != nil {
		return err
	}
	if err := s.refuseContradicted(); err != nil {
		return err
	}
	wait := func(format string, args ...any) error {
		const hint = "try again in a moment, while the nodes of the registrar and the cosigners are running"
		return problem.Refuse(problem.ClassFailure, "not-final", hint, format, args...).Try(problem.ShowBallot, s.Short())
	}
	switch {
	case !slices.Contains(s.Signers, b.own):
		return problem.Refuse(problem.ClassDenied, "not-a-cosigner", "officers of cosigners can; see who they are",
			"this node, %s, is not a cosigner, so its signature does not count", b.parties.Of(b.own)).Try(problem.ShowNetwork)
	case !s.Ended:
		return problem.Refuse(problem.ClassFailure, "not-closed", "close it first", "%q has not ended, so there is nothing to sign yet", s.Title).
			Try(problem.ShowBallot, s.Short())
	case s.Lacks != "" && at != "":
		return problem.Refuse(problem.ClassFailure, "incomplete", "name no entry", "the summary as of that entry lacks %s", s.Lacks)
	case s.Lacks != "":
		return wait("the summary lacks %s", s.Lacks)
	case !Settled(s.Final):
		return wait("cosigners have not confirmed entry %s yet", placeText(election.Place(s.At)))
	case slices.Contains(s.Signed, b.own):
		return problem.Refuse(problem.ClassFailure, "already", "", "this node has signed this summary already")
	}
	signed := election.Certification{Ballot: s.ID, Digest: s.Digest, At: s.At.Hash, Decryption: s.Decryption}
	if p.payload, err = signed.Payload(); err != nil {
		return err
	}
	p.cites(b.own, election.Place(s.At))
	p.changes("this node says that it computed the summary with digest %s", s.Digest)
	p.changes("its officer attests that attendance, lots and casting votes were as the summary says")
	p.Warnings = append(p.Warnings, s.Warnings...)
	for i, item := range s.Document.Items {
		switch {
		case item.State == election.StateUnfinished:
			p.warns("%q has no result", item.Title)
		case item.State == election.StateInvalid:
			p.warns("%q is invalid: %s", item.Title, s.Items[i].Invalid)
		case HasOpenTie(&item):
			p.warns("%q has a tie that is not settled; a later decision needs new signatures", item.Title)
		}
	}
	return nil
}
