package treasury

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/book/report"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/apps/books/treasury/reveal"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/records"
)

// Correction is a [books.NewCorrection] that can also change the entry's donor or payee.
type Correction struct {
	books.BookQuestion
	Changes books.NewCorrection
	// Name is the corrected name, or the ID of a person's vault entry. Nil keeps the name, and an empty
	// one removes it.
	Name   *string
	Header *uuid.UUID // as in a [books.BookAct]
	DryRun bool
}

// act returns the request to the book.
func (c *Correction) act(dryRun bool) books.BookAct {
	return books.BookAct{Book: c.Book, Correct: &c.Changes, Header: c.Header, DryRun: dryRun}
}

// Correct makes all changes of a correction, or none. If it needs an approval, the name waits for that
// too. Without a vault, it can change everything but the name and some texts; see [Treasury.Locked].
//
// A name alone changes only the vault, and the result then has no Action. The exception is the payee
// of an approved payment: the entry is replaced, which needs another approval.
func (t *Treasury) Correct(ctx context.Context, in Correction, p problem.Progress) (*books.BookActed, error) {
	switch {
	case in.Name != nil && in.Changes.Cancel:
		return nil, problem.Refuse(problem.ClassUsage, "usage", "leave the name out", "a cancelled entry cannot get another name")
	case in.Name != nil && t.Vault == nil:
		return nil, vault.ErrNoVault
	case t.Vault == nil:
		return t.Write(ctx, in.act(in.DryRun), p)
	}
	if err := t.findFees(ctx, &in, p); err != nil {
		return nil, fmt.Errorf("finding the fees of entry %s: %w", in.Changes.Ref, err)
	}
	if err := t.checkCorrection(ctx, &in); err != nil {
		return nil, err
	}

	c, err := t.newCorrector(ctx, in)
	if err != nil {
		return nil, err
	}
	if err := t.checkPublicTexts(ctx, new(c.act(true)), []bookvault.ActEntry{{Entry: c.person}}); err != nil {
		return nil, err
	}
	_, err = t.Books.Act(ctx, c.act(true), p)
	if refused, ok := errors.AsType[*problem.RefusedError](err); ok && refused.Reason == books.ReasonUnchanged {
		if in.Name == nil {
			return nil, err
		}
		if !c.renames || !c.approved {
			return c.rename(ctx)
		}
	}
	// Any other refusal is left to the complete request, whose payee can change the outcome.
	return c.replace(ctx, p)
}

// findFees names the fees that follow an entry to another fund, unless the correction does so itself. It
// names none if the vault lacks the statement of an imported entry, so that the book asks for them.
func (t *Treasury) findFees(ctx context.Context, in *Correction, p problem.Progress) error {
	n := &in.Changes
	if n.Fund == "" || n.Cancel || len(n.Fees) > 0 {
		return nil
	}
	b, err := t.Books.Balance(ctx, in.BookQuestion, p)
	if err != nil {
		return err
	}
	ix, err := t.indexAll(ctx, in.BookQuestion, b, p)
	if err != nil {
		return err
	}

	isKnown := !report.IsImported(n.Ref)
	for _, a := range ix.OwnAccounts {
		at := slices.IndexFunc(a.Entries, func(e *model.Entry) bool { return slices.Contains(e.Refs(), n.Ref) })
		if at < 0 {
			continue
		}
		e := a.Entries[at]
		fees, isListed := ix.FeesOf(a, e)
		isKnown = isKnown || isListed

		main := e.MainPart()
		staysInFund := slices.ContainsFunc(b.Funds, func(f books.BookFund) bool {
			return f.Label == main.Fund && books.Names(n.Fund, f.ID, f.Label)
		})
		if main.Ref != n.Ref || staysInFund || (e.Kind != book.Donation && e.Kind != book.Payment) {
			continue
		}
		for _, fee := range fees {
			if fee.Fund == main.Fund { // A fee that the treasurer has put elsewhere stays there.
				n.Fees = append(n.Fees, fee.Ref)
			}
		}
	}
	if isKnown && len(n.Fees) == 0 {
		n.Fees = []string{books.NoFees}
	}
	return ix.Err
}

