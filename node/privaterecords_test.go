package node

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/p2p/net/gostream"

	"pyvnode/ledger"
	"pyvnode/node/apps/files"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/explain"
	"pyvnode/node/client"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/follow"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/core/records/ledgerapi"
	"pyvnode/node/core/records/logindex"
	"pyvnode/p2p"
)

func invoice(doc string, to ...string) intake.PutRequest {
	return intake.PutRequest{Kind: "invoice", JSON: []byte(doc), To: to}
}

// store puts some records, and returns their content IDs once they have reached a state.
func (p *fileParty) store(wait client.State, requests ...intake.PutRequest) (ids []string) {
	p.t.Helper()
	response, err := p.ledger(p.host.Writer).Put(p.t.Context(), ledgerapi.BatchRequest{Records: requests, Wait: wait})
	must(p.t, err)
	for _, r := range response.Results {
		if r.Error != nil {
			p.t.Fatal(r.Error)
		}
		ids = append(ids, r.ID)
	}
	return ids
}

// invoiceFollower collects a party's events about invoices.
type invoiceFollower struct {
	*fileParty
	query   follow.Query
	seen    []string
	waiting []string
}

func (p *fileParty) followInvoices() *invoiceFollower {
	return &invoiceFollower{fileParty: p, query: follow.Query{Kinds: []string{"invoice"}}}
}

// await follows until a text has been seen. It leaves out the claims of receipt, whose batches vary.
func (f *invoiceFollower) await(last string) []string {
	f.t.Helper()
	eventually(f.t, last, func() bool {
		page, err := f.ledger(f.host.Writer).Follow(f.t.Context(), ledgerapi.FollowRequest{Query: f.query, Timeout: new(0.0)})
		must(f.t, err)
		for _, e := range page.Events {
			if e.Action != "received" {
				f.seen = append(f.seen, strings.Join(strings.Fields(fmt.Sprintf("%s %s %s %s", e.Party, e.Action, e.Private, string(e.JSON))), " "))
			}
		}
		f.query.Cursor = page.Cursor
		f.waiting = page.Waiting
		return slices.Contains(f.seen, last) || slices.Contains(f.waiting, last)
	})
	return f.seen
}

func wantEvents(t *testing.T, got []string, want ...string) {
	t.Helper()
	if !slices.Equal(got, want) {
		t.Errorf("the events are %q, want %q", got, want)
	}
}

// fetch asks a holder for a document over the wire, and returns the answer's body.
func (p *fileParty) fetch(holder *fileParty, id string) string {
	p.t.Helper()
	transport := &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return gostream.Dial(ctx, p.host.Streams, holder.host.Streams.ID(), p2p.FileProtocolID)
	}}
	defer transport.CloseIdleConnections()
	hash, err := ledger.ParseHash(id)
	must(p.t, err)

	response, err := (&http.Client{Transport: transport}).Post("http://peer/objects", "", bytes.NewReader(hash[:]))
	must(p.t, err)
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	must(p.t, err)
	return string(body)
}

func (p *fileParty) packs() (paths []string, content string) {
	paths, _ = filepath.Glob(filepath.Join(p.o.Data, files.PacksDir, "*"))
	for _, path := range paths {
		raw, err := os.ReadFile(path)
		must(p.t, err)
		content += string(raw)
	}
	return paths, content
}

func TestDocumentGoesOnlyToItsRecipients(t *testing.T) {
	parties := fileParties(t, 3, 0)
	supplier, buyer, haulier := parties[0], parties[1], parties[2]
	id := supplier.store(client.Received, invoice(`"MARK"`, "B"))[0]
	haulier.followInvoices().await("A hidden")
	for _, other := range supplier.store(client.Recorded, slices.Repeat([]intake.PutRequest{invoice("1", "B")}, 20)...) {
		if f, err := supplier.service().Show(t.Context(), files.Ref{ID: other}, nil); err != nil || len(f.Recipients) != 1 || f.Recipients[0].Party != "B" {
			t.Fatalf("a name resolves to another party: %+v, %v", f, err)
		}
	}
	for _, holder := range []*fileParty{supplier, buyer} {
		if got := haulier.fetch(holder, id); got != "" || holder.request(haulier.host.Streams, id) != http.StatusNotFound {
			t.Errorf("a party that is no recipient gets %q", got)
		}
	}

	clerk := buyer.host.Writer.ByUser(authority.Author{Who: "clerk", Roles: users.Records})
	page, err := buyer.ledger(clerk).Follow(t.Context(), ledgerapi.FollowRequest{Query: follow.Query{Kinds: []string{"invoice"}}})
	must(t, err)
	if i := slices.IndexFunc(page.Events, func(e client.Event) bool { return e.ID == id }); page.Events[i].Private != client.Hidden || page.Events[i].JSON != nil {
		t.Errorf("a user without the role gets %+v", page.Events[i])
	}
	if _, err := clerk.Put(t.Context(), invoice("1", "A")); err == nil {
		t.Error("a user without the role can put a private record")
	}

	_, err = buyer.service().Share(t.Context(), client.Sharing{IDs: []string{id}, To: []string{"C"}}, nil)
	must(t, err)
	haulier.awaitState(id, files.Here)
	supplier.awaitFile(id, "the owner sees the share", func(f *client.File) bool { return len(f.Recipients) == 2 && f.Recipients[1].SharedBy == "B" })
	if !strings.Contains(haulier.fetch(buyer, id), "MARK") || haulier.fetch(supplier, id) != "" {
		t.Error("a later recipient is not served by exactly the holder that added it")
	}
}

