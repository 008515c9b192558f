package frontend_test

import (
	"bytes"
	"io"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"testing/iotest"

	"pyvnode/ledger"
	"pyvnode/node/base/access/users"
	"pyvnode/node/client"
	"pyvnode/node/nodetest"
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
