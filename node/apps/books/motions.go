package books

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// Motions looks up motions in the ledger's ballots. Package motions implements it.
type Motions interface {
	// Of returns the motions of the ballot with a title or ID prefix. It returns a
	// [*problem.RefusedError] if there is no such ballot.
	Of(ctx context.Context, ballot string, p problem.Progress) ([]Motion, error)
}

// WithMotions returns a copy of k that can cite and check motions. Without a [Motions], every
// citation is [MotionUnknown].
func (k *Local) WithMotions(m Motions) *Local {
	other := *k
	other.motions = m
	return &other
}

// Motion is a question that a ballot carries or rejects.
type Motion struct {
	book.Citation
	// Title is the ballot's title.
	Title   string      `json:"title,omitempty"`
	Text    string      `json:"text,omitempty"`
	Details string      `json:"details,omitempty"`
	State   MotionState `json:"state"`
	// Wording is the operative text, from Text and Details. Amount is the spending limit, if any.
	Wording string      `json:"wording,omitempty"`
	Amount  book.Amount `json:"amount,omitzero"`
}

// MotionState says whether a motion authorises anything.
type MotionState string

// The states of a motion.
const (
	// MotionCarried means that the motion was carried, and that the result is final.
	MotionCarried MotionState = "carried"
	// MotionRejected means that the motion was not carried, or that its vote was abandoned.
	MotionRejected  MotionState = "not-carried"
	MotionPending   MotionState = "not-final"
	MotionRehearsal MotionState = "rehearsal"
	MotionAmendment MotionState = "amendment" // it only rewords another motion of a meeting
	MotionNoQuorum  MotionState = "no-quorum" // a meeting voted on it without its quorum
	MotionUnknown   MotionState = "unknown"   // the ledger has no such motion
	// MotionContradicted means that the trustees' proofs show other totals.
	MotionContradicted MotionState = "contradicted"
)

var motionFaults = map[MotionState]string{
	MotionRejected: "was not carried", MotionPending: "has no final result yet", MotionRehearsal: "was only a rehearsal", MotionUnknown: "is not in this ledger",
	MotionAmendment: "only amends another motion", MotionNoQuorum: "was put to a meeting without a quorum",
	MotionContradicted: "has totals that the trustees' proofs contradict",
}

// Name returns the name by which a request cites the motion.
func (m *Motion) Name() string { return m.Ballot.String() + "/" + m.Question }

func (m *Motion) String() string {
	return fmt.Sprintf("%q", record.Shorten(cmp.Or(m.Wording, m.Title, m.Name())))
}

// limit returns the amount of an asset that the motion allows, or 0. A book may count the same
// currency with other decimal places.
func (m *Motion) limit(a book.Asset) int64 {
	if m.Amount.Units == 0 || !strings.EqualFold(m.Amount.Asset.Name(), a.Name()) {
		return 0
	}
	units := m.Amount.Units
	for range m.Amount.Asset.Places() - a.Places() {
		units /= 10
	}
	for range a.Places() - m.Amount.Asset.Places() {
		units = min(units, math.MaxInt64/10) * 10
	}
	return units
}

// doubt returns a warning if a motion has no amount, but its wording seems to allow less than was
// paid. That is a guess, so it is for the treasurer only, and never published.
func (m *Motion) doubt(a book.Asset, paid int64) string {
	guess := book.StatedAmount(m.Wording, a)
	if m.Amount.Units != 0 || guess == 0 || paid <= guess {
		return ""
	}
	return fmt.Sprintf("the motion %v has no limit recorded, but seems to mention %s %s, and the payments come to %s: check its wording",
		m, a.Text(guess), a.Name(), a.Text(paid))
}

// NewCitation makes a payment that is already in the book cite a motion.
type NewCitation struct {
	Ref string `json:"ref"`
	// Motion is a ballot's title or ID prefix. If the ballot has several motions, a slash and the
	// question's ID follow.
	Motion string `json:"motion"`
}

// CitedMotion is a motion with the amounts that cite it.
type CitedMotion struct {
	Motion
	Amounts []CitedAmount `json:"amounts"`
	// Warning compares the payments with a figure in the wording of a motion that has no amount.
	Warning string `json:"warning,omitempty"`
}

// CitedAmount compares a motion's amount with its citations in all books of the same writer.
type CitedAmount struct {
	Asset book.Asset `json:"asset"`
	Limit string     `json:"limit,omitempty"` // empty if the motion states no amount of the asset
	// Paid is the total of the payments, less refunds.
	Paid string `json:"paid"`
	// Planned is the total of the budgets for spending.
	Planned string `json:"planned,omitempty"`
}

