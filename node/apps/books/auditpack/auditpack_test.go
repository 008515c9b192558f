package auditpack_test

import (
	"archive/zip"
	"bytes"
	"io"
	"slices"
	"strings"
	"testing"

	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/auditpack"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
)

// newPackedBook returns a node with a vault, and a book that has 100 GBP in the bank.
func newPackedBook(t *testing.T) (*nodetest.Party, *treasury.Treasury, books.BookQuestion) {
	t.Helper()
	n, q := nodetest.NewNode(t), books.BookQuestion{Book: "Relief"}
	key, err := vault.CreateKeyFile(t.TempDir()+"/key", n.Dir)
	nodetest.Must(t, err)
	nodetest.Must(t, registry.CreateVault(t.Context(), n.Dir, key))
	y := &treasury.Treasury{Books: books.NewBooks(n.Reader, n.Writer, nil)}
	y.Vault, err = registry.OpenVault(t.Context(), n.Dir, key)
	nodetest.Must(t, err)
	t.Cleanup(func() { nodetest.Must(t, y.Vault.Close()) })

	setup := books.Setup{NewBook: books.NewBook{Title: q.Book}, Currency: "GBP", Opening: "100", Date: "2024-12-01"}
	_, err = books.Start(t.Context(), y.Books, setup, nil)
	nodetest.Must(t, err)
	return n, y, q
}

func TestPackDoesNotAgreeWhileLinesWait(t *testing.T) {
	t.Parallel()
	n, y, q := newPackedBook(t)
	agrees := func() bool {
		t.Helper()
		var file bytes.Buffer
		_, err := auditpack.Write(t.Context(), &file, y, n.Reader, q, books.Period{Until: "2024-12-31"}, nil)
		nodetest.Must(t, err)
		pack, err := auditpack.Open(bytes.NewReader(file.Bytes()), int64(file.Len()))
		nodetest.Must(t, err)
		nodetest.Must(t, pack.ExtractLedger(io.Discard))
		result, err := pack.Verify(t.Context(), y.Books, nil)
		nodetest.Must(t, err)
		return result.Reconciliations[0].Agrees
	}

	assertion := &books.NewAssertion{Account: "Bank", Date: "2024-12-20", Amount: "100"}
	_, err := y.Books.Act(t.Context(), books.BookAct{Book: q.Book, Assert: assertion}, nil)
	nodetest.Must(t, err)
	if !agrees() {
		t.Error("the pack does not agree with a statement of late December")
	}

	deriver, err := vault.NewDeriver([]byte("the seed of a key"))
	nodetest.Must(t, err)
	lines := strings.NewReader("date,payee,amount\n2024-12-28,Elm Hall,-60.00\n2024-12-29,Ann Reed,1.00\n")
	_, err = y.Import(t.Context(), treasury.Importing{BookQuestion: q, Account: "Bank"}, lines, bank.Mapping{}, &deriver, nil)
	if err == nil || nodetest.Reason(err) != "wrong-lines" {
		t.Fatalf("the import returned %v, want its lines to wait", err)
	}
	if agrees() {
		t.Error("the pack agrees although later lines of that year wait")
	}

	inbox, err := y.ListInbox(t.Context(), q, nil)
	nodetest.Must(t, err)
	skip := treasury.Decisions{BookQuestion: q, Change: model.Answer{What: model.AsSkipped}, Deriver: &deriver}
	for _, g := range inbox.Groups {
		skip.Accept = append(skip.Accept, g.ID)
	}
	_, err = y.Decide(t.Context(), skip, nil)
	nodetest.Must(t, err)
	if agrees() {
		t.Error("the pack agrees although later lines of that year were skipped")
	}
}

