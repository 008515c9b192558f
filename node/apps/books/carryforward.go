package books

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/book/bookshelf"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// NewForward requests that this node bring forward a book from an earlier network, regardless of
// who wrote it there. The old book's final balances become the opening balances of a new book,
// which other parties then verify.
type NewForward struct {
	Book   string `json:"book"` // the book in the earlier network
	DryRun bool   `json:"dry_run,omitempty"`
	// NewBook holds the settings in which the new book differs from the old one.
	NewBook
}

// Forwarded is the result of bringing a book forward.
type Forwarded struct {
	DryRun   bool             `json:"dry_run,omitempty"`
	From     BookName         `json:"from"` // the book in the earlier network
	UpTo     records.Place    `json:"up_to"`
	Book     BookName         `json:"book"`
	Trustees []string         `json:"trustees"` // the parties asked to verify the opening balances
	Opening  []OpeningBalance `json:"opening"`
	Promises int              `json:"promises"`
	Records  int              `json:"records"` // number of records written
	Warnings []string         `json:"warnings"`
}

// OpeningBalance is an account's opening balance for one fund.
type OpeningBalance struct {
	Account string     `json:"account"`
	Fund    string     `json:"fund"`
	Asset   book.Asset `json:"asset"`
	Amount  string     `json:"amount"` // as in a [FundBalance]

	class book.Class
	units int64
}

// BookForward identifies the book of an earlier network that a book was brought forward from.
type BookForward struct {
	Network ledger.Hash      `json:"network"`
	Book    record.ContentID `json:"book"`
	UpTo    records.Place    `json:"up_to"`
	// ComparedBy lists the parties that have verified the opening balances against their own copy.
	// Needed is the number of trustees that must do so.
	ComparedBy []ledger.Origin `json:"compared_by"`
	Trustees   int             `json:"trustees"` // number of trustees in ComparedBy
	Needed     int             `json:"needed"`
	Yours      bool            `json:"yours,omitempty"` // this node's verification is pending
	// Joined reports that this book and the earlier one are shown as one book. Otherwise
	// Differences says why not, or Awaited lists the trustees of the earlier book that may still
	// agree.
	Joined      bool            `json:"joined,omitempty"`
	Differences []string        `json:"differences,omitempty"`
	Awaited     []ledger.Origin `json:"awaited,omitempty"`
	Approved    bool            `json:"approved,omitempty"` // the parties approved its writer in a handover
	// Changes describes each change of roles, oldest first, and Earlier lists the IDs that the book had
	// in earlier networks. Both are set only for a joined book.
	Changes []RoleChange       `json:"changes,omitempty"`
	Earlier []record.ContentID `json:"earlier,omitempty"`
	// Incomplete reports that this node lacks a certified earlier ledger with a part of the book.
	Incomplete bool `json:"incomplete,omitempty"`
}

// awaitsTrustees reports whether trustees have yet to compare the opening of the book that def
// defines: its own, or those of the earlier book. None are needed if a handover approved the writer.
func (f *BookForward) awaitsTrustees(def *book.Definition) bool {
	if f.Approved {
		return false
	}
	lacksMajority := len(def.Trustees) > 0 && f.Trustees < f.Needed
	return lacksMajority || len(f.Awaited) > 0
}

// mismatches returns the differences that speak against the book's opening.
func (f *BookForward) mismatches() []string {
	return bookshelf.Mismatches(f.Differences)
}

// forwardStatus returns the book that this one was brought forward from, or nil if there is none.
func (v *bookView) forwardStatus(own ledger.Origin) *BookForward {
	f := v.Forward()
	if f == nil {
		return nil
	}
	out := &BookForward{Network: f.Network, Book: f.Book, UpTo: records.Place(f.UpTo), ComparedBy: f.ComparedBy, Needed: len(v.Definition().Trustees)/2 + 1}
	for _, who := range f.ComparedBy {
		if slices.Contains(v.Definition().Trustees, who) {
			out.Trustees++
		}
	}
	out.Yours = slices.Contains(v.Definition().Trustees, own) && !slices.Contains(f.ComparedBy, own)
	if l := v.link; l != nil {
		out.Joined, out.Differences, out.Awaited, out.Approved = l.Joined != nil, l.Differences, l.Deciding, l.Named && l.RolesMatch
		out.Changes, out.Earlier = l.Changes, l.Shown().Earlier()
		out.Incomplete = l.Incomplete
		out.Yours = out.Yours || slices.Contains(l.Deciding, own)
	}
	return out
}

