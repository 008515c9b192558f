package model

import (
	"cmp"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/base/vault"
)

// Entry is the effect of a transaction on one account, or that of all parts of a split line.
type Entry struct {
	Key   string    // the result of EntryKey
	Ref   string    // the reference of its transaction
	Date  book.Date // the day on which it happened
	Units int64     // with the bank's sign
	Kind  book.Type // the type of its transaction
	Other string    // the counter-account
	Fund  string    // the fund of its first move

	// Crosses is set if the entry involves another own account, whose statement lists it too.
	Crosses bool

	// Simple is set for a gift or payment with one move.
	Simple bool

	// PaysDebt is set for a payment that reduces a bill, an invoice or a loan.
	PaysDebt bool

	// isWithdrawn is set once a line of this run reverses the entry.
	isWithdrawn bool

	// allocated is set if a note has confirmed or changed the debts that the entry settles.
	allocated bool

	Parts    []EntryPart // the gifts or payments of a split line
	mainFund string      // the result of [Entry.MainFund] for a line of this run, which has no Parts
	Refunded int64       // the amount that has been given back, without a sign
	Category string      // the category of a payment
	Cleared  book.Date   // 0 if it has not cleared

	// Noted is set if the book has a note that gives the clearing date.
	Noted bool

	// Presumed is set if a later balance shows that the entry cleared.
	Presumed bool

	Amended  bool     // Its transaction replaces an earlier version.
	PartRefs []string // the references of a split line's other transactions

	// SeveralMoves is set if the transaction has more than one move. Its name may then not be the
	// creditor's, as with wages and withheld tax.
	SeveralMoves bool

	// Source is the first import that lists the entry. It is nil if the entry was typed in, or if
	// release 0.1.0 booked it.
	Source *bankfeed.Source

	ID bankfeed.ProviderID // the provider's IDs for its statement line

	party   string // a name or a private ID
	commits []ledger.Hash

	// moves holds the changes to the funds' balances, if the entry Crosses.
	moves []EntryPart

	// These fields are caches, which [Index.Describe] fills.
	Details *books.PrivateDetails
	Kept    string // see [bookvault.BankText]

	// Reconciled is the day of the first reconciliation that covers it, or 0. It is set only if it has no line.
	Reconciled book.Date

	// Offered is set if the estimate of the opening balance takes a waiting line of this run for it.
	Offered bool

	Link *Line // the line that is matched with it
	From *Line // the line of this run that books it
}

// Size returns the entry's amount without a sign.
func (e *Entry) Size() int64 { return max(e.Units, -e.Units) }

// MainPart returns the entry's largest transaction, which bears the fee of a split line.
func (e *Entry) MainPart() EntryPart {
	if e.Parts == nil {
		return EntryPart{e.Ref, e.Fund, e.Units}
	}
	size := func(part EntryPart) int64 { return max(part.Units, -part.Units) }
	return slices.MaxFunc(e.Parts, func(a, b EntryPart) int { return cmp.Compare(size(a), size(b)) })
}

// EntryPart is one transaction of a split [Entry].
type EntryPart struct {
	Ref, Fund string // the transaction's reference and fund
	Units     int64  // with the bank's sign
}

// AccountKey identifies an account. Accounts in different assets can share a label.
type AccountKey struct {
	Label string     // the account's name in the book
	Asset book.Asset // its currency
}

// Account is a holding or card account, with its entries that are not reversed.
type Account struct {
	*books.BookAccount
	StableID books.StableID           // its ID across networks
	Aliases  []string                 // Stored data may have any of these forms of StableID. New data uses the first.
	Entries  []*Entry                 // by date
	ByKey    map[string]*Entry        // the entries by [Entry.Key]
	ByAmount map[int64][]*Entry       // the entries by [Entry.Units], each list by date
	Parts    map[string][]WrittenPart // the further parts of split lines, by key
	Stored   map[string]*Line         // by reference
	Waiting  []*Line                  // the stored lines that are in the inbox
	Doubled  []*Line                  // the booked lines that may be repeats
	Guessed  []*Line                  // the booked or matched lines whose guesses are still open
	Imports  []*bankfeed.Import       // oldest first

	partsByAmount map[int64][]*Entry // the cache of [Account.partsWithAmount]
}

// Index holds a book's accounts with their entries and stored lines.
type Index struct {
	Balance     *books.BookBalance      // the book's accounts, funds and promises
	OwnAccounts []*Account              // the accounts that can have statements or debts
	ByLabel     map[AccountKey]*Account // the accounts by label and asset
	ByAlias     map[string]*Account     // the accounts by each form of their IDs
	Known       map[string]bool         // the references of all transactions
	Cancelled   map[string]*Entry       // by key, the cancelled entries that were booked from lines
	Stale       []*Line                 // stored lines that have been booked since
	Err         error                   // the first failure to read a name or the stated balances

	changes FundChanges
	names   NameReader
}

