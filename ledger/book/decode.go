package book

import (
	"cmp"
	"crypto/sha256"
	"math/big"
	"regexp"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/record"
)

// Limits on text lengths, in bytes, and on list sizes. A record that exceeds one is malformed.
const (
	MaxName     = 128 // references and other short identifiers
	MaxLabel    = 500
	MaxText     = 4000 // the purpose of a fund
	MaxAsset    = 16
	MaxMoves    = 32
	MaxTrustees = 64
	MaxCommits  = 32
	MaxList     = 64      // categories, purposes, budgets, exceptions
	MaxShare    = 1 << 30 // numerator and denominator of a cap
	// MaxUnits is the maximum amount of a move, in its asset's smallest unit.
	MaxUnits = 1_000_000_000_000_000
)

// Rule versions that a book can declare. A feature newer than the book's rules is ignored or
// malformed, exactly as it was before the feature existed.
const (
	RulesVersion     = 1
	OwedRulesVersion = 2 // adds liabilities and receivables, and renewing a book with older rules
)

// Payload field names.
const (
	fieldAbove          = "above"
	fieldAccount        = "account"
	fieldAction         = "Action"
	fieldAdjusts        = "adjusts"
	fieldAdopts         = "adopts"
	fieldAdministration = "administration"
	fieldAmount         = "amount"
	fieldApproval       = "approval"
	fieldApprovals      = "approvals"
	fieldApprover       = "approver"
	fieldAsset          = "asset"
	fieldBallot         = "ballot"
	fieldBegins         = "begins"
	fieldBook           = "book"
	fieldBudget         = "budget"
	fieldCancels        = "cancels"
	fieldCap            = "cap"
	fieldCategories     = "categories"
	fieldCategory       = "category"
	fieldClass          = "class"
	fieldCommits        = "commits"
	fieldContinues      = "continues"
	fieldCurrency       = "currency"
	fieldDate           = "date"
	fieldDonor          = "donor"
	fieldDue            = "due"
	fieldExcept         = "except"
	fieldFrom           = "from"
	fieldFund           = "fund"
	fieldHappened       = "happened"
	fieldHash           = "hash"
	fieldIn             = "in"
	fieldIncome         = "income"
	fieldLabel          = "label"
	fieldLeast          = "least"
	fieldLimit          = "limit"
	fieldMotion         = "motion"
	fieldMoves          = "moves"
	fieldNetwork        = "network"
	fieldOf             = "of"
	fieldOrigin         = "origin"
	fieldPayout         = "payout"
	fieldPays           = "pays"
	fieldPromise        = "promise"
	fieldProposal       = "proposal"
	fieldPurpose        = "purpose"
	fieldPurposes       = "purposes"
	fieldQuestion       = "question"
	fieldRate           = "rate"
	fieldReason         = "reason"
	fieldRecipient      = "recipient"
	fieldRef            = "ref"
	fieldRefuse         = "refuse"
	fieldRegistration   = "registration"
	fieldRenews         = "renews"
	fieldReplaces       = "replaces"
	fieldRestricted     = "restricted"
	fieldRules          = "rules"
	fieldSeals          = "seals"
	fieldSeq            = "seq"
	fieldSince          = "since"
	fieldSettles        = "settles"
	fieldSource         = "source"
	fieldTarget         = "target"
	fieldTerms          = "terms"
	fieldTitle          = "title"
	fieldTotal          = "total"
	fieldTo             = "to"
	fieldTrustees       = "trustees"
	fieldType           = "type"
	fieldUntil          = "until"
	fieldWriter         = "writer"
)

type fields struct{ count.Fields }

func newFields(d *record.Dict) *fields { return &fields{count.Fields{Dict: d}} }

// Decode decodes a record of a book, or a gift of kind charity (rules B1 and B2). It never fails;
// invalid input sets Event.Malformed. It depends only on the record and is safe for concurrent use.
func Decode(kind string, r *record.Record) Event {
	id, err := r.ContentID()
	if err != nil {
		return Event{Kind: kind, Malformed: err.Error()}
	}
	return decode(kind, id, r.Payload(), r.Header, record.PayloadSum)
}

