package bookops

import (
	"context"
	"io"

	"pyvnode/ledger"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/auditpack"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/letters"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records"
)

// InBook is an input that applies to one book.
type InBook[T any] struct {
	books.BookQuestion
	Input T
}

// In returns the input for a book, which is named by its title or the beginning of its ID.
func In[T any](book string, input T) InBook[T] {
	return InBook[T]{books.BookQuestion{Book: book}, input}
}

// onBook adds a method of the treasury to the table, with the book as its target in the journal.
func onBook[T, Out any](
	s operations.Spec, method func(*treasury.Treasury, context.Context, books.BookQuestion, T, problem.Progress) (Out, error),
) operations.Operation[*treasury.Treasury, InBook[T], Out] {
	return operations.Define(&Table, s,
		func(ctx context.Context, c *operations.Call, t *treasury.Treasury, in InBook[T]) (Out, error) {
			c.On = in.Book
			return method(t, ctx, in.BookQuestion, in.Input, c.Progress)
		})
}

// Inputs of the operations on a book's private data.
type (
	// PrivateAct is a write whose names and papers go into the vault.
	PrivateAct struct {
		Act     books.BookAct
		Private treasury.Private
	}
	// Attachment is the receipts of a transaction or proposal.
	Attachment struct {
		Book, Of string
		Files    []treasury.File
	}
	// BookItem names a book, and an import in it if ID is set.
	BookItem struct {
		Book, ID string
		DryRun   bool
	}
	// StatementFile is a bank statement and the way to read it.
	StatementFile struct {
		treasury.Importing
		File    io.Reader
		Mapping bank.Mapping
		Deriver *vault.Deriver
	}
	// Gifts selects one donor's gifts of a period.
	Gifts struct {
		Book   string
		Period books.Period
		Donor  string
	}
	// AuditPack says which audit pack to write, and where.
	AuditPack struct {
		Book   string
		Period books.Period
		Ledger *records.Reader
		To     io.Writer
	}
)

var bookRecords = operations.Spec{Effect: operations.Records, Needs: users.Treasurer}

// The operations that change a book together with its private data.
var (
	NameDonors   = onBook(operations.Changing("book donors", users.Treasurer), (*treasury.Treasury).NameDonors)
	BringForward = operations.Unary(&Table, (*books.Forwarding).Bring, bookRecords)

	StartBook = operations.Define(&Table, bookRecords,
		func(ctx context.Context, c *operations.Call, b books.Books, in books.Setup) (*books.BookActed, error) {
			return books.Start(ctx, b, in, c.Progress)
		})
	DefineResource = operations.Define(&Table, bookRecords,
		func(ctx context.Context, c *operations.Call, b books.Books, in books.NewResource) (*books.ResourceDefined, error) {
			return books.DefineResource(ctx, b, in, c.Progress)
		})
	CompareOpening = operations.Define(&Table, bookRecords,
		func(ctx context.Context, c *operations.Call, f *books.Forwarding, in BookItem) (*books.OpeningChecked, error) {
			return f.Compare(ctx, in.Book, in.DryRun, c.Progress)
		})
	ActPrivately = operations.Define(&Table, bookRecords,
		func(ctx context.Context, c *operations.Call, t *treasury.Treasury, in PrivateAct) (*books.BookActed, error) {
			return t.Act(ctx, in.Act, in.Private, c.Progress)
		})
	AttachReceipts = operations.Define(&Table, bookRecords,
		func(ctx context.Context, c *operations.Call, t *treasury.Treasury, in Attachment) (*books.BookActed, error) {
			return t.Attach(ctx, books.BookQuestion{Book: in.Book}, in.Of, in.Files, c.Progress)
		})
	Disclose = operations.Action(&Table, bookRecords,
		func(ctx context.Context, c *operations.Call, t *treasury.Treasury, q books.BookQuestion) error {
			return t.Disclose(ctx, q, c.Progress)
		})
	CorrectInBook = operations.Define(&Table, operations.Changing("book donors", users.Treasurer).Leniently(),
		func(ctx context.Context, c *operations.Call, t *treasury.Treasury, in treasury.Correction) (*books.BookActed, error) {
			c.On = in.Book
			if in.Name == nil { // the records are journalled when they are written
				c.What = ""
			}
			t.Locked = isLocked(c, t.Vault)
			return t.Correct(ctx, in, c.Progress)
		})
	ImportStatement = operations.Define(&Table, operations.Changing("book import", users.Treasurer),
		func(ctx context.Context, c *operations.Call, t *treasury.Treasury, in StatementFile) (*treasury.ImportedStatement, error) {
			c.On = in.Book
			return t.ImportAndRemember(ctx, in.Importing, in.File, in.Mapping, in.Deriver, c.Progress)
		})
	Reconcile = operations.Action(&Table, bookRecords,
		func(ctx context.Context, _ *operations.Call, t *treasury.Treasury, in treasury.Reconciling) error {
			return t.Reconcile(ctx, in)
		})
	SaveStationery = operations.Action(&Table, operations.Changing("book stationery", users.Treasurer),
		func(ctx context.Context, c *operations.Call, t *treasury.Treasury, in InBook[letters.Stationery]) error {
			c.On = in.Book
			return letters.SaveStationery(ctx, t.Books, bookvault.NewStore(t.Vault), in.BookQuestion, in.Input)
		})
	ReverseFile = operations.Define(&Table, operations.Changing("book import", users.Treasurer),
		func(ctx context.Context, c *operations.Call, t *treasury.Treasury, in StatementFile) (*treasury.PastImport, error) {
			c.On = in.Book
			c.Detail = "reversed"
			return t.ReverseFile(ctx, in.Importing, in.File, in.Mapping, in.Deriver, c.Progress)
		})
	ReverseImport = operations.Define(&Table, operations.Changing("book import", users.Treasurer),
		func(ctx context.Context, c *operations.Call, t *treasury.Treasury, in BookItem) (*treasury.PastImport, error) {
			c.On = in.Book
			c.Detail = "reversed"
			return t.ReverseImport(ctx, books.BookQuestion{Book: in.Book}, in.ID, in.DryRun, c.Progress)
		})
)

