package ballots

import (
	"context"
	"slices"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ranked"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/node/base/problem"
)

// TieBreak is an officer's report of how a tie was settled.
type TieBreak struct {
	// Question is a question's ID. It defaults to the only question with a tie.
	Question string             `json:"question,omitempty"`
	By       election.DecidedBy `json:"by"`
	// Order lists tied options by ID or label, the most favoured first. It may stop after the winners:
	// the others follow in the order of the ballot. A run-off needs none.
	Order []string `json:"order,omitempty"`
	// Exclude names the option that drops out of a ranked count, instead of Order.
	Exclude string `json:"exclude,omitempty"`
	// Note is published. It can say, for example, who drew the lot.
	Note string `json:"note,omitempty"`
}

// decide plans the record of a decision on a tie.
func (o *OfficeReader) decide(ctx context.Context, p *recordPlan, s *ballotState, b *TieBreak) error {
	if err := s.asRegistrar("record a decision on a tie"); err != nil {
		return err
	}
	switch {
	case b == nil || !b.By.Valid():
		return badDecision("say how the tie was settled: by %s, %s or %s", election.ByLot, election.ByChair, election.ByRunOff)
	case len(b.Note) > election.MaxNote:
		return badDecision("the note has %d bytes, at most %d are allowed", len(b.Note), election.MaxNote)
	case s.closed == nil:
		return problem.Refuse(problem.ClassFailure, "not-closed", "close it first", "the ballot is %s: ties are settled after the close", s.phase()).
			Try(problem.ShowBallot, p.Ballot.Short())
	}
	if err := o.refuseLapsed(ctx, s.Definition); err != nil {
		return err
	}
	if err := o.refuseHidden(ctx, s, s.closed, "there is no tie"); err != nil {
		return err
	}
	t, err := o.Tally(ctx, TallyQuestion{BallotQuestion: BallotQuestion{Ballot: s.ID.String()}}, nil)
	if err != nil {
		return err
	}
	if err := refuseContradicted(t.BallotName, t.Decryption); err != nil {
		return err
	}
	p.Warnings = append(p.Warnings, decryptionWarnings(s.closed, s.parties)...)
	i, err := t.tiedQuestion(b.Question)
	if err != nil {
		return err
	}
	q := &t.Definition.Questions[i]
	d := &election.Decision{Ballot: s.ID, Digest: t.Digest, Question: q.ID, By: b.By, Note: strings.TrimSpace(b.Note)}
	if d.Options, err = b.order(q, &t.Outcomes[i]); err != nil {
		return err
	}
	if p.payload, err = d.Payload(); err != nil {
		return err
	}
	planned, tie := &RecordedDecision{Decision: *d}, &t.Outcomes[i]
	planned.setEffect(q, slices.Concat(tie.Elected, d.Options[:tie.TiedSeats]))
	p.changes("%s", q.DescribeDecision(planned))
	p.changes("the decision is published as the registrar's statement, and cannot be changed")
	p.next("see the outcome", problem.CountBallot)
	return o.citeShares(ctx, p, s)
}

// HasOpenTie reports whether an item of a summary has a tie that is not settled.
func HasOpenTie(item *election.ItemSummary) bool {
	return slices.ContainsFunc(item.Outcome, func(o election.SummaryOutcome) bool { return len(o.Tied) > 0 })
}

// IsTied reports whether a count has a tie that is not settled.
func (t *Tally) IsTied() bool {
	return slices.ContainsFunc(t.Outcomes, func(o election.QuestionOutcome) bool { return len(o.Tied) > 0 })
}

func badDecision(format string, args ...any) error {
	return problem.Refuse(problem.ClassUsage, "bad-decision", "", format, args...)
}

