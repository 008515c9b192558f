package books

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/count"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Act implements [Books].
func (k *Local) Act(ctx context.Context, a BookAct, p problem.Progress) (*BookActed, error) {
	if err := a.Validate(); err != nil {
		return nil, err
	}
	if a.Opening != nil && a.DryRun {
		return k.setOpening(ctx, &a, p)
	}
	if err := records.MayWrite(k.reader); err != nil {
		return nil, err
	}

	// Wait before taking the lock, because carrying a book into a new network takes the same lock.
	if err := k.awaitCarry(ctx); err != nil {
		return nil, err
	}
	k.live.Acting.Lock()
	defer k.live.Acting.Unlock()
	if err := k.update(ctx, p); err != nil {
		return nil, err
	}
	k, err := k.withNamedMotions(ctx, &a, p)
	if err != nil {
		return nil, err
	}
	if err := k.requireFindings(ctx, &a); err != nil {
		return nil, err
	}
	if a, err = k.wholeLine(ctx, a); err != nil {
		return nil, err
	}
	if a.Batch != nil {
		return k.actBatch(ctx, &a, p)
	}
	if a.Opening != nil {
		return k.setOpening(ctx, &a, p)
	}
	if a.Correct != nil {
		return k.correct(ctx, &a, p)
	}
	if done, err := k.writtenBefore(ctx, &a); done != nil || err != nil {
		return done, err
	}
	if err := a.ensureHeader(); err != nil {
		return nil, err
	}
	plan, toMake, err := k.planOne(ctx, &a)
	if err != nil {
		return nil, err
	}
	plan.DryRun = a.DryRun
	if plan.Payload, err = record.AppendJSON(nil, toMake.Payload); err != nil {
		return nil, err
	}
	if a.DryRun {
		return plan, nil
	}
	if k.writer == nil {
		return nil, errors.ErrUnsupported
	}
	out, err := k.writer.WriteOne(ctx, records.Make(ctx, k.writer.Genesis(), toMake))
	if err != nil {
		return nil, err
	}
	result := out.Result("")
	plan.Put, plan.ID = &result, out.ContentID
	if plan.Action == book.ActionCreate {
		plan.Book.ID = out.ContentID
	}
	return plan, nil
}

// ensureHeader generates a record header if the act has none.
func (a *BookAct) ensureHeader() error {
	if a.Header != nil {
		return nil
	}
	header, err := record.NewHeader(time.Now(), rand.Reader)
	a.Header = &header
	return err
}

// partHeader derives the header of one of several records that a request writes, so that repeating
// the request writes none of them twice.
func partHeader(of *uuid.UUID, part int) *uuid.UUID {
	if of == nil {
		return nil
	}
	header := *of
	// The last bytes of a header are random, so changing them keeps the header's time and version.
	header[len(header)-1] ^= byte(part)
	header[len(header)-2] ^= byte(part >> 8)
	return &header
}

// writtenBefore returns the result of an earlier write with the act's header, or nil if there was
// none. This makes retries idempotent.
func (k *Local) writtenBefore(ctx context.Context, a *BookAct) (*BookActed, error) {
	put, r, err := k.reader.WrittenUnder(ctx, a.kind(), a.Header)
	if put == nil && err == nil && a.Opening != nil { // if no correction was needed, the request's last record is a note
		put, r, err = k.reader.WrittenUnder(ctx, book.KindNote, a.Header)
	}
	if put == nil || err != nil {
		return nil, err
	}
	e := book.Decode(put.Kind, r)
	acted := &BookActed{Book: BookName{ID: e.Book}, Action: e.Action, ID: *put.ContentID, Balances: []BalanceChange{}, Warnings: []string{}, MustCite: []records.Place{}, Put: put}
	if !a.DryRun {
		acted.Warnings = append(acted.Warnings, "nothing was written, because an earlier request had the same header")
	}
	if e.Action == book.ActionCreate {
		acted.Book.ID = acted.ID
	}
	acted.Payload, err = record.AppendJSON(nil, r.Payload())
	return acted, err
}