func TestVerifyNoticesEveryChange(t *testing.T) {
	n, y, q := newPackedBook(t)
	private := treasury.Private{Recipient: &vault.Person{Name: "Sample Glazing"}, Receipts: []treasury.File{{Name: "bill.pdf", Content: []byte("%PDF-1.4 glass")}}}
	_, err := y.Act(t.Context(), books.BookAct{Book: q.Book, Post: &books.NewTransaction{Type: "payment", Amount: "12", From: "Bank"}}, private, nil)
	nodetest.Must(t, err)
	var original bytes.Buffer
	if withheld, err := auditpack.Write(t.Context(), &original, y, n.Reader, q, books.Period{}, nil); err != nil || withheld != nil {
		t.Fatalf("Write = %q, %v; want nothing to be withheld", withheld, err)
	}

	for _, c := range []struct{ file, old, new, extra, want string }{
		{},
		{file: "receipts/", old: "glass", new: "glas5", want: "has changed since"},
		{file: "proofs.json", old: "Glazing", new: "Grazing", want: "does not match the signed ledger"},
		{file: "proofs.json", old: `"ref":"2"`, new: `"ref":"1"`, want: "does not match the signed ledger"},
		{file: "entries.csv", old: "Glazing", new: "Grazing", want: "entries.csv does not match"},
		{file: "book.journal", old: "12.00", new: "11.00", want: "book.journal does not match"},
		{extra: "receipts/forged.pdf", want: "nothing proves"},
		{extra: "entries.csv", want: "twice"},
	} {
		changed := repack(t, original.Bytes(), c.file, c.old, c.new, c.extra)
		var result *auditpack.Result
		pack, err := auditpack.Open(bytes.NewReader(changed), int64(len(changed)))
		if err == nil {
			nodetest.Must(t, pack.ExtractLedger(io.Discard))
			result, err = pack.Verify(t.Context(), y.Books, nil)
		}
		switch {
		case c.want == "" && (err != nil || result.Entries != 2 || result.Names != 1 || result.Receipts != 1):
			t.Errorf("the unchanged pack: %+v, %v", result, err)
		case c.want != "" && (err == nil || !strings.Contains(err.Error(), c.want)):
			t.Errorf("%+v: %v", c, err)
		}
	}

	// A pack that is made after the receipt was erased is valid, but must list it.
	pack, err := auditpack.Open(bytes.NewReader(original.Bytes()), int64(original.Len()))
	nodetest.Must(t, err)
	for _, proof := range pack.Proofs {
		if proof.File != "" {
			receipt, err := vault.ParseRevelation(proof.Revelation)
			nodetest.Must(t, err)
			_, err = y.Vault.Forget(t.Context(), receipt.ID)
			nodetest.Must(t, err)
		}
	}
	var incomplete bytes.Buffer
	withheld, err := auditpack.Write(t.Context(), &incomplete, y, n.Reader, q, books.Period{}, nil)
	if err != nil || !slices.Equal(withheld, []string{"2"}) {
		t.Fatalf("Write = %q, %v; want entry 2 to be withheld", withheld, err)
	}
	pack, err = auditpack.Open(bytes.NewReader(incomplete.Bytes()), int64(incomplete.Len()))
	nodetest.Must(t, err)
	nodetest.Must(t, pack.ExtractLedger(io.Discard))
	if result, err := pack.Verify(t.Context(), y.Books, nil); err != nil || !slices.Equal(result.Withheld, []string{"2"}) {
		t.Errorf("without the receipt: %+v, %v; want entry 2 to be listed as withheld", result, err)
	}
}

// repack replaces text in the files whose names start with prefix, and adds an empty file if extra is
// set.
func repack(t *testing.T, pack []byte, prefix, old, new, extra string) []byte {
	t.Helper()
	in, err := zip.NewReader(bytes.NewReader(pack), int64(len(pack)))
	nodetest.Must(t, err)
	var changed bytes.Buffer
	out := zip.NewWriter(&changed)
	for _, f := range in.File {
		r, err := f.Open()
		nodetest.Must(t, err)
		content, err := io.ReadAll(r)
		nodetest.Must(t, err)
		if strings.HasPrefix(f.Name, prefix) {
			content = bytes.ReplaceAll(content, []byte(old), []byte(new))
		}
		w, err := out.Create(f.Name)
		nodetest.Must(t, err)
		_, err = w.Write(content)
		nodetest.Must(t, err)
	}
	if extra != "" {
		_, err := out.Create(extra)
		nodetest.Must(t, err)
	}
	nodetest.Must(t, out.Close())
	return changed.Bytes()
}
