package treasury_test

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/google/uuid"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

var (
	invoice = treasury.File{Name: "Invoice 12.PDF", Content: []byte("%PDF-1.4 two pumps")}
	photo   = treasury.File{Name: "till", Content: []byte("\xff\xd8\xff a till receipt")}
)

// withGift returns a treasury whose book has the gift "G".
func withGift(t *testing.T) *treasury.Treasury {
	y := treasurytest.New(t)
	treasurytest.Act(t, y, books.BookAct{Post: &books.NewTransaction{Type: "donation", Ref: "G", Amount: "10"}})
	return y
}

// overtakenBooks accepts a dry run and then refuses the write, as the books do if another write
// comes between the two.
type overtakenBooks struct{ *books.Local }

func (b overtakenBooks) Act(ctx context.Context, a books.BookAct, p problem.Progress) (*books.BookActed, error) {
	if a.DryRun {
		return b.Local.Act(ctx, a, p)
	}
	return nil, problem.Refuse(problem.ClassFailure, "changed", "try again", "the book has changed")
}

func TestAttachStoresEachFileOnce(t *testing.T) {
	t.Parallel()
	y := withGift(t)
	renamed := treasury.File{Name: "copy.pdf", Content: invoice.Content}
	for _, files := range [][]treasury.File{{invoice, renamed}, {renamed, photo}, {photo}} {
		_, err := y.Attach(t.Context(), relief, "G", files, nil)
		nodetest.Must(t, err)
	}

	receipts, err := y.Revealer().ReceiptsOf(t.Context(), relief, "G", nil)
	nodetest.Must(t, err)
	if len(receipts) != 2 || receipts[0].Name != "invoice-12.pdf" || receipts[1].Name != "till.jpg" {
		t.Errorf("got the receipts %+v", receipts)
	}
	treasurytest.ExpectVaultLen(t, y, 2)
}

func TestAttachRejectsFilesBeforeStoringAny(t *testing.T) {
	t.Parallel()
	y := withGift(t)
	page := treasury.File{Name: "bill.pdf", Content: []byte("<html>")}
	huge := treasury.File{Content: append([]byte("%PDF-"), make([]byte, vault.MaxFile)...)}
	for want, files := range map[string][]treasury.File{
		"not a photo or a PDF": {invoice, page},
		"can have at most":     {invoice, huge},
		"attached at once":     slices.Repeat([]treasury.File{invoice}, book.MaxCommits+1),
	} {
		_, err := y.Attach(t.Context(), relief, "G", files, nil)
		treasurytest.ExpectRefusal(t, err, want)
	}
	treasurytest.ExpectVaultLen(t, y, 0)

	y.Vault = nil
	if _, err := y.Attach(t.Context(), relief, "G", []treasury.File{invoice}, nil); !errors.Is(err, vault.ErrNoVault) {
		t.Errorf("without a vault: %v", err)
	}
}

func TestOvertakenWriteLeavesNothingInTheVault(t *testing.T) {
	t.Parallel()
	y := withGift(t)
	y.Books = overtakenBooks{y.Books.(*books.Local)}

	_, err := y.Attach(t.Context(), relief, "G", []treasury.File{invoice, photo}, nil)
	treasurytest.ExpectRefusal(t, err, "has changed")
	treasurytest.ExpectVaultLen(t, y, 0)

	gift := books.BookAct{Book: relief.Book, Post: &books.NewTransaction{Type: "donation", Amount: "5"}}
	_, err = y.Act(t.Context(), gift, treasury.Private{Donor: &vault.Person{Name: "Ida Marsh"}}, nil)
	treasurytest.ExpectRefusal(t, err, "has changed")
	treasurytest.ExpectVaultLen(t, y, 0)
}

func TestEraseReceiptErasesOnlyThatFile(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	gift := books.BookAct{Book: relief.Book, Post: &books.NewTransaction{Type: "donation", Ref: "G", Amount: "5"}}
	private := treasury.Private{Donor: &vault.Person{Name: "Ida Marsh"}, Receipts: []treasury.File{invoice, photo}}
	_, err := y.Act(t.Context(), gift, private, nil)
	nodetest.Must(t, err)
	found, err := y.Revealer().Search(t.Context(), books.EntriesQuestion{BookQuestion: relief}, nil)
	nodetest.Must(t, err)
	entry := found.Entries[0]

	stored, err := y.Vault.ByCommitment(entry.Attached[0])
	nodetest.Must(t, err)
	nodetest.Must(t, bookvault.NewStore(y.Vault).Forget(t.Context(), []uuid.UUID{stored.ID}))
	treasurytest.ExpectVaultLen(t, y, 2)

	if _, err := y.ReadReceipt(entry.Attached[0]); !errors.Is(err, vault.ErrNoFile) {
		t.Errorf("reading the erased receipt: %v", err)
	}
	kept, err := y.ReadReceipt(entry.Attached[1])
	if err != nil || !bytes.Equal(kept.Content, photo.Content) {
		t.Errorf("the other receipt is %q, %v", kept, err)
	}
}
