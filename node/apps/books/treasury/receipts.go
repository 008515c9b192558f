package treasury

import (
	"bytes"
	"context"
	"errors"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/reveal"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/vault"
)

// File is a receipt or an invoice: a photo or a PDF.
type File struct {
	Name    string
	Content []byte
}

// fileTypes are the accepted types, recognised by their first bytes. A browser runs none of them as
// a page.
var fileTypes = []struct {
	extension, mediaType string
	is                   func(start string) bool
}{
	{".pdf", "application/pdf", hasPrefix("%PDF-")},
	{".jpg", "image/jpeg", hasPrefix("\xff\xd8\xff")},
	{".png", "image/png", hasPrefix("\x89PNG\r\n\x1a\n")},
	{".gif", "image/gif", hasPrefix("GIF8")},
	{".webp", "image/webp", regexp.MustCompile(`(?s)^RIFF.{1,4}WEBP`).MatchString},
	{".heic", "image/heic", regexp.MustCompile(`(?s)^.{4}ftyp(hei[cx]|mif1)`).MatchString},
}

func hasPrefix(magic string) func(string) bool {
	return func(start string) bool { return strings.HasPrefix(start, magic) }
}

// Type returns the file's extension and media type according to its content, or empty strings if it
// is neither a photo nor a PDF.
func (f *File) Type() (extension, mediaType string) {
	const enough = 16
	for _, t := range fileTypes {
		if t.is(string(f.Content[:min(len(f.Content), enough)])) {
			return t.extension, t.mediaType
		}
	}
	return "", ""
}

// SafeName returns a name to save the file under. Its extension follows from the content.
func (f *File) SafeName() string {
	const longest = 60 // characters
	extension, _ := f.Type()
	stem := []rune(strings.ReplaceAll(vault.Fold(strings.TrimSuffix(f.Name, path.Ext(f.Name))), " ", "-"))
	if len(stem) == 0 {
		return "receipt" + extension
	}
	return string(stem[:min(len(stem), longest)]) + extension
}

// Check rejects a file that cannot be a receipt. Its errors do not quote the name.
func (f *File) Check() error {
	if len(f.Content) > vault.MaxFile {
		return problem.Refuse(problem.ClassBad, "bad-receipt", "take a smaller photo, or split the document", "a receipt can have at most %d MB", vault.MaxFile>>20)
	}
	if extension, _ := f.Type(); extension == "" {
		return problem.Refuse(problem.ClassBad, "bad-receipt", "use PDF, JPEG, PNG, HEIC, WebP or GIF", "this file is not a photo or a PDF")
	}
	return nil
}

func checkFiles(files []File) error {
	if len(files) > book.MaxCommits {
		return problem.Refuse(problem.ClassUsage, "usage", "attach the others afterwards", "at most %d receipts can be attached at once", book.MaxCommits)
	}
	for i := range files {
		if err := files[i].Check(); err != nil {
			return err
		}
	}
	return nil
}

// Attach stores receipts in the vault, and publishes a salted hash of each. The argument of is the
// reference of a transaction or the ID of a proposal. Files that it has already are skipped; if that
// leaves none, nothing is written and the result has no Put.
func (t *Treasury) Attach(ctx context.Context, q books.BookQuestion, of string, files []File, p problem.Progress) (*books.BookActed, error) {
	if t.Vault == nil {
		return nil, vault.ErrNoVault
	}
	if err := checkFiles(files); err != nil {
		return nil, err
	}
	act := books.BookAct{Book: q.Book, DryRun: true, Attach: &books.NewAttachment{Of: of, Commits: make([]ledger.Hash, len(files))}}
	plan, err := t.Books.Act(ctx, act, p)
	if err != nil {
		return nil, err
	}
	has, err := t.Revealer().ReceiptsOf(ctx, q, of, p)
	if err != nil {
		return nil, err
	}
	var stored []uuid.UUID
	act.DryRun, act.Attach.Commits = false, nil
	for i, f := range files {
		isRepeat := slices.ContainsFunc(files[:i], func(earlier File) bool { return bytes.Equal(earlier.Content, f.Content) })
		if isRepeat || reveal.HasContent(has, f.Content) {
			continue
		}
		e := vault.NewFile(plan.Book.ID.String(), f.SafeName(), f.Content)
		if err := t.Vault.PutFile(ctx, e, f.Content); err != nil {
			return nil, errors.Join(err, t.store().Forget(ctx, stored))
		}
		stored = append(stored, e.ID)
		act.Attach.Commits = append(act.Attach.Commits, e.Commitment(t.Vault.Network()))
	}
	if len(stored) == 0 {
		plan.DryRun, plan.What = false, "it has these receipts already"
		return plan, t.Disclose(ctx, q, p) // they may be a debt's receipts that the approver still lacks
	}
	done, err := t.Books.Act(ctx, act, p)
	if errors.As(err, new(*problem.RefusedError)) {
		err = errors.Join(err, t.store().Forget(ctx, stored))
	}
	if err == nil { // a waiting proposal also shows the receipts of the debt that it pays
		err = t.Disclose(ctx, q, p)
	}
	return done, err
}

// ReadReceipt returns the file behind a commitment, after checking it against that commitment. It
// returns [vault.ErrNoFile] if this node does not have it.
func (t *Treasury) ReadReceipt(commit ledger.Hash) (*File, error) {
	if t.Vault != nil {
		e, err := t.Vault.ByCommitment(commit)
		if err == nil {
			content, err := t.Vault.ReadFile(e)
			return &File{e.Person.Name, content}, err
		}
		if !errors.Is(err, vault.ErrNoEntry) {
			return nil, err
		}
	}
	r, content, err := t.Disclosed.File(commit)
	if err != nil {
		return nil, err
	}
	f := &File{r.Person.Name, content}
	return f, f.Check() // another party chose it
}
