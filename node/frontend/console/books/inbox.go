package books

import (
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/balances"
	"pyvnode/node/base/problem"
	printed "pyvnode/node/base/text/paper"
	"pyvnode/node/frontend/console/bookpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// inboxData is the data of the page "inbox": the treasurer's pending items and warnings.
type inboxData struct {
	bookpage.View
	Waiting []books.BookIncoming
	Doubled []treasury.DoubledEntry // empty while the vault is locked
	// Proposals lists the proposals that are not booked yet.
	Proposals []shownProposal
	Form      *web.Form        // the errors of an upload
	Problem   *problem.Problem // why an answer was refused
	Locked    bool             // unlocking the vault would show more
}

func (h *Handlers) showInbox(x *web.Exchange) error { return h.showInboxWith(x, nil, nil) }

func (h *Handlers) showInboxWith(x *web.Exchange, form *web.Form, refused *problem.Problem) error {
	b, err := h.Treasuries.Load(x, "inbox")
	if err != nil {
		return err
	}
	data := inboxData{Form: form, Problem: refused}
	if data.Doubled, err = h.Treasuries.CheckStatements(x, b); err != nil {
		return err
	}
	if data.View, err = h.Treasuries.LoadWithTabs(x, "inbox"); err != nil {
		return err
	}
	if err := h.Treasuries.NameEntries(x, data.View); err != nil {
		return err
	}
	if data.Waiting, err = h.Books(x).Inbox(x.Context(), b.Question(), nil); err != nil {
		return err
	}
	if data.Proposals, err = h.shownProposals(x, b.ID.String(), func(p *books.BookProposal) bool { return !p.SetAside }); err != nil {
		return err
	}
	if b.Own && len(data.Proposals) > 0 {
		data.Locked = h.Treasuries.NamesLocked()
		// Proposals from before a restore, or made with the vault locked, have no envelopes yet.
		if err := h.Treasuries.WithNames(x, func(t *treasury.Treasury) error {
			return bookops.Disclose.Do(x.Context(), h.Caller(x), t, b.Question())
		}); err != nil {
			return err
		}
	}
	return x.ShowPageAs(max(form.Status(), bookpage.StatusOf(refused)), "inbox", data)
}

// answerDoubled cancels an entry that is in the book twice, or keeps it. It also confirms an opening balance,
// answers a guess, and dismisses unreadable rows.
func (h *Handlers) answerDoubled(x *web.Exchange) error {
	b, err := h.Treasuries.LoadOwn(x, "inbox")
	if err != nil {
		return err
	}
	refused, err := h.Treasuries.Decide(x, b, treasury.Decisions{BookQuestion: b.Question(), Accept: x.PostForm["same"], Reject: x.PostForm["different"]})
	if err != nil {
		return err
	}
	if refused != nil {
		return h.showInboxWith(x, nil, refused)
	}
	return x.Redirect(b.Path() + "/inbox")
}

// NothingToDo reports whether there is nothing to do.
func (d inboxData) NothingToDo() bool {
	mayLackOpening := func(u balances.UncheckedBalance) bool { return u.Opening != "" }
	if d.Checked.Unchecked || slices.ContainsFunc(d.Checked.Backlog.Unchecked, mayLackOpening) {
		return false
	}
	return len(d.Waiting)+len(d.Checked.Proposals)+len(d.Checked.Warnings) == 0
}

// YearEnds returns the reconciliations of the years that are not closed.
func (d inboxData) YearEnds() []bookpage.Reconciliation {
	return bookpage.Reconciliations(d.Checked.YearEnds)
}

// Header returns a new record header for a form, so that a second click writes nothing.
func (inboxData) Header() (uuid.UUID, error) { return site.NewRecordHeader() }

// ToExplain returns the open findings that an explanation can end.
func (d inboxData) ToExplain() []books.ExplainableFinding {
	return slices.DeleteFunc(slices.Clone(d.Checked.Explainable), func(f books.ExplainableFinding) bool { return f.Explanation != "" })
}

// Explained returns the findings that have an explanation.
func (d inboxData) Explained() []books.ExplainableFinding {
	return slices.DeleteFunc(slices.Clone(d.Checked.Explainable), func(f books.ExplainableFinding) bool { return f.Explanation == "" })
}

// IsExplained reports whether the correction of an opening balance has an explanation instead.
func (d inboxData) IsExplained(c books.OpeningCorrection) bool {
	return slices.ContainsFunc(d.Explained(), func(f books.ExplainableFinding) bool { return f.Text == c.Text })
}

// shownProposal is a proposal, and what the user can do with it.
type shownProposal struct {
	books.ProposalOf
	Payee       string
	PayeeBefore string // the payee that a correction replaces
	Amounts     string
	Receipts    shownReceipts
	Cited       *books.CitedMotion
	Own         bool // this node writes the book
}

// shownProposals returns some of the proposals of a book, or of all books if name is empty.
func (h *Handlers) shownProposals(x *web.Exchange, name string, keep func(*books.BookProposal) bool) (shown []shownProposal, err error) {
	own, _ := h.Reader().Own()
	err = h.Treasuries.WithNames(x, func(t *treasury.Treasury) error {
		all, err := books.Proposals(x.Context(), t.Books, name, nil)
		if err != nil {
			return err
		}
		for _, p := range all {
			if !keep(&p.BookProposal) {
				continue
			}
			private, err := t.Revealer().Proposal(x.Context(), &p)
			if err != nil {
				return err
			}
			one := shownProposal{ProposalOf: p, Payee: private.Payee, Amounts: bookpage.Amounts(printed.Words{Format: x.Format()}, p.Moves), Own: p.Writer == own}
			one.PayeeBefore = private.PayeeBefore
			of := bookpage.View{BookBalance: &books.BookBalance{BookName: p.BookName}, Own: one.Own}
			if one.Receipts, err = h.shownReceipts(t, of, p.Attached, "proposal", p.BookProposal.ID.String()); err != nil {
				return err
			}
			if one.Cited, err = h.citedMotion(x, p.BookName.ID, p.Motion); err != nil {
				return err
			}
			one.Receipts.ID += "-" + strconv.Itoa(len(shown))
			one.Receipts.Own = one.Own && one.Receipts.Unlock == nil // the page offers to unlock the vault
			shown = append(shown, one)
		}
		return nil
	})
	return shown, err
}

// Header returns a new record header for the form, so that a second click writes nothing.
func (shownProposal) Header() (uuid.UUID, error) { return site.NewRecordHeader() }

// Funds returns the funds that would pay.
func (p shownProposal) Funds() string {
	var all []string
	for _, m := range p.Moves {
		all = append(all, m.Fund)
	}
	return strings.Join(slices.Compact(all), ", ")
}

// Private reports whether the ledger has only a private ID for the payee.
func (p shownProposal) Private() bool { return books.IsPrivateID(p.Recipient) }
