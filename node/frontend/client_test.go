package frontend_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"iter"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node"
	"pyvnode/node/base/access/users"
	"pyvnode/node/client"
	"pyvnode/node/frontend/web"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/webtest"
)

type testNode struct {
	*webtest.Site
	network string
}

func startNode(t *testing.T, doc ledger.GenesisDoc) testNode {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "node")
	g, _, err := node.FoundNetwork(t.Context(), dir, doc)
	nodetest.Must(t, err)
	return testNode{webtest.RunSite(t, dir, web.Options{}, webtest.Alone), g.Network().String()}
}

func (n testNode) connect(name string, roles users.Roles, readOnly bool) *client.Client {
	n.T.Helper()
	_, token, err := users.AddProgram(n.T.Context(), n.Users, name, roles, time.Hour, readOnly)
	nodetest.Must(n.T, err)
	c, err := client.New(n.URL, token, n.network)
	nodetest.Must(n.T, err)
	return c
}

func noteRequest(key string, doc any) client.Record {
	return client.Record{Kind: "note", JSON: doc, Key: key, Time: ledgertest.Start}
}

func firstPage(t *testing.T, c *client.Client, filter client.Filter) (page client.Page, err error) {
	next, stop := iter.Pull2(c.Follow(t.Context(), "", filter))
	defer stop()
	page, err, _ = next()
	return page, err
}

func wantRefusal(t *testing.T, err error, reason string) {
	t.Helper()
	if e, _ := errors.AsType[*client.Error](err); e == nil || e.Reason != reason || client.Temporary(err) {
		t.Errorf("got %#v, want a permanent error with the reason %s", err, reason)
	}
}

func TestAnyJSONSurvivesAllFourOperations(t *testing.T) {
	t.Parallel()
	n := startNode(t, ledger.GenesisDoc{})
	writer, reader := n.connect("writer", 0, false), n.connect("reader", 0, true)
	docs := []string{`true`, `null`, `{"z":0.1234567890123456789,"a":[1e400,false]}`, `"Núñez 🚚 <'x'> \u0000 \ud800 \\"`}
	var batch []client.Record
	for _, doc := range docs {
		batch = append(batch, noteRequest(doc, json.RawMessage(doc)))
	}
	results, err := writer.Put(t.Context(), batch, client.Provable)
	nodetest.Must(t, err)
	page, err := firstPage(t, reader, client.Filter{})
	if err != nil || len(page.Events) != len(docs) {
		t.Fatalf("the follower gets %+v, %v", page, err)
	}

	for i, r := range results {
		for _, ref := range []string{r.Ref, r.ID, r.Header} {
			got, err := reader.Get(t.Context(), ref)
			nodetest.Must(t, err)
			receipt, err := reader.Receipt(t.Context(), ref)
			nodetest.Must(t, err)
			proven, err := client.Verify(receipt, n.network)
			nodetest.Must(t, err)
			_, err = reader.SeenReceipt(t.Context(), ref)
			nodetest.Must(t, err)

			for _, e := range []*client.Entry{got, proven, &page.Events[i].Entry} {
				if string(e.JSON) != docs[i] || e.Ref != r.Ref || e.ID != r.ID || !e.Time.Equal(ledgertest.Start) {
					t.Errorf("%s at %+v comes back as %s in %+v", docs[i], r, e.JSON, e)
				}
			}
		}
	}
	_, err = reader.Put(t.Context(), batch, client.Recorded)
	wantRefusal(t, err, "read-only-token")

	raw := n.Program("writer", false) // this checks the responses against openapi.json
	raw.Send("POST", "records/batch", `{"records":[{"kind":"old","payload":{"a":1}},{}]}`).Want(t, http.StatusOK, `"complete":false`)
	raw.Send("POST", "records/follow", `{"kinds":["old"]}`).Want(t, http.StatusOK, `"payload":{`)
	raw.Send("POST", "records", `{"kind":"note","json":false}`).Want(t, http.StatusCreated)
	raw.Send("GET", "records/"+results[0].Ref, "").Want(t, http.StatusOK, `"json":true`)
	raw.Send("GET", "records/"+results[3].Ref, "").Want(t, http.StatusOK, `"json":`+docs[3])
	raw.Send("POST", "records/batch", `{"records":[{"kind":"a"},{"kind":"a","payload":{"a":true}}]}`).
		Want(t, http.StatusOK, "the request has no", "takes any JSON value")
	raw.Send("GET", "receipts/"+results[0].Ref, "").Want(t, http.StatusOK, "pyvnode/receipt")
	raw.Send("GET", "receipts/"+results[0].Ref+"?seen=true", "").Want(t, http.StatusOK, `"seen":[]`)
	raw.Send("GET", "receipts/"+results[0].Ref+"?seen=maybe", "").Want(t, http.StatusBadRequest, "neither true nor false")
}

