package books

import (
	"context"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
	"pyvnode/node/core/records"
)

// A resource is a book that allocates a stock of something: machine hours, rooms, vouchers or a
// local currency. It has accounts with these labels, plus one per holder. No holding account can be
// overdrawn.
const (
	ResourcePool   = "Pool"   // unallocated stock
	ResourceIssued = "Issued" // the source of the stock
	ResourceUsed   = "Used"
	resourceFund   = "Use"
)

// The side of a [NewTransaction] on which a resource's holder is.
const (
	HolderGives = "gives"
	HolderGets  = "gets"
)

// withoutPool removes the pool from the candidate accounts on the side that must be a holder.
func (v *bookView) withoutPool(n *NewTransaction, end string, all []record.ContentID) []record.ContentID {
	if n.Holder != end {
		return all
	}
	return slices.DeleteFunc(all, func(id record.ContentID) bool { return strings.EqualFold(v.Label(id), ResourcePool) })
}

// NewResource creates a resource, or adds holders to an existing one.
type NewResource struct {
	Title    string   `json:"title"`
	Unit     string   `json:"unit"` // such as "hours", or "hours/1" for tenths
	Holders  []string `json:"holders,omitempty"`
	Trustees []string `json:"trustees,omitempty"`
	DryRun   bool     `json:"dry_run,omitempty"`
}

// ResourceDefined lists what [DefineResource] created, or would create.
type ResourceDefined struct {
	DryRun bool           `json:"dry_run,omitempty"`
	Title  string         `json:"title"`
	Made   []string       `json:"made"`
	Last   *records.Place `json:"last,omitempty"`
}

// DefineResource creates a resource's book and accounts, with one record each. It skips those that
// exist, so it can be repeated after an interruption or to add holders.
func DefineResource(ctx context.Context, b Books, n NewResource, p problem.Progress) (*ResourceDefined, error) {
	out := &ResourceDefined{DryRun: n.DryRun, Title: n.Title, Made: []string{}}
	acts, err := n.acts(ctx, b, p)
	if err != nil {
		return nil, err
	}
	for _, a := range acts {
		out.Made = append(out.Made, a.label())
		if n.DryRun && acts[0].Create != nil && a.Create == nil {
			continue // the book does not exist yet, so the act cannot be simulated
		}
		a.DryRun = n.DryRun
		done, err := b.Act(ctx, a, p)
		if err != nil {
			return nil, err
		}
		if done.Put != nil {
			out.Last = &records.Place{Origin: *done.Put.Origin, Seq: *done.Put.Seq, Hash: *done.Put.Hash}
		}
	}
	return out, nil
}

func (a *BookAct) label() string {
	switch {
	case a.Create != nil:
		return a.Create.Title
	case a.Fund != nil:
		return a.Fund.Label
	}
	return a.Account.Label
}

// acts returns the acts that are still needed.
func (n *NewResource) acts(ctx context.Context, b Books, p problem.Progress) (acts []BookAct, err error) {
	books, err := b.List(ctx, ListBooks{}, p)
	if err != nil {
		return nil, err
	}
	has := &BookBalance{}
	if slices.ContainsFunc(books, func(l ListedBook) bool { return l.Own && strings.EqualFold(l.Title, n.Title) }) {
		if has, err = b.Balance(ctx, BookQuestion{Book: n.Title}, p); err != nil {
			return nil, err
		}
	} else {
		acts = append(acts, BookAct{Create: &NewBook{Title: n.Title, Trustees: n.Trustees}})
	}
	if len(has.Accounts) > 0 && !slices.ContainsFunc(has.Accounts, func(a BookAccount) bool { return a.Label == ResourceIssued }) { // the first account created
		return nil, problem.Refuse(problem.ClassFailure, "no-resource", "give the resource another title", "the book %q is not a resource", has.Title)
	}
	unit, err := n.unit(has)
	if err != nil {
		return nil, err
	}
	if len(has.Funds) == 0 {
		acts = append(acts, BookAct{Book: n.Title, Fund: &NewFund{Label: resourceFund}})
	}
	var labels []string
	for _, a := range has.Accounts {
		labels = append(labels, a.Label)
	}
	add := func(label string, class book.Class) {
		if !slices.ContainsFunc(labels, func(l string) bool { return strings.EqualFold(l, label) }) {
			labels = append(labels, label)
			acts = append(acts, BookAct{Book: n.Title, Account: &NewAccount{Label: label, Class: string(class), Asset: unit, Refuse: class == book.Holding}})
		}
	}
	add(ResourceIssued, book.Equity)
	add(ResourcePool, book.Holding)
	add(ResourceUsed, book.Spending)
	for _, holder := range n.Holders {
		add(holder, book.Holding)
	}
	return acts, nil
}

// unit returns the resource's asset. The unit of an existing resource cannot change.
func (n *NewResource) unit(has *BookBalance) (string, error) {
	unit := n.Unit
	if unit != "" && !strings.Contains(unit, "/") {
		unit += "/0"
	}
	if len(has.Accounts) > 0 {
		if now := string(has.Accounts[0].Asset); unit == "" || unit == now {
			return now, nil
		}
		return "", problem.Refuse(problem.ClassUsage, "usage", "leave it out", "%q counts %s", has.Title, has.Accounts[0].Asset)
	}
	if unit == "" {
		return "", problem.Refuse(problem.ClassUsage, "usage", "name it, such as hours", "a new resource needs a unit: what is counted").Try(problem.GiveOption, "unit")
	}
	if _, err := book.ParseAsset(unit); err != nil {
		return "", problem.Refuse(problem.ClassUsage, "usage", "", "the unit: %v", err)
	}
	return unit, nil
}

