package frontend_test

import (
	"bytes"
	"io"
	"net/http"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/base/access/users"
	"pyvnode/node/nodetest"
)

func TestFileFormsAddAndErase(t *testing.T) {
	t.Parallel()
	const content = "the signed lease"
	n := startNode(t, ledger.GenesisDoc{})
	clerk, others := n.Officer("sam", users.Files), loginWithout(n.Site, users.Files)
	api := n.connect("reader", users.Files, true)

	n.UploadAs(others, "/files", "file", content).Want(t, http.StatusForbidden)
	n.UploadAs(clerk, "/files", "file", "").Want(t, http.StatusUnprocessableEntity)
	n.UploadAs(clerk, "/files", "file", content, "to", ledgertest.Origin("stranger").String()).Want(t, http.StatusUnprocessableEntity)
	wantNoFiles(t, api)

	n.UploadAs(clerk, "/files", "file", content).Want(t, http.StatusSeeOther)
	page, err := api.Files(t.Context(), "")
	if err != nil || len(page.Rows) != 1 {
		t.Fatalf("after the upload, the list is %+v, %v", page, err)
	}
	id := page.Rows[0].ID
	erase := "/files/" + id + "/erase"

	n.Post(others, erase, "sure", "yes").Want(t, http.StatusForbidden)
	n.Post(clerk, erase).Want(t, http.StatusOK, "Erase the file")
	var stored bytes.Buffer
	nodetest.Must(t, api.DownloadFile(t.Context(), id, &stored))
	if stored.String() != content {
		t.Errorf("before the erasure is confirmed, the file is %q, want %q", &stored, content)
	}

	n.Post(clerk, erase, "sure", "yes").Want(t, http.StatusSeeOther)
	wantRefusal(t, api.DownloadFile(t.Context(), id, io.Discard), "file-erased")
}

func TestRecordFormStoresOnlyPrivateRecords(t *testing.T) {
	t.Parallel()
	n := startNode(t, ledger.GenesisDoc{})
	clerk := n.Officer("sam", users.Files)
	form := []string{"kind", "invoice", "key", "A1", "document", `{"eur": 900}`}

	n.Post(loginWithout(n.Site, users.Files), "/files/records", form...).Want(t, http.StatusForbidden)
	n.Post(clerk, "/files/records", "kind", "invoice", "key", "A1", "document", "900 euros").Want(t, http.StatusBadRequest)
	for range 2 {
		n.Post(clerk, "/files/records", form...).Want(t, http.StatusSeeOther)
	}
	n.Post(clerk, "/files/records", "kind", "invoice", "key", "A1", "document", `{"eur": 1}`).Want(t, http.StatusConflict)

	page, err := n.connect("reader", users.Files, true).PrivateRecords(t.Context(), "")
	if err != nil || len(page.Rows) != 1 || page.Rows[0].Key != "A1" {
		t.Fatalf("the private records are %+v, %v, want only A1", page, err)
	}
}

func TestRecordPagesKnowPrivateDocuments(t *testing.T) {
	t.Parallel()
	n := startNode(t, ledger.GenesisDoc{})
	clerk := n.Officer("sam", users.Files)
	n.Post(clerk, "/files/records", "kind", "invoice", "key", "A1", "document", `"Ida Meyer"`).Want(t, http.StatusSeeOther)
	page, err := n.connect("reader", users.Files, true).PrivateRecords(t.Context(), "")
	nodetest.Must(t, err)

	_, place, _ := strings.Cut(page.Rows[0].Ref, "/")
	n.Get(clerk, "/record/file?ref="+place).Want(t, http.StatusOK, "Ida Meyer")
	receipt := "/receipts/" + page.Rows[0].Ref
	n.Get(clerk, receipt).Want(t, http.StatusOK, `"content":`)
	if text := n.Get(loginWithout(n.Site, users.Files), receipt).Want(t, http.StatusOK).Text; strings.Contains(text, `"content":`) {
		t.Errorf("a user without the role files gets the document: %s", text)
	}

	n.Post(clerk, "/records/search", "text", "Ida Meyer").Want(t, http.StatusSeeOther)
	n.WaitFor(clerk, "/records/search", "1 private record was not searched")
}
