package books

import (
	"cmp"
	"errors"
	"html/template"
	"io"
	"net/url"
	"path"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/reveal"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/privacy"
	"pyvnode/node/frontend/console/bookpage"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/serviceops"
)

// receiptField is the name of the file input for receipts.
const receiptField = "receipt"

// shownReceipts is the data of the part "receipts": the files of an entry or a proposal.
type shownReceipts struct {
	Files   []shownReceipt
	Missing int                // files that this node cannot read
	Path    string             // of the book
	Query   template.URL       // the query that names the entry or the proposal
	ID      string             // makes the IDs of its fields unique
	Own     bool               // the user can attach and erase files
	Form    *web.Form          // the upload's errors
	Unlock  *site.UnlockPrompt // nil if the vault is unlocked
}

type shownReceipt struct{ reveal.Receipt }

// Picture reports whether browsers can show the file as an image.
func (r shownReceipt) Picture() bool {
	return slices.Contains([]string{".jpg", ".png", ".gif", ".webp"}, path.Ext(r.Name))
}

func (h *Handlers) shownReceipts(t *treasury.Treasury, b bookpage.View, commits []ledger.Hash, key, value string) (shownReceipts, error) {
	shown := shownReceipts{Path: b.Path(), Query: template.URL(url.Values{key: {value}}.Encode()), ID: receiptField, Own: b.Own, Form: web.NewForm()}
	shown.Unlock = h.UnlockPrompt(shown.Form)
	all, err := t.Revealer().Receipts(commits)
	for _, r := range all {
		if r.Name == "" {
			shown.Missing++
		} else {
			shown.Files = append(shown.Files, shownReceipt{r})
		}
	}
	return shown, err
}

// uploadedReceipts returns the files of the request's receipt field.
func uploadedReceipts(x *web.Exchange) (files []treasury.File, err error) {
	if x.MultipartForm == nil {
		return nil, nil
	}
	for _, header := range x.MultipartForm.File[receiptField] {
		f, err := header.Open()
		if err != nil {
			return nil, err
		}
		content, err := io.ReadAll(f)
		if err := errors.Join(err, f.Close()); err != nil {
			return nil, err
		}
		files = append(files, treasury.File{Name: header.Filename, Content: content})
	}
	return files, nil
}

// attachReceipts attaches files to the entry ?ref= or to the proposal ?proposal=.
func (h *Handlers) attachReceipts(x *web.Exchange) error {
	b, err := h.Treasuries.Load(x, "transaction")
	if err != nil {
		return err
	}
	files, err := uploadedReceipts(x)
	if err != nil {
		return err
	}
	form, proposal := x.TypedForm(), x.URL.Query().Get("proposal")
	of, next := proposal, b.Path()+"/inbox"
	if proposal == "" {
		of = x.URL.Query().Get("ref")
		next = bookpage.EntryPath(b.ID, of) + "&done=attached"
	}
	if h.UnlockWith(x, form); len(files) == 0 {
		form.Fail(receiptField, x.Text("receipt.choose"))
	}
	if !form.Failed() {
		err := h.Treasuries.WithVault(x, func(t *treasury.Treasury) error {
			return bookops.AttachReceipts.Do(x.Context(), h.Caller(x), t, bookops.Attachment{Book: b.ID.String(), Of: of, Files: files})
		})
		if err == nil {
			return x.Redirect(next)
		}
		if !bookpage.IsInputError(err) {
			return err
		}
		form.FailWith(receiptField, err)
	}
	if proposal != "" {
		return h.showInboxWith(x, form, nil)
	}
	data, err := h.readTransaction(x)
	if err != nil {
		return err
	}
	data.Receipts.Form, data.Receipts.Unlock = form, h.UnlockPrompt(form)
	return x.ShowPageAs(form.Status(), "transaction", data)
}

// sendReceiptFile sends a receipt as a download, with a type and an extension that follow from its
// content. Images still load in an <img>, where nothing can run.
func (h *Handlers) sendReceiptFile(x *web.Exchange) error {
	commit, err := ledger.ParseHash(x.PathValue("commit"))
	if err != nil {
		return web.ErrNoPage
	}
	return h.Treasuries.WithNames(x, func(t *treasury.Treasury) error {
		f, err := bookops.ReadReceipt.Run(x.Context(), h.Caller(x), t, commit)
		if errors.Is(err, vault.ErrNoFile) && h.Treasuries.NamesLocked() {
			return vault.ErrLocked
		}
		if err != nil {
			return err
		}
		_, mediaType := f.Type()
		x.Answer.Header().Set("Content-Security-Policy", "default-src 'none'; frame-ancestors 'none'; sandbox allow-downloads")
		x.SetFileHeaders(f.SafeName(), mediaType)
		_, _ = x.LongAnswer().Write(f.Content) // the client may be gone
		return nil
	})
}

// eraseReceipt erases a file that was attached by mistake, after asking.
func (h *Handlers) eraseReceipt(x *web.Exchange) error {
	b, err := h.Treasuries.Load(x, "transaction")
	if err != nil {
		return err
	}
	commit, err := ledger.ParseHash(x.PathValue("commit"))
	if err != nil {
		return web.ErrNoPage
	}
	back := b.Path() + "/inbox"
	if ref := x.FormValue("ref"); ref != "" {
		back = bookpage.EntryPath(b.ID, ref)
	}
	return h.Treasuries.WithVault(x, func(t *treasury.Treasury) error {
		e, err := t.Vault.ByCommitment(commit)
		if err != nil || !e.HasFile() {
			return cmp.Or(err, vault.ErrNoFile)
		}
		step := site.Step{Do: "receipt.erase", Of: b.Title, Back: back, Path: x.URL.RequestURI(), Changes: []string{x.Text("receipt.erases")}}
		return h.Erase(x, serviceops.EraseReceipt, privacy.Request{IDs: []uuid.UUID{e.ID}}, step, back)
	})
}
