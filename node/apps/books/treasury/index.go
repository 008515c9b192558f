package treasury

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// entry is the effect of a transaction on one account, or that of all parts of a split line.
type entry struct {
	key   string // the result of entryKey
	ref   string
	date  book.Date
	units int64 // with the bank's sign
	kind  book.Type
	other string // the counter-account
	fund  string

	// crosses is set if the entry involves another own account, whose statement lists it too.
	crosses bool

	// simple is set for a gift or payment with one move.
	simple bool

	// paysDebt is set for a payment that reduces a bill, an invoice or a loan.
	paysDebt bool

	// allocated is set if a note has confirmed or changed the debts that the entry settles.
	allocated bool

	parts    []entryPart // the gifts or payments of a split line
	refunded int64
	category string
	cleared  book.Date // 0 if it has not cleared

	// noted is set if the book has a note that gives the clearing date.
	noted bool

	// presumed is set if a later balance shows that the entry cleared; see
	// balanceResult.presumeCleared.
	presumed bool

	amended  bool
	partRefs []string // the references of a split line's other transactions

	// severalMoves is set if the transaction has more than one move. Its name may then not be the
	// creditor's, as with wages and withheld tax.
	severalMoves bool

	// source is the first import that lists the entry. It is nil if the entry was typed in, or if
	// release 0.1.0 booked it.
	source *bankfeed.Source

	id bankfeed.ProviderID

	party   string // a name or a private ID
	commits []ledger.Hash

	// These fields are caches, which bookIndex.describe and bookIndex.entryText fill.
	details *books.PrivateDetails
	kept    string // the bank's text with its further columns
	said    banktext.Phrase

	link  *line // the stored line that is matched with it
	from  *line // the line of this run that books it
	taken bool  // A line of this run is, or may be, this entry.

	// claimed is set with taken if that match is certain.
	claimed bool
}

type entryPart struct {
	ref, fund string
	units     int64
}

// lineRef matches the references of a line's transactions, with their versions and parts.
var lineRef = regexp.MustCompile(`^b-[0-9a-f]{20}([/+~]\d+)*$`)

// entryKey returns the reference of the line from which a transaction was booked, or else that of its
// first version. Amending the transaction does not change it.
func entryKey(t *books.BookTransaction) string {
	ref := t.Ref
	if n := len(t.Replaces); n > 0 {
		ref = t.Replaces[n-1]
	}

	if len(ref) > lineRefLength && lineRef.MatchString(ref) {
		return ref[:lineRefLength]
	}
	return ref
}

type accountKey struct {
	label string
	asset book.Asset
}

// ownAccount is a holding or card account, with its entries that are not reversed.
type ownAccount struct {
	*books.BookAccount
	id       books.StableID
	aliases  []string // Stored data may have any of these forms of id. New data uses the first.
	entries  []*entry
	byKey    map[string]*entry
	byAmount map[int64][]*entry
	parts    map[string][]writtenPart // the further parts of split lines, by key
	stored   map[string]*line         // by reference
	waiting  []*line
	pairable map[int64][]*line  // the waiting lines, by amount
	doubled  []*line            // the booked lines that may be repeats
	guessed  []*line            // the booked or matched lines whose guesses are still open
	imports  []*bankfeed.Import // oldest first
}

// hasLine reports whether an entry was booked from, or matched with, a statement line of the account.
func (a *ownAccount) hasLine(e *entry) bool { return e.link != nil || a.imported(e) }

// imported reports whether an entry was booked from a statement of the account.
func (a *ownAccount) imported(e *entry) bool {
	if e.source != nil {
		return slices.Contains(a.aliases, e.source.Account)
	}
	return !e.crosses && strings.HasPrefix(e.key, "b-")
}

// index holds a book's accounts with their entries and stored lines.
type index struct {
	balance *books.BookBalance         // the book's accounts, funds and promises
	own     []*ownAccount              // the accounts that can have statements or debts
	byLabel map[accountKey]*ownAccount // the accounts by label and asset
	byAlias map[string]*ownAccount     // the accounts by each form of their IDs
	known   map[string]bool            // the references of all transactions
	stale   []*line                    // stored lines that have been booked since
	err     error                      // the first failure to read a name or the stated balances

	changes fundChanges
	names   nameReader
}

