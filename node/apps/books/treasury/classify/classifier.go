package classify

import (
	"sync"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/model"
)

// Classifier decides what each statement line of one account is: a gift, a payment, a refund, a
// transfer, a repeat of an earlier line, and so on. The lines come from a file or from the inbox.
//
// It returns a [Decision] for each line, and has no access to the transactions that the booker builds
// from them. A decision depends on the earlier ones, so a classifier serves one pass over its lines.
type Classifier struct {
	*model.View
	in      *Options
	rules   *Rules
	history *History

	ruleSet RuleSet

	// withPlanRules returns ruleSet together with the rules that a review ignores.
	withPlanRules func() RuleSet

	// lessons are the rules derived from this run's answers. taught is ruleSet with those of them that
	// the adapter may apply to the run's other lines.
	lessons  map[*model.Line]Rule
	taught   RuleSet
	isLesson map[Rule]bool

	// revised holds the rules that followCorrection has changed, by the line that used them.
	revised map[*model.Line]Rule

	// paired holds the references of the transfer ends that a line of this run has taken.
	paired map[string]bool

	// reserved holds the references of the ends that reserveEnds has set aside.
	reserved map[string]bool

	// transfers caches the result of learnTransfers. It is nil until it is needed.
	transfers map[payeeKey]string
}

// Options holds the settings and the answers for one pass of a [Classifier]. The caller may complete them
// until it passes the first line, but must not change Review.
type Options struct {
	// From, To, Fund and Category are the import's defaults, as the user wrote them.
	From, To, Fund, Category string

	Alike      bool // Likely duplicates are booked too.
	Review     bool // Only a person, a rule or an exact match decides a line.
	ForPlan    bool // The run writes or books a plan.
	FilePlan   bool // ForPlan is set, and the caller has not asked for a review.
	AskPerLine bool // A missing default makes a line wait, instead of failing the import.
	FromFile   bool // The lines come from a file, and not from the inbox.

	// Answers classifies individual lines, by reference. If LeaveRest is set, the other lines are skipped.
	Answers   map[string]model.Answer
	LeaveRest bool // see Answers

	// Once is set if the answers apply only to their own lines, and must not become rules.
	Once bool

	// Disputed holds the references of the lines whose answers contradict each other.
	Disputed map[string]bool

	// Stated returns the book's stated balances. It may read the whole book, so it is called only
	// for a line that depends on them.
	Stated func() []books.StatedBalance
}

// New returns a classifier for the lines of a view.
func New(v *model.View, rules *Rules, history *History, in *Options) *Classifier {
	c := &Classifier{
		View:    v,
		in:      in,
		rules:   rules,
		history: history,
		revised: map[*model.Line]Rule{},
		paired:  map[string]bool{},
	}
	c.ruleSet = c.applicableRules()
	c.withPlanRules = sync.OnceValue(func() RuleSet {
		return NewRuleSet(c.rules.All(), v.Account.Label, func(*Rule) bool { return true })
	})
	return c
}

// applicableRules returns the rules for this run. A review ignores each [PlanRule]: it learns from the
// book's entries instead, and so from their corrections too.
func (c *Classifier) applicableRules(lessons ...Rule) RuleSet {
	rules := c.rules
	if len(lessons) > 0 {
		rules = rules.With(lessons...)
	}
	return NewRuleSet(rules.All(), c.Account.Label, func(r *Rule) bool { return !c.in.Review || r.Origin != PlanRule })
}

// FundIfNew returns the fund that a line would get as a new gift or payment, or "" if that needs a person.
func (c *Classifier) FundIfNew(l *model.Line) string {
	if len(c.Funds) > 1 && (l.Fund != "" || l.FollowsPayment() || l.Kind == bank.KindTransfer || c.mentions(l).restricted()) {
		return ""
	}
	return c.usualFund(l)
}