// DecodePacked is like [Decode] but takes a packed record, and is more than twice as fast as
// parsing it first. Errors are those of [record.Parse].
func DecodePacked(c *record.Checker, kind string, packed []byte) (Event, error) {
	id, payload, err := c.Content(packed)
	if err != nil {
		return Event{}, err
	}
	return decode(kind, id, payload, func() (uuid.UUID, error) {
		r, err := record.Parse(packed)
		if err != nil {
			return uuid.UUID{}, err
		}
		return r.Header()
	}, c.PayloadSum), nil
}

// decode implements Decode. header and sum are callbacks because only some actions need the
// record's header or the payload's hash.
func decode(kind string, content record.ContentID, payload *record.Dict, header func() (uuid.UUID, error), sum func(*record.Dict) ([sha256.Size]byte, error)) Event {
	e := Event{Kind: kind, Content: content}
	f := newFields(payload)
	switch kind {
	case KindCharity:
		e.Body = f.unbooked()
		return e
	case KindRejection, KindNote:
		if e.Book = f.ID(fieldBook); kind == KindNote {
			e.Action = Action(f.Text(fieldAction, MaxName, true))
			e.Body = f.note(e.Action)
		} else {
			e.Action, e.Body = ActionReject, f.rejection()
		}
		if e.Malformed = f.Why; f.Why != "" {
			e.Body = nil
		}
		return e
	}
	e.Action = Action(f.Text(fieldAction, MaxName, true))
	if f.Has(fieldBook) || e.Action != ActionCreate {
		e.Book = f.ID(fieldBook)
	}
	if f.Why == "" {
		e.Body = f.body(e.Action)
	}
	switch body := e.Body.(type) {
	case *Close:
		if header, err := header(); err != nil || DateOf(record.HeaderTime(header)) < body.Date {
			f.Bad("the period ends on %v, but the record is not dated on or after that day", body.Date)
		}
	case *Transaction:
		packed, err := sum(f.Dict)
		if err != nil {
			f.Bad("%v", err)
		}
		body.packed = packed
	}
	if e.Malformed = f.Why; f.Why != "" {
		e.Body = nil
	}
	return e
}

func (f *fields) body(a Action) any {
	switch a {
	case ActionCreate:
		return f.definition()
	case ActionAccount:
		return f.account()
	case ActionFund:
		return &Fund{Label: f.Text(fieldLabel, MaxLabel, true), Purpose: f.Text(fieldPurpose, MaxText, false),
			Restricted: f.Flag(fieldRestricted), Terms: f.terms(),
			Payout: int(newFields(f.Dict).NumberOr(fieldPayout, 0, MaxPayoutDays, 0))} // 0 if it is invalid
	case ActionRename:
		return &Rename{f.ID(fieldOf), f.Text(fieldLabel, MaxLabel, true), f.income()}
	case ActionRetire:
		return &Retire{f.ID(fieldOf)}
	case ActionPost:
		return f.transaction()
	case ActionPledge:
		return &Promise{Fund: f.ID(fieldFund), Asset: f.asset(), Units: f.units(), Due: f.date(fieldDue, false),
			Donor: f.Text(fieldDonor, MaxLabel, false), Commits: f.commits()}
	case ActionCommit:
		account := f.ID(fieldAccount)
		return &Promise{Account: &account, Fund: f.ID(fieldFund), Units: f.units(), Due: f.date(fieldDue, false)}
	case ActionRelease:
		return &Release{f.ID(fieldPromise)}
	case ActionPropose:
		return f.proposal()
	case ActionApprove:
		return &Approval{f.ID(fieldProposal)}
	case ActionAssert:
		return &Assertion{f.ID(fieldAccount), f.date(fieldDate, true), f.Number(fieldAmount, -1<<62, 1<<62, nil)}
	case ActionClose:
		return &Close{f.date(fieldDate, true), newFields(f.Dict).Flag(fieldSeals)} // false if it is invalid
	}
	f.Bad("unknown action %q", record.Shorten(string(a)))
	return nil
}

// sub returns the fields of a nested dict. A missing dict is treated as empty.
func (f *fields) sub(key string) *fields {
	v, ok := f.Dict.Get(record.Text(key))
	d, isDict := v.(*record.Dict)
	if ok && !isDict {
		f.Bad("%s is not a dict", key)
	}
	return newFields(d)
}

// take propagates an error from a nested part.
func (f *fields) take(part *fields) { f.Why = cmp.Or(f.Why, part.Why) }

