package treasury

import (
	"cmp"
	"slices"
	"strings"
)

// learning says what a line's suggestion owes to the payee's earlier entries.
type learning struct {
	before      *Answer // the suggestion without them; nil if they were not consulted
	entries     int     // the number that were compared
	hasCategory bool    // the category is more than a guess from the money's direction
	repeats     bool    // the category and the fund are theirs
	knownDonor  bool    // the name is that of a known donor, which appears in the line
}

// applyHistory fills in a waiting line's name, category and fund from its payee's earlier entries, and
// clears those on which the entries disagree. Matches, rules and mentions of a fund take precedence.
// The register and plans both show this suggestion, beside the bank's text.
func (c *classifier) applyHistory(l *line, d *decision) {
	if isMatch(d.doubt) || d.doubt == DoubtFollows || isComplex(d.Answer, d.why) {
		return
	}
	if d.why == "" {
		d.history.hasCategory = true
		return
	}

	known := c.learnPayees(c.account)
	learned, entries := known.suggest(l)
	d.history = learning{before: new(d.Answer), entries: entries}

	if d.Who == l.Party() {
		d.Who = cmp.Or(learned.Who, d.Who)
	}
	if d.What == AsGift && cmp.Or(learned.What, AsGift) == AsGift && d.Who == l.Party() && learned.Who == "" {
		donor := known.donorOf(l)
		d.history.knownDonor = donor != ""
		d.Who = cmp.Or(donor, d.Who, donorIn(l.Text, known.funds))
	}

	var category Category
	if l.Question == "" {
		category = d.suggestedCategory(CategoryOf(learned))
	}
	isGuess := d.by == ByFallback && entries > 0
	if category.What != "" || isGuess {
		d.What = category.What
		d.Account = category.Account
		d.Category = category.Name
	}

	switch {
	case d.why == unknownCampaign:
		d.Fund = ""
	case isGuess && !d.fundChosen && d.doubt != DoubtFund:
		d.Fund = learned.Fund
	}
	d.history.hasCategory = category.What != ""
	d.history.repeats = category.What != "" && category == CategoryOf(learned) && d.Fund != "" && d.Fund == learned.Fund
}

// withoutHistory returns the line with the suggestion that its own text and the rules give. Groups use
// that, because a person or a script accepts a group without seeing whose lines it has.
func (l *ImportedLine) withoutHistory() *ImportedLine {
	if l.history.before == nil {
		return l
	}
	plain := *l
	plain.Answer = *l.history.before
	plain.mark = plain.Answer.mark()
	return &plain
}

// isComplex reports whether a suggestion has more than a category and a fund. why is the reason for waiting.
func isComplex(a Answer, why string) bool {
	if why == likeEarlierTransfer {
		return false
	}
	return a.more != nil || a.Settles != "" || slices.Contains([]string{AsRefund, AsExchange, AsOwed}, a.What)
}

// suggestedCategory chooses between a line's own suggestion and that of earlier entries. It returns
// neither if the line waits for a reason that they do not answer.
func (d *decision) suggestedCategory(learned Category) Category {
	own := CategoryOf(d.Answer)
	onlyFund := d.doubt == DoubtFund || d.why == unknownCampaign || strings.HasPrefix(d.why, namesFund)
	routine := d.why == noRule || d.why == likeEarlierTransfer || onlyFund

	switch {
	case routine && (d.by != ByFallback || own.Name != ""):
		return own
	case routine && learned.What != AsTransfer:
		return learned
	case d.why == mayBeInterest && learned.What != AsTransfer: // the treasurer has answered that before
		return learned
	case own == learned && own.What == AsTransfer && d.doubt == "":
		return own
	case own.What == AsTransfer && d.doubt == "" && (learned.What == AsGift || learned.What == AsIncome):
		return learned // such as the payouts of a service that has no account in the book
	}
	return Category{}
}
