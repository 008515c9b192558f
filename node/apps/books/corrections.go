package books

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// NewCorrection reverses a transaction and books the right one in its place. Empty fields keep the
// original's values.
//
// If a debt moves to another fund or account, the payments that settle it move with it.
//
// If any record needs an approval, it is proposed instead, and the result's Action is
// [book.ActionPropose]. Once it is approved, the same request makes the correction.
type NewCorrection struct {
	Ref    string `json:"ref"`
	Reason string `json:"reason,omitempty"` // permanently public
	Cancel bool   `json:"cancel,omitempty"` // the transaction never happened, so nothing replaces it
	// InYear spells out the default: the correction of a closed entry is dated in that entry's financial
	// year, if the year still has an open day.
	InYear bool `json:"in_year,omitempty"`

	Date     string  `json:"date,omitempty"` // when the money moved; it may be in a closed period
	Amount   string  `json:"amount,omitempty"`
	From     string  `json:"from,omitempty"`
	To       string  `json:"to,omitempty"`
	Fund     string  `json:"fund,omitempty"`
	Category *string `json:"category,omitempty"`
	Purpose  *string `json:"purpose,omitempty"`

	// Recipient is the private ID of the corrected payee, or empty for none. It cannot be a name.
	Recipient *string `json:"recipient,omitempty"`
	// Commits are added to the original's commitments, such as one to the corrected payee's name.
	Commits []ledger.Hash `json:"commits,omitempty"`

	SameAs string `json:"same_as,omitempty"` // as in a [NewTransaction]
	// Fees has the references of the fees that move to Fund with the entry, or only "none". It is required
	// if the entry's day has imported fees, unless the vault is open and knows them.
	Fees []string `json:"fees,omitempty"`
}

// ReasonUnchanged is the reason for refusing a correction that equals the original.
const ReasonUnchanged = "unchanged"

// maxVersions bounds a chain of replaced transactions, which another party's book could make long.
const maxVersions = 100

// preparedBody is the body of a record that has already been built.
type preparedBody struct {
	body  any
	cites []records.Place
}

