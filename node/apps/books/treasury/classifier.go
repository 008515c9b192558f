package treasury

import (
	"slices"
	"strings"
	"sync"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/vault"
)

// classifier decides what each statement line of one account is: a gift, a payment, a refund, a
// transfer, a repeat of an earlier line, and so on. The lines come from a file or from the inbox.
//
// It returns a [decision] for each line, and has no access to the transactions or the report that
// a [writer] builds from them. A decision depends on the earlier ones, so a classifier serves one
// pass over its lines.
type classifier struct {
	*bookIndex
	in      Importing
	deriver *vault.Deriver
	file    *statementFile // nil for the inbox

	// once is set if the answers apply only to their own lines, and must not become rules.
	once bool

	account *ownAccount
	others  []*ownAccount
	funds   []fundName
	lines   []*line

	ruleSet ruleSet

	// withPlanRules returns ruleSet together with the rules that a review ignores.
	withPlanRules func() ruleSet

	// lessons are the rules derived from this run's answers, and taught is ruleSet with them added.
	lessons map[*line]Rule
	taught  ruleSet

	// revised holds the rules that followCorrection has changed, by the line that used them.
	revised map[*line]Rule

	expected  map[int64][]*expectedItem
	debts     *debtIndex
	approved  []Proposal
	originals originals

	// paired holds the references of the transfer ends that a line of this run has taken.
	paired map[string]bool

	// reserved holds the references of the ends that reserveEnds has set aside.
	reserved map[string]bool

	// pending holds the changes that this run's lines will make to the funds' balances.
	pending fundChanges

	// transfers caches the result of learnTransfers. It is nil until it is needed.
	transfers map[payeeKey]string

	// stated returns the book's stated balances. It may read the whole book, so it is called only
	// for a line that depends on them.
	stated func() []books.StatedBalance
}

func (ix *bookIndex) newClassifier(a *ownAccount, in Importing, d *vault.Deriver) *classifier {
	in.AskPerLine = in.AskPerLine || in.Review
	c := &classifier{
		bookIndex: ix,
		in:        in,
		deriver:   d,
		account:   a,
		funds:     fundNames(ix.balance.Funds),
		originals: originals{all: slices.Clip(a.entries)},
		revised:   map[*line]Rule{},
		paired:    map[string]bool{},
		pending:   fundChanges{},
	}
	c.ruleSet = c.applicableRules()
	c.withPlanRules = sync.OnceValue(func() ruleSet {
		return newRuleSet(c.rules.All(), a.Label, func(*Rule) bool { return true })
	})
	c.others = c.otherAccounts()
	return c
}

// applicableRules returns the rules for this run. A review ignores the rules that were learned from
// plans: it learns from the book's entries instead, and so from their corrections too.
func (c *classifier) applicableRules(lessons ...Rule) ruleSet {
	rules := c.rules
	if len(lessons) > 0 {
		rules = rules.with(lessons...)
	}
	isLesson := map[Rule]bool{}
	for _, r := range lessons {
		isLesson[r] = true
	}
	return newRuleSet(rules.All(), c.account.Label, func(r *Rule) bool {
		return !c.in.Review || r.Origin != PlanRule || isLesson[*r]
	})
}

// isCard reports whether the account is a debt account, such as a credit card.
func (c *classifier) isCard() bool { return books.SignOf(c.account.Class) < 0 }

// income returns the labels of the active income accounts of the given types. The type "" means
// gifts.
func (c *classifier) income(sorts ...book.Earning) (labels []string) {
	for _, a := range c.balance.Accounts {
		if a.Class == book.Income && slices.Contains(sorts, a.Income) && a.Asset == c.account.Asset && !a.Retired {
			labels = append(labels, a.Label)
		}
	}
	return labels
}

// accounts returns the labels of the other active accounts of the given classes, in the statement's
// currency.
func (c *classifier) accounts(classes ...book.Class) (labels []string) {
	for _, a := range c.balance.Accounts {
		if slices.Contains(classes, a.Class) && a.Asset == c.account.Asset && a.ID != c.account.ID && !a.Retired {
			labels = append(labels, a.Label)
		}
	}
	return labels
}

// label resolves the ID of an account or a fund to its label. Other names are returned unchanged,
// for the book to validate.
func (c *classifier) label(name string) string {
	for _, a := range c.balance.Accounts {
		if a.ID.String() == name {
			return a.Label
		}
	}
	for _, f := range c.balance.Funds {
		if f.ID.String() == name || strings.EqualFold(f.Label, name) {
			return f.Label
		}
	}
	return name
}

// missingAccount reports whether an answer names a starter account that the book lacks.
func (c *classifier) missingAccount(a Answer) bool {
	_, starter := starterAccounts[a.Account]
	return starter && !slices.ContainsFunc(c.balance.Accounts, func(b books.BookAccount) bool {
		return strings.EqualFold(b.Label, a.Account) && b.Asset == c.account.Asset
	})
}