// checkCorrection refuses a correction whose entry may then repeat a booked line. If the correction says
// that it does, the entry is cancelled instead.
func (t *Treasury) checkCorrection(ctx context.Context, in *Correction) error {
	a := in.act(true)
	if !needsCheck(&a) {
		return nil
	}
	plan, err := t.Books.Act(ctx, withoutCandidates(a), nil)
	if errors.As(err, new(*problem.RefusedError)) { // The complete request explains that.
		return nil
	}
	if err != nil {
		return err
	}
	checked, err := t.checkTyped(ctx, a, plan, nil)
	if err != nil {
		return err
	}
	in.Changes = *checked.Correct
	if in.Changes.Cancel {
		in.Name = nil
	}
	return nil
}

// corrector carries out one [Correction].
type corrector struct {
	Correction
	t         *Treasury
	book      *books.BookBalance
	named     bookvault.Attributions
	entry     reveal.Entry
	approved  bool // the entry was booked with an approval
	proposals []reveal.Proposal

	renames bool
	person  vault.Entry // the entry's person after the correction; zero for nobody
}

// newCorrector reads the entry, and checks its new name.
func (t *Treasury) newCorrector(ctx context.Context, in Correction) (c *corrector, err error) {
	c = &corrector{Correction: in, t: t}
	if c.Header == nil { // the dry run must predict the IDs of the proposals
		header, err := record.NewHeader(time.Now(), rand.Reader)
		if err != nil {
			return nil, fmt.Errorf("make a record header: %w", err)
		}
		c.Header = &header
	}
	if c.book, err = t.Books.Balance(ctx, in.BookQuestion, nil); err != nil {
		return nil, err
	}
	if c.named, err = t.reader().Attributions(c.book); err != nil {
		return nil, fmt.Errorf("read the corrected names: %w", err)
	}
	public, err := t.Revealer().Public(ctx, in.BookQuestion, in.Changes.Ref)
	if err != nil {
		return nil, err
	}
	c.entry.BookEntry = *public
	c.approved = public.Approved
	if err := t.Revealer().AddDetails(&c.entry, c.named); err != nil {
		return nil, fmt.Errorf("read the name of entry %s: %w", public.Ref, err)
	}
	if in.Name == nil {
		return c, nil
	}

	name := vault.Clean(*in.Name)
	if c.renames = name != c.entry.Who; !c.renames {
		return c, nil
	}
	if c.proposals, err = t.Revealer().Proposals(ctx, in.Book, nil); err != nil {
		return nil, err
	}
	if err := c.refuseProposedPayee(); err != nil {
		return nil, err
	}
	return c, c.choosePerson(name)
}

// refuseProposedPayee refuses to rename a debt while a proposal would pay it under its present name.
// The approval would otherwise pay somebody whom the approver has not seen.
func (c *corrector) refuseProposedPayee() error {
	for i := range c.proposals {
		p := &c.proposals[i]
		isOpen := p.State != books.ProposalRejected && !p.SetAside && p.Corrects == ""
		paysEntry := p.Settles == c.entry.Ref || slices.Contains(c.entry.Replaces, p.Settles)
		if isOpen && paysEntry && p.Payee != "" && p.Payee == c.entry.Who {
			return problem.Refuse(problem.ClassFailure, "payee-proposed",
				"have that request rejected, or set its approval aside; then correct the name, and ask again",
				"a payment of this entry was sent for approval under its present name, as proposal %s",
				p.BookProposal.ID.String()[:records.ShortBallot])
		}
	}
	return nil
}

// choosePerson sets the person for a new name. A correction that was proposed with that name keeps its
// vault entry, because the book compares the private ID with the approved one.
func (c *corrector) choosePerson(name string) error {
	if name == "" {
		if c.entry.Public {
			return problem.Refuse(problem.ClassUsage, "usage", "give the right name instead", "a published name cannot be removed")
		}
		return nil
	}
	person, err := c.t.reader().Person(c.book, name)
	if err != nil {
		return err
	}

	for i := range c.proposals {
		p := &c.proposals[i]
		id := c.named[bookvault.ProposalKey(p.BookProposal.ID)]
		if id == uuid.Nil || p.Corrects != c.entry.Ref || p.State == books.ProposalRejected || p.SetAside {
			continue
		}
		proposed, err := c.t.Vault.Get(id)
		if err != nil && !errors.Is(err, vault.ErrNoEntry) {
			return fmt.Errorf("read the proposed name: %w", err)
		}
		if proposed.Person.Name == person.Name {
			c.person = proposed
			return nil
		}
	}
	c.person = vault.NewEntry(c.book.ID.String(), *person)
	return nil
}