// The breach kinds of citations. The breach of a budget has no reference.
const (
	NotCarried book.BreachKind = "not-carried"
	OverMotion book.BreachKind = "over-motion"
)

// withNamedMotions returns a copy of k that has the motions which an act cites. They are looked up
// first, because counting a ballot must not block the books.
func (k *Local) withNamedMotions(ctx context.Context, a *BookAct, p problem.Progress) (*Local, error) {
	other := *k
	other.named = map[string]*Motion{}
	names := []string{a.motion()}
	for i := range a.Batch {
		names = append(names, a.Batch[i].motion())
	}
	for _, name := range names {
		if name == "" || other.named[name] != nil {
			continue
		}
		m, err := k.findMotion(ctx, name, p)
		if err != nil {
			return nil, err
		}
		if m.State != MotionCarried {
			return nil, problem.Refuse(problem.ClassFailure, string(NotCarried), "cite a motion that is final and carried", "the motion %v %s", m, motionFaults[m.State])
		}
		other.named[name] = m
	}
	return &other, nil
}

// motion returns the name of the motion that the act cites, or "".
func (a *BookAct) motion() string {
	switch {
	case a.Post != nil:
		return a.Post.Motion
	case a.Propose != nil:
		return a.Propose.Motion
	case a.Plan != nil:
		return a.Plan.Motion
	case a.Cite != nil:
		return a.Cite.Motion
	}
	return ""
}

func (k *Local) findMotion(ctx context.Context, name string, p problem.Progress) (*Motion, error) {
	if k.motions == nil {
		return nil, errors.ErrUnsupported
	}
	all, err := k.motions.Of(ctx, name, p)
	if ballot, question, ok := strings.Cut(name, "/"); ok && errors.As(err, new(*problem.RefusedError)) {
		all, err = k.motions.Of(ctx, ballot, p)
		all = slices.DeleteFunc(all, func(m Motion) bool { return m.Question != question })
	}
	switch {
	case err != nil:
		return nil, err
	case len(all) == 0:
		return nil, problem.Refuse(problem.ClassNotFound, "no-such-motion", "cite a question that is carried or rejected", "there is no motion in %q", record.Shorten(name))
	case len(all) > 1:
		var choices []string
		for _, m := range all {
			choices = append(choices, m.Question+" "+m.String())
		}
		return nil, problem.Refuse(problem.ClassUsage, "ambiguous-motion", "add a slash and the question's ID", "the ballot has several motions: %s", strings.Join(choices, ", "))
	}
	return &all[0], nil
}

// describeMotion returns the wording of a motion that the current act names, or "".
func (v *bookView) describeMotion(c *book.Citation) string {
	for _, m := range v.named {
		if c != nil && m.Citation == *c {
			return m.String()
		}
	}
	return ""
}

// citeMotion adds a citation to a payment. It warns if the payment exceeds the motion's amount, but
// does not refuse it, because the money may already have moved.
func (v *bookView) citeMotion(plan *BookActed, t *book.Transaction, name string) error {
	m := v.named[name]
	if m == nil {
		return nil
	}
	if t.Type != book.Payment {
		return problem.Refuse(problem.ClassUsage, "usage", "leave the motion out", "only a payment or a budget can cite a motion")
	}
	t.Motion = &m.Citation
	posted := book.Posted{Transaction: t}
	if i, ok := v.Find(t.Ref); ok {
		posted.Refunded = v.Transaction(i).Refunded
	}
	uses := v.motionUses()
	for _, paid := range v.paidBy(&posted) {
		limit, total := m.limit(paid.Asset), paid.Units
		for _, u := range uses {
			paysUnderMotion := u.Citation == m.Citation && u.Asset == paid.Asset && u.kind == usedByPayment
			isThisPayment := !u.elsewhere && u.ref == t.Ref
			if paysUnderMotion && !isThisPayment {
				total = addCapped(total, u.Units)
			}
		}
		if doubt := m.doubt(paid.Asset, total); doubt != "" {
			plan.Warnings = append(plan.Warnings, doubt)
		} else if m.Amount.Units != 0 && total > limit {
			plan.Warnings = append(plan.Warnings, fmt.Sprintf("the payments that cite this motion come to %s, and it allows %s; the public page will say so", v.money(paid.Asset, total), v.money(paid.Asset, limit)))
		}
	}
	return nil
}

