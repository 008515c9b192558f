package classify

import (
	"slices"

	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/model"
)

// askAboutBatch sends a line to the inbox because it may repeat a batch's total or its parts.
func (c *Classifier) askAboutBatch(l *model.Line, d *Decision) {
	const found = "one statement seems to list a batch as its total, and another as its parts. "
	if l.Twin.Grade == model.Unrelated {
		d.Answer = model.Answer{Who: d.Who}
		d.Follow(found + "Answer the other statement's lines first")
		return
	}
	d.Answer = model.Answer{What: model.AsSkipped, Who: d.Who} // an unedited plan must not book it again
	d.Why = found + "Skip this line if the book has its money already; otherwise say what it is"
}

// MayBeTyped reports whether a line resembles an entry that was not booked from a statement of the
// account.
func (c *Classifier) MayBeTyped(l *model.Line) bool {
	near := model.EntriesWithin(c.Account.ByAmount[l.Units], l.Date.AddDays(-model.DaysToClear), l.Date.AddDays(model.DaysToClear))
	return c.matchEntry(l, slices.DeleteFunc(slices.Clone(near), c.Account.Imported)).Grade != model.Unrelated
}

// asksAboutRepeat reports whether a line waits for a person to say if it is a repeat. Until then it
// must not be matched with a bill or a transfer.
func (c *Classifier) asksAboutRepeat(l *model.Line) bool {
	return l.Repeats != "" && (l.Doubt != bankfeed.Redated || c.in.Review)
}

// askAboutRepeat changes a decision so that it asks whether the line is a repeat. Outside a review, a
// redated line is booked with a warning instead.
func (c *Classifier) askAboutRepeat(l *model.Line, d *Decision) {
	like, evidence := c.DescribeOriginal(c.Account, l)
	if !c.asksAboutRepeat(l) && d.Why == "" {
		d.Warning = "an earlier statement has the same amount on a nearby day, so it may be booked twice; the inbox lists it"
		return
	}

	d.Why = "another statement has a line with this amount. Skip this one if it is the same money; otherwise say what it is"
	if c.in.Review || l.Doubt == bankfeed.LikelyRepeat || c.Account.ByKey[l.Repeats] == nil || c.Account.ByKey[l.Repeats].Date != l.Date {
		d.Answer = model.Answer{What: model.AsSkipped, Who: d.Who} // an unedited plan must not book it again
	}
	d.DoubtAbout(model.DoubtDuplicate, like, evidence)
}