// opening returns the balances that this book carries over to the next one.
func (v *bookView) opening() (all []OpeningBalance) {
	for at, b := range v.Balances() {
		if a := v.Account(at.Account); b.Units != 0 && a.Class.Carried() {
			all = append(all, OpeningBalance{v.Label(at.Account), v.Label(at.Fund), a.Asset, accountText(a, b.Units), a.Class, b.Units})
		}
	}
	slices.SortFunc(all, func(a, b OpeningBalance) int {
		return slices.Compare([]string{a.Account, a.Fund, string(a.Asset)}, []string{b.Account, b.Fund, string(b.Asset)})
	})
	return all
}

// Forwarding brings books forward from an earlier network and verifies their opening balances.
type Forwarding struct {
	Now    Books
	Before *Local // reads the earlier ledger
	Here   *ledger.Genesis
	Own    ledger.Origin

	// definition is the new book's definition, if a handover has settled it.
	definition *book.Definition
}

// viewEarlier calls look with a book of the earlier network.
func (f *Forwarding) viewEarlier(ctx context.Context, name string, p problem.Progress, look func(*bookView) error) error {
	return f.Before.unjoinedIf(true).view(ctx, name, p, look)
}

// Bring creates a book on this node that continues a book of the earlier network. It is idempotent,
// so it can be repeated after an interruption.
func (f *Forwarding) Bring(ctx context.Context, n NewForward, p problem.Progress) (*Forwarded, error) {
	out := &Forwarded{DryRun: n.DryRun, Trustees: []string{}, Opening: []OpeningBalance{}, Warnings: []string{}}
	err := f.viewEarlier(ctx, n.Book, p, func(v *bookView) error {
		if heirs := v.Successors(); len(heirs) > 0 {
			return problem.Refuse(problem.ClassFailure, "continued", "bring that one forward", "another book continues %q already: %s", v.Title, heirs[0].String()[:records.ShortVoter])
		}
		out.From, out.UpTo, out.Opening = v.BookName, records.Place(v.Newest()), v.opening()
		for range v.CarriedPromises() {
			out.Promises++
		}
		n.Title = cmp.Or(n.Title, v.Title)
		if len(n.Trustees) == 0 {
			n.Trustees = f.trustees(v.Definition().Trustees)
		}
		f.keepApprover(v, &n, out)
		return nil
	})
	if err != nil {
		return nil, err
	}
	for _, who := range n.Trustees {
		if o, err := f.Here.Parties.Parse(who); err == nil {
			out.Trustees = append(out.Trustees, f.Here.Parties.Of(o))
		}
	}
	if out.Book, err = f.create(ctx, &n, out.From.ID, p); err != nil || n.DryRun {
		return out, err
	}
	for _, step := range []func(*remainder) []BookAct{(*remainder).funds, (*remainder).accounts, (*remainder).entries} {
		written, err := f.write(ctx, out, p, step)
		if err != nil {
			return nil, err
		}
		out.Records += written
	}
	return out, nil
}

// trustees returns the old book's trustees that are parties in this network. If there are none, it
// returns all other parties.
func (f *Forwarding) trustees(old []ledger.Origin) (names []string) {
	others := slices.DeleteFunc(f.Here.Named(), func(o ledger.Origin) bool { return o == f.Own })
	same := slices.DeleteFunc(slices.Clone(others), func(o ledger.Origin) bool { return !slices.Contains(old, o) })
	if len(same) == 0 {
		same = others
	}
	slices.SortFunc(same, ledger.Origin.Compare)
	for _, o := range same[:min(len(same), book.MaxTrustees)] {
		names = append(names, o.String())
	}
	return names
}

// keepApprover carries the old book's approver over to the new one, unless the request names
// another.
func (f *Forwarding) keepApprover(old *bookView, n *NewForward, out *Forwarded) {
	def := old.Definition()
	switch {
	case n.Approver != "" || def.Approver == (ledger.Origin{}):
	case def.Approver != f.Own && f.Here.Names(def.Approver):
		n.Approver = def.Approver.String()
		for _, most := range def.Above {
			n.Above = append(n.Above, most.Asset.Text(most.Units)+" "+string(most.Asset))
		}
	default:
		out.Warnings = append(out.Warnings, fmt.Sprintf("%s approved large payments in the old book; nobody does in the new one", old.parties.Of(def.Approver)))
	}
}