// each calls read for every item of a list, presenting the item as a field named key.
func (f *fields) each(key string, most int, read func(*fields)) {
	for _, v := range f.List(key, most) {
		one := newFields(new(record.Dict).Set(record.Text(key), v))
		read(one)
		f.take(one)
	}
}

func (f *fields) units() int64 { return f.Number(fieldAmount, 1, MaxUnits, nil) }

func (f *fields) asset() Asset {
	a, err := ParseAsset(f.Text(fieldAsset, MaxName, true))
	if err != nil {
		f.Bad("%v", err)
	}
	return a
}

func (f *fields) date(key string, required bool) Date {
	if !required && !f.Has(key) {
		return 0
	}
	d, err := ParseDate(f.Text(key, MaxName, true))
	if err != nil {
		f.Bad("%s: %v", key, err)
	}
	return d
}

// optional reads a content ID that may be missing.
func (f *fields) optional(key string) *record.ContentID {
	if !f.Has(key) {
		return nil
	}
	id := f.ID(key)
	return &id
}

// amounts reads a dict of amounts by asset, and returns them sorted by asset.
func (f *fields) amounts(key string) (all []Amount) {
	sub := f.sub(key)
	if sub.Dict.Len() > MaxList {
		f.Bad("%s has %d assets, at most %d are allowed", key, sub.Dict.Len(), MaxList)
		return nil
	}
	for k := range sub.Dict.All() {
		text, _ := k.(record.Text)
		asset, err := ParseAsset(string(text))
		if err != nil {
			f.Bad("%s: %v", key, err)
			return nil
		}
		all = append(all, Amount{asset, sub.Number(string(text), 0, MaxUnits, nil)})
	}
	f.take(sub)
	slices.SortFunc(all, compareAmounts)
	return all
}

func (f *fields) texts(key string) (all []string) {
	f.each(key, MaxList, func(one *fields) { all = append(all, one.Text(key, MaxLabel, true)) })
	return all
}

func (f *fields) commits() (all []ledger.Hash) {
	f.each(fieldCommits, MaxCommits, func(one *fields) { all = append(all, one.Hash(fieldCommits)) })
	return all
}

func (f *fields) definition() *Definition {
	d := &Definition{Writer: f.Origin(fieldWriter), Title: f.Text(fieldTitle, MaxLabel, true), Above: f.amounts(fieldAbove), Continues: f.optional(fieldProposal)}
	if rules := int(f.Number(fieldRules, RulesVersion, OwedRulesVersion, nil)); rules >= OwedRulesVersion {
		d.Rules, d.Renews = rules, f.optional(fieldRenews)
	}
	f.each(fieldTrustees, MaxTrustees, func(one *fields) { d.Trustees = append(d.Trustees, one.Origin(fieldTrustees)) })
	f.each(fieldApprovals, MaxTrustees, func(one *fields) { d.Approvals = append(d.Approvals, one.ID(fieldApprovals)) })
	for i, trustee := range d.Trustees {
		if slices.Contains(d.Trustees[:i], trustee) {
			f.Bad("trustee %v is listed twice", trustee)
		}
	}
	if f.Has(fieldApprover) {
		d.Approver = f.Origin(fieldApprover)
	}
	switch {
	case d.Approver == d.Writer:
		f.Bad("the approver is the writer")
	case (d.Approver == ledger.Origin{}) != (len(d.Above) == 0):
		f.Bad("an approver and approval thresholds must be given together")
	case d.Continues == nil != (len(d.Approvals) == 0):
		f.Bad("continuing a book requires both a proposal and approvals")
	case d.Continues != nil && d.Renews != nil:
		f.Bad("a book can continue or renew another book, but not both")
	}
	return d
}