// ResourceStatus shows how a resource is allocated.
type ResourceStatus struct {
	BookName
	UpTo    records.Place    `json:"up_to"`
	Asset   book.Asset       `json:"asset"`
	Issued  string           `json:"issued"`
	Pool    string           `json:"pool"`
	Used    string           `json:"used"`
	Holders []ResourceHolder `json:"holders"`
}

// ResourceHolder is a holder and their share of a resource.
type ResourceHolder struct {
	Holder string `json:"holder"`
	Has    string `json:"has"`
}

// StatusOfResource returns the current allocation of a resource.
func StatusOfResource(ctx context.Context, b Books, q BookQuestion, p problem.Progress) (*ResourceStatus, error) {
	has, err := b.Balance(ctx, q, p)
	if err != nil {
		return nil, err
	}
	s := &ResourceStatus{BookName: has.BookName, UpTo: has.UpTo, Holders: []ResourceHolder{}}
	known := 0
	for _, a := range has.Accounts {
		switch {
		case a.Label == ResourceIssued && a.Class == book.Equity:
			s.Issued, s.Asset, known = a.Balance, a.Asset, known+1
		case a.Label == ResourcePool && a.Class == book.Holding:
			s.Pool, known = a.Balance, known+1
		case a.Label == ResourceUsed && a.Class == book.Spending:
			s.Used, known = a.Balance, known+1
		case a.Class == book.Holding && !a.Retired:
			s.Holders = append(s.Holders, ResourceHolder{a.Label, a.Balance})
		}
	}
	if known != 3 {
		return nil, problem.Refuse(problem.ClassFailure, "no-resource", has.See("balance"), "the book %q is not a resource", has.Title).Try(problem.ShowBalance, has.Short())
	}
	slices.SortFunc(s.Holders, func(a, b ResourceHolder) int { return strings.Compare(a.Holder, b.Holder) })
	return s, nil
}

// Page returns the status as a printable page.
func (s *ResourceStatus) Page() *paper.Page {
	p := &paper.Page{Title: "Who has what", About: s.about(s.UpTo, [2]string{"issued", s.Issued + " " + s.Asset.Name()}), Heads: paper.Heads("who,#has,unit")}
	row := func(who, has string) { p.Rows = append(p.Rows, []string{who, has, s.Asset.Name()}) }
	row("nobody yet", s.Pool)
	for _, h := range s.Holders {
		row(h.Holder, h.Has)
	}
	row("used up", s.Used)
	return p
}

// ResourceHistory lists the transactions of a resource.
type ResourceHistory struct {
	BookName
	UpTo  records.Place  `json:"up_to"`
	Steps []ResourceStep `json:"steps"`
}

// ResourceStep is a transaction of a resource.
type ResourceStep struct {
	Ref      string     `json:"ref"`
	Date     book.Date  `json:"date"`
	What     string     `json:"what"` // issue, allocate, use, return or pass on; otherwise the transaction type
	From     string     `json:"from"`
	To       string     `json:"to"`
	Asset    book.Asset `json:"asset"`
	Amount   string     `json:"amount"`
	Purpose  string     `json:"purpose,omitempty"`
	Reversed bool       `json:"reversed,omitempty"`
}

// HistoryOfResource returns a resource's transactions in log order.
func HistoryOfResource(ctx context.Context, b Books, q BookQuestion, p problem.Progress) (*ResourceHistory, error) {
	s, err := StatusOfResource(ctx, b, q, p)
	if err != nil {
		return nil, err
	}
	out := &ResourceHistory{BookName: s.BookName, UpTo: s.UpTo, Steps: []ResourceStep{}}
	err = b.Transactions(ctx, TransactionsQuestion{BookQuestion: q}, p, func(t *BookTransaction) error {
		step := ResourceStep{Ref: t.Ref, Date: t.Date, What: string(t.Type), Purpose: t.Purpose, Reversed: t.Reversed}
		if t.Target != "" {
			step.What += " of " + t.Target
		}
		if len(t.Moves) == 1 {
			m := t.Moves[0]
			step.From, step.To, step.Asset, step.Amount = m.From, m.To, m.Asset, m.Amount
			step.What = resourceStep(t.Type, m)
		}
		out.Steps = append(out.Steps, step)
		return nil
	})
	return out, err
}

// resourceStep returns the display name of a resource's posting.
func resourceStep(t book.Type, m BookMove) string {
	switch {
	case t == book.Opening && m.To == ResourcePool:
		return "issue"
	case t == book.Transfer && m.From == ResourcePool:
		return "allocate"
	case t == book.Transfer && m.To == ResourcePool:
		return "return"
	case t == book.Transfer:
		return "pass on"
	case t == book.Payment:
		return "use"
	}
	return string(t)
}

// Page returns the history as a printable page.
func (h *ResourceHistory) Page() *paper.Page {
	p := &paper.Page{Title: "History", About: h.about(h.UpTo), Heads: paper.Heads("date,reference,what,from,to,#amount")}
	for _, s := range h.Steps {
		if s.Reversed {
			s.What += ", reversed"
		}
		p.Rows = append(p.Rows, []string{s.Date.String(), s.Ref, s.What, s.From, s.To, s.Amount})
	}
	return p
}