func TestEachRecordOfABatchHasItsOwnResult(t *testing.T) {
	t.Parallel()
	c := startNode(t, ledger.GenesisDoc{PrivateKinds: []string{"voter"}}).connect("all", users.Officer|users.Treasurer, false)
	refused := []struct {
		record client.Record
		reason string
	}{
		{noteRequest("a", 2), "header-conflict"},
		{noteRequest("long", strings.Repeat("x", 61<<10)), "too-large"},
		{client.Record{Kind: "note", Key: "no time"}, "usage"},
		{client.Record{Kind: "voter"}, "private-kind"},
		{client.Record{Kind: "vote", JSON: map[string]string{"ndob": "1970/01/02"}}, "bad-document"},
		{client.Record{Kind: "book"}, "bad-document"},
		{client.Record{}, "bad-kind"},
	}
	batch := []client.Record{noteRequest("a", 1), noteRequest("a", 1)}
	for _, r := range refused {
		batch = append(batch, r.record)
	}

	results, err := c.Put(t.Context(), append(batch, noteRequest("b", 1)), client.Confirmed)
	wantRefusal(t, err, "header-conflict")
	for i, r := range refused {
		wantRefusal(t, results[2+i].Error, r.reason)
	}
	if first, again := results[0], results[1]; first.Duplicate || !again.Duplicate || again.Ref != first.Ref {
		t.Errorf("a repeated key gives %+v and %+v", first, again)
	}
	if last := results[len(batch)]; last.State != client.Confirmed || !strings.HasSuffix(last.Ref, "/1") {
		t.Errorf("the record after the refused ones is %+v", last)
	}

	_, err = c.Put(t.Context(), make([]client.Record, client.MaxBatch+1), client.Recorded)
	wantRefusal(t, err, "batch-too-large")
	_, err = c.Put(t.Context(), slices.Repeat([]client.Record{refused[1].record}, 80), client.Recorded)
	wantRefusal(t, err, "batch-too-large")
}

func TestRetriesMakeProgressWithProofOfWork(t *testing.T) {
	t.Parallel()
	var doc ledger.GenesisDoc
	doc.Strength = 1
	n := startNode(t, doc)
	c := n.connect("app", 0, false)
	var batch []client.Record
	for i := range 10 {
		batch = append(batch, noteRequest(fmt.Sprint(i), i))
	}
	impatient, err := json.Marshal(map[string]any{"records": batch, "timeout": 0})
	nodetest.Must(t, err)

	raw := n.Program("app", false)
	for _, want := range [][]string{{`/3"`, "batch-timeout"}, {`/7"`, "batch-timeout"}, {`/9"`, `"complete":true`}} {
		raw.Send("POST", "records/batch", string(impatient)).Want(t, http.StatusOK, want...)
	}
	if !client.Temporary(&client.Error{Reason: "batch-timeout"}) {
		t.Error("batch-timeout is not temporary")
	}

	unkeyed := slices.Repeat([]client.Record{{Kind: "note"}}, 10)
	results, err := c.Put(t.Context(), append(batch, unkeyed...), client.Confirmed)
	nodetest.Must(t, err)
	for i, r := range results {
		if r.Duplicate != (i < len(batch)) || !strings.HasSuffix(r.Ref, fmt.Sprintf("/%d", i)) {
			t.Errorf("record %d: got %+v", i, r)
		}
	}
}

