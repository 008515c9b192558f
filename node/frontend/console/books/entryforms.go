package books

import (
	"maps"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
)

// entryForm is a form that writes one record to a book.
type entryForm struct {
	Name   string // last element of the form's path
	Text   string // text key of its title
	Fields []entryField
	build  actBuilder
	debt   bool // the form creates or settles a debt
}

// proposalForms maps a form's name to the form that asks for approval of the same entry.
var proposalForms = map[string]string{
	"pay":     "propose",
	"repay":   "propose-repay",
	"lend":    "propose-lend",
	"settle":  "propose-settle",
	"several": "propose-several",
}

// Proposes reports whether the form asks for an entry's approval.
func (f entryForm) Proposes() bool {
	return slices.Contains(slices.Collect(maps.Values(proposalForms)), f.Name)
}

// Fields shared by several forms.
var (
	amountField       = entryField{Name: "amount", Text: "entry.amount", Kind: kindText, Must: true, Hint: "entry.amount-hint"}
	fundField         = entryField{Name: "fund", Text: "entry.for-fund", Kind: kindFund}
	dateField         = entryField{Name: "date", Text: "entry.date", Kind: kindDate, Hint: "entry.date-hint"}
	refField          = entryField{Name: "ref", Text: "entry.ref", Kind: kindText, Hint: "entry.ref-hint", rare: true}
	purposeField      = entryField{Name: "purpose", Text: "entry.purpose", Kind: kindText, Hint: "entry.purpose-hint"}
	categoryField     = entryField{Name: "category", Text: "entry.category", Kind: kindText, Hint: "entry.category-hint"}
	promiseField      = entryField{Name: "promise", Text: "entry.promise", Kind: kindPromise, rare: true}
	donorField        = entryField{Name: "donor", Text: "entry.donor", Kind: kindPerson, Hint: "entry.person-hint"}
	recipientField    = entryField{Name: "recipient", Text: "entry.recipient", Kind: kindPerson, Hint: "entry.person-hint"}
	lenderField       = entryField{Name: "recipient", Text: "entry.lender", Kind: kindPerson, Hint: "entry.person-hint"}
	payerField        = entryField{Name: "recipient", Text: "entry.payer", Kind: kindPerson, Hint: "entry.person-hint"}
	debtorField       = entryField{Name: "recipient", Text: "entry.debtor", Kind: kindPerson, Hint: "entry.person-hint"}
	typeField         = entryField{Name: "type", Text: "entry.type", Kind: kindType}
	partField         = entryField{Name: "amount", Text: "entry.part", Kind: kindText}
	boardField        = entryField{Name: "recipient", Text: "entry.recipient", Kind: kindPerson, Hint: "entry.board-hint"}
	targetField       = entryField{Name: "target", Text: "entry.target", Kind: kindText, Must: true}
	labelField        = entryField{Name: "label", Text: "entry.label", Kind: kindText, Must: true}
	motionField       = entryField{Name: "motion", Text: "entry.motion", Kind: kindCarried, Hint: "entry.motion-hint"}
	openedField       = accountField("account", "book.account", holdingAccounts, payableAccounts, liabilityAccounts, receivableAccounts)
	proposedDateField = entryField{Name: "date", Text: "entry.date", Kind: kindDate, Hint: "entry.proposed-date-hint"}
	dueField          = entryField{Name: "due", Text: "entry.due", Kind: kindDate}
)