// create creates the new book if it does not exist yet.
func (f *Forwarding) create(ctx context.Context, n *NewForward, from record.ContentID, p problem.Progress) (BookName, error) {
	mine, err := ownBook(ctx, f.Now, n.Title, p)
	if err != nil {
		return BookName{}, err
	}
	if mine == nil {
		act := BookAct{DryRun: n.DryRun, Create: &n.NewBook}
		if f.definition != nil {
			act.Create, act.prepared = &NewBook{Title: n.Title}, &preparedBody{body: f.definition}
		}
		created, err := f.Now.Act(ctx, act, p)
		if err != nil {
			return BookName{}, err
		}
		return created.Book, nil
	}
	startedAfresh := mine.Forward == nil && len(mine.Accounts)+len(mine.Funds) > 0
	continuesAnother := mine.Forward != nil && mine.Forward.Book != from
	if startedAfresh || continuesAnother {
		return BookName{}, problem.Refuse(problem.ClassFailure, "already", "give the new one another title", "this node writes another book %q already", n.Title)
	}
	return mine.BookName, nil
}

// write writes the records of one step that the new book still lacks.
func (f *Forwarding) write(ctx context.Context, out *Forwarded, p problem.Progress, step func(*remainder) []BookAct) (int, error) {
	q := BookQuestion{Book: out.Book.ID.String(), Unjoined: true}
	there, err := f.Now.Balance(ctx, q, p)
	if err != nil {
		return 0, err
	}
	refs := map[string]bool{}
	if err := f.Now.Transactions(ctx, TransactionsQuestion{BookQuestion: q}, p, func(t *BookTransaction) error { refs[t.Ref] = true; return nil }); err != nil {
		return 0, err
	}
	var batch []BookAct
	err = f.viewEarlier(ctx, out.From.ID.String(), p, func(v *bookView) error {
		batch = step(newRemainder(v, there, refs))
		return nil
	})
	if err != nil {
		return 0, err
	}

	batch, err = f.withoutRefusedTemplates(ctx, q.Book, batch, p)
	if err != nil || len(batch) == 0 {
		return 0, err
	}
	_, err = f.Now.Act(ctx, BookAct{Book: q.Book, Batch: batch}, p)
	return len(batch), err
}

// withoutRefusedTemplates drops the templates that the API would refuse, such as one for a gift
// with a fee, so that they do not block the opening balances. Users still see them, because a book
// is shown together with its earlier networks.
func (f *Forwarding) withoutRefusedTemplates(ctx context.Context, id string, batch []BookAct, p problem.Progress) ([]BookAct, error) {
	if !slices.ContainsFunc(batch, func(a BookAct) bool { return a.Template != nil }) {
		return batch, nil
	}
	tried, err := f.Now.Act(ctx, BookAct{Book: id, Batch: batch, DryRun: true}, p)
	if err != nil {
		return nil, fmt.Errorf("trying the book's templates: %w", err)
	}

	var kept []BookAct
	for i, a := range batch {
		if a.Template == nil || tried.Batch[i].Refused == nil {
			kept = append(kept, a)
		}
	}
	return kept, nil
}

// ownBook returns this node's book with the given title, or nil if there is none.
func ownBook(ctx context.Context, now Books, title string, p problem.Progress) (*BookBalance, error) {
	all, err := now.List(ctx, ListBooks{}, p)
	if err != nil {
		return nil, err
	}
	for _, b := range all {
		if b.Own && !b.Continued && strings.EqualFold(b.Title, title) {
			return now.Balance(ctx, BookQuestion{Book: b.ID.String(), Unjoined: true}, p)
		}
	}
	return nil, nil
}

// OpeningChecked is the result of verifying a book's opening balances against the book that it was
// brought forward from.
type OpeningChecked struct {
	BookName
	DryRun      bool               `json:"dry_run,omitempty"`
	From        BookName           `json:"from"`
	Opening     []OpeningBalance   `json:"opening"`
	Differences []string           `json:"differences"` // human-readable
	Put         *records.PutResult `json:"put,omitempty"`
}