// planOne plans a single record. It returns the predicted result and the record to mint.
func (k *Local) planOne(ctx context.Context, a *BookAct) (plan *BookActed, toMake records.ToMake, err error) {
	own, _ := k.reader.Own()
	plan = &BookActed{Balances: []BalanceChange{}, Warnings: []string{}, MustCite: []records.Place{}}
	if a.Create != nil {
		plan.Warnings = append(plan.Warnings, ignoredByCreate.Warnings(a)...)
		toMake, err = k.planBook(ctx, plan, own, a)
		return plan, toMake, err
	}
	err = k.view(ctx, a.Book, nil, func(v *bookView) error {
		toMake, err = v.planRecord(plan, own, a, v.Try)
		return err
	})
	return plan, toMake, err
}

// planBook plans the creation of a book.
func (k *Local) planBook(ctx context.Context, plan *BookActed, own ledger.Origin, a *BookAct) (toMake records.ToMake, err error) {
	def, err := a.Create.definition(own, k.reader.Genesis().Parties)
	if err != nil {
		return toMake, err
	}
	if all, err := k.List(ctx, ListBooks{}, nil); err != nil {
		return toMake, err
	} else if slices.ContainsFunc(all, func(l ListedBook) bool { return l.Own && strings.EqualFold(l.Title, def.Title) }) {
		return toMake, problem.Refuse(problem.ClassFailure, "already", "give it another title", "this node writes a book %q already", def.Title)
	}
	if len(def.Trustees) == 0 {
		plan.Warnings = append(plan.Warnings, "without trustees nobody can continue the book if this node's key is lost")
	}
	if a.prepared != nil { // a book that continues after a handover keeps its rules
		def = a.prepared.body.(*book.Definition)
	}
	plan.Book, plan.What = BookName{Title: def.Title, Writer: own}, describeBook(k.words, def, k.reader.Genesis().Parties)
	event, toMake, err := a.buildRecord(record.ContentID{}, def, "")
	plan.Action, plan.ID, plan.Book.ID = event.Action, event.Content, event.Content
	return toMake, err
}

// planRecord plans a record that this node wants to write about a book. It calls try to predict the
// record's outcome.
func (v *bookView) planRecord(plan *BookActed, own ledger.Origin, a *BookAct, try func(book.Event) book.Outcome) (toMake records.ToMake, err error) {
	unplanned := *plan
	body, err := v.planBody(plan, own, a)
	if err != nil {
		return toMake, err
	}
	plan.Book = v.BookName
	heir, continues := body.(*book.Definition)
	if continues {
		plan.Book = BookName{Title: heir.Title, Writer: own}
	}
	written, err := v.Adjust(body, v.equity)
	if err != nil {
		return toMake, err
	}
	event, toMake, err := a.buildRecord(plan.Book.ID, written, v.soleAsset(body))
	if err != nil {
		return toMake, err
	}
	plan.Warnings = append(plan.Warnings, v.ignoredFields(a, body)...)
	if plan.Action, plan.ID = event.Action, event.Content; continues {
		plan.Book.ID = event.Content
	}
	plan.MustCite = slices.DeleteFunc(plan.MustCite, func(at records.Place) bool { return at.Origin == own })
	toMake.MustCite = map[ledger.Origin]uint64{}
	for _, at := range plan.MustCite {
		toMake.MustCite[at.Origin] = max(toMake.MustCite[at.Origin], at.Seq)
	}
	if v.Writer != own { // records by other parties do not change balances
		return toMake, nil
	}
	if a.kind() == book.KindNote {
		if v.inBatch { // a note has no outcome, but the batch's later records must see it
			try(event)
		}
		return toMake, nil
	}
	// A batch cannot contain corrections, so an import rehearses a changed opening balance as a second one.
	// Such an item is a dry run itself, and can never be written.
	isRehearsal := v.inBatch && a.DryRun
	if t, ok := body.(*book.Transaction); ok && a.prepared == nil && !isRehearsal {
		if err := v.refuseSecondOpening(t); err != nil {
			return toMake, err
		}
	}
	v.warn(plan, body)
	if plan.What == "" {
		plan.What = v.describeBody(body)
	}

	outcome := try(event)
	if outcome.Reason == book.ReasonRefConflict {
		// Releases up to 0.5.0 wrote no asset into a transaction. Try that form too, so that
		// repeating one of their transactions is a duplicate and not a conflict.
		if event, _, err = a.buildRecord(plan.Book.ID, written, ""); err != nil {
			return toMake, err
		}
		outcome = try(event)
	}
	if outcome.Reason == book.ReasonNotApproved {
		if p := v.approvalFor(a, body); p != nil {
			again := *a
			again.approved = p
			*plan = unplanned
			return v.planRecord(plan, own, &again, try)
		}
	}
	return toMake, v.applyOutcome(plan, body, outcome)
}

