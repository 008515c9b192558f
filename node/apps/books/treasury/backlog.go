package treasury

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"pyvnode/ledger/book"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/durable/jsonfile"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/balances"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/problem"
)

// BacklogDir holds a [Backlog] and a [feedOutline] for each book, named by the book's stable ID. The
// files contain no personal names, and are kept outside the vault so that reports can warn while the
// vault is locked. Every use of the inbox updates them.
const BacklogDir = books.StatementChecksDir

// Backlog holds the open questions and findings about a book's imported statements.
type Backlog struct {
	// Lines counts the waiting lines, and Since is the date of the oldest.
	Lines int       `json:"lines"`
	Since book.Date `json:"since,omitempty"`

	// Closed counts the waiting lines that are dated in a closed period, and have never been booked.
	Closed int `json:"closed,omitempty"`

	// Doubled counts the entries that may be in the book twice.
	Doubled int `json:"doubled,omitempty"`

	// DoubledSince is the date of the oldest doubled entry.
	DoubledSince book.Date `json:"doubled_since,omitempty"`

	// Examples gives the account, date and amount of the first few doubled entries.
	Examples []string `json:"examples,omitempty"`

	// Guesses has only the first entries of each guess.
	Guesses []Guess `json:"guesses,omitempty"`

	Unread    []UnreadFile                `json:"unread,omitempty"`
	Gaps      []balances.BalanceGap       `json:"gaps,omitempty"`
	Skipped   []balances.SkippedLine      `json:"skipped,omitempty"`
	Dropped   []balances.DroppedEntry     `json:"dropped,omitempty"`
	Unchecked []balances.UncheckedBalance `json:"unchecked,omitempty"`
	Openings  []OpeningChange             `json:"openings,omitempty"`

	// Imported lists the IDs of the accounts that have statements.
	Imported []string `json:"imported,omitempty"`

	// Settling lists the IDs of the accounts whose opening balance is not final until their waiting
	// lines are answered.
	Settling []string `json:"settling,omitempty"`

	// OtherPayee says, by paymentKey, whether the private name of a payment differs from its debt's.
	OtherPayee map[string]bool `json:"other_payee,omitempty"`

	Version int `json:"version,omitempty"` // see backlogVersion

	// UpTo identifies the state of the book that was checked.
	UpTo string `json:"up_to,omitempty"`

	// Outline is the hash of the outline. It is empty if release 0.5.0 or older wrote the file.
	Outline string `json:"outline,omitempty"`
}

// backlogVersion increases when the check learns to find more, so that a result which an older release
// saved is computed again.
const backlogVersion = 1

// during returns the part of the backlog that can change the figures of a period.
func (n Backlog) during(period books.Days) Backlog {
	n.Gaps = slices.DeleteFunc(slices.Clone(n.Gaps), func(g balances.BalanceGap) bool { return !g.Affects(period) })
	n.Skipped = slices.DeleteFunc(slices.Clone(n.Skipped), func(l balances.SkippedLine) bool { return !l.Affects(period) })
	if period.Until == 0 {
		return n
	}
	n.Guesses = slices.DeleteFunc(slices.Clone(n.Guesses), func(g Guess) bool { return g.Since > period.Until })
	n.Unread = slices.DeleteFunc(slices.Clone(n.Unread), func(u UnreadFile) bool { return u.Since > period.Until })
	n.Openings = slices.DeleteFunc(slices.Clone(n.Openings), func(o OpeningChange) bool { return o.Date > period.Until })
	n.Dropped = slices.DeleteFunc(slices.Clone(n.Dropped), func(d balances.DroppedEntry) bool { return d.Date > period.Until })
	n.Unchecked = slices.DeleteFunc(slices.Clone(n.Unchecked), func(u balances.UncheckedBalance) bool { return u.Agreed >= period.Until })
	if n.Since > period.Until {
		n.Lines = 0
	}
	if n.DoubledSince > period.Until {
		n.Doubled = 0
	}
	return n
}

