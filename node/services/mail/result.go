package mail

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/node/apps/ballots"
)

// maxOptions is how many options of a question a message lists. The result page has all of them.
const maxOptions = 30

func (bm *ballotMailing) resultLetter(l voterLetter, t *ballots.Tally) *Letter {
	c := bm.begin(l, "result.subject", l.Name)
	turnout, key := bm.ballot.Turnout, "result.turnout"
	if turnout.ByWeight {
		key = "result.turnout-weight"
	}
	c.say("result.closed", "Title", t.Title)
	c.say(key, "Voted", c.Number(turnout.Voted), "Registered", c.Number(turnout.Registered))
	c.sayIf(t.Decryption == election.DecryptionUnproved, "result.unproved")
	if len(t.Warnings) > 0 {
		c.say("result.doubtful")
	}
	for _, caveat := range t.Caveats { // in English, except the decryption; the result page has translations
		if caveat.Kind != "decryption" {
			c.add(Block{Text: sentence(caveat.Text)})
		}
	}
	for i := range t.Document.Questions {
		addQuestion(c, &t.Definition.Questions[i], t.ResultOf(i), t.FiguresOf(i))
	}
	if bm.results != "" {
		c.add(Block{Text: c.text("result.page"), URL: bm.results + "/" + c.Language + "/elections/" + t.ID.String()})
	}
	return c.Letter
}

// addQuestion adds a question's outcome and its votes.
func addQuestion(c composer, q *ballots.DraftQuestion, r *election.QuestionResult, figures ballots.Figures) {
	labels := map[string]string{}
	for _, o := range q.Options {
		labels[o.ID] = o.Label
	}
	var outcome []string
	say := func(condition bool, key string, ids ...string) {
		names := make([]string, len(ids))
		for i, id := range ids {
			names[i] = labels[id]
		}
		if condition {
			outcome = append(outcome, c.text("result."+key, "Names", strings.Join(names, ", ")))
		}
	}
	decided := r.TurnoutMissed == 0
	say(!decided, "too-few")
	say(decided && r.Motion == election.Carried, "carried")
	say(decided && r.Motion == election.Rejected, "rejected")
	if decided && r.Motion == "" {
		say(len(r.Elected) > 0, "elected", r.Elected...)
		say(len(r.Tie()) > 0, "tied", r.Tie()...)
		say(len(r.Elected)+len(r.Tie()) == 0, "nobody")
	}
	transferred := r.Ranked != nil && len(r.Ranked.Rounds) > 1
	say(r.Ranked != nil && !transferred, "ranked")
	say(transferred, "deciding")

	options := slices.Clone(figures.Options)
	if transferred {
		for i, votes := range r.Ranked.Rounds[len(r.Ranked.Rounds)-1].Votes {
			whole, _, _ := strings.Cut(votes, ".") // the result page has the fractions
			options[i].Votes, _ = strconv.ParseInt(whole, 10, 64)
		}
	}
	if r.Motion == "" {
		slices.SortStableFunc(options, func(a, b ballots.OptionFigures) int { return cmp.Compare(b.Votes, a.Votes) })
	}
	b := Block{Heading: q.Text, Text: strings.Join(outcome, " ")}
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
