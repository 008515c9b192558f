package mail

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/announce"
	"pyvnode/node/apps/ballots/announce/sentence"
)

// maxOptions is how many options of a question a message lists. The result page has all of them.
const maxOptions = 30

func (bm *ballotMailing) resultLetter(l voterLetter, t *ballots.Tally) *Letter {
	c := bm.begin(l, "result.subject", l.Name)
	c.say("result.closed", "Title", t.Title)
	addResult(c, t)

	turnout, key := bm.ballot.Turnout, "result.turnout"
	if turnout.ByWeight {
		key = "result.turnout-weight"
	}
	c.say(key, "Voted", c.Number(turnout.Voted), "Registered", c.Number(turnout.Registered))
	if bm.results != "" {
		c.add(Block{Text: c.text("result.page"), URL: bm.results + "/" + c.Language + "/elections/" + t.ID.String()})
	}
	return c.Letter
}

// addResult adds the outcome of each question, and then the caveats. The result page has their details.
func addResult(c composer, t *ballots.Tally) {
	for i := range t.Document.Questions {
		addQuestion(c, t, i)
	}
	for _, caveat := range announce.Caveats(t) {
		c.announce(caveat.Text)
	}
}

// addQuestion adds the outcome and the votes of the question at an index.
func addQuestion(c composer, t *ballots.Tally, question int) {
	q, r := &t.Definition.Questions[question], t.ResultOf(question)
	labels := map[string]string{}
	for _, o := range q.Options {
		labels[o.ID] = o.Label
	}

	outcome := sentence.Plain(c.Texts, announce.Outcome(t, question))
	transferred := r.Ranked != nil && len(r.Ranked.Rounds) > 1
	if transferred {
		outcome += " " + c.text("result.deciding")
	} else if r.Ranked != nil {
		outcome += " " + c.text("result.ranked")
	}

	options := slices.Clone(t.FiguresOf(question).Options)
	if transferred {
		for i, votes := range r.Ranked.Rounds[len(r.Ranked.Rounds)-1].Votes {
			whole, _, _ := strings.Cut(votes, ".") // the result page has the fractions
			options[i].Votes, _ = strconv.ParseInt(whole, 10, 64)
		}
	}
	if r.Motion == "" {
		slices.SortStableFunc(options, func(a, b ballots.OptionFigures) int { return cmp.Compare(b.Votes, a.Votes) })
	}
	b := Block{Heading: q.Text, Text: outcome}
	for line := range strings.Lines(q.Details) { // a motion's wording comes before its outcome
		if line = strings.TrimSpace(line); q.Motion && line != "" {
			c.add(Block{Heading: b.Heading, Text: line})
			b.Heading = ""
		}
	}
	for _, o := range options[:min(len(options), maxOptions)] {
		b.Rows = append(b.Rows, []string{labels[o.ID], c.Number(o.Votes)})
	}
	if len(options) > maxOptions {
		b.Rows = append(b.Rows, []string{"…", "…"})
	}
	c.add(b)
}