func (f *fields) account() *Account {
	a := &Account{Label: f.Text(fieldLabel, MaxLabel, true), Class: Class(f.Text(fieldClass, MaxName, true)), Asset: f.asset(), Limit: f.limit(fieldLimit)}
	switch a.Class {
	case Holding:
	case Income:
		a.Income = f.income()
		fallthrough
	case Spending, Payable, Equity, Liability, Receivable:
		if f.Has(fieldLimit) || f.Has(fieldExcept) {
			f.Bad("only a holding account has limits")
		}
	default:
		f.Bad("class is %q; want holding, income, spending, liability, receivable, payable or equity", record.Shorten(string(a.Class)))
	}
	except := f.sub(fieldExcept)
	if except.Dict.Len() > MaxList {
		f.Bad("there are %d exceptions, at most %d are allowed", except.Dict.Len(), MaxList)
		return a
	}
	for k := range except.Dict.All() {
		text, _ := k.(record.Text)
		fund, err := record.ParseContentID(string(text))
		if err != nil {
			f.Bad("an exception's key is not the content ID of a fund")
			return a
		}
		if a.Except == nil {
			a.Except = map[record.ContentID]Limit{}
		}
		a.Except[fund] = except.limit(string(text))
	}
	f.take(except)
	return a
}

// income reads an account's type of income. Older releases ignore the field, so an invalid value
// means OtherIncome rather than a malformed record.
func (f *fields) income() Earning {
	said := newFields(f.Dict)
	text := Earning(said.Text(fieldIncome, MaxName, false))
	switch {
	case text == "" && said.Why == "":
		return ""
	case slices.Contains(Earnings, text):
		return text
	}
	return OtherIncome
}

func (f *fields) limit(key string) Limit {
	sub := f.sub(key)
	l := Limit{Least: sub.NumberOr(fieldLeast, -MaxUnits, MaxUnits, 0), Refuse: sub.Flag(fieldRefuse)}
	f.take(sub)
	return l
}

func (f *fields) terms() Terms {
	sub := f.sub(fieldTerms)
	t := Terms{Categories: sub.texts(fieldCategories), Purposes: sub.texts(fieldPurposes), Budget: sub.amounts(fieldBudget),
		Administration: sub.Text(fieldAdministration, MaxLabel, false)}
	share := sub.List(fieldCap, 2)
	if (len(share) != 0 && len(share) != 2) || (len(share) == 0) != (t.Administration == "") {
		sub.Bad("a cap requires two numbers and an administration category")
	}
	for i, v := range share {
		one := newFields(new(record.Dict).Set(record.Text(fieldCap), v))
		t.Cap[i] = one.Number(fieldCap, int64(i), MaxShare, nil)
		sub.take(one)
	}
	f.take(sub)
	return t
}

func (f *fields) moves() (all []Move) {
	for _, v := range f.List(fieldMoves, MaxMoves) {
		dict, _ := v.(*record.Dict)
		one := newFields(dict)
		m := Move{one.ID(fieldFrom), one.ID(fieldTo), one.ID(fieldFund), one.units()}
		if m.From == m.To {
			one.Bad("a move goes from an account to itself")
		}
		all = append(all, m)
		f.take(one)
	}
	return all
}

// shape checks the rules for a transaction type that do not depend on the book's state (rule B3).
func (f *fields) shape(t Type, moves []Move, target *record.ContentID) {
	switch {
	case !slices.Contains(Types, t):
		f.Bad("unknown transaction type %q", record.Shorten(string(t)))
	case (t == Correction) != (len(moves) == 0):
		f.Bad("a correction must have no moves, and any other transaction at least one")
	case (t == Correction || t == Refund) != (target != nil):
		f.Bad("a refund or correction must have a target, and no other transaction may")
	case (t == Exchange || t == FundChange) && len(moves) != 2:
		f.Bad("an entry of type %s takes two moves", t)
	case t == Exchange && (moves[0].Fund != moves[1].Fund || moves[0].To == moves[1].From):
		f.Bad("an exchange must stay within one fund and use two accounts")
	case t == FundChange && !changesFund(&moves[0], &moves[1]):
		f.Bad("a change of funds must move one amount from one fund to another through one account")
	}
}

// changesFund reports whether two moves pass one amount through one account into another fund.
func changesFund(first, second *Move) bool {
	return first.Fund != second.Fund && first.To == second.From && first.Units == second.Units
}

