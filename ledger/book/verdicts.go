package book

import "pyvnode/ledger/count"

// Verdict classes. Each event has exactly one.
const (
	Counted       count.Class = "counted"       // it changed the book
	Informational count.Class = "informational" // it is valid but changes no balance
	Refused       count.Class = "refused"       // it changed nothing
)

// Verdict reasons.
const (
	ReasonCounted count.Reason = "counted"
	ReasonBreach  count.Reason = "breach"

	ReasonPledge    count.Reason = "pledge"
	ReasonPropose   count.Reason = "propose"
	ReasonApprove   count.Reason = "approve"
	ReasonAssertion count.Reason = "assertion"

	ReasonUnsound         count.Reason = "unsound"
	ReasonMalformed       count.Reason = "malformed"
	ReasonUnknownBook     count.Reason = "unknown-book"
	ReasonNotAuthorised   count.Reason = "not-authorised"
	ReasonForked          count.Reason = "forked"
	ReasonUnknownAccount  count.Reason = "unknown-account"
	ReasonUnknownFund     count.Reason = "unknown-fund"
	ReasonUnknownTarget   count.Reason = "unknown-target"
	ReasonUnknownPromise  count.Reason = "unknown-promise"
	ReasonDuplicate       count.Reason = "duplicate"
	ReasonRefConflict     count.Reason = "ref-conflict"
	ReasonClosedPeriod    count.Reason = "closed-period"
	ReasonNotSeen         count.Reason = "not-seen"
	ReasonNotBacked       count.Reason = "not-backed"
	ReasonAlreadyBooked   count.Reason = "already-booked"
	ReasonNotReversible   count.Reason = "not-reversible"
	ReasonAlreadyReversed count.Reason = "already-reversed"
	ReasonNotRefundable   count.Reason = "not-refundable"
	ReasonExceedsGift     count.Reason = "exceeds-gift"
	ReasonNotApproved     count.Reason = "not-approved"
	ReasonOverflow        count.Reason = "overflow"
	ReasonInsufficient    count.Reason = "insufficient"
)

// verdictCode is a compact verdict: its index in the [Catalogue].
type verdictCode uint8

const (
	counted verdictCode = iota
	breaches
	pledges
	proposes
	approves
	asserts
	unsound // refusals start here, in order of precedence
	malformed
	unknownBook
	notAuthorised
	forked
	unknownAccount
	unknownFund
	unknownTarget
	unknownPromise
	duplicate
	refConflict
	closedPeriod
	notSeen
	notBacked
	alreadyBooked
	notReversible
	alreadyReversed
	notRefundable
	exceedsGift
	notApproved
	overflow
	insufficient
)

func (f verdictCode) refused() bool { return f >= unsound }

// Words is a verdict with its explanation for users: what happened, and what it means for the book.
type Words struct {
	Class  count.Class
	Reason count.Reason
	Text   string
}

// Catalogue lists every possible verdict. If several refusal reasons apply, the first one listed is
// used.
var Catalogue = [...]Words{
	counted:         {Counted, ReasonCounted, "This counts."},
	breaches:        {Counted, ReasonBreach, "This counts, because it happened. However, it overdraws an account or breaks the terms of a fund, and every report says so."},
	pledges:         {Informational, ReasonPledge, "A donor promised something. No balance changes until it is given."},
	proposes:        {Informational, ReasonPropose, "This is only a proposal. It does not change any balance."},
	approves:        {Informational, ReasonApprove, "A proposal was approved. This does not change any balance."},
	asserts:         {Informational, ReasonAssertion, "This is what an account held on a certain day according to somebody else, such as a bank. It is compared with the book."},
	unsound:         {Refused, ReasonUnsound, "This record, or an earlier one in the same log, is invalid. It is treated as if nobody had written it."},
	malformed:       {Refused, ReasonMalformed, "This record lacks something that the rules require, or contains something that they do not allow."},
	unknownBook:     {Refused, ReasonUnknownBook, "The book does not exist, or had not arrived where this was recorded."},
	notAuthorised:   {Refused, ReasonNotAuthorised, "Whoever recorded this was not allowed to. Only the book's writer can change it, and only the parties named in it can approve."},
	forked:          {Refused, ReasonForked, "The book's writer signed two contradictory histories, and this is in a part that does not count."},
	unknownAccount:  {Refused, ReasonUnknownAccount, "The account does not exist or was retired, or its class, asset or balance does not allow this."},
	unknownFund:     {Refused, ReasonUnknownFund, "The fund does not exist or was retired, or it still has a balance and cannot be retired."},
	unknownTarget:   {Refused, ReasonUnknownTarget, "This refers to a record that did not count at the time, or that is for a different book or amount."},
	unknownPromise:  {Refused, ReasonUnknownPromise, "The pledge or commitment does not exist in this book."},
	duplicate:       {Refused, ReasonDuplicate, "This is already in the book."},
	refConflict:     {Refused, ReasonRefConflict, "Another transaction already has this reference."},
	closedPeriod:    {Refused, ReasonClosedPeriod, "The date is in a closed period, or earlier than the date of the transaction that this corrects."},
	notSeen:         {Refused, ReasonNotSeen, "The record of the payment had not arrived yet when this accepted it."},
	notBacked:       {Refused, ReasonNotBacked, "Too few other members had vouched for the payment when this accepted it."},
	alreadyBooked:   {Refused, ReasonAlreadyBooked, "The payment was already accepted by an earlier transaction in this book."},
	notReversible:   {Refused, ReasonNotReversible, "This cannot be corrected, because it is a correction itself or has been refunded, at least in part."},
	alreadyReversed: {Refused, ReasonAlreadyReversed, "This has already been corrected."},
	notRefundable:   {Refused, ReasonNotRefundable, "Only gifts and payments can be refunded, and only as long as they have not been corrected."},
	exceedsGift:     {Refused, ReasonExceedsGift, "The refunds would add up to more than was given or paid."},
	notApproved:     {Refused, ReasonNotApproved, "This needs a proposal that the parties named in the book have approved, and that has not been used yet."},
	overflow:        {Refused, ReasonOverflow, "The amounts in this book would add up to more than the program can count."},
	insufficient:    {Refused, ReasonInsufficient, "The account does not have enough available for this fund."},
}

// Explain returns the explanation of a verdict.
func Explain(class count.Class, reason count.Reason) string {
	for i := range Catalogue {
		if w := &Catalogue[i]; w.Class == class && w.Reason == reason {
			return w.Text
		}
	}
	return ""
}