// soleAsset returns the asset of a transaction whose moves all have the same one, and otherwise "".
func (v *bookView) soleAsset(body any) book.Asset {
	t, ok := body.(*book.Transaction)
	if !ok || len(t.Moves) == 0 {
		return ""
	}
	asset := v.asset(t.Moves[0].From)
	if slices.ContainsFunc(t.Moves, func(m book.Move) bool { return v.asset(m.From) != asset }) {
		return ""
	}
	return asset
}

// planBody checks that this node may perform the act, and builds the record's body.
func (v *bookView) planBody(plan *BookActed, own ledger.Origin, a *BookAct) (any, error) {
	if err := v.refuseEnded(); err != nil {
		return nil, err
	}
	switch {
	case a.Approve != "":
		return v.approve(plan, own, a.Approve)
	case a.Reject != nil:
		return v.reject(plan, own, a.Reject)
	case a.Continue != nil:
		return v.planContinuing(plan, own, a.Continue)
	case a.Compared:
		return v.compared(plan, own)
	case v.Writer != own:
		return nil, problem.Refuse(problem.ClassDenied, "not-the-writer", "do it on the writer's node", "only its writer, %s, changes the book %q; this node is %v",
			v.parties.Of(v.Writer), v.Title, own)
	}
	if heir := v.upgraded(); heir != nil {
		return nil, problem.Refuse(problem.ClassFailure, "continued", "write into that one", "the book %q goes on in another one since it was upgraded: %s", v.Title, heir.Short()).
			Try(problem.ShowBalance, heir.Short())
	}
	if a.Upgrade {
		return v.upgrade(plan)
	}
	return v.bodyOf(plan, a)
}

// warn adds warnings about aspects of a transaction that are probably unintended.
func (v *bookView) warn(plan *BookActed, body any) {
	t, ok := body.(*book.Transaction)
	if !ok {
		return
	}
	plan.Ref, plan.Warnings = t.Ref, append(plan.Warnings, v.privacyWarnings(t)...)
	if !v.inBatch { // these checks read the whole book, which is too slow for a batch
		plan.Warnings = append(plan.Warnings, v.earlierEntryWarnings(t)...)
		plan.Warnings = append(plan.Warnings, v.keptFactWarnings(t)...)
		plan.Warnings = append(plan.Warnings, v.cardBillWarnings(t)...)
	}
	if t.Date > book.DateOf(time.Now()) {
		plan.Warnings = append(plan.Warnings, fmt.Sprintf("%s is in the future", v.words.Day(t.Date)))
	}
}

// buildRecord returns the event that an act's record will decode to, and the record to mint. The
// event has the content ID by which later records refer to it, as a posting refers to a new
// account. The asset, which may be empty, lets the reader of a receipt see its amounts as money. No
// count reads it.
func (a *BookAct) buildRecord(of record.ContentID, body any, asset book.Asset) (e book.Event, toMake records.ToMake, err error) {
	payload, err := book.Payload(of, body)
	if err != nil {
		return e, toMake, problem.Refuse(problem.ClassUsage, "usage", "", "%v", err)
	}
	if asset != "" {
		payload.Set(record.Text("asset"), record.Text(asset))
	}
	if where := unprintable(payload); where != "" {
		return e, toMake, problem.Refuse(problem.ClassUsage, "usage", "write it in one line", "%s has a line break or a control character", where)
	}
	r, err := record.Make(payload, *a.Header)
	if err != nil {
		return e, toMake, err
	}
	if e = book.Decode(book.KindOf(body), r); e.Malformed != "" {
		return e, toMake, problem.Refuse(problem.ClassUsage, "usage", "", "this cannot be written: %s", e.Malformed)
	}
	return e, records.ToMake{Kind: a.kind(), Payload: payload, Header: a.Header}, nil
}

