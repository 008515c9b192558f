package classify

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/model"
)

// applyFundColumn gives a line the fund whose label the file has for it, unless its text disagrees.
func (c *Classifier) applyFundColumn(l *model.Line, d *Decision) {
	f := c.Fund(l.Fund)
	if f == nil || l.FollowsPayment() || (d.What != "" && !d.NeedsFund()) {
		return
	}
	d.Fund = f.Label
	if c.mentions(l).restrictedBesides(f.Label, l.Fund) {
		d.Fund = ""
	}
}

// hasUnknownCampaign reports whether the file gives a line a fund or a campaign that the book does not have.
func (c *Classifier) hasUnknownCampaign(l *model.Line) bool {
	return len(c.Funds) > 1 && l.Kind == bank.KindPayment && l.Fund != "" && c.Fund(l.Fund) == nil
}

// rulesCoverFund reports whether the rules that give a line a fund were written with its words in view.
// They were not if the line names an unknown campaign or a restricted fund that none of them mentions.
func (c *Classifier) rulesCoverFund(l *model.Line, fund string, rules []*numberedRule) bool {
	var written []string
	hasCampaign := false
	for _, r := range rules {
		if r.Fund == fund {
			written = append(written, r.Says, r.Name)
			hasCampaign = hasCampaign || r.Field == fieldFund || banktext.PhraseOf(r.Says).Has(banktext.PhraseOf(l.Fund))
		}
	}
	if c.hasUnknownCampaign(l) && !hasCampaign {
		return false
	}
	m := c.mentions(l)
	return !m.limited && !m.restrictedBesides(fund, strings.Join(written, " "))
}

// namesOtherFund reports whether a line's column or text names a fund other than the one with a label.
func (c *Classifier) namesOtherFund(l *model.Line, label string) bool {
	if f := c.Fund(l.Fund); f != nil && f.Label != label {
		return true
	}
	return slices.ContainsFunc(c.mentions(l).funds, func(f model.FundName) bool { return f.Label != label })
}

// DefaultFund returns the fund that an empty cell means: the import's, or else the only unrestricted one.
func (c *Classifier) DefaultFund(l *model.Line) string {
	return cmp.Or(l.Source.Fund, c.OnlyUnrestricted())
}

// fillFund gives a part the default fund. The line waits instead if it names a restricted fund or an unknown
// campaign.
func (c *Classifier) fillFund(l *model.Line, d *Decision, part *model.Answer) {
	column := c.Fund(l.Fund)
	fund := c.DefaultFund(l)
	if column != nil {
		fund = column.Label
	}

	switch m := c.mentions(l); {
	case m.restrictedBesides(fund, "") || m.limited:
		named := strings.Join(model.LabelsOf(m.funds), " and ")
		d.AskAbout(model.DoubtFund, "its text mentions "+named+", so say which fund it belongs to")
	case c.hasUnknownCampaign(l):
		d.AskAbout(model.DoubtFund, "no rule says which fund the file's fund or campaign is")
	case fund == "":
		d.AskAbout(model.DoubtFund, model.SeveralFit+strings.Join(model.LabelsOf(c.Funds), ", "))
	default:
		part.Fund = fund
	}
}