// nameReader looks up the private details of a book's entries. It is all that an [index] has of the vault.
type nameReader interface {
	// Details returns the name and the bank's text for a counterparty and its transaction's commitments.
	Details(party string, commits []ledger.Hash) (books.PrivateDetails, error)

	// ByCommitments calls each for the vault entry of every commitment that has one.
	ByCommitments(commits []ledger.Hash, each func(index int, e *vault.Entry)) error
}

// newIndex returns an index without accounts, which [index.load] fills.
func newIndex(b *books.BookBalance, names nameReader) *index {
	return &index{balance: b, names: names}
}

// bookIndex adds a book's rules to its [index], and connects both with the vault and the ledger.
type bookIndex struct {
	*Treasury
	*index
	question   books.BookQuestion
	rules      *Rules
	history    *payeeHistory
	oldRecords map[*ownAccount][]oldRecord
	check      *books.BookCheck // cached by bookIndex.ledgerCheck
}

// emptyIndex returns an index that has no accounts and no rules.
func (t *Treasury) emptyIndex(q books.BookQuestion, b *books.BookBalance) *bookIndex {
	ix := newIndex(b, vaultNames{t})
	return &bookIndex{
		Treasury:   t,
		index:      ix,
		question:   q,
		history:    newPayeeHistory(ix),
		oldRecords: map[*ownAccount][]oldRecord{},
	}
}

// vaultNames is the [nameReader] for a treasury's vault.
type vaultNames struct{ treasury *Treasury }

func (n vaultNames) Details(party string, commits []ledger.Hash) (books.PrivateDetails, error) {
	return n.treasury.revealer().Details(party, commits)
}

func (n vaultNames) ByCommitments(commits []ledger.Hash, each func(int, *vault.Entry)) error {
	return vault.ByCommitments(n.treasury.Vault, commits, each)
}

// indexAll is like [Treasury.indexBook], and reads the stored lines itself.
func (t *Treasury) indexAll(ctx context.Context, q books.BookQuestion, b *books.BookBalance, p problem.Progress) (*bookIndex, error) {
	stored, err := t.storedLines(b)
	if err != nil {
		return nil, err
	}
	return t.indexBook(ctx, q, b, stored, p)
}

// indexBook reads a book in one pass. The stored lines are those of [Treasury.storedLines]. It first
// converts the data of releases without a feed.
func (t *Treasury) indexBook(ctx context.Context, q books.BookQuestion, b *books.BookBalance, stored []*line, p problem.Progress) (*bookIndex, error) {
	ix, err := t.indexLedger(ctx, q, b, stored, p)
	if err != nil {
		return nil, err
	}
	if err := ix.loadImports(); err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(ix.own, ix.needsConversion) || q.Unjoined || books.RequireHistory(b) != nil {
		return ix, nil
	}

	if err := ix.convert(ctx); err != nil {
		return nil, err
	}
	return t.indexAll(ctx, q, b, p)
}

// indexLedger is like indexBook, but without the imports.
func (t *Treasury) indexLedger(ctx context.Context, q books.BookQuestion, b *books.BookBalance, stored []*line, p problem.Progress) (*bookIndex, error) {
	return t.indexWith(q, b, stored, func(add func(*books.BookTransaction)) error {
		return t.Books.Transactions(ctx, books.TransactionsQuestion{BookQuestion: q}, p, func(one *books.BookTransaction) error {
			add(one)
			return nil
		})
	})
}

// indexWith is like indexBook, for the transactions that read supplies, and without the imports.
func (t *Treasury) indexWith(q books.BookQuestion, b *books.BookBalance, stored []*line, read func(add func(*books.BookTransaction)) error) (*bookIndex, error) {
	ix := t.emptyIndex(q, b)
	rules, err := t.rulesOf(b)
	if err != nil {
		return nil, err
	}
	ix.rules = &rules.Rules

	renamed, err := t.reader().Attributions(b)
	if err != nil {
		return nil, err
	}
	partyOf := func(one *books.BookTransaction) string {
		return renamed.Of(one, cmp.Or(one.Donor, one.Recipient))
	}
	if err := ix.load(read, partyOf, stored); err != nil {
		return nil, err
	}
	return ix, nil
}