// The operations that export a book's private data.
var (
	ListDonors      = onBook(operations.Exporting("book donors listed", users.Treasurer), (*treasury.Treasury).Donors)
	DonorStatements = onBook(operations.Exporting("book statements", users.Treasurer),
		func(t *treasury.Treasury, ctx context.Context, q books.BookQuestion, of books.Period, p problem.Progress) (*letters.MailMerge, error) {
			return t.Letters().MailMerge(ctx, q, of, p)
		})

	DonorLetter = operations.Define(&Table, operations.Exporting("book donor", users.Treasurer),
		func(ctx context.Context, c *operations.Call, t *treasury.Treasury, in Gifts) (*letters.Statement, error) {
			c.On = in.Book
			return t.Letters().Statement(ctx, books.BookQuestion{Book: in.Book}, in.Donor, in.Period, c.Progress)
		})
	Acknowledge = operations.Define(&Table, operations.Exporting("book acknowledge", users.Treasurer),
		func(ctx context.Context, c *operations.Call, t *treasury.Treasury, q books.TraceQuestion) (*letters.Acknowledgement, error) {
			c.On = q.Book
			return t.Letters().Acknowledge(ctx, q, c.Progress)
		})
	ReadReceipt = operations.Define(&Table, operations.Exporting("book receipts", users.Treasurer),
		func(_ context.Context, c *operations.Call, t *treasury.Treasury, commit ledger.Hash) (*treasury.File, error) {
			c.On = commit.String()
			return t.ReadReceipt(commit)
		})
	ExportNamedBook = operations.DefineStream(&Table, operations.Exporting("book export", users.Treasurer),
		func(ctx context.Context, c *operations.Call, t *treasury.Treasury, q books.ExportQuestion, each func(string) error) error {
			c.On = q.Book
			return t.Revealer().Export(ctx, q, c.Progress, each)
		})
	WriteAuditPack = operations.Define(&Table, operations.Exporting("book audit-pack", users.Treasurer),
		func(ctx context.Context, c *operations.Call, t *treasury.Treasury, in AuditPack) (withheld []string, err error) {
			c.On = in.Book
			return auditpack.Write(ctx, in.To, t, in.Ledger, books.BookQuestion{Book: in.Book}, in.Period, c.Progress)
		})
)

// actInBook checks a typed entry against the booked lines and the open debts. A web request is checked with
// their names if the vault is unlocked, and then also gets its corrected payee for the approver.
//
// It keeps the names in web requests out of the ledger, unless they are marked as public. Commands and the
// socket send a name only when their user has asked to publish it.
func actInBook(ctx context.Context, c *operations.Call, b books.Books, a books.BookAct) (done *books.BookActed, err error) {
	copiesPayee := a.Correct != nil || treasury.ProposesDebtPayment(&a)
	usesVault := copiesPayee || treasury.NeedsNames(&a) || treasury.DescribesOtherRecord(&a)
	if c.Way != journal.Web || !usesVault {
		return (&treasury.Treasury{Books: b, Locked: isLocked(c, nil)}).Write(ctx, a, c.Progress)
	}
	if err := a.Validate(); err != nil {
		return nil, err
	}

	act := func(v *vault.Vault) (err error) {
		t := &treasury.Treasury{Books: b, Vault: v, Locked: isLocked(c, v)}
		switch {
		case a.Correct != nil:
			in := treasury.Correction{BookQuestion: books.BookQuestion{Book: a.Book}, Changes: *a.Correct, Header: a.Header, DryRun: a.DryRun}
			done, err = t.Correct(ctx, in, c.Progress)
		case v != nil && copiesPayee && !treasury.NeedsNames(&a):
			done, err = t.Act(ctx, a, treasury.Private{}, c.Progress)
		default:
			done, err = t.ActUnnamed(ctx, a, c.Progress)
		}
		return err
	}
	if c.Vault.Locked() {
		err = act(nil)
	} else {
		err = c.Vault.Use(act)
	}
	return done, err
}

// isLocked returns the value of [treasury.Treasury.Locked] for a call with a vault, which may be nil. It is
// false on the socket, because a command opens the vault itself, and has checked its texts by then.
func isLocked(c *operations.Call, open *vault.Vault) bool {
	return open == nil && c.Way != journal.Socket && vault.Exists(c.Data)
}