// rename changes the name in the vault alone.
func (c *corrector) rename(ctx context.Context) (*books.BookActed, error) {
	if c.entry.Reversed { // the name would pass to later versions, which may have an approval
		return nil, problem.Refuse(problem.ClassFailure, string(book.ReasonAlreadyReversed),
			"use the entry that replaces it", "entry %s was corrected", c.entry.Ref)
	}
	done := &books.BookActed{
		Book:   c.book.BookName,
		Ref:    c.entry.Ref,
		What:   "the name of entry " + c.entry.Ref + " changes in the vault, and the ledger stays as it is",
		DryRun: c.DryRun,
	}
	if c.DryRun || !c.renames {
		return done, nil
	}
	if _, err := c.saveName(ctx, []string{c.entry.Ref}); err != nil {
		return nil, err
	}
	return done, nil
}

// replace writes the correction to the book, or proposes it.
func (c *corrector) replace(ctx context.Context, p problem.Progress) (*books.BookActed, error) {
	if err := c.publishPayee(); err != nil {
		return nil, err
	}
	plan, err := c.t.Books.Act(ctx, c.act(true), p)
	if err != nil || c.DryRun {
		return plan, err
	}

	var saved []uuid.UUID
	if c.renames && plan.Put == nil { // Put is set if an earlier request had the same header
		if saved, err = c.saveName(ctx, nameKeys(plan)); err != nil {
			return nil, err
		}
	}
	done, err := c.t.Books.Act(ctx, c.act(false), p)
	if err != nil {
		return nil, errors.Join(err, c.t.store().Forget(ctx, saved))
	}
	if done.Action == book.ActionPropose {
		err = c.t.Disclose(ctx, c.BookQuestion, p)
	}
	return done, err
}

// publishPayee makes the replacement commit to the entry's corrected payee, so that an approver can
// read that name, and approves no other.
func (c *corrector) publishPayee() error {
	if c.Changes.Cancel || c.Changes.Recipient != nil || isFromDonor(&c.entry.BookEntry) {
		return nil
	}
	if !c.renames {
		who := c.named.Of(&c.entry.BookTransaction)
		if who == c.entry.Recipient || c.entry.Hidden {
			return nil
		}
		if id, err := uuid.Parse(who); err == nil {
			if c.person, err = c.t.Vault.Get(id); err != nil {
				return fmt.Errorf("read the name of entry %s: %w", c.entry.Ref, err)
			}
		}
	}

	c.Changes.Recipient = new(bookvault.PrivateID(c.person.ID))
	if c.person.ID != uuid.Nil {
		c.Changes.Commits = slices.Concat(c.Changes.Commits, []ledger.Hash{c.person.Commitment(c.t.Vault.Network())})
	}
	return nil
}

// nameKeys returns the keys under which a planned correction keeps its name: the reference of the
// replacement, or else those of the proposals. Neither exists until the book has the records.
func nameKeys(plan *books.BookActed) (keys []string) {
	if plan.Action != book.ActionPropose {
		return []string{plan.Ref}
	}
	for _, one := range plan.Batch {
		keys = append(keys, bookvault.ProposalKey(one.ID))
	}
	return keys
}

// saveName stores the person and their attributions in one write, and returns the IDs of the new entries.
func (c *corrector) saveName(ctx context.Context, keys []string) ([]uuid.UUID, error) {
	var entries []bookvault.ActEntry
	if c.person.ID != uuid.Nil {
		entries = append(entries, bookvault.ActEntry{Entry: c.person})
	}
	for _, key := range keys {
		entries = append(entries, bookvault.ActEntry{Entry: bookvault.NewAttribution(c.book.ID.String(), key, c.person.ID)})
	}
	saved, err := c.t.put(ctx, entries)
	if err != nil {
		return nil, fmt.Errorf("save the corrected name: %w", err)
	}
	return saved, nil
}