// load indexes the transactions that read supplies, and then the stored lines. partyOf returns the name
// or the private ID of a transaction's counterparty.
func (ix *index) load(read func(add func(*books.BookTransaction)) error, partyOf func(*books.BookTransaction) string, stored []*line) error {
	ix.known = map[string]bool{}
	ix.changes = fundChanges{}
	ix.addAccounts()

	err := read(func(one *books.BookTransaction) {
		ix.known[one.Ref] = true
		if !one.Reversed {
			ix.add(one, partyOf(one))
		}
	})
	if err != nil {
		return err
	}

	for _, a := range ix.own {
		slices.SortStableFunc(a.entries, func(a, b *entry) int { return cmp.Compare(a.date, b.date) })
		for _, e := range a.entries {
			a.byAmount[e.units] = append(a.byAmount[e.units], e)
		}
	}
	for _, l := range stored {
		if a := ix.byAlias[l.Source.Account]; a != nil {
			ix.place(a, l)
		}
	}
	return nil
}

func (ix *index) addAccounts() {
	ix.byLabel = map[accountKey]*ownAccount{}
	ix.byAlias = map[string]*ownAccount{}

	b := ix.balance
	for i := range b.Accounts {
		a := &ownAccount{
			BookAccount: &b.Accounts[i],
			id:          books.StableIDOf(b, b.Accounts[i].ID),
			byKey:       map[string]*entry{},
			byAmount:    map[int64][]*entry{},
			parts:       map[string][]writtenPart{},
			stored:      map[string]*line{},
			pairable:    map[int64][]*line{},
		}
		if !hasStatements(a.Class) {
			continue
		}
		ix.own = append(ix.own, a)
		if key := (accountKey{a.Label, a.Asset}); !a.Retired || ix.byLabel[key] == nil {
			ix.byLabel[key] = a
		}
		a.aliases = a.id.Keys()
		for _, alias := range a.aliases {
			ix.byAlias[alias] = a
		}
	}
}

// writtenPart is a further part of a split line, as it is in the book.
type writtenPart struct {
	units       int64
	fund, other string
}

func hasStatements(c book.Class) bool {
	return c != book.Income && c != book.Spending && c != book.Equity
}

func (ix *index) add(t *books.BookTransaction, party string) {
	key := entryKey(t)
	post := func(m *books.BookMove, label, other string, units int64) {
		a := ix.byLabel[accountKey{label, m.Asset}]
		if a == nil {
			return
		}
		ix.changes.add(a, m.Fund, t.Date, units)
		if key != t.Ref && isPart(t.Ref) {
			a.parts[key] = append(a.parts[key], writtenPart{units, m.Fund, other})
		}

		e, again := a.byKey[key]
		if !again {
			e = &entry{key: key, kind: t.Type, other: other, fund: m.Fund, date: cmp.Or(t.Happened, t.Date), party: party, commits: t.Commits}
			e.category = t.Category
			e.severalMoves = len(t.Moves) > 1
			e.amended = len(t.Replaces) > 0
			if e.cleared, e.noted = t.Cleared[a.ID]; !e.noted {
				e.cleared = e.date
			}
			a.byKey[key] = e
			a.entries = append(a.entries, e)
		}
		counter := ix.byLabel[accountKey{other, m.Asset}]
		isGiftOrPayment := t.Type == book.Donation || t.Type == book.Payment
		simple := counter == nil && len(t.Moves) == 1 && isGiftOrPayment
		paysDebt := counter != nil && isOwn(a.BookAccount) && reducesDebt(counter.Class, units)
		if again && (e.simple || (e.paysDebt && e.parts == nil)) {
			e.parts = []entryPart{{e.ref, e.fund, e.units}}
		}
		if again && (simple || paysDebt) {
			e.parts = append(e.parts, entryPart{t.Ref, m.Fund, units})
		}
		if again && e.ref != t.Ref {
			e.partRefs = append(e.partRefs, e.ref)
		}
		e.ref = t.Ref
		e.units += units
		counterIsOwn := counter != nil && isOwn(counter.BookAccount)
		e.crosses = e.crosses || t.Type == book.Exchange || counterIsOwn
		e.simple = simple && !again
		e.paysDebt = paysDebt && (e.paysDebt || !again)
		e.allocated = e.allocated || t.Allocated
		for _, back := range t.Refunded {
			e.refunded += back.Units
		}
	}
	for i := range t.Moves {
		m := &t.Moves[i]
		post(m, m.From, m.To, -m.Units)
		post(m, m.To, m.From, m.Units)
	}
}