// findings returns the value of [books.BookCheck.Statements].
func (n Backlog) findings() (all []string) {
	if n.Lines > 0 {
		waiting := problem.Plural(n.Lines, "statement line still waits", "statement lines still wait")
		text := fmt.Sprintf("%s in the inbox, the oldest from %v", waiting, n.Since)
		if n.Closed > 0 {
			text += ". Lines of a closed period cannot be booked: match them with their entries, or else skip them"
		}
		all = append(all, text)
	}
	if n.Doubled > 0 {
		text := problem.Plural(n.Doubled, "imported entry", "imported entries") + " may be in the book twice, as the inbox shows"
		if n.Examples != nil {
			text += " (" + strings.Join(n.Examples, "; ") + ")"
		}
		all = append(all, text)
	}
	for _, u := range n.Unread {
		all = append(all, u.String())
	}
	for _, g := range n.Guesses {
		all = append(all, g.String())
	}
	for _, o := range n.Openings {
		all = append(all, o.Describe())
	}
	for _, d := range n.Dropped {
		all = append(all, d.String())
	}
	for _, g := range n.Gaps {
		if n.Outline == "" {
			all = append(all, "when last checked, "+g.String())
		} else {
			all = append(all, g.String())
		}
	}
	return append(all, n.SkippedFindings()...)
}

// CheckStatements compares a book with the statements in the vault, and saves the result for
// [Checker]. It returns the open gaps, and the entries that may be doubled.
func (t *Treasury) CheckStatements(ctx context.Context, q books.BookQuestion, p problem.Progress) (gaps []balances.BalanceGap, doubled []DoubledEntry, err error) {
	ix, err := t.indexInbox(ctx, q, p)
	if err != nil {
		return nil, nil, err
	}
	n, err := ix.saveBacklog(ctx)
	for _, a := range ix.OwnAccounts {
		doubled = append(doubled, ix.listDoubled(a)...)
	}
	return n.during(books.Days{}).Gaps, doubled, cmp.Or(err, ix.Err)
}

// backlog collects the open questions and findings of all accounts. It needs an index of the whole book.
func (ix *bookIndex) backlog(ctx context.Context) (n Backlog, err error) {
	const maxExamples, maxGuessed = 5, 50
	n.Version = backlogVersion
	for _, a := range ix.OwnAccounts {
		if len(a.Imports) > 0 {
			n.Imported = append(n.Imported, a.ID.String())
			if err := ix.checkBalances(ctx, a, &n); err != nil {
				return n, err
			}
		}
		for _, l := range a.Waiting {
			n.Lines++
			n.Since = min(cmp.Or(n.Since, l.Date), l.Date)
			if l.Date <= ix.Balance.Closed && ix.Cancelled[l.Ref] == nil {
				n.Closed++
			}
		}
		for _, g := range listGuesses(a) {
			g.Entries = slices.Clone(g.Entries[:min(len(g.Entries), maxGuessed)])
			g.lines = nil
			n.Guesses = append(n.Guesses, g)
		}
		for _, l := range a.Doubled {
			n.DoubledSince = min(cmp.Or(n.DoubledSince, l.Date), l.Date)
			if n.Doubled++; n.Doubled <= maxExamples {
				n.Examples = append(n.Examples, a.PublicText(a.ByKey[l.Ref])+" in "+a.Label)
			}
		}
	}
	return n, nil
}

