package treasury

import (
	"context"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// expectedItem is money that the book expects to move: an approved payment, a bill, an invoice, a
// pledge or a commitment.
type expectedItem struct {
	Answer
	proposal *Proposal // if it is an approved payment
	taken    bool
}

// loadExpected lists the items that a line of the account can settle, by amount.
func (c *classifier) loadExpected(ctx context.Context, p problem.Progress) error {
	answered := map[string]bool{}
	for _, a := range c.in.Answers {
		for _, part := range a.parts() {
			answered[part.Settles] = true
		}
	}
	c.expected = map[int64][]*expectedItem{}
	add := func(units int64, a Answer, proposal *Proposal) {
		if c.fund(a.Fund) != nil && !answered[a.Settles] {
			c.expected[units] = append(c.expected[units], &expectedItem{Answer: a, proposal: proposal})
		}
	}

	if c.balance.Approver != nil {
		all, err := c.Proposals(ctx, c.question.Book, p)
		if err != nil {
			return err
		}
		c.approved = slices.DeleteFunc(all, func(p Proposal) bool {
			return p.State != books.ProposalApproved || p.Type != book.Payment || p.Corrects != ""
		})
	}
	for i := range c.approved {
		p := &c.approved[i]
		var units int64
		for _, m := range p.Moves {
			if m.From == c.account.Label && m.Asset == c.account.Asset {
				units -= m.Units
			}
		}
		id := p.BookProposal.ID.String()[:records.ShortBallot]
		add(units, Answer{What: AsPayment, Who: p.Payee, Account: p.Moves[0].To, Fund: p.Moves[0].Fund, Category: p.Category, Settles: id}, p)
	}
	if c.isCard() {
		return nil
	}

	debts := c.accounts(book.Liability, book.Receivable)
	inUse := func(b books.FundBalance) bool { return slices.Contains(debts, b.Account) }
	if slices.ContainsFunc(c.balance.Balances, inUse) { // the report reads the whole book
		open, err := c.Books.Report(ctx, books.ReportQuestion{BookQuestion: c.question, Kind: books.OwedReport}, p)
		if err != nil {
			return err
		}
		for _, o := range open.Lines {
			if o.Asset != c.account.Asset || o.Units <= 0 || !slices.Contains(debts, o.Of) {
				continue
			}
			if o.What != string(report.Owed) {
				o.Units = -o.Units
			}
			add(o.Units, Answer{What: AsOwed, Who: c.describe(&entry{party: o.Who}).Who, Account: o.Of, Fund: o.Fund, Settles: o.Ref}, nil)
		}
	}

	for _, promise := range c.balance.Promises {
		units, err := promise.Asset.Units(promise.Open)
		id := promise.ID.String()[:records.ShortBallot]
		switch {
		case err != nil || promise.Asset != c.account.Asset:
		case promise.Account == "":
			add(units, Answer{What: AsGift, Who: c.describe(&entry{party: promise.Donor}).Who, Fund: promise.Fund, Settles: id}, nil)
		case promise.Account == c.account.Label:
			add(-units, Answer{What: AsPayment, Fund: promise.Fund, Settles: id}, nil)
		}
	}
	return nil
}

// approvedNamed returns the approved payment whose ID starts with prefix, or nil.
func (c *classifier) approvedNamed(prefix string) *Proposal {
	for i := range c.approved {
		if prefix != "" && books.Names(prefix, c.approved[i].BookProposal.ID, "") {
			return &c.approved[i]
		}
	}
	return nil
}

// matchExpected lets a line settle an expected item of its amount.
func (c *classifier) matchExpected(l *line, d *decision, mentions fundMentions) {
	m := best(c.expected[l.Units], func(item *expectedItem) grade {
		g := gradeName(item.Who, l, d.Who)
		switch {
		case item.taken:
			return unrelated
		case g == exact && item.What != AsGift:
			return g
		case item.proposal != nil:
			return doubtful
		case d.What != "" && d.What != item.What && !d.rule.catchesAll(), mentions.restricted() && !mentions.only(item.Fund):
			return unrelated
		case item.What == AsGift:
			return gradePledge(item, l, g)
		case l.Party() == "", g == likely:
			return likely
		}
		return unrelated
	})
	if m.grade == unrelated {
		return
	}
	isPledge := m.found[0].What == AsGift
	if m.tied && !c.in.Review && (m.grade == likely || isPledge) {
		return
	}

	item, ruled := m.found[0], d.Answer
	item.taken = m.grade > doubtful
	*d = decision{Answer: item.Answer, by: ByMatch}
	d.Who = ruled.Who
	if item.Account == "" && ruled.What == item.What {
		d.Account = ruled.Account
		d.Category = ruled.Category
	}
	switch {
	case m.grade == doubtful && isPledge:
		d.ask("it has the amount of a pledge, but not its donor's name, so say whether it settles that pledge")
		d.doubtAbout(DoubtSettles, item.Settles, item.Who)
	case m.grade == doubtful:
		d.ask("it has the amount of an approved payment, but not its payee's name. Confirm the line if it is that payment; otherwise clear what it settles")
		d.doubtAbout(DoubtApproved, item.Settles, item.Who)
	case m.certain() && isPledge: // a donor can also give besides their pledge
		c.assume(d, "its amount and donor suggest that it settles a pledge")
		d.doubtAbout(DoubtSettles, item.Settles, item.Who)
	case !m.certain():
		c.assume(d, "only its amount shows which pledge, commitment or bill it settles")
		d.doubtAbout(DoubtSettles, item.Settles, item.Who)
	case item.proposal != nil:
		d.remark = "it is the approved payment " + item.Settles
	}
}

// gradePledge refines the comparison of a pledge's donor with a line.
func gradePledge(pledge *expectedItem, l *line, byName grade) grade {
	if byName == likely && pledge.Who != "" && startsWithOtherName(l.Party(), pledge.Who) {
		return doubtful
	}
	if byName >= likely || l.Party() != "" {
		return byName
	}

	fund := phraseOf(pledge.Fund)
	words := slices.DeleteFunc(stableWords(l.Text), func(w string) bool { return isGeneric(w) || fund.has(phraseOf(w)) })
	if len(words) == 0 || shortens(words, nameWords(pledge.Who).words()) {
		return likely
	}
	return doubtful
}

// startsWithOtherName reports whether a payer's name starts with a word that the donor's lacks,
// ignoring titles. "Mary Ann Lee" is probably not Ann Lee, whereas "Ann Mary Lee" probably is.
func startsWithOtherName(payer, donor string) bool {
	untitled := nameWords(payer).words()
	for _, word := range phraseOf(payer).words() {
		if !isNameWord(word) || isGeneric(word) || !slices.Contains(untitled, word) {
			continue
		}
		return !slices.ContainsFunc(nameWords(donor).words(), func(part string) bool {
			return shortens([]string{part}, []string{word})
		})
	}
	return false
}