// tiedQuestion returns the index of the question with the given ID, which must have an open tie. An
// empty ID selects the only question that has one.
func (t *Tally) tiedQuestion(id string) (int, error) {
	if id != "" && !slices.ContainsFunc(t.Outcomes, func(o election.QuestionOutcome) bool { return o.Question == id }) {
		return 0, badDecision("the ballot has no question %q", record.Shorten(id))
	}
	var tied []string
	index := 0
	for i, o := range t.Outcomes {
		if len(o.Tied) > 0 && (id == "" || id == o.Question) {
			tied, index = append(tied, o.Question), i
		}
	}
	switch {
	case len(tied) == 0:
		return 0, problem.Refuse(problem.ClassFailure, "no-tie", "a recorded decision is final; see the outcome", "no tie is waiting for a decision").
			Try(problem.CountBallot, t.Short())
	case len(tied) > 1:
		return 0, badDecision("name the question: there are ties in %s", strings.Join(tied, ", "))
	case slices.ContainsFunc(t.DecisionsOn(index), func(d RecordedDecision) bool { return d.State == DecisionPending }):
		return 0, problem.Refuse(problem.ClassFailure, "already", "wait until cosigners have confirmed it", "a decision on this tie is recorded already").
			Try(problem.CountBallot, t.Short())
	}
	return index, nil
}

// order returns all options of a tie, the most favoured first. It refuses a report that leaves the
// result to the order of the ballot.
func (b *TieBreak) order(q *DraftQuestion, o *election.QuestionOutcome) ([]string, error) {
	named, excludes := b.Order, o.TiedAction == ranked.Exclusion
	switch {
	case b.By == election.ByRunOff && q.Motion:
		return nil, badDecision("a motion has no run-off: it stays rejected unless a lot or a casting vote carries it")
	case b.By == election.ByRunOff && (len(named) > 0 || b.Exclude != ""):
		return nil, badDecision("a run-off is between all tied options: name none")
	case b.By == election.ByRunOff:
		return o.Tied, nil
	case b.Exclude != "" && (!excludes || len(named) > 0):
		return nil, badDecision("name the winners only: %s", q.DescribeTie(o))
	case b.Exclude != "":
		named = []string{b.Exclude}
	case excludes && len(named) < len(o.Tied)-1:
		return nil, badDecision("name the option to exclude: %s", q.DescribeTie(o))
	case len(named) < max(o.TiedSeats, 1):
		return nil, badDecision("name %s: %s", problem.Plural(max(o.TiedSeats, 1), "winner", "winners"), q.DescribeTie(o))
	}
	var first []string
	for _, name := range named {
		i := slices.Index(o.Tied, name)
		if i < 0 {
			i = slices.Index(q.Labels(o.Tied), name)
		}
		switch {
		case i < 0:
			return nil, badDecision("%q is not one of the tied options, which are %s", record.Shorten(name), strings.Join(o.Tied, ", "))
		case slices.Contains(first, o.Tied[i]):
			return nil, badDecision("%q is named twice", record.Shorten(name))
		}
		first = append(first, o.Tied[i])
	}
	rest := slices.DeleteFunc(slices.Clone(o.Tied), func(id string) bool { return slices.Contains(first, id) })
	if b.Exclude != "" {
		return append(rest, first...), nil
	}
	return append(first, rest...), nil
}

// citeShares puts the partial decryptions of a secret ballot into a record's causal past, unless the
// registrar's log leads to them already. A decision counts only if its past yields the result.
func (o *OfficeReader) citeShares(ctx context.Context, p *recordPlan, s *ballotState) error {
	if s.Sealed == nil || s.closed.Sealed.Settled != nil {
		return nil
	}
	said, err := o.tallies.Said(ctx, s.ID)
	if err != nil {
		return err
	}
	var shares []election.Place
	for _, at := range said.Records {
		share, ok := at.Says.(ceremony.Share)
		if !ok || at.Disputed || share.Sum != s.closed.Sealed.Opening.Sum {
			continue
		}
		refs, err := o.reader.Store().ByContent(ctx, election.KindBallot, at.ID)
		if err != nil {
			return err
		}
		for _, ref := range refs[:min(len(refs), 1)] {
			e, err := o.reader.Store().Get(ctx, ref)
			if err != nil {
				return err
			}
			shares = append(shares, election.Place{Origin: ref.Origin, Seq: ref.Seq, Hash: e.Hash})
		}
	}
	if shares, err = o.tallies.Unled(ctx, shares); err != nil {
		return err
	}
	for _, at := range shares {
		p.cites(s.own, at)
	}
	return nil
}