// checkBalances adds the findings about an account's balances to a backlog. It drops the
// questions about doubled entries that the newest balance answers.
func (ix *bookIndex) checkBalances(ctx context.Context, a *model.Account, n *Backlog) error {
	done, err := ix.reconciliations(ctx, a)
	if err != nil {
		return err
	}
	n.Unread = append(n.Unread, unreadFiles(a, done)...)

	check := balances.NewCheck(ix.Index, a, nil)
	results := check.CompareAll(done)
	gaps, agreed := check.Gaps(results, done)
	n.Gaps = append(n.Gaps, gaps...)
	n.Skipped = append(n.Skipped, check.SkippedLines(results, done)...)
	if len(results) > 0 {
		newest := results[len(results)-1]
		n.Dropped = append(n.Dropped, newest.DroppedEntries()...)
		a.Doubled = slices.DeleteFunc(a.Doubled, newest.ProvesDistinct)
	}
	hasOpenGap := len(gaps) > 0 && gaps[len(gaps)-1].ClosedOn == 0
	if u := check.UncheckedBalance(agreed); u != nil && !hasOpenGap {
		n.Unchecked = append(n.Unchecked, *u)
	}

	if awaitsOpening(a) {
		n.Settling = append(n.Settling, a.ID.String())
		return nil
	}
	p, err := ix.planOpening(ctx, a, "", nil)
	if p == nil || !p.request.Total {
		return err
	}
	isSame := func(c books.OpeningCorrection) bool { return c.AccountID == a.ID && slices.Equal(c.Parts, p.parts) }
	// The book's own check may propose the same correction already.
	if slices.ContainsFunc(ix.check.OpeningCorrections, isSame) {
		return nil
	}

	// Decide whether to propose this correction of the opening balance. It is proposed if the
	// book's balance differs from the bank's on the first date that can be compared. Later
	// agreement proves nothing, because the opening balance may have been calculated backwards from
	// the later balance.
	//
	// It is also proposed if statement lines dated up to the opening entry have not been booked
	// yet, or if it keeps the amount and corrects only the date or the funds.
	startDiffers := agreed == 0 || (len(gaps) > 0 && gaps[0].Agreed == 0)
	linesWait := len(a.Waiting) > 0 && a.Waiting[0].Date <= p.WasDate
	misdated := p.Was == p.Amount && p.Obstacle == ""
	if startDiffers || linesWait || misdated {
		n.Openings = append(n.Openings, p.OpeningChange)
	}
	return nil
}

// ownCorrections returns the corrections of opening balances in a book's check, which looks only at
// the book and not at the bank statements. It omits an account in two cases: the imported
// statements already suggest a change to its opening balance, or that balance cannot be calculated
// until the treasurer has classified the statement lines that wait in the inbox.
func (n Backlog) ownCorrections(check *books.BookCheck) []books.OpeningCorrection {
	return slices.DeleteFunc(slices.Clone(check.OpeningCorrections), func(c books.OpeningCorrection) bool {
		return changesAccountOf(n.Openings, c) || (n.Lines > 0 && slices.Contains(n.Settling, c.AccountID.String()))
	})
}

// These suffixes name a book's two files in [BacklogDir].
const (
	backlogSuffix = ".json"
	outlineSuffix = ".outline.json"
)

func backlogPath(dir string, b *books.BookBalance) string {
	return filepath.Join(dir, BacklogDir, b.StableIDOf(b.ID).String())
}

// ForgetBacklog removes a book's files from a [BacklogDir], because the vault no longer has its statements.
// id is the book's stable ID.
func ForgetBacklog(dir, id string) error {
	for _, suffix := range []string{backlogSuffix, outlineSuffix} {
		if err := os.Remove(filepath.Join(dir, id+suffix)); err != nil && !errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("removing the check of the statements: %w", err)
		}
	}
	return nil
}

// maxBacklogFile limits the size of a file in [BacklogDir]. An outline has a row for every line.
const maxBacklogFile = 256 << 20

// saveIfChanged writes a value to a JSON file, unless the file holds that value already. It returns
// the hash of the value's encoding.
func saveIfChanged(file string, value any) (hash string, err error) {
	raw, err := json.Marshal(value)
	if err != nil {
		return "", err
	}
	hash = model.ShortHash(string(raw))
	if was, err := os.ReadFile(file); err == nil && bytes.Equal(bytes.TrimSpace(was), raw) {
		return hash, nil
	}
	if err := durable.MkdirAll(filepath.Dir(file)); err != nil {
		return "", err
	}
	return hash, jsonfile.Write(file, json.RawMessage(raw), 0o600)
}