func TestFollowerWaitsForDocuments(t *testing.T) {
	parties := fileParties(t, 3, 0)
	supplier, buyer, haulier := parties[0], parties[1], parties[2]
	buyer.network.behind.Store(true) // It then transfers nothing.
	ids := supplier.store(client.Confirmed, invoice("1", "B"), invoice("2"), invoice("3", "B"), invoice("4", "B"))
	haulier.store(client.Confirmed, invoice("5"))

	patient := buyer.followInvoices()
	patient.await(ids[0])
	wantEvents(t, patient.await("C 5"), "C 5")
	hasty := buyer.followInvoices()
	hasty.query.SkipWaiting = true
	hasty.await("A 2")

	supplier.erase(ids[2])
	buyer.awaitFile(ids[2], "the erasure is known", func(f *client.File) bool { return f.State == string(files.Erased) })
	buyer.network.behind.Store(false)
	patient.seen = nil
	got := slices.DeleteFunc(patient.await("A erased"), func(event string) bool { return event == "B erased" })
	wantEvents(t, got[:4], "A here 1", "A 2", "A erased", "A here 4")
}

func TestPrivatePutIsSafeToRetry(t *testing.T) {
	parties := fileParties(t, 2, 0)
	supplier := parties[0]
	at := time.Date(2026, 11, 22, 8, 0, 0, 0, time.UTC)
	for name, complete := range map[string]func(*intake.PutRequest){
		"time":    func(r *intake.PutRequest) { r.Time = at },
		"absent":  func(r *intake.PutRequest) { r.Time, r.IfAbsent = at, true },
		"listed":  func(r *intake.PutRequest) { r.Replaces = client.Replacing() },
		"current": func(r *intake.PutRequest) { r.Time, r.Replaces = at, &client.Replaced{Current: true} },
	} {
		put := func(doc string, to ...string) (records.Outcome, error) {
			req := invoice(doc, to...)
			req.Key = name
			complete(&req)
			return supplier.host.Writer.Put(t.Context(), req)
		}
		first, err := put(`{"a": 1}`, "B")
		must(t, err)
		if again, err := put(`{"a":1}`, "all"); err != nil || again.Fate != records.Duplicate || again.ContentID != first.ContentID {
			t.Errorf("%s: a retry gives %+v, %v", name, again, err)
		}
		if _, err := put(`"REFUSED"`, "B"); err == nil {
			t.Errorf("%s: another document is accepted", name)
		}
		if _, err := put(`{"a":1}`, "A"); err == nil {
			t.Errorf("%s: other recipients are accepted", name)
		}

		supplier.erase(first.ContentID.String())
		if _, err := put(`{"a":1}`, "B"); err == nil || explain.Error(err).Reason != "file-erased" {
			t.Errorf("%s: a retry after an erasure gives %v", name, err)
		}
	}
	if _, content := supplier.packs(); strings.Contains(content, "REFUSED") || strings.Contains(content, `"a"`) {
		t.Errorf("the packs have %q", content)
	}
}

func TestDamagedDocumentIsFetchedAgain(t *testing.T) {
	parties := fileParties(t, 2, 0)
	supplier, buyer := parties[0], parties[1]
	id := supplier.store(client.Received, invoice(`"pay 100"`, "B"))[0]
	for _, p := range parties {
		paths, content := p.packs()
		must(t, os.WriteFile(paths[0], []byte(strings.Replace(content, "pay 100", "pay 900", 1)), 0o600))
		wantEvents(t, p.followInvoices().await(`A here "pay 100"`), `A here "pay 100"`)
		if _, content := p.packs(); strings.Contains(content, "pay 900") {
			t.Error("the damaged copy is still in its pack")
		}
	}

	supplier.erase(id)
	buyer.awaitState(id, files.ToErase)
	buyer.erase(id)
	for _, p := range parties {
		if _, content := p.packs(); strings.Contains(content, "pay") {
			t.Errorf("the packs have %q", content)
		}
	}
}

func (p *fileParty) share(id string, to ...string) {
	p.t.Helper()
	_, err := p.service().Share(p.t.Context(), client.Sharing{IDs: []string{id}, To: to}, nil)
	must(p.t, err)
}

