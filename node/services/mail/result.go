package mail

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/ledger/recount/wording"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/announce"
	"pyvnode/node/apps/ballots/announce/sentence"
	"pyvnode/node/base/problem"
	visitors "pyvnode/node/services/audience"
)

// maxOptions is how many options of a question a message lists. The result page has all of them.
const maxOptions = 30

// results is the content of a result email.
type results struct {
	tally *ballots.Tally       // of the vote, or of the meeting's own ballot
	items []ballots.AgendaItem // the agenda of a meeting
}

// readResults counts a closed vote, or the items of a meeting.
func (s *Service) readResults(ctx context.Context, b *ballots.BallotStatus) (*results, error) {
	tally, err := s.o.Elections.Tally(ctx, ballots.TallyQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: b.ID.String()}}, nil)
	if err != nil {
		return nil, err
	}
	r := &results{tally: tally}
	if !b.IsMeeting {
		return r, nil
	}

	m, err := ballots.MeetingsOf(s.o.Elections).Meeting(ctx, ballots.MeetingQuestion{Meeting: b.ID.String()}, nil)
	if err != nil {
		return nil, err
	}
	r.items = m.Agenda
	return r, nil
}

// blocked returns the reason why the results of a meeting's items cannot be sent, or nil.
func (r *results) blocked() *problem.Problem {
	for _, item := range r.items {
		switch {
		case item.Phase == ballots.ItemCounting:
			return &problem.Problem{Reason: "not-counted", Message: "item " + item.Number + " has not been counted yet",
				Hint: "wait for its result. If it cannot be counted, set it aside by stopping it"}
		case item.Result != nil && item.Result.Decryption == election.DecryptionContradicted:
			return &problem.Problem{Reason: "contradicted", Message: "the keyholders' proofs contradict the result of item " + item.Number,
				Hint: "see the proved totals on the result page"}
		}
	}
	return nil
}

// tied reports whether the results have a tie that is not settled. A nil r has none.
func (r *results) tied() bool {
	itemIsTied := func(item ballots.AgendaItem) bool { return item.Result != nil && item.Result.IsTied() }
	return r != nil && (r.tally.IsTied() || slices.ContainsFunc(r.items, itemIsTied))
}

// hasTiedMotion reports whether a motion has a tie that is not settled. Such a motion is not carried.
func (r *results) hasTiedMotion() bool {
	isTiedMotion := func(o election.QuestionOutcome) bool { return o.Motion != "" && len(o.Tied) > 0 }
	itemHasOne := func(item ballots.AgendaItem) bool {
		return item.Result != nil && slices.ContainsFunc(item.Result.Outcomes, isTiedMotion)
	}
	return slices.ContainsFunc(r.tally.Outcomes, isTiedMotion) || slices.ContainsFunc(r.items, itemHasOne)
}

// tieWarnings tells the sender of an open tie, or of emails that announced a tie which is now settled.
func tieWarnings(r *results, sent Summary) []string {
	switch {
	case r.hasTiedMotion():
		return []string{"a tie is not settled yet, so the emails say that the motion is not carried"}
	case r.tied():
		return []string{"a tie is not settled yet, and the emails say so"}
	case sent.Tied > 0:
		return []string{problem.Plural(sent.Tied, "member was", "members were") + " told of a tie that has since been settled: email everyone again"}
	}
	return nil
}

func (bm *ballotMailing) resultLetter(l voterLetter, r *results) *Letter {
	c := bm.begin(l, "result.subject", l.Name)
	if bm.ballot.IsMeeting {
		c.say("result.ended", "Title", bm.ballot.Title)
		addItems(c, r)
	} else {
		c.say("result.closed", "Title", bm.ballot.Title)
		addResult(c, r.tally, "")
		addTurnout(c, bm.ballot)
	}

	switch pages := bm.results + "/" + c.Language; {
	case bm.results == "":
	case bm.s.o.Genesis.Private: // see addResultSecret
		c.add(Block{Text: c.text("result.totals"), URL: pages + visitors.ResultPath(bm.ballot.First())})
	default:
		c.add(Block{Text: c.text("result.page"), URL: pages + "/elections/" + bm.ballot.ID.String()})
	}
	return c.Letter
}