// correct writes the records of a correction as one batch.
func (k *Local) correct(ctx context.Context, a *BookAct, p problem.Progress) (*BookActed, error) {
	if err := a.ensureHeader(); err != nil {
		return nil, err
	}
	var parts, proposals, clearings []BookAct
	var corrected record.ContentID
	var noted BookActed
	if a.Correct.Cancel {
		noted.Warnings = ignoredByCancel.Warnings(a.Correct)
	}
	err := k.view(ctx, a.Book, nil, func(v *bookView) error {
		v.warnOfEarlierLinks(&noted, a.Correct.Ref)
		c, err := v.planCorrection(a.Correct)
		if err != nil {
			return err
		}
		if c.movedRefs == nil && !slices.Equal(a.Correct.Fees, []string{NoFees}) {
			noted.Warnings = append(noted.Warnings, ignoredWithoutMove.Warnings(a.Correct)...)
		}
		corrected = c.of.ID
		parts, proposals = v.withProposals(a.Header, c.transactions(), c.amendment())
		parts = c.feesFirst(parts)
		proposals = c.feesFirst(proposals)
		noted.Warnings = append(noted.Warnings, v.correctionWarnings(c)...)
		for _, t := range c.transactions() {
			for _, note := range v.keptClearings(t) {
				clearings = append(clearings, BookAct{Header: itemHeader(*a.Header, len(clearings)), prepared: &preparedBody{body: note}})
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	tried, err := k.bestOrder(ctx, a.Book, parts, proposals)
	if err != nil {
		return nil, err
	}
	acts, action, err := partsOrProposals(tried.Batch, parts, proposals)
	if err != nil {
		return nil, err
	}
	if action == book.ActionPost {
		acts = append(clearings, acts...)
	}
	batch := BookAct{Book: a.Book, DryRun: a.DryRun, Batch: acts}
	done, err := k.actBatch(ctx, &batch, p)
	if err != nil {
		return nil, err
	}
	done.Warnings = append(done.Warnings, noted.Warnings...)
	done.ToDo = noted.ToDo
	return summariseCorrection(done, batch.Batch, action, a.Correct.Ref, corrected), nil
}

// correctionWarnings returns the warnings about a correction as a whole.
func (v *bookView) correctionWarnings(c *correction) (warnings []string) {
	for _, t := range c.transactions() {
		warnings = append(warnings, v.keptFactWarnings(t)...)
	}
	switch n := len(c.siblings); {
	case n == 0:
	case LineOf(c.of.Ref) == "":
		warnings = append(warnings, "this also cancels "+problem.Plural(n, "credit note", "credit notes")+", so what it paid is owed again")
	default:
		warnings = append(warnings, "this also cancels "+problem.Plural(n, "other entry", "other entries")+" of the same statement line")
	}
	if c.changesLineAmount() {
		warnings = append(warnings, "this entry came from a statement that has another amount, so the book will differ from that statement")
	}
	if c.redatedRefs != nil {
		warnings = append(warnings, fmt.Sprintf("the whole statement line gets the new date, which corrects %s too", listRefs(c.redatedRefs)))
	}
	if c.movedRefs != nil {
		warnings = append(warnings, fmt.Sprintf("its payments or fees move with it, which corrects %s too", listRefs(c.movedRefs)))
	}
	return append(warnings, v.leftPaymentWarnings(c.of.Ref, c.replacement)...)
}

// partsOrProposals returns the records to write for a correction, given its simulated results: its parts,
// or else the proposals for those that need an approval.
func partsOrProposals(tried []BatchedAct, parts, proposals []BookAct) ([]BookAct, book.Action, error) {
	var needed []BookAct
	var refused *problem.RefusedError
	waits := false
	for i, one := range tried {
		refused = cmp.Or(refused, one.Refused)
		switch {
		case one.Refused == nil || one.Refused.Reason != string(book.ReasonNotApproved):
		case proposals[i].prepared == nil:
			waits = true
		default:
			needed = append(needed, proposals[i])
		}
	}

	switch {
	case waits:
		return nil, "", problem.Refuse(problem.ClassFailure, string(book.ReasonNotApproved),
			"make it again once it is approved", "this correction is still waiting for approval")
	case needed != nil:
		return needed, book.ActionPropose, nil
	case refused != nil:
		return nil, "", refused
	}
	return parts, book.ActionPost, nil
}

// bestOrder simulates the parts of a correction. It reverses them, and their proposals, if that avoids
// a temporary overdraft, as it does for a gift that has been spent.
func (k *Local) bestOrder(ctx context.Context, name string, parts, proposals []BookAct) (*BookActed, error) {
	try := func(parts []BookAct) (tried *BookActed, faults int, err error) {
		if tried, err = k.actBatch(ctx, &BookAct{Book: name, DryRun: true, Batch: parts}, nil); err != nil {
			return nil, 0, err
		}
		for _, one := range tried.Batch {
			if faults += len(one.Breaches); one.Refused != nil {
				// A refusal counts for more than any number of breaches.
				faults += 2 * book.MaxMoves
			}
		}
		return tried, faults, nil
	}
	tried, faults, err := try(parts)
	if err != nil || faults == 0 || len(parts) == 1 {
		return tried, err
	}
	reversed := slices.Clone(parts)
	slices.Reverse(reversed)
	swapped, fewer, err := try(reversed)
	if err != nil || fewer >= faults {
		return tried, err
	}
	slices.Reverse(parts)
	slices.Reverse(proposals)
	return swapped, nil
}

// summariseCorrection describes a correction's batch as one act, whose Ref is that of the entry
// that now counts.
func summariseCorrection(done *BookActed, parts []BookAct, action book.Action, ref string, corrected record.ContentID) *BookActed {
	done.Action, done.Ref, done.What = action, ref, "entry "+ref+" is reversed"
	if action == book.ActionPropose {
		done.What = "the correction of entry " + ref + " needs an approval, and is proposed; make it again once it is approved"
		if done.DryRun {
			done.What = "the correction of entry " + ref + " needs an approval, and would be proposed"
		}
	}
	for i, one := range done.Batch {
		if done.Put == nil || (one.Put != nil && one.Put.Fate != records.Duplicate) { // a repeated request reports what it added
			done.ID, done.Put = one.ID, one.Put
		}
		if t, ok := parts[i].prepared.body.(*book.Transaction); ok && sameID(t.Replaces, &corrected) && one.Ref != "" {
			done.Ref, done.What = one.Ref, "entry "+ref+" is reversed, and replaced by "+one.Ref
			if t.Happened != 0 {
				done.Warnings = append(done.Warnings, closedPeriodWarning(t))
			}
		}
		for _, b := range one.Breaches {
			done.Breaches, done.Warnings = append(done.Breaches, b), append(done.Warnings, b.Text)
		}
	}
	done.Balances = NetChanges(done.Batch)
	return done
}

// NetChanges returns the net change that a batch makes to each balance. It omits the balances whose
// changes cancel out.
func NetChanges(batch []BatchedAct) []BalanceChange {
	all := []BalanceChange{}
	for _, one := range batch {
		for _, change := range one.Balances {
			same := func(c BalanceChange) bool {
				return c.Account == change.Account && c.Fund == change.Fund && c.Asset == change.Asset
			}
			if at := slices.IndexFunc(all, same); at >= 0 {
				all[at].After = change.After
				all[at].Units += change.Units
			} else {
				all = append(all, change)
			}
		}
	}
	return slices.DeleteFunc(all, func(c BalanceChange) bool { return c.Units == 0 })
}

func closedPeriodWarning(t *book.Transaction) string {
	text := fmt.Sprintf("its period is closed, so the accounts have it on %v", t.Date)
	if t.Type == book.Opening {
		return text
	}
	return text + fmt.Sprintf("; donors' statements and tax claims keep the date %v", t.Happened)
}

// correction holds the transactions that correct one entry.
type correction struct {
	of          book.Posted
	reversal    *book.Transaction
	replacement *book.Transaction // nil if the entry is cancelled

	moved        []*book.Transaction // the corrections of the payments, fees or siblings that follow the entry
	feeReversals []*book.Transaction // the reversals of those fees, which moved omits
	movedRefs    []string            // the references of those payments or fees
	redatedRefs  []string            // the references of those siblings

	siblings []*book.Transaction // the reversals of the entries that are cancelled with it
}

// transactions returns all transactions of the correction. The entry's own come first, so that a
// repeated request gives them the same headers even after the payments have moved.
func (c *correction) transactions() []*book.Transaction {
	if c.replacement == nil {
		return append([]*book.Transaction{c.reversal}, c.siblings...)
	}
	return slices.Concat([]*book.Transaction{c.reversal, c.replacement}, c.moved, c.feeReversals)
}

// changesLineAmount reports whether the correction gives a statement line's entry another amount.
func (c *correction) changesLineAmount() bool {
	hasSameAmount := func(was, now book.Move) bool { return was.Units == now.Units }
	return c.replacement != nil && LineOf(c.of.Ref) != "" && !slices.EqualFunc(c.of.Moves, c.replacement.Moves, hasSameAmount)
}

// amendment describes the correction for its approver.
func (c *correction) amendment() *book.Amendment {
	a := &book.Amendment{Of: c.of.ID, Reason: c.reversal.Purpose}
	if t := c.replacement; t != nil {
		a.Date = dayOf(t)
		a.Moves = t.Moves
		a.Category = t.Category
		a.Purpose = t.Purpose
	}
	return a
}

// planCorrection builds the transactions for a request.
func (v *bookView) planCorrection(n *NewCorrection) (*correction, error) {
	of, err := v.findTransaction(n.Ref)
	if err != nil {
		return nil, err
	}
	c := &correction{of: of, reversal: v.reversalOf(&of, n.Reason)}
	if n.Cancel && report.IsImported(of.Ref) {
		c.reversal.Ref = v.freeRef(of.Ref + ReturnsLine)
	}
	if c.reversal.Date, err = v.reversalDate(&of, n); err != nil {
		return nil, err
	}
	if n.Cancel {
		c.siblings = v.siblingReversals(&of, c.reversal)
		return c, nil
	}

	if c.replacement, err = v.replacement(&of, n, c.reversal.Date); err != nil {
		return nil, err
	}
	if err := v.refuseSecondOpening(c.replacement); err != nil {
		return nil, err
	}
	if err := v.refusePartialAmendment(&of, c.replacement); err != nil {
		return nil, err
	}
	if err := v.refuseSplitPair(&of, c.replacement); err != nil {
		return nil, err
	}
	if err := v.moveSiblings(c); err != nil {
		return nil, err
	}
	if err := v.moveFees(c, n.Fees); err != nil {
		return nil, err
	}
	return c, v.movePayments(c)
}

// reversalOf returns the correction that cancels a transaction on its [CorrectionDate].
func (v *bookView) reversalOf(of *book.Posted, reason string) *book.Transaction {
	return &book.Transaction{
		Type:    book.Correction,
		Target:  &of.ID,
		Ref:     v.freeRef(of.Ref + "/corrected"),
		Date:    CorrectionDate(of.Date, v.Closed(), v.YearStart()),
		Purpose: reason,
	}
}

// reversalDate returns the date of a correction's reversal. If the entry is closed and its replacement
// gets an open date, the reversal gets that date too, so that no day counts both.
func (v *bookView) reversalDate(of *book.Posted, n *NewCorrection) (book.Date, error) {
	if n.Date != "" && !n.Cancel && of.Date <= v.Closed() {
		chosen, err := readDate(n.Date)
		if err != nil {
			return 0, err
		}
		if chosen > v.Closed() {
			return keepInYear(chosen, of.Date, v.Closed(), v.YearStart()), nil
		}
	}
	return CorrectionDate(of.Date, v.Closed(), v.YearStart()), nil
}

// CorrectionDate returns the default date for correcting an entry, in a book that is closed up to a day.
// That is the entry's own date if it is open, and otherwise today, but never later than the last open day
// of the entry's financial year. A later date would leave the entry in that year's report for good.
func CorrectionDate(entry, closed book.Date, start book.YearStart) book.Date {
	if entry > closed {
		return entry
	}
	day := max(book.DateOf(time.Now()), closed.AddDays(1))
	return keepInYear(day, entry, closed, start)
}

// keepInYear returns day, or the last day of an entry's financial year if that is earlier and still open.
func keepInYear(day, entry, closed book.Date, start book.YearStart) book.Date {
	if _, last := start.Around(entry); last > closed {
		return min(day, last)
	}
	return day
}

// withProposals returns the acts that post some transactions, and for each the act that would propose
// it. That act is empty if the proposal is already waiting. The argument amends is the correction that
// the transactions make, or nil.
func (v *bookView) withProposals(header *uuid.UUID, all []*book.Transaction, amends *book.Amendment) (parts, proposals []BookAct) {
	for i, t := range all {
		wanted := proposalOf(t)
		wanted.Amends = amends
		part := BookAct{Header: partHeader(header, i), prepared: &preparedBody{body: t}}
		proposal := BookAct{Header: partHeader(header, len(all)+i), prepared: &preparedBody{body: wanted}}
		for _, p := range v.proposalsFor(t) {
			if amends != nil && !coversCorrection(p.Proposal, wanted) {
				continue
			}
			if proposal = (BookAct{}); p.Approval != nil {
				t.Proposal, t.Approval, part.prepared.cites = &p.ID, p.Approval, []records.Place{records.Place(p.Approved)}
			}
		}
		parts, proposals = append(parts, part), append(proposals, proposal)
	}
	return parts, proposals
}

// sameID reports whether two optional IDs are equal, or both absent.
func sameID(a, b *record.ContentID) bool {
	if a == nil || b == nil {
		return a == b
	}
	return *a == *b
}

// nextVersion returns a copy of a transaction that can take its place.
func (v *bookView) nextVersion(of *book.Posted) *book.Transaction {
	t := *of.Transaction
	t.Proposal, t.Approval, t.Replaces, t.Moves = nil, nil, &of.ID, slices.Clone(of.Moves)
	t.Motion = v.citationOf(of)
	// These links name records of the original's network, which has ended.
	if !of.Ended.IsZero() {
		t.Promise, t.Pays, t.Source = nil, nil, nil
	}
	base, version := splitVersion(of.Ref)
	// In a reference such as 2026/17, the suffix is not a version.
	if !v.hasRef(base) {
		base, version = of.Ref, 1
	}
	t.Ref = v.freeRef(base + "/" + strconv.Itoa(version+1))
	return &t
}

// replacement builds the corrected copy of a transaction. If the copy's date would fall in a closed
// period, the copy is booked on the day given by open instead.
func (v *bookView) replacement(of *book.Posted, n *NewCorrection, open book.Date) (_ *book.Transaction, err error) {
	t := v.nextVersion(of)
	was := cmp.Or(of.Happened, of.Date)
	day := was
	if n.Date != "" {
		if day, err = readDate(n.Date); err != nil {
			return nil, err
		}
	}
	if t.Date, t.Happened = day, 0; day <= v.Closed() {
		t.Date, t.Happened = open, day
	}
	t.Category, t.Purpose = *cmp.Or(n.Category, &t.Category), *cmp.Or(n.Purpose, &t.Purpose)
	if err := v.correctMoves(t, n); err != nil {
		return nil, err
	}
	if err := correctRecipient(t, n); err != nil {
		return nil, err
	}
	v.matchFundTerms(t)
	sameText := t.Category == of.Category && t.Purpose == of.Purpose
	samePayee := t.Recipient == of.Recipient && slices.Equal(t.Commits, of.Commits)
	if day == was && slices.Equal(t.Moves, of.Moves) && sameText && samePayee {
		return nil, problem.Refuse(problem.ClassUsage, ReasonUnchanged, "change what is wrong", "the correction is the same as entry %s", of.Ref)
	}
	return t, nil
}

// correctRecipient changes the payee of a transaction, and adds the request's commitments.
func correctRecipient(t *book.Transaction, n *NewCorrection) error {
	if n.Recipient != nil {
		if isPublicName(*n.Recipient) {
			return problem.Refuse(problem.ClassUsage, "usage", "give a random UUID, which keeps the name private",
				"the recipient of a correction cannot be a name")
		}
		t.Recipient = *n.Recipient
	}
	t.Commits = slices.Clip(t.Commits)
	for _, commit := range n.Commits {
		if !slices.Contains(t.Commits, commit) {
			t.Commits = append(t.Commits, commit)
		}
	}
	return nil
}

// correctMoves changes the amount, accounts and fund of a transaction.
func (v *bookView) correctMoves(t *book.Transaction, n *NewCorrection) (err error) {
	if n.Amount+n.From+n.To+n.Fund == "" {
		return nil
	}
	if len(t.Moves) != 1 {
		return problem.Refuse(problem.ClassUsage, "usage", "cancel it, and enter it again", "only the date and description of an entry with several amounts can be changed")
	}
	m := &t.Moves[0]
	asset := v.asset(m.From)
	for _, field := range []struct {
		what, option, name string
		id                 *record.ContentID
		among              []record.ContentID
	}{{"account", "from", n.From, &m.From, v.accounts(asset)}, {"account", "to", n.To, &m.To, v.accounts(asset)}, {"fund", "fund", n.Fund, &m.Fund, v.funds()}} {
		if field.name == "" {
			continue
		}
		if *field.id, err = v.findOne(field.what, field.option, field.name, field.among); err != nil {
			return err
		}
	}
	// The entry has turned out to be ordinary spending or income, so it settles no debt.
	if t.Settles != nil && !v.touchesDebt(*m) {
		t.Settles = nil
	}
	if err := v.correctType(t); err != nil {
		return err
	}
	if n.Amount != "" {
		m.Units, err = readAmount(asset, n.Amount)
	}
	return err
}

// correctType gives a transfer or a payment with one move the type that its corrected accounts need.
func (v *bookView) correctType(t *book.Transaction) error {
	if t.Type != book.Transfer && t.Type != book.Payment {
		return nil
	}
	m := t.Moves[0]
	switch from, to := v.Account(m.From).Class, v.Account(m.To).Class; {
	case from == book.Payable && to != book.Spending:
		return problem.Refuse(problem.ClassFailure, string(book.ReasonUnknownAccount), "name a bank account instead, or an account for spending",
			"a card such as %s can only pay for spending, so nothing can move from it to %s", v.Label(m.From), v.Label(m.To))
	case t.Type == book.Transfer && from == book.Income:
		t.Type = book.Donation
	case to == book.Payable || to == book.Spending:
		t.Type = book.Payment
	case from == book.Holding && to == book.Holding:
		t.Type = book.Transfer
	}
	return nil
}

// splitVersion splits a reference such as 17/2. A reference without such a suffix is version 1.
func splitVersion(ref string) (base string, version int) {
	if i := strings.LastIndexByte(ref, '/'); i > 0 {
		if n, err := strconv.Atoi(ref[i+1:]); err == nil && n > 1 && n <= maxVersions {
			return ref[:i], n
		}
	}
	return ref, 1
}

// NextVersion returns the reference that follows one such as 17 or 17/2.
func NextVersion(ref string) string {
	base, version := splitVersion(ref)
	return base + "/" + strconv.Itoa(version+1)
}

// previousVersion is the inverse of [NextVersion]. It returns "" for a first version.
func previousVersion(ref string) string {
	switch base, version := splitVersion(ref); version {
	case 1:
		return ""
	case 2:
		return base
	default:
		return base + "/" + strconv.Itoa(version-1)
	}
}

// freeRef returns ref, or a variant of it if it is taken or too long.
func (v *bookView) freeRef(ref string) string {
	const room = len("~1000000")
	next := ref
	for n := 2; v.hasRef(next) || len(next) > book.MaxName; n++ {
		next = strings.ToValidUTF8(ref[:min(len(ref), book.MaxName-room)], "") + "~" + strconv.Itoa(n)
	}
	return next
}

// linkByReference marks a transaction such as 17/2 as the replacement of a reversed 17, which is
// the convention for corrections made in two steps.
func (v *bookView) linkByReference(plan *BookActed, t *book.Transaction) {
	i, ok := v.Find(previousVersion(t.Ref))
	if !ok {
		return
	}
	of := v.Transaction(i)
	day := dayOf(of.Transaction)
	correction, isCorrected := v.Find(of.Ref + "/corrected")
	switch {
	case of.Reversed && of.Type == t.Type:
		t.Replaces = &of.ID
	case isCorrected && LineOf(t.Ref) != "" && day <= v.Closed(): // It only keeps the bank's date.
		t.Replaces = new(v.Transaction(correction).ID)
	default:
		return
	}
	if day <= v.Closed() {
		t.Happened = day
		plan.Warnings = append(plan.Warnings, "it replaces "+of.Ref+": "+closedPeriodWarning(t))
	}
}

// earlierRefs returns the references of a transaction's earlier versions, newest first.
func (v *bookView) earlierRefs(t *book.Transaction) (refs []string) {
	for earlier := range v.replaced(t.Replaces) {
		refs = append(refs, earlier.Ref)
	}
	return refs
}

// newestVersion returns the last replacement of a transaction, or else the transaction itself.
func (v *bookView) newestVersion(number int) *book.Transaction {
	if !v.Transaction(number).Reversed {
		return v.Body(number)
	}
	versions := v.clearing()
	for i := v.Transactions() - 1; i > number; i-- {
		if versions.Original(i) == versions.Original(number) && v.Body(i).Type != book.Correction {
			return v.Body(i)
		}
	}
	return v.Body(number)
}

// replaced yields the transaction with an ID, the one that it replaces, and so on. It stops at one
// that was not reversed, since the rules do not check the link.
func (v *bookView) replaced(id *record.ContentID) iter.Seq[book.Posted] {
	return func(yield func(book.Posted) bool) {
		for range maxVersions {
			if id == nil {
				return
			}
			i, ok := v.FindID(*id)
			if !ok {
				return
			}
			t := v.Transaction(i)
			if !t.Reversed || !yield(t) {
				return
			}
			id = t.Replaces
		}
	}
}
