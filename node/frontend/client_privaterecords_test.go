package frontend_test

import (
	"encoding/base64"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/node/base/access/users"
	"pyvnode/node/client"
	"pyvnode/node/nodetest"
)

func TestPrivateRecordsThroughTheClient(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	n := startNode(t, ledger.GenesisDoc{Private: true})
	writer := n.connect("writer", users.Files, false)
	reader := n.connect("reader", users.Files, true)
	others := n.connect("others", users.Records, false)

	large := strings.Repeat("x", 59<<10-2)
	batch := []client.Record{{Kind: "invoice", Key: "A1", Replaces: client.Replacing(), JSON: large}}
	for _, to := range [][]string{nil, {}} {
		_, err := writer.PutPrivate(ctx, to, batch, client.Recorded)
		wantRefusal(t, err, "usage")
	}
	all := []string{"all"}
	_, err := writer.PutPrivate(ctx, all, []client.Record{{Kind: "invoice", JSON: large + "x"}}, client.Recorded)
	wantRefusal(t, err, "bad-document")
	if _, err = others.PutPrivate(ctx, all, batch, client.Recorded); err == nil {
		t.Fatal("a token without the role can put a private record")
	}
	results, err := writer.PutPrivate(ctx, all, batch, client.Received)
	nodetest.Must(t, err)
	id := results[0].ID

	for c, want := range map[*client.Client]string{reader: `here"` + large + `"`, others: client.Hidden} {
		got, err := c.Get(ctx, id)
		nodetest.Must(t, err)
		row, err := c.Current(ctx, "invoice", "A1")
		nodetest.Must(t, err)
		page, err := firstPage(t, c, client.Filter{Kinds: []string{"invoice"}})
		nodetest.Must(t, err)
		receipt, err := c.Receipt(ctx, id)
		nodetest.Must(t, err)
		if receipt.Seen == nil {
			t.Error("the receipt lacks the sightings that prove the record's date")
		}
		proven, err := client.Verify(receipt, n.network)
		nodetest.Must(t, err)
		for i, e := range []client.Entry{*got, row.Current[0], page.Events[0].Entry, *proven} {
			if e.Private+string(e.JSON) != want || e.Payload != nil || e.To == nil {
				t.Errorf("answer %d is %.200v, want %.20s", i, e, want)
			}
		}
	}

	receipt, err := reader.FileReceipt(ctx, id)
	nodetest.Must(t, err)
	_, err = writer.ImportFile(ctx, receipt, nil)
	nodetest.Must(t, err)
	receipt.Content = base64.StdEncoding.EncodeToString([]byte(`"y` + large[1:] + `"`))
	if _, err := client.Verify(receipt, n.network); err == nil {
		t.Error("a receipt with another document is accepted")
	}
	_, err = writer.ImportFile(ctx, receipt, nil)
	wantRefusal(t, err, "file-differs")
	_, err = writer.Share(ctx, client.Sharing{IDs: []string{id}, To: []string{"Nobody"}})
	wantRefusal(t, err, "file-recipient")

	deletion := []client.Record{{Kind: "invoice", Key: "A1", Replaces: client.Replacing(id)}}
	_, err = others.Put(ctx, deletion, client.Recorded)
	wantRefusal(t, err, "replaces-private")
	deletion[0].Public = true
	_, err = others.Put(ctx, deletion, client.Recorded)
	nodetest.Must(t, err)

	_, err = others.EraseKey(ctx, "invoice", "A1")
	wantRefusal(t, err, "role-needed")
	erased, err := writer.EraseKey(ctx, "invoice", "A1")
	nodetest.Must(t, err)
	page, err := reader.PrivateRecords(ctx, "")
	if err != nil || len(erased) != 1 || len(page.Rows) != 1 || page.Rows[0].State != "erased" || page.Rows[0].Key != "A1" {
		t.Errorf("after %d erasures, the list is %+v, %v", len(erased), page, err)
	}
}