// Compare verifies a book's opening balances against this node's own copy of the earlier ledger. If
// they match, it records that in the ledger.
func (f *Forwarding) Compare(ctx context.Context, name string, dry bool, p problem.Progress) (*OpeningChecked, error) {
	b, err := f.Now.Balance(ctx, BookQuestion{Book: name}, p)
	if err != nil {
		return nil, err
	}
	if b.Forward == nil {
		return nil, problem.Refuse(problem.ClassFailure, "not-forward", "there is nothing to compare", "the book %q was not brought forward from an earlier network", b.Title)
	}
	out := &OpeningChecked{BookName: b.BookName, DryRun: dry, Differences: []string{}}
	adjustments, err := f.adjustments(ctx, b.ID, p)
	if err != nil {
		return nil, err
	}
	has := map[[3]string]int64{}
	err = f.Now.Transactions(ctx, TransactionsQuestion{BookQuestion: BookQuestion{Book: b.ID.String(), Unjoined: true}}, p, func(t *BookTransaction) error {
		if t.Type == book.Opening && !t.Reversed && !adjustments[t.ID] {
			for _, m := range t.Moves {
				has[[3]string{m.To, m.Fund, string(m.Asset)}] += m.Units
				has[[3]string{m.From, m.Fund, string(m.Asset)}] -= m.Units
			}
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	for _, a := range b.Accounts {
		if !a.Class.Carried() {
			maps.DeleteFunc(has, func(at [3]string, _ int64) bool { return at[0] == a.Label && at[2] == string(a.Asset) })
		}
	}
	err = f.viewEarlier(ctx, b.Forward.Book.String(), p, func(v *bookView) error {
		out.From, out.Opening = v.BookName, v.opening()
		if newest := records.Place(v.Newest()); newest != b.Forward.UpTo {
			out.Differences = append(out.Differences, describeOtherEnd(newest, b.Forward.UpTo))
		}
		return nil
	})
	if err != nil {
		return nil, err
	}
	for _, o := range out.Opening {
		at := [3]string{o.Account, o.Fund, string(o.Asset)}
		if has[at] != o.units {
			out.Differences = append(out.Differences, fmt.Sprintf("%s, %s: %s %s before, and %s now", o.Account, o.Fund, o.Amount, o.Asset.Name(), o.Asset.Text(SignOf(o.class)*has[at])))
		}
		delete(has, at)
	}
	for at, units := range has {
		if a := book.Asset(at[2]); units != 0 {
			out.Differences = append(out.Differences, fmt.Sprintf("%s, %s: nothing before, and %s %s now", at[0], at[1], a.Text(units), a.Name()))
		}
	}
	if slices.Sort(out.Differences); len(out.Differences) == 0 {
		out.Differences = append(out.Differences, b.Forward.mismatches()...)
	}
	if len(out.Differences) > 0 || dry {
		return out, nil
	}
	done, err := f.Now.Act(ctx, BookAct{Book: b.ID.String(), Compared: true}, p)
	if err != nil {
		return nil, err
	}
	out.Put = done.Put
	return out, nil
}

// compared builds the note in which another party confirms the opening balances.
func (v *bookView) compared(plan *BookActed, own ledger.Origin) (any, error) {
	f := v.Forward()
	switch {
	case f == nil:
		return nil, problem.Refuse(problem.ClassFailure, "not-forward", "there is nothing to compare", "the book %q was not brought forward from an earlier network", v.Title)
	case v.Writer == own:
		return nil, problem.Refuse(problem.ClassDenied, "own-book", "other parties compare it", "this node writes the book %q itself", v.Title)
	case slices.Contains(f.ComparedBy, own):
		return nil, problem.Refuse(problem.ClassFailure, "already", "", "this node has already confirmed the opening balances")
	}
	plan.What = fmt.Sprintf("the opening of %q is what the earlier network had", v.Title)
	return &book.OpeningCompared{Of: f.ID}, nil
}

// adjustments returns the IDs of a joined book's corrections and refunds. If they concern an entry
// of an earlier network, they are stored as openings, but are no part of the opening balances.
func (f *Forwarding) adjustments(ctx context.Context, id record.ContentID, p problem.Progress) (map[record.ContentID]bool, error) {
	ids := map[record.ContentID]bool{}
	return ids, f.Now.Transactions(ctx, TransactionsQuestion{BookQuestion: BookQuestion{Book: id.String()}}, p, func(t *BookTransaction) error {
		if t.Type == book.Correction || t.Type == book.Refund {
			ids[t.ID] = true
		}
		return nil
	})
}

// describeOtherEnd explains how a book's newest entry differs from the entry at which the book was
// brought forward.
func describeOtherEnd(newest, upTo records.Place) string {
	if newest.Origin == upTo.Origin && newest.Seq <= upTo.Seq {
		return fmt.Sprintf("the history differs: the book was brought forward from entry %v, but here it ends with %v",
			records.PinnedRef(upTo), records.PinnedRef(newest))
	}
	return fmt.Sprintf("the book goes on after the entry from which it was brought forward: the newest is %v/%d, and not %v/%d",
		newest.Origin, newest.Seq, upTo.Origin, upTo.Seq)
}