func (f *fields) transaction() *Transaction {
	t := &Transaction{Ref: f.Text(fieldRef, MaxName, true), Date: f.date(fieldDate, true), Type: typeOf(f.Text(fieldType, MaxName, true)), Moves: f.moves(),
		Target: f.optional(fieldTarget), Promise: f.optional(fieldPromise), Proposal: f.optional(fieldProposal), Approval: f.optional(fieldApproval),
		Pays: f.optional(fieldPays), Category: f.Text(fieldCategory, MaxLabel, false), Purpose: f.Text(fieldPurpose, MaxLabel, false),
		Donor: f.Text(fieldDonor, MaxLabel, false), Recipient: f.Text(fieldRecipient, MaxLabel, false),
		Rate: f.Text(fieldRate, MaxName, false), Commits: f.commits()}
	f.shape(t.Type, t.Moves, t.Target)
	if t.Type == Exchange && t.Rate == "" {
		f.Bad("an exchange requires a rate")
	}
	if f.Has(fieldSource) {
		sub := f.sub(fieldSource)
		t.Source = &Place{sub.Origin(fieldOrigin), uint64(sub.Number(fieldSeq, 0, ledger.MaxSeq, nil)), sub.Hash(fieldHash)}
		f.take(sub)
	}
	t.Settles, t.Replaces = f.lenientID(fieldSettles), f.lenientID(fieldReplaces)
	t.Motion, t.Adjusts = f.lenientCitation(), f.lenientAdjustment(t.Type)
	t.Adopts = f.lenientID(fieldAdopts)
	if t.Replaces != nil {
		t.Happened = newFields(f.Dict).date(fieldHappened, false) // 0 if it is invalid
	}
	return t
}

// lenientID reads an optional content ID, and returns nil if it is invalid. It is for fields that
// earlier releases ignore, which therefore must not make a record malformed.
func (f *fields) lenientID(key string) *record.ContentID {
	if !f.Has(key) {
		return nil
	}
	lenient := newFields(f.Dict)
	if id := lenient.ID(key); lenient.Why == "" {
		return &id
	}
	return nil
}

// typeOf interns a transaction type, to save memory in large books.
func typeOf(text string) Type {
	if i := slices.Index(Types, Type(text)); i >= 0 {
		return Types[i]
	}
	return Type(text)
}

func (f *fields) proposal() *Proposal {
	if f.Has(fieldContinues) {
		sub := f.sub(fieldContinues)
		p := &Proposal{Continues: &Continues{uint64(sub.Number(fieldSeq, 0, ledger.MaxSeq, nil)), sub.Hash(fieldHash)}}
		f.take(sub)
		return p
	}
	p := &Proposal{Type: typeOf(f.Text(fieldType, MaxName, true)), Moves: f.moves(), Target: f.optional(fieldTarget)}
	f.shape(p.Type, p.Moves, p.Target)
	// Early releases ignore the following fields, so bad values must not invalidate the proposal.
	if said := newFields(f.Dict); said.describe(p) != "" {
		p.Category, p.Purpose, p.Recipient, p.Commits = "", "", "", nil
	}
	p.Replaces, p.Motion = f.lenientID(fieldReplaces), f.lenientCitation()
	p.Settles = f.lenientID(fieldSettles)
	p.Adjusts = f.lenientAdjustment(p.Type)
	p.Date = newFields(f.Dict).date(fieldDate, false) // 0 if it is invalid
	p.Amends = f.lenientAmendment()
	return p
}

// describe reads a proposal's descriptive fields and returns any error.
func (f *fields) describe(p *Proposal) (why string) {
	p.Category, p.Purpose = f.Text(fieldCategory, MaxLabel, false), f.Text(fieldPurpose, MaxLabel, false)
	p.Recipient, p.Commits = f.Text(fieldRecipient, MaxLabel, false), f.commits()
	return f.Why
}

func (f *fields) rejection() *Rejection {
	return &Rejection{f.ID(fieldProposal), f.Text(fieldReason, MaxLabel, false)}
}

var decimal = regexp.MustCompile(`^[0-9]{1,15}(\.[0-9]{1,9})?$`)

// unbooked extracts the amount and currency of a legacy gift, tolerating any payload.
func (f *fields) unbooked() *Unbooked {
	u := &Unbooked{}
	switch v, _ := f.Dict.Get(record.Text(fieldAmount)); v := v.(type) {
	case record.Int:
		if v.Big().CmpAbs(big.NewInt(MaxUnits)) <= 0 {
			u.Amount = v.String()
		}
	case record.Text:
		if decimal.MatchString(string(v)) {
			u.Amount = string(v)
		}
	}
	if text, _ := f.Dict.Get(record.Text(fieldCurrency)); text != nil {
		t, _ := text.(record.Text)
		u.Currency = record.Shorten(string(t))
	}
	return u
}
