package frontend_test

import (
	"bytes"
	"errors"
	"io"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/base/access/users"
	"pyvnode/node/client"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

func TestFilesThroughTheClient(t *testing.T) {
	t.Parallel()
	const name, content = `../<b>"scan".html`, "<script>alert(1)</script>"
	ctx := t.Context()
	n := startNode(t, ledger.GenesisDoc{Private: true})
	writer := n.connect("writer", users.Files, false)
	reader := n.connect("reader", users.Files, true)
	others := n.connect("others", users.Records|users.Officer|users.Treasurer|users.Desk, false)

	upload := client.Upload{Name: name, Salt: strings.Repeat("5a", 32)}
	added, err := writer.AddFile(ctx, upload, strings.NewReader(content))
	nodetest.Must(t, err)
	again, err := writer.AddFile(ctx, upload, strings.NewReader(content))
	nodetest.Must(t, err)
	page, err := reader.Files(ctx, "")
	if err != nil || len(page.Rows) != 1 || again.Ref != added.Ref {
		t.Fatalf("after a repeated upload, the list is %+v, %v", page, err)
	}

	var got bytes.Buffer
	nodetest.Must(t, reader.DownloadFile(ctx, added.ID, &got))
	receipt, err := reader.FileReceipt(ctx, added.ID[:4])
	nodetest.Must(t, err)
	if proven, err := client.VerifyFile(receipt, n.network, &got); err != nil || proven != name {
		t.Errorf("the download is verified as %q, %v", proven, err)
	}
	if _, err := client.VerifyFile(receipt, n.network, strings.NewReader("other")); err == nil {
		t.Error("the receipt fits another file")
	}

	wantRefusal(t, others.DownloadFile(ctx, added.ID, io.Discard), "role-needed")
	for c, reason := range map[*client.Client]string{others: "role-needed", reader: "read-only-token"} {
		_, err = c.AddFile(ctx, upload, strings.NewReader(content))
		wantRefusal(t, err, reason)
		_, err = c.EraseFile(ctx, added.ID)
		wantRefusal(t, err, reason)
	}
	_, err = others.Files(ctx, "")
	wantRefusal(t, err, "role-needed")
	_, err = others.FileReceipt(ctx, added.ID)
	wantRefusal(t, err, "role-needed")

	// The node refuses these before it asks for the content.
	unread := iotest.ErrReader(io.ErrClosedPipe)
	_, err = writer.AddFile(ctx, client.Upload{Name: "large", Size: 256<<20 + 1}, unread)
	wantRefusal(t, err, "file-limit")
	_, err = writer.AddFile(ctx, client.Upload{Name: "huge", Size: 1 << 40}, unread)
	wantRefusal(t, err, "file-limit")
	_, err = writer.AddFile(ctx, client.Upload{Name: "a\r\nb", Size: 1}, unread)
	wantRefusal(t, err, "file-name")

	raw := n.Program("writer", false) // this checks the responses against openapi.json
	raw.Send("POST", "files?name="+url.QueryEscape(name), content).Want(t, http.StatusOK, `"recipients":[]`)
	raw.Send("GET", "files?rows=1", "").Want(t, http.StatusOK, `"next":`)
	answer := raw.Send("GET", "files/"+added.ID+"/content", "")
	if got := answer.Header.Get("Content-Disposition"); got != `attachment; filename="_<b>\"scan\".html"` {
		t.Errorf("the download's disposition is %s", got)
	}
	if answer.Header.Get("X-Content-Type-Options") != "nosniff" || answer.Header.Get("Content-Type") != "application/octet-stream" {
		t.Errorf("a browser could render the download: %v", answer.Header)
	}

	_, err = writer.EraseFile(ctx, added.ID)
	nodetest.Must(t, err)
	wantRefusal(t, reader.DownloadFile(ctx, added.ID, io.Discard), "file-erased")
}

func TestSlowUploadDelaysNoOther(t *testing.T) {
	t.Parallel()
	n := startNode(t, ledger.GenesisDoc{})
	writer := n.connect("writer", users.Files, false)

	content, feed := io.Pipe()
	slow := make(chan error, 1)
	go func() {
		_, err := writer.AddFile(t.Context(), client.Upload{Name: "slow"}, content)
		slow <- err
	}()
	_, err := feed.Write(make([]byte, 32<<20)) // more than the sockets buffer, so the node is reading
	nodetest.Must(t, err)

	_, err = writer.AddFile(t.Context(), client.Upload{Name: "quick"}, strings.NewReader("quick"))
	nodetest.Must(t, err)
	nodetest.Must(t, feed.Close())
	nodetest.Must(t, <-slow)
}

func wantNoFiles(t *testing.T, c *client.Client) {
	t.Helper()
	page, err := c.Files(t.Context(), "")
	nodetest.Must(t, err)
	if len(page.Rows) > 0 {
		t.Errorf("the node has recorded %+v", page.Rows)
	}
}

// slowReader delays its first read, which gives the node time to act on the bytes before it.
type slowReader struct {
	io.Reader
	waited bool
}

func (r *slowReader) Read(p []byte) (int, error) {
	if !r.waited {
		r.waited = true
		time.Sleep(500 * time.Millisecond)
	}
	return r.Reader.Read(p)
}

func TestUploadOfAnotherSizeAddsNothing(t *testing.T) {
	t.Parallel()
	const size = 1 << 20
	writer := startNode(t, ledger.GenesisDoc{}).connect("writer", users.Files, false)
	upload := client.Upload{Name: "scan", Size: size}
	zeros := func(n int) io.Reader { return bytes.NewReader(make([]byte, n)) }

	for name, content := range map[string]io.Reader{
		"longer":  io.MultiReader(zeros(size), &slowReader{Reader: zeros(1)}),
		"shorter": zeros(size - 1),
	} {
		_, err := writer.AddFile(t.Context(), upload, content)
		if err == nil || client.Temporary(err) || !strings.Contains(err.Error(), "Upload.Size") {
			t.Errorf("%s content: the error is %v", name, err)
		}
	}

	errChecksum := errors.New("wrong checksum")
	failsAtEnd := io.MultiReader(zeros(size), &slowReader{Reader: iotest.ErrReader(errChecksum)})
	if _, err := writer.AddFile(t.Context(), upload, failsAtEnd); !errors.Is(err, errChecksum) {
		t.Errorf("content that fails at its end: the error is %v", err)
	}
	wantNoFiles(t, writer)

	for _, content := range []io.Reader{zeros(size), iotest.DataErrReader(zeros(size))} {
		_, err := writer.AddFile(t.Context(), upload, content)
		nodetest.Must(t, err)
	}
}

func TestMisshapenUploadAddsNothing(t *testing.T) {
	t.Parallel()
	n := startNode(t, ledger.GenesisDoc{})
	writer := n.connect("writer", users.Files, false)
	raw := n.Program("writer", false)

	for _, query := range []string{"recipient=Bert;Cleo", "recipient=100%", "salt=%zz"} {
		raw.Send("POST", "files?name=scan&"+query, "scan").Want(t, http.StatusBadRequest, "the query is malformed")
	}
	for _, contentType := range []string{"multipart/form-data; boundary=x", "Multipart/Form-Data"} {
		request := raw.Ask("POST", "files?name=scan", "--x\r\n\r\nscan\r\n--x--\r\n", "Content-Type", contentType)
		raw.Do(http.DefaultClient, request).Want(t, http.StatusBadRequest, "multipart form", "as the whole body")
	}
	wantNoFiles(t, writer)
}

func TestFilesPageSortsRecipients(t *testing.T) {
	t.Parallel()
	want := []string{"Ash", "birch", "Cedar", "Elm", "Fir", "Oak", "Pine"}
	doc := ledger.GenesisDoc{Parties: ledger.Parties{}}
	for _, name := range want {
		party := ledgertest.Origin(name)
		doc.Members = append(doc.Members, party)
		doc.Parties[party] = name
	}
	n := startNode(t, doc)

	page := n.Get(n.Officer("sam", users.Files), "/files").Want(t, http.StatusOK)
	var got []string
	for _, match := range regexp.MustCompile(`name="to"[^>]*>(?:<[^>]+>)+(\w+)`).FindAllStringSubmatch(page.Text, -1) {
		got = append(got, match[1])
	}
	if !slices.Equal(got, want) {
		t.Errorf("the recipients are %v, want %v", got, want)
	}
}

func TestFilesPageUpdatesNeedTheRole(t *testing.T) {
	t.Parallel()
	n := startNode(t, ledger.GenesisDoc{})
	writer := n.connect("writer", users.Files, false)
	added, err := writer.AddFile(t.Context(), client.Upload{Name: "scan.pdf"}, strings.NewReader("1"))
	nodetest.Must(t, err)

	update := func(browser *http.Client) webtest.Answer {
		request, err := http.NewRequestWithContext(t.Context(), "GET", n.URL+"/api/parts/files?added="+added.ID, nil)
		nodetest.Must(t, err)
		request.Header.Set("Accept", "application/json")
		return n.Do(browser, request)
	}
	update(n.Officer("sam", users.Files)).Want(t, http.StatusOK, "scan.pdf", "The file is added")
	update(n.Officer("olga", users.Officer)).Want(t, http.StatusForbidden)
}

func TestSavedCopyAndKeepingThroughTheClient(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c := startNode(t, ledger.GenesisDoc{}).connect("writer", users.Files, false)
	_, err := c.AddFile(ctx, client.Upload{Name: "empty"}, strings.NewReader(""))
	wantRefusal(t, err, "file-empty")
	if f, err := c.AddFile(ctx, client.Upload{Name: "empty", AllowEmpty: true}, strings.NewReader("")); err != nil || f.Size != 0 {
		t.Errorf("the empty file is %+v, %v", f, err)
	}

	added, err := c.AddFile(ctx, client.Upload{Name: "a & b.txt"}, strings.NewReader("deed"))
	nodetest.Must(t, err)
	receipt, err := c.FileReceipt(ctx, added.ID)
	nodetest.Must(t, err)
	_, err = c.ImportFile(ctx, receipt, strings.NewReader("dead"))
	wantRefusal(t, err, "file-differs")
	if f, err := c.ImportFile(ctx, receipt, strings.NewReader("deed")); err != nil || f.Size != 4 {
		t.Errorf("the imported file is %+v, %v", f, err)
	}
	_, err = c.KeepFile(ctx, added.ID, "tax law")
	wantRefusal(t, err, "file-not-to-erase")
}