// entryForms lists all forms in display order.
var entryForms = []entryForm{
	{Name: "donate", Text: "entry.donate", build: buildPost(book.Donation), Fields: []entryField{
		amountField, fundField, accountField("to", "entry.into", holdingAccounts),
		accountField("from", "entry.gift-of", giftAccounts), donorField, dateField, purposeField, promiseField,
		refField,
	}},
	{Name: "pay", Text: "entry.pay", build: buildPost(book.Payment), Fields: []entryField{
		amountField, fundField, accountField("from", "entry.out-of", holdingAccounts, payableAccounts),
		accountField("to", "entry.spent-on", spendingAccounts, payableAccounts), recipientField, dateField,
		purposeField, categoryField, motionField, promiseField, refField,
	}},
	{Name: "fee", Text: "entry.fee", build: buildPost(book.Fee), Fields: []entryField{
		amountField, fundField, accountField("from", "entry.out-of", holdingAccounts),
		accountField("to", "entry.spent-on", spendingAccounts), dateField, categoryField, refField,
	}},
	{Name: "transfer", Text: "entry.transfer", build: buildPost(book.Transfer), Fields: []entryField{
		amountField, fundField, accountField("from", "entry.out-of", holdingAccounts),
		accountField("to", "entry.into", holdingAccounts), dateField, refField,
	}},
	{Name: "bill", Text: "entry.bill", build: buildDebt(books.DebtBill), debt: true, Fields: []entryField{
		amountField, fundField, accountField("to", "entry.spent-on", spendingAccounts),
		accountField("from", "entry.owed-in", liabilityAccounts, payableAccounts), recipientField, dateField,
		purposeField, categoryField, motionField, refField,
	}},
	{Name: "repay", Text: "entry.repay", build: buildDebt(books.DebtRepay), debt: true, Fields: []entryField{
		openItemField("to", liabilityAccounts, payableAccounts), partField,
		accountField("from", "entry.out-of", holdingAccounts), dateField, refField,
	}},
	{Name: "borrow", Text: "entry.borrow", build: buildDebt(books.DebtBorrow), debt: true, Fields: []entryField{
		amountField, fundField, accountField("to", "entry.into", holdingAccounts),
		accountField("from", "entry.owed-in", liabilityAccounts), lenderField, dateField, purposeField, refField,
	}},
	{Name: "earn", Text: "entry.earn", build: buildDebt(books.DebtEarn), debt: true, Fields: []entryField{
		openItemField("to", liabilityAccounts), partField, accountField("from", "entry.gift-of", giftAccounts),
		dateField, purposeField, refField,
	}},
	{Name: "invoice", Text: "entry.invoice", build: buildDebt(books.DebtInvoice), debt: true, Fields: []entryField{
		amountField, fundField, accountField("from", "entry.gift-of", earnedAccounts, giftAccounts),
		accountField("to", "entry.owed-in", receivableAccounts), debtorField, dateField, purposeField, refField,
	}},
	{Name: "collect", Text: "entry.collect", build: buildDebt(books.DebtCollect), debt: true, Fields: []entryField{
		openItemField("from", receivableAccounts), partField, accountField("to", "entry.into", holdingAccounts),
		dateField, refField,
	}},
	{Name: "lend", Text: "entry.lend", build: buildDebt(books.DebtLend), debt: true, Fields: []entryField{
		amountField, fundField, accountField("from", "entry.out-of", holdingAccounts),
		accountField("to", "entry.owed-in", receivableAccounts), debtorField, dateField, purposeField, refField,
	}},
	{Name: "several", Text: "entry.several", build: buildPost(""), Fields: []entryField{
		typeField,
		{Name: partsField, Text: "entry.parts", Kind: kindParts},
		recipientField, dateField, purposeField, categoryField, refField,
	}},
	{Name: "template", Text: "entry.template", build: buildTemplate, Fields: []entryField{
		labelField, typeField,
		{Name: partsField, Text: "entry.parts", Kind: kindParts},
		purposeField, categoryField,
	}},
	{Name: "plan", Text: "entry.plan", build: buildPlan, Fields: []entryField{
		amountField,
		{Name: "for", Text: "entry.for", Kind: kindText, Must: true, Hint: "entry.for-hint"},
		fundField, categoryField,
		{Name: "income", Text: "entry.planned-income", Kind: kindAccount, accounts: []accountSet{noAccount, giftAccounts, earnedAccounts}},
		motionField,
	}},
	{Name: "year", Text: "entry.year", build: buildYearStart, Fields: []entryField{
		{Name: "year_start", Text: "entry.year-start", Kind: kindDate, Must: true, Hint: "entry.year-start-hint"},
	}},
	{Name: "organisation", Text: "entry.organisation", build: buildOrganisation, Fields: []entryField{
		{Name: "legal_name", Text: "entry.legal-name", Kind: kindText, Must: true, Hint: "entry.legal-name-hint"},
		{Name: "registration", Text: "entry.registration", Kind: kindText},
	}},
	{Name: "rate", Text: "entry.rate", build: buildRate, Fields: []entryField{
		{Name: "of", Text: "entry.rate-of", Kind: kindText, Must: true},
		{Name: "worth", Text: "entry.rate-is", Kind: kindText, Must: true, Hint: "entry.rate-hint"},
		{Name: "in", Text: "entry.rate-in", Kind: kindText, Must: true},
		dateField,
		{Name: "source", Text: "entry.rate-source", Kind: kindText},
	}},
	{Name: "booking", Text: "entry.booking", build: buildBooking, Fields: []entryField{
		accountField("holder", "entry.holder", holdingAccounts),
		{Name: "since", Text: "entry.booked-since", Kind: kindText, Must: true, Hint: "entry.moment-hint"},
		{Name: "until", Text: "entry.booked-until", Kind: kindText, Must: true, Hint: "entry.moment-hint"},
		{Name: "what", Text: "entry.which", Kind: kindText},
		purposeField,
	}},
	{Name: "cancel", Text: "entry.cancel", build: buildCancel, Fields: []entryField{
		{Name: "cancel", Text: "entry.booking-id", Kind: kindBooking, Must: true},
	}},
	{Name: "refund", Text: "entry.refund", build: buildPost(book.Refund), Fields: []entryField{
		{Name: "target", Text: "entry.target", Kind: kindText, Must: true, Hint: "entry.refund-hint"},
		partField, dateField, refField,
	}},
	{Name: "income", Text: "entry.enter-income", build: buildEarnedIncome, Fields: []entryField{
		amountField, fundField, accountField("to", "entry.into", holdingAccounts),
		accountField("from", "entry.gift-of", earnedAccounts), payerField, dateField, purposeField, refField,
	}},
	{Name: "in-kind", Text: "entry.in-kind", build: buildPost(book.InKind), Fields: []entryField{
		amountField, fundField, accountField("to", "entry.into", holdingAccounts),
		accountField("from", "entry.gift-of", giftAccounts), donorField, dateField, purposeField, refField,
	}},
	{Name: "opening", Text: "entry.opening", build: buildPost(book.Opening), Fields: []entryField{
		amountField, fundField,
		accountField("to", "entry.into", holdingAccounts, equityAccounts, payableAccounts, liabilityAccounts, receivableAccounts),
		accountField("from", "entry.out-of", equityAccounts, holdingAccounts, payableAccounts, liabilityAccounts, receivableAccounts),
		dateField, refField,
	}},
	{Name: "restate-opening", Text: "entry.restate-opening", build: buildOpening, Fields: []entryField{
		openedField, fundField,
		{Name: "amount", Text: "entry.held", Kind: kindText, Must: true, Hint: "entry.held-hint"},
		{Name: "date", Text: "entry.date", Kind: kindDate, Hint: "entry.held-date-hint"},
	}},
	{Name: "confirm-opening", Text: "inbox.set-opening", build: buildOpening, Fields: []entryField{openedField}},
	{Name: "change-fund", Text: "entry.change-fund", build: buildPost(book.FundChange), Fields: []entryField{
		amountField, fundField,
		{Name: "to_fund", Text: "entry.to-fund", Kind: kindFund},
		accountField("from", "entry.out-of", holdingAccounts), dateField, refField,
	}},
	{Name: "exchange", Text: "entry.exchange", build: buildPost(book.Exchange), Fields: []entryField{
		amountField, accountField("from", "entry.out-of", holdingAccounts),
		{Name: "gets", Text: "entry.gets", Kind: kindText, Must: true},
		accountField("to", "entry.into", holdingAccounts), fundField, dateField, refField,
	}},
	{Name: "settle", Text: "entry.settle", build: buildPost(""), Fields: []entryField{
		{Name: "promise", Text: "entry.promise", Kind: kindPromise, Must: true},
		partField, dateField, refField,
	}},
	{Name: "pledge", Text: "entry.pledge", build: buildPledge, Fields: []entryField{
		amountField, fundField, donorField, dueField,
	}},
	{Name: "commit", Text: "entry.commit", build: buildCommit, Fields: []entryField{
		amountField, accountField("account", "entry.out-of", holdingAccounts), fundField, dueField,
	}},
	{Name: "release", Text: "entry.release", build: buildRelease, Fields: []entryField{
		{Name: "release", Text: "entry.promise", Kind: kindPromise, Must: true},
	}},
	{Name: "propose", Text: "entry.propose", build: buildProposal, Fields: []entryField{
		amountField, fundField, accountField("from", "entry.out-of", holdingAccounts),
		accountField("to", "entry.spent-on", spendingAccounts, payableAccounts), boardField, proposedDateField, purposeField,
		categoryField, motionField,
	}},
	{Name: "propose-several", Text: "entry.propose", build: buildProposal, Fields: []entryField{
		typeField,
		{Name: partsField, Text: "entry.parts", Kind: kindParts},
		boardField, proposedDateField, purposeField, categoryField, motionField,
	}},
	{Name: "propose-repay", Text: "entry.propose", build: buildDebtProposal(books.DebtRepay), Fields: []entryField{
		openItemField("to", liabilityAccounts, payableAccounts), partField,
		accountField("from", "entry.out-of", holdingAccounts), boardField, proposedDateField,
	}},
	{Name: "propose-lend", Text: "entry.propose", build: buildDebtProposal(books.DebtLend), Fields: []entryField{
		amountField, fundField, accountField("from", "entry.out-of", holdingAccounts),
		accountField("to", "entry.owed-in", receivableAccounts), boardField, proposedDateField, purposeField,
	}},
	{Name: "propose-settle", Text: "entry.propose", build: buildCommitmentProposal, Fields: []entryField{
		{Name: "promise", Text: "entry.promise", Kind: kindPromise, Must: true},
		partField, boardField, proposedDateField, purposeField,
	}},
	{Name: "proposed", Text: "entry.proposed", build: buildPost(""), Fields: []entryField{
		{Name: "proposal", Text: "entry.proposal", Kind: kindProposal, states: []books.ProposalState{books.ProposalApproved}, Must: true},
		{Name: "promise", Text: "entry.promise", Kind: kindPromise},
		dateField, refField,
	}},
	{Name: "account", Text: "entry.account", build: buildAccount, Fields: []entryField{
		labelField,
		{Name: "class", Text: "entry.class", Kind: kindClass, Must: true},
		{Name: "income", Text: "entry.sort", Kind: kindIncome},
		{Name: "asset", Text: "entry.asset", Kind: kindText, Must: true, Hint: "entry.asset-hint"},
		{Name: "refuse", Text: "entry.refuse", Kind: kindCheckbox},
	}},
	{Name: "fund", Text: "entry.fund", build: buildFund, Fields: []entryField{
		labelField,
		{Name: "purpose", Text: "entry.fund-purpose", Kind: kindText},
		{Name: "restricted", Text: "entry.restricted", Kind: kindCheckbox},
		{Name: "payout", Text: "entry.payout-days", Kind: kindText, Hint: "entry.payout-hint"},
		{Name: "categories", Text: "entry.categories", Kind: kindLines, rare: true},
		{Name: "administration", Text: "entry.administration", Kind: kindText, rare: true},
		{Name: "cap", Text: "entry.cap", Kind: kindText, rare: true},
		{Name: "budget", Text: "entry.budget", Kind: kindLines, rare: true},
	}},
	{Name: "payout", Text: "entry.payout", build: buildPayout, Fields: []entryField{
		fundField,
		{Name: "payout", Text: "entry.payout-days", Kind: kindText, Hint: "entry.payout-change"},
	}},
	{Name: "cite", Text: "entry.cite", build: buildCitation, Fields: []entryField{
		targetField,
		{Name: "motion", Text: "entry.motion", Kind: kindCarried, Must: true, Hint: "entry.cite-hint"},
	}},
	{Name: "allocate", Text: "entry.allocate", build: buildAllocation, Fields: []entryField{
		targetField,
		{Name: "settles", Text: "entry.settles", Kind: kindOpenItem, Hint: "entry.allocate-hint", accountName: "account",
			accounts: []accountSet{liabilityAccounts, payableAccounts, receivableAccounts}},
	}},
	{Name: "explain", Text: "entry.explain", build: buildExplanation, Fields: []entryField{
		{Name: "reason", Text: "entry.explanation", Kind: kindText, Must: true, Hint: "entry.explanation-hint"},
		{Name: "finding", Text: "entry.finding", Kind: kindText, Must: true, rare: true},
	}},
	{Name: "rename", Text: "entry.rename", build: buildRename, Fields: []entryField{
		{Name: "of", Text: "entry.of", Kind: kindItem, Must: true},
		labelField,
	}},
	{Name: "retire", Text: "entry.retire", build: buildRetire, Fields: []entryField{
		{Name: "retire", Text: "entry.of", Kind: kindItem, Must: true},
	}},
	{Name: "upgrade", Text: "entry.upgrade", build: buildUpgrade},
	{Name: "continue", Text: "entry.continue", build: buildContinue, Fields: []entryField{
		{Name: "after", Text: "entry.last-entry", Kind: kindText, Hint: "entry.last-entry-hint"},
	}},
	{Name: "take-over", Text: "entry.take-over", build: buildContinue, Fields: []entryField{
		{Name: "title", Text: "entry.other-title", Kind: kindText},
		{Name: "trustees", Text: "entry.other-trustees", Kind: kindLines},
		{Name: "approver", Text: "entry.other-approver", Kind: kindText},
		{Name: "above", Text: "entry.above", Kind: kindLines, Hint: "entry.above-hint"},
	}},
	{Name: "close-period", Text: "entry.close", build: buildClose, Fields: []entryField{
		{Name: "close", Text: "entry.last-day", Kind: kindDate, Must: true, Hint: "entry.close-hint"},
	}},
	{Name: "approve", Text: "entry.approve", build: buildApprove, Fields: []entryField{
		{Name: "approve", Text: "entry.proposal", Kind: kindProposal, states: []books.ProposalState{books.ProposalWaits, books.ProposalRejected}, Must: true},
	}},
	{Name: "reject", Text: "entry.reject", build: buildReject, Fields: []entryField{
		{Name: "proposal", Text: "entry.proposal", Kind: kindProposal, states: []books.ProposalState{books.ProposalWaits}, Must: true},
		{Name: "reason", Text: "entry.reason", Kind: kindText, Hint: "entry.purpose-hint"},
	}},
	{Name: "set-aside", Text: "entry.set-aside", build: buildSetAside, Fields: []entryField{
		{Name: "proposal", Text: "entry.proposal", Kind: kindProposal, states: []books.ProposalState{books.ProposalApproved}, Must: true,
			Hint: "entry.set-aside-hint"},
		{Name: "reason", Text: "entry.reason", Kind: kindText, Hint: "entry.purpose-hint"},
	}},
	{Name: "adopted", Text: "entry.adopted", build: buildAdoption, Fields: []entryField{
		{Name: "source", Text: "entry.source", Kind: kindText, Must: true},
		targetField,
	}},
	{Name: "accept", Text: "entry.accept", build: buildPost(book.Donation), Fields: []entryField{
		{Name: "source", Text: "entry.source", Kind: kindText, Must: true},
		{Name: "amount", Text: "entry.inexact", Kind: kindText},
		fundField, accountField("to", "entry.into", holdingAccounts),
		accountField("from", "entry.gift-of", giftAccounts), dateField, refField,
	}},
}

// Variant implements [web.Varied].
func (f entryForm) Variant() string { return f.Name }

// Variants returns the variants of the pages "entry" and "report", as PAGE:VARIANT.
func Variants() (variants []string) {
	for _, form := range entryForms {
		variants = append(variants, "entry:"+form.Name)
	}
	for _, r := range reports {
		variants = append(variants, "report:"+r.Name)
	}
	return variants
}

// HasForm reports whether /books/{book}/do/NAME is a form.
func HasForm(name string) bool {
	return slices.ContainsFunc(entryForms, func(f entryForm) bool { return f.Name == name })
}
