package classify

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/node/apps/books/treasury/model"
)

// applyHistory fills in a waiting line's name, category and fund from its payee's earlier entries, and
// clears those on which the entries disagree. Matches, rules and mentions of a fund take precedence.
// The register and plans both show this suggestion, beside the bank's text.
func (c *Classifier) applyHistory(l *model.Line, d *Decision) {
	if model.IsMatch(d.Doubt) || d.Doubt == model.DoubtFollows || IsComplex(d.Answer, d.Why) {
		return
	}
	if d.Why == "" {
		d.history.HasCategory = true
		return
	}

	known := c.history.learnPayees(c.Account)
	learned, entries := known.suggest(l)
	d.history = model.HistoryUse{Before: new(d.Answer), Entries: entries}

	d.suggestName(l, known, learned)

	var category Category
	if l.Question == "" {
		category = d.suggestedCategory(CategoryOf(learned))
	}
	overridesFallback := d.By == model.ByFallback && entries > 0
	if category.What != "" || overridesFallback {
		d.What = category.What
		d.Account = category.Account
		d.Category = category.Name
	}

	switch {
	case d.Why == unknownCampaign:
		d.Fund = ""
	case overridesFallback && !d.fundChosen && d.Doubt != model.DoubtFund:
		d.Fund = learned.Fund
	}
	d.history.HasCategory = category.What != ""
	repeatsFund := d.Fund != "" && d.Fund == learned.Fund
	d.history.Repeats = d.history.HasCategory && category == CategoryOf(learned) && repeatsFund
}

// suggestName replaces the bank's name for a payee with that of their earlier entries. A gift
// without such entries gets the name of a known donor, or else a name from the line's text.
func (d *Decision) suggestName(l *model.Line, known *payees, learned model.Answer) {
	mayBeGift := d.What == model.AsGift && cmp.Or(learned.What, model.AsGift) == model.AsGift
	switch {
	case d.Who != l.Party(): // a rule has named the payee
	case learned.Who != "":
		d.Who = learned.Who
	case mayBeGift:
		donor := known.donorOf(l)
		d.history.KnownDonor = donor != ""
		d.Who = cmp.Or(donor, d.Who, donorIn(l.Text, known.funds))
	}
}

// IsComplex reports whether a suggestion has more than a category and a fund. why is the reason for
// waiting.
func IsComplex(a model.Answer, why string) bool {
	if why == likeEarlierTransfer {
		return false
	}
	return a.IsSplit() || a.Settles != "" || slices.Contains([]string{model.AsRefund, model.AsExchange, model.AsOwed}, a.What)
}

// suggestedCategory chooses between a line's own suggestion and that of earlier entries. It returns
// an empty category if the line waits for a reason that earlier entries cannot settle.
func (d *Decision) suggestedCategory(learned Category) Category {
	own := CategoryOf(d.Answer)
	onlyFund := d.Doubt == model.DoubtFund || d.Why == unknownCampaign || strings.HasPrefix(d.Why, namesFund)
	routine := d.Why == NoRule || d.Why == likeEarlierTransfer || onlyFund
	isPlainTransfer := own.What == model.AsTransfer && d.Doubt == ""

	switch {
	case routine && (d.By != model.ByFallback || own.Name != ""):
		return own
	case routine && learned.What != model.AsTransfer:
		return learned
	case d.Why == mayBeInterest && learned.What != model.AsTransfer: // the treasurer has answered that before
		return learned
	case isPlainTransfer && own == learned:
		return own
	case isPlainTransfer && (learned.What == model.AsGift || learned.What == model.AsIncome):
		return learned // The payouts of a service without an account in the book are booked like this.
	}
	return Category{}
}