// citeLater builds the note in which a booked payment cites a motion.
func (v *bookView) citeLater(plan *BookActed, n *NewCitation) (any, error) {
	of, err := v.findTransaction(n.Ref)
	switch {
	case err != nil:
		return nil, err
	case n.Motion == "":
		return nil, problem.Refuse(problem.ClassUsage, "usage", "name the ballot", "a motion is required")
	case of.Reversed:
		return nil, problem.Refuse(problem.ClassFailure, string(book.ReasonAlreadyReversed), "use the entry that replaces it", "entry %s was corrected", of.Ref)
	}
	t := *of.Transaction
	if err := v.citeMotion(plan, &t, n.Motion); err != nil {
		return nil, err
	}
	plan.What = "entry " + of.Ref + " cites the motion " + v.describeMotion(t.Motion)
	return &book.Cited{Of: of.ID, Motion: *t.Motion}, nil
}

// citeInPlan adds a citation to a budget.
func (v *bookView) citeInPlan(plan *BookActed, p *book.Plan, name string) {
	m := v.named[name]
	if m == nil {
		return
	}
	p.Motion, plan.What = &m.Citation, plan.What+"; motion: "+m.String()
	if limit := m.limit(p.Asset); p.Account == nil && limit != 0 && p.Units > limit {
		plan.Warnings = append(plan.Warnings, "the motion allows only "+v.money(p.Asset, limit)+"; the public page will say so")
	}
}

// citationOf returns the motion that a payment cites, or nil. The newest note about the payment
// overrides the payment's own Motion field.
func (v *bookView) citationOf(t *book.Posted) *book.Citation {
	if t.Type != book.Payment {
		return nil
	}
	if v.cited == nil {
		v.cited = map[record.ContentID]*book.Citation{}
		for _, note := range v.Notes() {
			if c, ok := note.(*book.Cited); ok {
				v.cited[c.Of] = &c.Motion
			}
		}
	}
	return cmp.Or(v.cited[t.ID], t.Motion)
}

// paidBy returns what a payment spends or takes out of the holding accounts, less refunds.
func (v *bookView) paidBy(t *book.Posted) (all []book.Amount) {
	sums := map[book.Asset]int64{}
	for _, m := range t.Moves {
		if from, to := v.Account(m.From), v.Account(m.To); to.Class == book.Spending || from.Class == book.Holding {
			sums[from.Asset] += m.Units
		}
	}
	for _, back := range t.Refunded {
		sums[back.Asset] -= back.Units
	}
	for _, a := range slices.Sorted(maps.Keys(sums)) {
		all = append(all, book.Amount{Asset: a, Units: sums[a]})
	}
	return all
}

// addCapped adds two amounts that are not negative. It stops at the largest int64, because the
// rules limit only the sums within one book.
func addCapped(a, b int64) int64 { return a + min(b, math.MaxInt64-a) }

// motionUse is an amount that cites a motion.
type motionUse struct {
	book.Citation
	book.Amount
	kind useKind
	// ref is the reference of a payment.
	ref  string
	fund string
	days Days // the date of a payment, or the period of a budget
	// elsewhere marks a use in another book of the same writer.
	elsewhere bool
}

type useKind int

const (
	usedByPayment useKind = iota
	usedByPlan
	usedByProposal
)

// motionUses returns the citations of the writer's other books, and then those of this book. A
// motion's amount cannot be spent once in each book.
func (v *bookView) motionUses() (all []motionUse) {
	own := v.ownMotionUses()
	if len(own)+len(v.named) == 0 {
		return nil
	}
	for _, b := range v.all() {
		if b.ID == v.Book.ID || b.Definition().Writer != v.Writer || len(b.Successors()) > 0 || slices.Contains(b.Predecessors(), v.Book.ID) {
			continue
		}
		for _, u := range (&bookView{Book: b}).ownMotionUses() {
			u.elsewhere = true
			all = append(all, u)
		}
	}
	return append(all, own...)
}

func (v *bookView) ownMotionUses() (all []motionUse) {
	for i := range v.Transactions() {
		if v.Body(i).Type != book.Payment {
			continue
		}
		t := v.Transaction(i)
		if c := v.citationOf(&t); c != nil && !t.Reversed {
			for _, paid := range v.paidBy(&t) {
				all = append(all, motionUse{Citation: *c, Amount: paid, ref: t.Ref, fund: v.Label(t.Moves[0].Fund), days: oneDay(t.Date)})
			}
		}
	}
	applied := map[*book.Plan]int64{}
	for _, spans := range v.plans(Days{Until: endOfDays}) {
		for _, s := range spans {
			applied[s.plan] += plannedUpTo(s.plan, s.Until) - plannedUpTo(s.plan, s.Since.AddDays(-1))
		}
	}
	for _, note := range v.Notes() {
		if p, ok := note.(*book.Plan); ok && p.Motion != nil && applied[p] > 0 {
			u := motionUse{Citation: *p.Motion, Amount: book.Amount{Asset: p.Asset}, kind: usedByPlan, fund: v.Label(p.Fund)}
			u.days = Days{Since: p.Since, Until: p.Until}
			if p.Account == nil { // planned income needs no authority
				u.Units = applied[p]
			}
			all = append(all, u)
		}
	}
	for _, p := range v.Proposals() {
		if p.Motion != nil && !p.Used && len(p.Moves) > 0 {
			all = append(all, motionUse{Citation: *p.Motion, Amount: book.Amount{Asset: v.asset(p.Moves[0].From)}, kind: usedByProposal})
		}
	}
	return all
}