// NameReader looks up the private details of a book's entries. It is all that an [Index] has of the vault.
type NameReader interface {
	// Details returns the name and the bank's text for a counterparty and its transaction's commitments.
	Details(party string, commits []ledger.Hash) (books.PrivateDetails, error)

	// ByCommitments calls each for the vault entry of every commitment that has one.
	ByCommitments(commits []ledger.Hash, each func(index int, e *vault.Entry)) error
}

// WrittenPart is a further part of a split line, as it is in the book.
type WrittenPart struct {
	Units       int64 // with the bank's sign
	fund, other string
}

// EntryKey returns the reference of the line from which a transaction was booked, or else that of its
// first version. Amending the transaction does not change it.
func EntryKey(t *books.BookTransaction) string {
	ref := t.Ref
	if n := len(t.Replaces); n > 0 {
		ref = t.Replaces[n-1]
	}

	if len(ref) > LineRefLength {
		return cmp.Or(books.LineOf(ref), ref)
	}
	return ref
}

// HasLine reports whether an entry was booked from, or matched with, a statement line of the account.
func (a *Account) HasLine(e *Entry) bool { return e.Link != nil || a.Imported(e) }

// Imported reports whether an entry was booked from a statement of the account.
func (a *Account) Imported(e *Entry) bool {
	if e.Source != nil {
		return slices.Contains(a.Aliases, e.Source.Account)
	}
	return !e.Crosses && strings.HasPrefix(e.Key, "b-")
}

// NewIndex returns an index without accounts, which [Index.Load] fills.
func NewIndex(b *books.BookBalance, names NameReader) *Index {
	return &Index{Balance: b, names: names}
}

// Load indexes the transactions that read supplies, and then the stored lines. partyOf returns the name
// or the private ID of a transaction's counterparty.
func (ix *Index) Load(
	read func(add func(*books.BookTransaction)) error,
	partyOf func(*books.BookTransaction) string,
	stored []*Line,
) error {
	ix.Known = map[string]bool{}
	ix.Cancelled = map[string]*Entry{}
	ix.changes = FundChanges{}
	ix.addAccounts()

	err := read(func(one *books.BookTransaction) {
		ix.Known[one.Ref] = true
		if !one.Reversed {
			ix.add(one, partyOf(one))
			return
		}
		// The first entry has the bank's own name and text, unless it is a credit note.
		if first := ix.Cancelled[EntryKey(one)]; books.LineOf(one.Ref) != "" && (first == nil || first.commits == nil) {
			ix.Cancelled[EntryKey(one)] = &Entry{party: bookvault.Published(one), commits: one.Commits}
		}
	})
	if err != nil {
		return err
	}

	for _, a := range ix.OwnAccounts {
		slices.SortStableFunc(a.Entries, func(a, b *Entry) int { return cmp.Compare(a.Date, b.Date) })
		for _, e := range a.Entries {
			a.ByAmount[e.Units] = append(a.ByAmount[e.Units], e)
		}
	}
	for _, l := range stored {
		if a := ix.ByAlias[l.Source.Account]; a != nil {
			ix.place(a, l)
		}
	}

	for _, a := range ix.OwnAccounts {
		for _, e := range a.Entries {
			for _, m := range e.moves {
				ix.changes.AddTransfer(a, m.Fund, e.dayOfLine(), m.Units)
			}
		}
	}
	return nil
}

func (ix *Index) addAccounts() {
	ix.ByLabel = map[AccountKey]*Account{}
	ix.ByAlias = map[string]*Account{}

	b := ix.Balance
	for i := range b.Accounts {
		a := &Account{
			BookAccount: &b.Accounts[i],
			StableID:    b.StableIDOf(b.Accounts[i].ID),
			ByKey:       map[string]*Entry{},
			ByAmount:    map[int64][]*Entry{},
			Parts:       map[string][]WrittenPart{},
			Stored:      map[string]*Line{},
		}
		if !HasStatements(a.Class) {
			continue
		}
		ix.OwnAccounts = append(ix.OwnAccounts, a)
		if key := (AccountKey{a.Label, a.Asset}); !a.Retired || ix.ByLabel[key] == nil {
			ix.ByLabel[key] = a
		}
		a.Aliases = a.StableID.Keys()
		for _, alias := range a.Aliases {
			ix.ByAlias[alias] = a
		}
	}
}

// HasStatements reports whether an [Index] lists the accounts of a class.
func HasStatements(c book.Class) bool {
	return c != book.Income && c != book.Spending && c != book.Equity
}