// reducesDebt reports whether a movement on a statement pays off a debt. other is the class of its
// counter-account, and units is positive for money in.
func reducesDebt(other book.Class, units int64) bool {
	return (other == book.Receivable && units > 0) || (other == book.Liability && units < 0)
}

// fundChanges holds the daily changes of each account's balance in each fund.
type fundChanges map[accountFund]map[book.Date]int64

type accountFund struct {
	account *ownAccount
	fund    string
}

func (c fundChanges) add(a *ownAccount, fund string, date book.Date, units int64) {
	key := accountFund{a, fund}
	if c[key] == nil {
		c[key] = map[book.Date]int64{}
	}
	c[key][date] += units
}

// until returns the balance at the end of a day.
func (c fundChanges) until(a *ownAccount, fund string, date book.Date) (units int64) {
	for day, change := range c[accountFund{a, fund}] {
		if day <= date {
			units += change
		}
	}
	return units
}

// place sorts a stored line into the account's lists. The ledger decides whether it is booked, still
// matched or waiting.
func (ix *index) place(a *ownAccount, l *line) {
	if ix.known[ix.postingRef(l.ref)] {
		switch {
		case l.Repeats != "" && a.byKey[l.ref] != nil:
			a.doubled = append(a.doubled, l)
		case l.Guess.isAbout(a.byKey[l.ref]):
			a.guessed = append(a.guessed, l)
		default:
			ix.stale = append(ix.stale, l)
		}
		return
	}
	a.stored[l.ref] = l
	if l.LeftOut != "" {
		return
	}
	if len(l.Matched) == 0 || slices.ContainsFunc(l.Matched, func(key string) bool { return a.byKey[key] == nil }) {
		l.Matched = nil
		a.waiting = append(a.waiting, l)
		a.pairable[l.Units] = append(a.pairable[l.Units], l)
	}
	for _, key := range l.Matched {
		a.byKey[key].link = l
	}
	if l.Matched != nil && l.Guess.isAbout(a.byKey[l.Matched[0]]) {
		a.guessed = append(a.guessed, l)
	}
}

// describe returns an entry's counterparty and the bank's text, if the book or the vault has them.
func (ix *index) describe(e *entry) *books.PrivateDetails {
	if e.details == nil {
		d, err := ix.names.Details(e.party, e.commits)
		ix.err = cmp.Or(ix.err, err)
		if d.Who == "" && !books.IsPrivateID(e.party) {
			d.Who = e.party
		}
		e.kept = d.Text
		d.Text = bookvault.BankText(d.Text)
		e.details = &d
	}
	return e.details
}

// describeAll looks up the details of many entries at once. It skips an entry whose name was
// corrected afterwards, which [bookIndex.describe] looks up when it is needed.
func (ix *index) describeAll(entries []*entry) {
	var commits []ledger.Hash
	var owners []int
	for i, e := range entries {
		for _, commit := range e.commits {
			commits = append(commits, commit)
			owners = append(owners, i)
		}
	}

	found := make([]books.PrivateDetails, len(entries))
	err := ix.names.ByCommitments(commits, func(n int, private *vault.Entry) {
		if i := owners[n]; private.Person.Name == bookvault.StatementNote {
			entries[i].kept = private.Person.Notes
			found[i].Text = bookvault.BankText(private.Person.Notes)
		} else if private.ID.String() == entries[i].party {
			found[i].Who = private.Person.Name
		}
	})
	ix.err = cmp.Or(ix.err, err)

	for i, e := range entries {
		if e.party == "" || found[i].Who != "" {
			e.details = &found[i]
		}
	}
}

// within returns the entries that are dated from first to last. The entries must be sorted by date.
func within(entries []*entry, first, last book.Date) []*entry {
	byDate := func(e *entry, d book.Date) int { return cmp.Compare(e.date, d) }
	from, _ := slices.BinarySearchFunc(entries, first, byDate)
	to, _ := slices.BinarySearchFunc(entries, last+1, byDate)
	return entries[from:to]
}