// unprintable returns the name of a field that contains a line break or control character, or "" if
// there is none. The ledger accepts such text from other nodes and displays it escaped, but in
// local input it is always a mistake.
func unprintable(payload *record.Dict) string {
	var odd func(record.Value) bool
	odd = func(v record.Value) bool {
		switch v := v.(type) {
		case record.Text:
			return strings.ContainsFunc(string(v), func(r rune) bool { return unicode.IsControl(r) || r == '\u2028' || r == '\u2029' })
		case record.List:
			return slices.ContainsFunc(v, odd)
		case *record.Dict:
			return unprintable(v) != ""
		}
		return false
	}
	for k, v := range payload.All() {
		if name, _ := k.(record.Text); odd(v) {
			return string(name)
		}
	}
	return ""
}

// applyOutcome adds the predicted balance changes and breaches to the plan. It returns an error if
// the book would refuse the record.
func (v *bookView) applyOutcome(plan *BookActed, body any, o book.Outcome) error {
	for _, c := range o.Changes {
		a := v.Account(c.Account)
		plan.Balances = append(plan.Balances, BalanceChange{v.Label(c.Account), v.Label(c.Fund), a.Asset, accountText(a, c.Before.Units), accountText(a, c.After.Units), SignOf(a.Class) * (c.After.Units - c.Before.Units)})
		if o.Reason == book.ReasonInsufficient && a.Class == book.Holding && c.After.Units < c.Before.Units && c.After.Available() < c.Least {
			return problem.Refuse(problem.ClassFailure, string(o.Reason), v.overdraftHint(body), "%s has %s available for %s, and %s would be taken",
				v.Label(c.Account), v.money(a.Asset, c.Before.Available()-c.Least), v.Label(c.Fund), v.words.Amount(a.Asset.Text(c.Before.Units-c.After.Units)))
		}
	}
	for _, b := range o.Breaches {
		told := v.toBreach(&b)
		told.Ref = plan.Ref
		consequence := "; every report marks that"
		if told.ByEntryOrder {
			consequence = "; reports mark each day that ends with an account or fund short"
		}
		plan.Breaches = append(plan.Breaches, told)
		plan.Warnings = append(plan.Warnings, told.Text+consequence)
	}
	if t, ok := body.(*book.Transaction); ok && o.Reason == book.ReasonNotApproved {
		return v.refuseUnapproved(t)
	}
	if o.Class == book.Refused {
		hint := map[count.Reason]string{
			book.ReasonNotReversible:   "correct the refund first, and then the gift; what a correction took out must be booked again",
			book.ReasonAlreadyReversed: "book what is right under a new reference, such as 17/2",
		}[o.Reason]
		if t, ok := body.(*book.Transaction); ok && o.Reason == book.ReasonClosedPeriod {
			if hint = "what is corrected has a later date: give that, or a later one"; t.Date <= v.Closed() {
				hint = fmt.Sprintf("the book is closed until %s: give a later date", v.words.Day(v.Closed()))
			}
		}
		return problem.Refuse(problem.ClassFailure, string(o.Reason), hint, "the book does not accept this: %s", lowerFirst(strings.TrimSuffix(o.Text, ".")))
	}
	return nil
}

// breachWords describes each way in which spending can violate a fund's terms.
var breachWords = map[book.BreachKind]string{
	book.WrongCategory: "is not for this category",
	book.WrongPurpose:  "is not for this purpose",
	book.OverBudget:    "has spent more than its budget",
	book.OverCap:       "has spent more on administration than its share",
}

func (v *bookView) toBreach(b *book.Breach) BookBreach {
	told := BookBreach{Kind: b.Kind, Fund: v.Label(b.Fund)}
	told.Text = "the fund " + told.Fund + " " + breachWords[b.Kind]
	if b.Account != nil {
		told.Account = v.Label(*b.Account)
		told.ByEntryOrder = !report.HasOwnLimit(v.Account(*b.Account))
		told.Text = told.Account + " is overdrawn for " + told.Fund
	}
	return told
}

func lowerFirst(text string) string { return strings.ToLower(text[:1]) + text[1:] }

// cite records that the new entry must have the entry at the given place in its causal past.
func (plan *BookActed) cite(at book.Place) { plan.MustCite = append(plan.MustCite, records.Place(at)) }

// warnWith adds a warning, and the task that deals with it.
func (plan *BookActed) warnWith(warning string, do *problem.ToDo) {
	if plan.ToDo == nil {
		plan.ToDo = map[string]*problem.ToDo{}
	}
	plan.Warnings = append(plan.Warnings, warning)
	plan.ToDo[warning] = do
}
