package treasury

import (
	"cmp"
	"slices"
	"strings"
)

// learning records how the payee's earlier entries have changed a line's suggestion.
type learning struct {
	// before is the suggestion without the earlier entries. It is nil if they were not consulted.
	before *Answer

	// entries is the number of earlier entries that were compared.
	entries int

	// hasCategory is set if the category is more than a guess from the money's direction.
	hasCategory bool

	// repeats is set if the category and the fund are those of the earlier entries.
	repeats bool

	// knownDonor is set if the suggested name is that of a known donor, and appears in the line.
	knownDonor bool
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

	known := c.history.learnPayees(c.account)
	learned, entries := known.suggest(l)
	d.history = learning{before: new(d.Answer), entries: entries}

	d.suggestName(l, known, learned)

	var category Category
	if l.Question == "" {
		category = d.suggestedCategory(CategoryOf(learned))
	}
	overridesFallback := d.by == ByFallback && entries > 0
	if category.What != "" || overridesFallback {
		d.What = category.What
		d.Account = category.Account
		d.Category = category.Name
	}

	switch {
	case d.why == unknownCampaign:
		d.Fund = ""
	case overridesFallback && !d.fundChosen && d.doubt != DoubtFund:
		d.Fund = learned.Fund
	}
	d.history.hasCategory = category.What != ""
	repeatsFund := d.Fund != "" && d.Fund == learned.Fund
	d.history.repeats = d.history.hasCategory && category == CategoryOf(learned) && repeatsFund
}

// suggestName replaces the bank's name for a payee with that of their earlier entries. A gift
// without such entries gets the name of a known donor, or else a name from the line's text.
func (d *decision) suggestName(l *line, known *payees, learned Answer) {
	mayBeGift := d.What == AsGift && cmp.Or(learned.What, AsGift) == AsGift
	switch {
	case d.Who != l.Party(): // a rule has named the payee
	case learned.Who != "":
		d.Who = learned.Who
	case mayBeGift:
		donor := known.donorOf(l)
		d.history.knownDonor = donor != ""
		d.Who = cmp.Or(donor, d.Who, donorIn(l.Text, known.funds))
	}
}

// withoutHistory returns the line with the suggestion that its own text and the rules give. Groups use
// that, because a person or a script accepts a group without seeing whose lines it has.
func (l *ImportedLine) withoutHistory() *ImportedLine {
	if l.internals().history.before == nil {
		return l
	}
	return l.suggesting(*l.internals().history.before)
}

// suggesting returns a copy of the line with another suggestion.
func (l *ImportedLine) suggesting(a Answer) *ImportedLine {
	changed := *l
	changed.Answer = a
	changed.internals().mark = a.mark()
	return &changed
}

// isComplex reports whether a suggestion has more than a category and a fund. why is the reason for
// waiting.
func isComplex(a Answer, why string) bool {
	if why == likeEarlierTransfer {
		return false
	}
	return a.isSplit() || a.Settles != "" || slices.Contains([]string{AsRefund, AsExchange, AsOwed}, a.What)
}

// suggestedCategory chooses between a line's own suggestion and that of earlier entries. It returns
// an empty category if the line waits for a reason that earlier entries cannot settle.
func (d *decision) suggestedCategory(learned Category) Category {
	own := CategoryOf(d.Answer)
	onlyFund := d.doubt == DoubtFund || d.why == unknownCampaign || strings.HasPrefix(d.why, namesFund)
	routine := d.why == noRule || d.why == likeEarlierTransfer || onlyFund
	isPlainTransfer := own.What == AsTransfer && d.doubt == ""

	switch {
	case routine && (d.by != ByFallback || own.Name != ""):
		return own
	case routine && learned.What != AsTransfer:
		return learned
	case d.why == mayBeInterest && learned.What != AsTransfer: // the treasurer has answered that before
		return learned
	case isPlainTransfer && own == learned:
		return own
	case isPlainTransfer && (learned.What == AsGift || learned.What == AsIncome):
		return learned // The payouts of a service without an account in the book are booked like this.
	}
	return Category{}
}