// checkMotions adds the cited motions to a check, with a breach for each payment or budget that its
// motion does not cover.
func (k *Local) checkMotions(ctx context.Context, out *BookCheck, uses []motionUse, p problem.Progress) error {
	listed, err := k.lookUpCited(ctx, out, uses, p)
	if err != nil {
		return err
	}
	type key struct {
		book.Citation
		asset book.Asset
	}
	type totals struct {
		// at is the index in the motion's Amounts.
		at                   int
		limit, paid, planned int64
	}
	sums := map[key]*totals{}
	for _, u := range uses {
		i, ok := listed[u.Citation]
		if !ok {
			continue
		}
		m, a := &out.Motions[i], u.Asset
		sum := sums[key{u.Citation, a}]
		if sum == nil {
			sum = &totals{at: len(m.Amounts), limit: m.limit(a)}
			sums[key{u.Citation, a}], m.Amounts = sum, append(m.Amounts, CitedAmount{Asset: a})
		}
		total, subject := &sum.paid, "it"
		if u.kind == usedByPlan {
			total, subject = &sum.planned, "a budget of "+u.fund
		}
		*total = addCapped(*total, u.Units)
		m.Amounts[sum.at] = CitedAmount{a, textIfAny(a, sum.limit), a.Text(sum.paid), textIfAny(a, sum.planned)}
		m.Warning = cmp.Or(m.doubt(a, sum.paid), m.Warning)
		breach := BookBreach{Ref: u.ref, Kind: OverMotion, Fund: u.fund, Text: subject + " cites the motion " + m.String() + ", which "}
		breach.Date = u.days.Since
		if u.kind == usedByPlan {
			breach.Until = u.days.Until
		}
		switch {
		case u.elsewhere, u.kind == usedByProposal:
			continue
		case m.State != MotionCarried:
			breach.Kind, breach.Text = NotCarried, breach.Text+motionFaults[m.State]
		case u.Units == 0, *total <= sum.limit, m.Amount.Units == 0, sum.limit == 0 && u.kind == usedByPlan:
			continue
		case sum.limit == 0:
			breach.Text += "states no amount in " + a.Name()
		default:
			breach.Text += fmt.Sprintf("allows %s %s, but the total comes to %s", k.words.Amount(a.Text(sum.limit)), a.Name(), k.words.Amount(a.Text(*total)))
		}
		out.Breaches = append(out.Breaches, breach)
	}
	return nil
}

func textIfAny(a book.Asset, units int64) string {
	if units == 0 {
		return ""
	}
	return a.Text(units)
}

// lookUpCited adds the motions that the book itself cites to a check, and returns their indexes.
func (k *Local) lookUpCited(ctx context.Context, out *BookCheck, uses []motionUse, p problem.Progress) (map[book.Citation]int, error) {
	listed, ballots := map[book.Citation]int{}, map[record.ContentID][]Motion{}
	for _, u := range uses {
		if _, ok := listed[u.Citation]; ok || u.elsewhere {
			continue
		}
		all, ok := ballots[u.Ballot]
		if !ok && k.motions != nil {
			var err error
			if all, err = k.motions.Of(ctx, u.Ballot.String(), p); err != nil && !errors.As(err, new(*problem.RefusedError)) {
				return nil, err
			}
			ballots[u.Ballot] = all
		}
		m := Motion{Citation: u.Citation, State: MotionUnknown}
		if i := slices.IndexFunc(all, func(m Motion) bool { return m.Citation == u.Citation }); i >= 0 {
			m = all[i]
		}
		listed[u.Citation], out.Motions = len(out.Motions), append(out.Motions, CitedMotion{Motion: m})
	}
	return listed, nil
}

// MotionOf returns the motion that a citation names, or nil if the book does not cite it.
func (c *BookCheck) MotionOf(cited *book.Citation) *CitedMotion {
	for i := range c.Motions {
		if cited != nil && c.Motions[i].Citation == *cited {
			return &c.Motions[i]
		}
	}
	return nil
}