func TestWrongTokenOrSchemeIsPermanent(t *testing.T) {
	t.Parallel()
	n := startNode(t, ledger.GenesisDoc{})
	for url, want := range map[string]string{n.URL: "revoked", strings.Replace(n.URL, "http:", "https:", 1): "HTTP response"} {
		c, err := client.New(url, "wrong", n.network)
		nodetest.Must(t, err)
		if _, err := c.Get(t.Context(), n.network); client.Temporary(err) || !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want a permanent error with %q", url, err, want)
		}
	}
}

func TestNodeThatCannotWriteYetIsUnavailable(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "node")
	_, _, err := node.FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Members: []ledger.Origin{ledgertest.Origin("offline")}})
	nodetest.Must(t, err)
	webtest.RunSite(t, dir, web.Options{}).As("app", 0).
		Send("POST", "records/batch", `{"records":[{"kind":"note","json":1}]}`).
		Want(t, http.StatusServiceUnavailable, "not-ready")
}

func TestUnconfirmedRecord(t *testing.T) {
	t.Parallel()
	n := startNode(t, ledger.GenesisDoc{Members: []ledger.Origin{ledgertest.Origin("offline")}})
	c := n.connect("app", 0, false)
	results, err := c.Put(t.Context(), []client.Record{noteRequest("a", 1)}, client.Recorded)
	nodetest.Must(t, err)

	if _, err := c.Receipt(t.Context(), results[0].Ref); !client.Temporary(err) {
		t.Errorf("its receipt: got %v, want a temporary error", err)
	}
	for want, filter := range []client.Filter{{}, {Unconfirmed: true}} {
		if page, err := firstPage(t, c, filter); err != nil || len(page.Events) != want {
			t.Errorf("%+v: got %+v, %v; want %d events", filter, page, err, want)
		}
	}
	const impatient = `{"records":[{"kind":"note","json":2}],"wait":"confirmed","timeout":0.01}`
	n.Program("app", false).Send("POST", "records/batch", impatient).
		Want(t, http.StatusOK, `"complete":false`, `"state":"recorded"`, `"not-confirmed"`)
}

func TestPrivateNetworkNeedsARole(t *testing.T) {
	t.Parallel()
	n := startNode(t, ledger.GenesisDoc{Private: true})
	batch := []client.Record{noteRequest("a", 1)}
	disabled := n.connect("app", users.Records, false)
	results, err := disabled.Put(t.Context(), batch, client.Provable)
	nodetest.Must(t, err)
	n.Program("app", false).Send("POST", "records/batch", `{"records":[{"kind":"book","payload":{}}]}`).Want(t, http.StatusOK, "role-needed")
	nodetest.Must(t, n.Users.SetDisabled(t.Context(), "app", true))
	local, err := client.New(n.URL, "", n.network)
	nodetest.Must(t, err)

	for c, reason := range map[*client.Client]string{n.connect("guest", 0, false): "role-needed", local: "login-needed", disabled: "login-needed"} {
		_, err := c.Put(t.Context(), batch, client.Recorded)
		wantRefusal(t, err, reason)
		_, err = c.Get(t.Context(), results[0].Ref)
		wantRefusal(t, err, reason)
		_, err = c.Receipt(t.Context(), results[0].Ref)
		wantRefusal(t, err, reason)
		for _, err := range c.History(t.Context(), "note", "a") {
			wantRefusal(t, err, reason)
		}
		for _, err := range c.Follow(t.Context(), "", client.Filter{}) { // it must end by itself
			wantRefusal(t, err, reason)
		}
	}
}

func TestFollowResumesAfterATemporaryError(t *testing.T) {
	t.Parallel()
	var requests atomic.Int32
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var request struct{ Cursor string }
		if json.NewDecoder(r.Body).Decode(&request) != nil || requests.Add(1) == 2 {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		fmt.Fprintf(w, `{"cursor":%q}`, request.Cursor+"+")
	}))
	defer proxy.Close()
	c, err := client.New(proxy.URL, "", ledger.Hash{1}.String())
	nodetest.Must(t, err)

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var got []string
	for page, err := range c.Follow(ctx, "", client.Filter{}) {
		if got = append(got, fmt.Sprint(page.Cursor, err != nil)); len(got) == 3 {
			cancel()
		}
	}
	if want := []string{"+false", "+true", "++false", "++true"}; !slices.Equal(got, want) {
		t.Errorf("the cursors and errors are %q, want %q", got, want)
	}
}
