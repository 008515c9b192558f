package classify

import (
	"slices"
	"strings"

	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/model"
)

// decide classifies a line that no person has answered. Each step can revise the earlier ones:
//
//  1. The rules apply. If one skips the line, that is final.
//  2. The line may settle something that the book expects, such as a pledge or a bill.
//  3. Otherwise it may repeat an earlier transfer, or is classified by its direction. A refund, a
//     fee or a transfer is then connected with the entry or line to which it belongs.
//  4. Its fund and its account are chosen.
//  5. It waits if it may be in the book already.
//  6. In a review, the payee's earlier entries improve the suggestion, and scripts get a guess.
//
// For example, "Ann Lee, Zakat, 5.00" matches no rule. It settles her pledge of 5.00 to the fund
// Zakat if there is one. Otherwise step 3 makes it a gift, and step 4 gives it that fund.
func (c *Classifier) decide(l *model.Line, rules RuleSet) Decision {
	d := c.applyRules(rules, l)
	if d.What == model.AsSkipped && d.Why == "" {
		if l.Question == model.LeftOutBefore {
			c.assume(&d, l.Question)
		}
		return d
	}
	if d.rule.guessesInterest(l) {
		c.assume(&d, mayBeInterest)
	}

	mentions := c.mentions(l)
	c.settleExpected(l, &d, mentions)
	if d.By != model.ByMatch {
		c.repeatTransfer(l, &d)
		if d.What == "" {
			c.fallBack(l, &d)
		}
		c.connect(l, &d)
	}

	c.chooseFund(l, &d, mentions)
	c.addQuestions(l, &d)
	d.fundChosen = d.Fund != ""
	d.CitesNote = len(mentions.funds) > 0 && l.Note != ""
	c.completeAll(l, &d)
	if !d.Answer.IsSplit() && c.MissingAccount(d.Answer) {
		d.Ask("it needs the account " + d.Account + ", which confirming the line adds to the book")
	}

	c.askAboutDuplicates(l, &d)
	c.awaitPurchases(l, &d)
	if c.in.Review {
		if d.By == model.ByRule && d.rule != nil && d.rule.Origin == ScriptRule {
			d.addTask(ruledByPlan)
		}
		d.undecided = c.undecidedCells(l, &d)
		d.planned = c.plannedAnswer(l, &d)
		c.applyHistory(l, &d)
		d.guess = c.guessFor(l, &d, rules)
	}
	return d
}

// guessesInterest reports whether r is a starter rule that takes a line for interest because of a
// word within a longer text, as in "Local Interest Society". The rule may be nil.
func (r *numberedRule) guessesInterest(l *model.Line) bool {
	isInterestWord := r != nil && r.Origin == StarterRule && r.Kind == "" && r.What == model.AsIncome
	return isInterestWord && !slices.Contains(r.patterns, banktext.PhraseOf(l.Text))
}

// settleExpected matches a line with a pledge, a commitment or an approved payment, or else with a
// debt.
func (c *Classifier) settleExpected(l *model.Line, d *Decision, mentions fundMentions) {
	if !c.mayBeExpected(l) || c.isApprovedBounce(l, d) {
		return
	}
	if l.Kind == bank.KindPayment {
		c.matchExpected(l, d, mentions)
	}
	if d.By != model.ByMatch && !l.PaysNoDebt {
		c.matchDebts(l, d, mentions)
	}
}

// connect finds what belongs with a line: its parts, the entry that it refunds or follows, or the
// other end of an exchange or a transfer.
func (c *Classifier) connect(l *model.Line, d *Decision) {
	switch {
	case l.Parts != nil:
		c.suggestParts(l, d)
	case d.What == model.AsRefund:
		c.matchRefund(l, d)
	case d.What == model.AsExchange:
		c.findExchange(l, d)
	case l.FollowsPayment():
		c.followRelated(l, d)
	default:
		c.guardAccounts(l, d)
		if d.What == model.AsTransfer && d.Account == "" {
			c.transferAccount(l, d)
		}
		if !l.Distinct && !c.asksAboutRepeat(l) {
			c.matchOtherEnd(l, d)
		}
	}
}

// chooseFund chooses a line's fund from the file's columns, from the line's text, or for a transfer
// from the funds' balances. A match and the parts of a split line have their funds already.
func (c *Classifier) chooseFund(l *model.Line, d *Decision, mentions fundMentions) {
	if d.By == model.ByMatch || d.Answer.IsSplit() || !d.Answer.NeedsFund() {
		return
	}
	c.applyColumns(l, d)
	c.guardFunds(l, d, mentions)
	if d.What == model.AsTransfer && d.Doubt != model.DoubtFund && !d.fundKnown && !d.FundImplied {
		d.FundImplied = d.Fund == "" && c.followsBalances(l, d)
		c.transferFunds(l, d)
	}
}

// addQuestions makes a line wait if it has a stored question, or if a review has only guessed what
// it is.
func (c *Classifier) addQuestions(l *model.Line, d *Decision) {
	if d.By == model.ByFallback && c.in.Review && l.Question != model.DetailsErased {
		d.Ask(NoRule)
	}
	d.Ask(l.Question)
	if d.learned {
		c.assume(d, likeEarlierTransfer)
	}
}

// askAboutDuplicates asks whether a line is the same money as another statement's line, an entry or
// a batch. These questions replace any other, and the last that applies wins.
func (c *Classifier) askAboutDuplicates(l *model.Line, d *Decision) {
	if l.Repeats != "" {
		c.askAboutRepeat(l, d)
	}
	if l.Twin.Grade != model.Unrelated {
		c.askAboutTwin(l, d)
	}
	if c.Account.InBatch(l) && !c.in.Alike {
		c.askAboutBatch(l, d)
	}
}

// askAboutTwin asks whether a line is the same money as the entries that it resembles.
func (c *Classifier) askAboutTwin(l *model.Line, d *Decision) {
	const advice = ". Skip the line if it is the same money; otherwise say what it is"
	d.Why = "the book has an entry with this amount" + advice
	switch {
	case !c.in.Review:
	case c.twinNamesOthers(l, d.Who): // Only a person may drop it, or book it again.
		d.Why = "the book has an entry with this amount, under another name" + advice
		d.Answer = model.Answer{Who: d.Who}
	default: // An unedited plan must not book it again.
		d.Answer = model.Answer{What: model.AsSkipped, Who: d.Who}
	}

	var evidence []string
	for _, e := range l.Twin.Found {
		evidence = append(evidence, c.Summary(c.Account, e))
	}
	d.DoubtAbout(model.DoubtDuplicate, model.RefsOf(l.Twin.Found), strings.Join(evidence, "; "))
}