func (ix *Index) add(t *books.BookTransaction, party string) {
	key := EntryKey(t)
	post := func(m *books.BookMove, label, other string, units int64) {
		a := ix.ByLabel[AccountKey{label, m.Asset}]
		if a == nil {
			return
		}
		if key != t.Ref && isPart(t.Ref) {
			a.Parts[key] = append(a.Parts[key], WrittenPart{units, m.Fund, other})
		}

		e, again := a.ByKey[key]
		if !again {
			e = &Entry{Key: key, Kind: t.Type, Other: other, Fund: m.Fund, Date: cmp.Or(t.Happened, t.Date), party: party, commits: t.Commits}
			e.Category = t.Category
			e.SeveralMoves = len(t.Moves) > 1
			e.Amended = len(t.Replaces) > 0
			if e.Cleared, e.Noted = t.Cleared[a.ID]; !e.Noted {
				e.Cleared = e.Date
			}
			a.ByKey[key] = e
			a.Entries = append(a.Entries, e)
		}
		counter := ix.ByLabel[AccountKey{other, m.Asset}]
		isGiftOrPayment := t.Type == book.Donation || t.Type == book.Payment
		simple := counter == nil && len(t.Moves) == 1 && isGiftOrPayment
		paysDebt := counter != nil && IsOwn(a.BookAccount) && reducesDebt(counter.Class, units)
		if again && (e.Simple || (e.PaysDebt && e.Parts == nil)) {
			e.Parts = []EntryPart{{e.Ref, e.Fund, e.Units}}
		}
		if again && (simple || paysDebt) {
			e.Parts = append(e.Parts, EntryPart{t.Ref, m.Fund, units})
		}
		if again && e.Ref != t.Ref {
			e.PartRefs = append(e.PartRefs, e.Ref)
		}
		e.Ref = t.Ref
		e.Units += units
		counterIsOwn := counter != nil && IsOwn(counter.BookAccount)
		if counterIsOwn {
			e.moves = append(e.moves, EntryPart{t.Ref, m.Fund, units})
		} else {
			ix.changes.Add(a, m.Fund, t.Day(), units)
		}
		e.Crosses = e.Crosses || t.Type == book.Exchange || counterIsOwn
		e.Simple = simple && !again
		e.PaysDebt = paysDebt && (e.PaysDebt || !again)
		e.allocated = e.allocated || t.Allocated
		for _, back := range t.Refunded {
			e.Refunded += back.Units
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

// place sorts a stored line into the account's lists. The ledger decides whether it is booked, still
// matched or waiting.
func (ix *Index) place(a *Account, l *Line) {
	if ix.Known[ix.PostingRef(l.Ref)] {
		switch {
		case l.Repeats != "" && a.ByKey[l.Ref] != nil:
			a.Doubled = append(a.Doubled, l)
		case l.Guess.isAbout(a.ByKey[l.Ref]):
			a.Guessed = append(a.Guessed, l)
		default:
			ix.Stale = append(ix.Stale, l)
		}
		return
	}
	a.Stored[l.Ref] = l
	if l.LeftOut != "" {
		return
	}
	if len(l.Matched) == 0 || slices.ContainsFunc(l.Matched, func(key string) bool { return a.ByKey[key] == nil }) {
		for _, key := range l.Matched {
			if cancelled := ix.Cancelled[key]; cancelled != nil {
				cancelled.Link = l
			}
		}
		l.Matched = nil
		a.Waiting = append(a.Waiting, l)
	}
	for _, key := range l.Matched {
		a.ByKey[key].Link = l
	}
	if l.Matched != nil && l.Guess.isAbout(a.ByKey[l.Matched[0]]) {
		a.Guessed = append(a.Guessed, l)
	}
}

// Describe returns an entry's counterparty and the bank's text, if the book or the vault has them.
func (ix *Index) Describe(e *Entry) *books.PrivateDetails {
	if e.Details == nil {
		d, err := ix.names.Details(e.party, e.commits)
		ix.Err = cmp.Or(ix.Err, err)
		if d.Who == "" && !books.IsPrivateID(e.party) {
			d.Who = e.party
		}
		e.Kept = d.Text
		d.Text = bookvault.ParseBankText(d.Text).Text
		e.Details = &d
	}
	return e.Details
}

// DescribeAll looks up the details of many entries at once. It skips an entry whose name was
// corrected afterwards, which [Index.Describe] looks up when it is needed.
func (ix *Index) DescribeAll(entries []*Entry) {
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
			entries[i].Kept = private.Person.Notes
			found[i].Text = bookvault.ParseBankText(private.Person.Notes).Text
		} else if private.ID.String() == entries[i].party {
			found[i].Who = private.Person.Name
		}
	})
	ix.Err = cmp.Or(ix.Err, err)

	for i, e := range entries {
		if e.party == "" || found[i].Who != "" {
			e.Details = &found[i]
		}
	}
}

// EntriesWithin returns the entries that are dated from first to last. The entries must be sorted by date.
func EntriesWithin(entries []*Entry, first, last book.Date) []*Entry {
	byDate := func(e *Entry, d book.Date) int { return cmp.Compare(e.Date, d) }
	from, _ := slices.BinarySearchFunc(entries, first, byDate)
	to, _ := slices.BinarySearchFunc(entries, last+1, byDate)
	return entries[from:to]
}

// Party returns the public name or the private ID of an entry's counterparty.
func (e *Entry) Party() string { return e.party }