func TestOwnerFetchesBackWhatItHasShared(t *testing.T) {
	parties := fileParties(t, 2, 0)
	owner, holder := parties[0], parties[1]
	id := owner.store(client.Confirmed, invoice(`"only here at first"`, "A"))[0]
	owner.share(id, "B")
	holder.awaitState(id, files.Here)

	paths, _ := owner.packs()
	must(t, os.Remove(paths[0]))
	eventually(t, "the owner has the document again", func() bool {
		_, _ = owner.service().Show(t.Context(), files.Ref{ID: id}, nil)
		_, content := owner.packs()
		return strings.Contains(content, "only here at first")
	})
}

func TestPrivatePutCanBeCancelledWhileAnIndexIsBusy(t *testing.T) {
	p := fileParties(t, 1, 0)[0]
	request := invoice(`"first"`, files.AllParties)
	request.Key = "A-1"
	request.Time = time.Now()
	request.Replaces = client.Replacing()

	must(t, p.ledger(p.host.Writer).Keys.Read(t.Context(), logindex.Scope{}, func(*logindex.View) error {
		ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
		defer cancel()
		if _, err := p.host.Writer.PutBatch(ctx, []intake.PutRequest{request}); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("the put gives %v", err)
		}
		return nil
	}))
	if _, content := p.packs(); content != "" {
		t.Errorf("the packs have %q", content)
	}
}

func TestRecipientsErasureSaysWhomItDoesNotReach(t *testing.T) {
	parties := fileParties(t, 3, 0)
	owner, sharer, late := parties[0], parties[1], parties[2]
	id := owner.store(client.Received, invoice(`"for B"`, "B"))[0]
	late.network.paused.Store(true)
	sharer.share(id, "C")

	erasure, err := sharer.service().Erase(t.Context(), files.EraseRequest{Ref: files.Ref{ID: id}}, nil)
	must(t, err)
	for _, want := range []string{"A owns it. Ask them yourself: A, C.", "only if another holder shares it: C."} {
		if text := strings.Join(erasure.Remaining, " "); !strings.Contains(text, want) {
			t.Errorf("the erasure says %q, without %q", text, want)
		}
	}
	eventually(t, "the recipient stops waiting", func() bool {
		_, err := late.service().Open(t.Context(), files.Ref{ID: id})
		return err != nil && strings.Contains(err.Error(), "cannot arrive")
	})
}

func TestQuotaLimitsDocuments(t *testing.T) {
	parties := fileParties(t, 2, 1<<20)
	large := invoice(`"`+strings.Repeat("x", 58<<10)+`"`, "B")
	outcomes, err := parties[0].host.Writer.PutBatch(t.Context(), slices.Repeat([]intake.PutRequest{large}, 18))
	must(t, err)
	if outcomes[16].Err != nil || outcomes[17].Err == nil || explain.Error(outcomes[17].Err).Reason != "file-limit" {
		t.Fatalf("the last outcomes are %v and %v", outcomes[16].Err, outcomes[17].Err)
	}
	parties[1].awaitState(outcomes[16].ContentID.String(), files.Here)
}

func TestDamagedHeaderHidesNoDocumentFromAnErasure(t *testing.T) {
	p := fileParties(t, 1, 0)[0]
	for name, damage := range map[string]func(header []byte){
		"state":  func(header []byte) { header[1] = 'v' },
		"ID":     func(header []byte) { header[2] ^= 0x80 },
		"zeroed": func(header []byte) { clear(header[:82]) },
	} {
		for _, isNoticed := range []bool{false, true} {
			id := p.store(client.Recorded, invoice(`"MARK"`, "A"))[0]
			paths, content := p.packs()
			damaged := []byte(content)
			damage(damaged[strings.Index(content, id)-2:])
			must(t, os.WriteFile(paths[0], damaged, 0o600))
			if isNoticed {
				_, err := p.service().Check(t.Context(), struct{}{}, nil)
				must(t, err)
			}

			p.erase(id)
			page, err := p.service().List(t.Context(), files.ListRequest{Records: true}, nil)
			must(t, err)
			isLeft := slices.ContainsFunc(page.Rows, func(f client.File) bool { return f.State != string(files.Erased) })
			if _, content := p.packs(); strings.Contains(content, "MARK") || isLeft {
				t.Fatalf("%s, noticed: %t: the erasure leaves %+v", name, isNoticed, page.Rows)
			}
		}
	}
}

// A put that is interrupted leaves a document without a record, and its retry has another salt.
func TestErasureWipesTheCopyOfAnInterruptedPut(t *testing.T) {
	p := fileParties(t, 1, 0)[0]
	interrupted := p.store(client.Recorded, invoice(`"MARK"`, "A"))[0]
	paths, content := p.packs()
	orphaned := []byte(content)
	orphaned[strings.Index(content, interrupted)] ^= 0x80
	must(t, os.WriteFile(paths[0], orphaned, 0o600))
	_, err := p.service().Check(t.Context(), struct{}{}, nil)
	must(t, err)

	ids := p.store(client.Recorded, invoice(`"MARK"`, "A"), invoice(`"OTHER"`, "A"))
	p.erase(ids[0])
	if _, content := p.packs(); strings.Contains(content, "MARK") || !strings.Contains(content, "OTHER") {
		t.Errorf("the packs have %q", content)
	}
}