// saveBacklog checks all accounts, and saves the result with the outline of the feeds.
func (ix *bookIndex) saveBacklog(ctx context.Context) (Backlog, error) {
	// The outline is taken first, because the check drops questions that a later entry can raise
	// again.
	outline := ix.outline()
	n, err := ix.backlog(ctx)
	if err != nil || ix.Balance.RequireHistory() != nil {
		return n, err
	}

	if n.OtherPayee, err = ix.comparePayees(ctx); err != nil {
		return n, fmt.Errorf("comparing the payees of payments and debts: %w", err)
	}

	path := backlogPath(ix.Vault.DataDir(), ix.Balance)
	n.UpTo = fmt.Sprint(ix.Balance.UpTo)
	if n.Outline, err = saveIfChanged(path+outlineSuffix, outline); err != nil {
		return n, fmt.Errorf("saving the outline of the statements: %w", err)
	}
	if _, err := saveIfChanged(path+backlogSuffix, n); err != nil {
		return n, fmt.Errorf("saving the check of the statements: %w", err)
	}
	return n, nil
}

// errBadBacklog means that a file in [BacklogDir] is damaged.
var errBadBacklog = errors.New("the check of the bank statements cannot be read; opening the inbox renews it")

// rechecked caches, by path, the last [Backlog] that was recomputed from each book's outline. Every
// page needs the backlog, and computing it reads the whole book. The cache is in memory because
// readers must not write to the data directory.
var rechecked sync.Map

// readBacklog returns a book's backlog without the vault. If the book has changed since the backlog
// was saved, it repeats the check with the outline.
func readBacklog(ctx context.Context, from books.Books, dir string, b *books.BookBalance) (Backlog, error) {
	path, upTo := backlogPath(dir, b), fmt.Sprint(b.UpTo)
	var saved Backlog
	if _, err := jsonfile.Read(path+backlogSuffix, maxBacklogFile, &saved); err != nil {
		return Backlog{}, errBadBacklog
	}
	if saved.Outline == "" { // release 0.5.0 took a late opening balance for a missing one
		for i := range saved.Gaps {
			saved.Gaps[i].Opening = false
		}
	}
	isCurrent := saved.UpTo == upTo && saved.Version == backlogVersion
	if saved.Imported == nil || isCurrent || b.RequireHistory() != nil {
		return saved, nil
	}
	cached, _ := rechecked.Load(path)
	if n, ok := cached.(Backlog); ok && n.Outline == saved.Outline && n.UpTo == upTo {
		n.OtherPayee = saved.OtherPayee
		return n, nil
	}

	var outline feedOutline
	if found, err := jsonfile.Read(path+outlineSuffix, maxBacklogFile, &outline); err != nil || !found {
		return Backlog{}, errBadBacklog
	}
	ix, err := outline.index(ctx, from, b)
	if err != nil {
		return Backlog{}, err
	}
	n, err := ix.backlog(ctx)
	if err != nil {
		return Backlog{}, err
	}
	n.UpTo = upTo
	n.Outline = saved.Outline
	n.OtherPayee = saved.OtherPayee
	rechecked.Store(path, n)
	return n, nil
}

// SkippedFindings describes the skipped lines whose money is proven to be missing. An account has one
// finding for the lines that are settled, and one for the others.
func (n Backlog) SkippedFindings() (all []string) {
	type group struct {
		model.AccountKey
		settled bool
	}
	var order []group
	lines := map[group][]balances.SkippedLine{}
	for _, l := range n.Skipped {
		if !l.Proven {
			continue
		}
		g := group{model.AccountKey{Label: l.Account, Asset: l.Asset}, l.Settled != 0}
		if lines[g] == nil {
			order = append(order, g)
		}
		lines[g] = append(lines[g], l)
	}

	for _, g := range order {
		all = append(all, describeSkipped(lines[g]))
	}
	return all
}

// describeSkipped describes some lines of one account, which are sorted by date.
func describeSkipped(lines []balances.SkippedLine) string {
	var units int64
	var settled book.Date
	for _, l := range lines {
		units += l.Units
		settled = max(settled, l.Settled)
	}

	first := lines[0]
	text := fmt.Sprintf("%s differs from its imported balance because of %s of %s %s in all, the oldest from %v. ",
		first.Account, problem.Plural(len(lines), "skipped line", "skipped lines"),
		first.Asset.Text(units), first.Asset.Name(), first.Date)
	if settled != 0 {
		return text + fmt.Sprintf("The book has caught up by %v, so that money may be in the wrong period", settled)
	}
	return text + "Enter that money by hand, unless you have done so already. Then reconcile the account to a later day"
}