// addResultSecret returns a letter whose result link for a ballot has its current secret. The outbox never
// stores the secret, which changes with the member link.
func (s *Service) addResultSecret(ctx context.Context, l *Letter, ballot record.ContentID) (*Letter, error) {
	i := slices.IndexFunc(l.Blocks, func(b Block) bool { return strings.HasSuffix(b.URL, visitors.ResultPath(ballot)) })
	if i < 0 {
		return l, nil
	}
	secret, err := s.o.ResultSecret(ctx, ballot)
	if err != nil {
		return nil, err
	}

	complete := *l
	complete.Blocks = slices.Clone(l.Blocks)
	complete.Blocks[i].URL += "#" + secret
	return &complete, nil
}

func addTurnout(c composer, b *ballots.BallotStatus) {
	key := "result.turnout"
	if b.Turnout.ByWeight {
		key = "result.turnout-weight"
	}
	c.say(key, "Voted", c.Number(b.Turnout.Voted), "Registered", c.Number(b.Turnout.Registered))
}

// addItems adds the result of each counted item of a meeting, and then the meeting's own caveats.
func addItems(c composer, r *results) {
	isWeighted := func(item ballots.AgendaItem) bool {
		return item.Result != nil && item.Result.Definition.Weights && item.Result.Tellers() == nil
	}
	if slices.ContainsFunc(r.items, isWeighted) {
		c.say("result.weighted")
	}

	for _, item := range r.items {
		if item.Result != nil {
			addResult(c, item.Result, item.Number+". ")
		}
	}
	addCaveats(c, r.tally)
}

// addResult adds the outcome of each question, under a heading that begins with prefix, and then the caveats.
func addResult(c composer, t *ballots.Tally, prefix string) {
	for i := range t.Document.Questions {
		addQuestion(c, t, i, prefix)
	}
	addCaveats(c, t)
}

// addCaveats adds the caveats of a count, and why they matter.
func addCaveats(c composer, t *ballots.Tally) {
	for _, caveat := range announce.Caveats(t) {
		c.announce(slices.Concat(caveat.Text, caveat.Details))
	}
}

// addQuestion adds the outcome and the votes of the question at an index.
func addQuestion(c composer, t *ballots.Tally, question int, prefix string) {
	q, r := &t.Definition.Questions[question], t.ResultOf(question)
	outcome := sentence.Plain(c.Texts, announce.Outcome(t, question))
	if wording.DecidingRound(r.Ranked) > 0 {
		outcome += " " + c.text("result.deciding")
	} else if r.Ranked != nil {
		outcome += " " + c.text("result.ranked")
	}

	b := Block{Heading: prefix + q.Text, Text: outcome}
	for line := range strings.Lines(q.Details) { // a motion's wording comes before its outcome
		if line = strings.TrimSpace(line); q.Motion && line != "" {
			c.add(Block{Heading: b.Heading, Text: line})
			b.Heading = ""
		}
	}

	b.Rows = figureRows(c, t, question)
	if len(b.Rows) > maxOptions {
		b.Rows = append(b.Rows[:maxOptions], []string{"…", "…"})
	}
	c.add(b)
}

// figureRows returns the label and the votes of each option of a question.
func figureRows(c composer, t *ballots.Tally, question int) (rows [][]string) {
	if count := t.Tellers(); count != nil && count.Declared != "" { // the chair gave no figures
		return nil
	}

	q, r := &t.Definition.Questions[question], t.ResultOf(question)
	for _, total := range announce.DecidingTotals(q, r.Ranked) {
		rows = append(rows, []string{total.Label, c.Amount(total.Votes)})
	}
	if rows != nil {
		return rows
	}

	labels := map[string]string{}
	for _, o := range q.Options {
		labels[o.ID] = o.Label
	}
	options := slices.Clone(t.Figures[question].Options)
	if r.Motion == "" {
		slices.SortStableFunc(options, func(a, b ballots.OptionFigures) int { return cmp.Compare(b.Votes, a.Votes) })
	}
	for _, o := range options {
		rows = append(rows, []string{labels[o.ID], c.Number(o.Votes)})
	}
	return rows
}
