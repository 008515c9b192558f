package intake_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/document"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/handovertest"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/client"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/nodetest"
)

func replacing(doc string, ids ...string) intake.PutRequest {
	return intake.PutRequest{Kind: "order", Key: "17", JSON: []byte(doc), Replaces: client.Replacing(ids...)}
}

// store puts a record that must have a fate, and returns its content ID.
func (p *keyedParty) store(want records.Fate, req intake.PutRequest) string {
	p.t.Helper()
	out, err := p.writer.Put(p.t.Context(), req)
	if err != nil || out.Fate != want {
		p.t.Fatalf("got %s and %v, want %s", out.Fate, err, want)
	}
	return out.ContentID.String()
}

// expectStale puts a record that must be refused, and returns the current records that the refusal names.
func (p *keyedParty) expectStale(req intake.PutRequest) []string {
	p.t.Helper()
	_, err := p.writer.Put(p.t.Context(), req)
	current := intake.CurrentOf(err)
	if current == nil {
		p.t.Fatalf("got %v, want a stale record", err)
	}
	return current.IDs
}

// receive copies another party's ledger.
func (p *keyedParty) receive(from *keyedParty) {
	c, err := store.CatalogOf(p.t.Context(), from.reader.Store())
	nodetest.Must(p.t, err)
	var entries []*ledger.Entry
	for e, err := range c.Chain(p.t.Context()) {
		nodetest.Must(p.t, err)
		entries = append(entries, e)
	}
	pipeline := p.reader.Store().NewPipeline(p.t.Context(), 0, nil)
	nodetest.Must(p.t, pipeline.AddVerified(entries))
	_, err = pipeline.Close()
	nodetest.Must(p.t, err)
}

func TestPartiesReplaceEachOthersRecords(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	alice, bob := newKeyedParty(t, g, "alice"), newKeyedParty(t, g, "bob")

	first := alice.store(records.Stored, replacing("1"))
	bob.expectStale(replacing("2", first)) // He does not have it yet.
	bob.receive(alice)
	bob.expectStale(replacing("1"))

	byAlice := alice.store(records.Stored, replacing("2", first))
	byBob := bob.store(records.Stored, replacing("3", first))
	alice.receive(bob)
	bob.receive(alice)
	conflict := alice.expectStale(replacing("4", byAlice))
	if !slices.Equal(conflict, bob.expectStale(replacing("4", byBob))) || len(conflict) != 2 {
		t.Fatalf("the current records are %q", conflict)
	}

	resolved := bob.store(records.Stored, replacing("4", byAlice, byBob))
	alice.receive(bob)
	if got := alice.expectStale(replacing("5", byAlice, byBob)); !slices.Equal(got, []string{resolved}) {
		t.Errorf("the current records are %q, want %s", got, resolved)
	}

	if alice.store(records.Duplicate, replacing("1")) != first || bob.store(records.Duplicate, replacing("4", byBob, byAlice)) != resolved {
		t.Error("a retry does not name the stored record")
	}
}

func TestReplacingWhateverIsCurrent(t *testing.T) {
	t.Parallel()
	doc := ledgertest.Doc("alice")
	doc.Strength = 1
	p := newKeyedParty(t, ledgertest.Genesis(t, doc), "alice")
	overwrite := func(second int, doc string) intake.PutRequest {
		req := version(second, doc, "")
		req.Replaces = &client.Replaced{Current: true}
		return req
	}

	p.put("stored", version(0, "0", ""))
	first := p.store(records.Stored, overwrite(1, "1"))
	p.put("stored, stored, duplicate, header-conflict", overwrite(2, "2"), overwrite(3, "3"), overwrite(2, "2"), overwrite(2, "4"))
	if got := p.store(records.Duplicate, overwrite(1, "1")); got != first {
		t.Errorf("the retry names %s, want %s", got, first)
	}

	ref, _ := records.ParseReference(p.expectStale(replacing("5"))[0])
	found, err := p.reader.Find(t.Context(), ref, "")
	if err != nil || string(found[0].JSON) != "3" || len(found[0].Replaces) != 1 || found[0].Key != "17" {
		t.Errorf("the current record is %+v, %v", found, err)
	}
}

func TestRetryFindsThePartysOwnRecord(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	alice, bob := newKeyedParty(t, g, "alice"), newKeyedParty(t, g, "bob")
	overwrite := version(1, "1", "")
	overwrite.Replaces = &client.Replaced{Current: true}

	bob.store(records.Stored, replacing("0"))
	byAlice, byBob := alice.store(records.Stored, overwrite), bob.store(records.Stored, overwrite)
	alice.receive(bob)
	bob.receive(alice)
	if byAlice == byBob || alice.store(records.Duplicate, overwrite) != byAlice || bob.store(records.Duplicate, overwrite) != byBob {
		t.Error("a retry names the other party's record")
	}
}

func TestOneOfManyReplacementsSucceeds(t *testing.T) {
	t.Parallel()
	p := newKeyedParty(t, ledgertest.Genesis(t, ledgertest.Doc("alice")), "alice")
	first := p.store(records.Stored, replacing("0"))

	var stored, stale atomic.Int32
	var puts sync.WaitGroup
	for i := range 64 {
		puts.Go(func() {
			if _, err := p.writer.Put(t.Context(), replacing(fmt.Sprint(i), first)); err == nil {
				stored.Add(1)
			} else if intake.CurrentOf(err) != nil {
				stale.Add(1)
			}
		})
	}
	puts.Wait()
	if stored.Load() != 1 || stale.Load() != 63 {
		t.Errorf("%d are stored, and %d stale", stored.Load(), stale.Load())
	}
}

func TestLargeConflictIsResolvedInSteps(t *testing.T) {
	t.Parallel()
	names := strings.Fields("a b c d e f g h i j k l m n o p q r")
	g := ledgertest.Genesis(t, ledgertest.Doc(names...))
	p := newKeyedParty(t, g, names[0])
	for _, name := range names[1:] {
		other := newKeyedParty(t, g, name)
		other.store(records.Stored, replacing(`"`+name+`"`))
		p.receive(other)
	}

	current := p.expectStale(replacing("1"))
	p.expectStale(replacing("1", current[:document.MaxReplaced-1]...))
	p.store(records.Stored, replacing("1", current[1:]...))
	if current = p.expectStale(replacing("2")); len(current) != 2 {
		t.Errorf("%d records are current, want 2", len(current))
	}
}

func TestBadReplacementsStoreNothing(t *testing.T) {
	t.Parallel()
	p := newKeyedParty(t, ledgertest.Genesis(t, ledgertest.Doc("alice")), "alice")
	id := `"` + strings.Repeat("ab", 32) + `"`

	for fields, want := range map[string]string{
		`"key":"a","json":1,"replaces":null`:                                      "want a list",
		`"key":"a","json":1,"replaces":"none"`:                                    "want a list",
		`"key":"a","json":1,"replaces":["ab"]`:                                    "replaces: ",
		`"key":"a","json":1,"replaces":[` + strings.Repeat(id+",", 16) + id + `]`: "at most 16",
		`"key":"a","json":1,"replaces":"current"`:                                 "requires a time",
		`"key":"a","json":1,"replaces":[],"if_absent":true`:                       "both replaces and a condition",
		`"key":"a","payload":{},"replaces":[]`:                                    "requires a key and a JSON document",
		`"json":1,"replaces":[]`:                                                  "requires a key",
		`"key":"a\tb","json":1,"replaces":[]`:                                     "control character",
		`"key":"` + strings.Repeat("a", 513) + `","json":1,"replaces":[]`:         "at most 512",
	} {
		var req intake.PutRequest
		err := intake.DecodeRequest([]byte(`{"kind":"order",`+fields+`}`), &req)
		if err == nil {
			_, err = p.writer.Put(t.Context(), req)
		}
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.80s: got %v, want %q", fields, err, want)
		}
	}
	if n := p.reader.Store().Held().Entries; n != 0 {
		t.Errorf("%d entries are stored", n)
	}
}

func TestOnlyPartiesReplaceRecords(t *testing.T) {
	t.Parallel()
	doc := ledgertest.Cosigned(ledgertest.Doc("alice"))
	doc.Members = nil
	doc.Open = true
	g := ledgertest.Genesis(t, doc)
	alice, stranger := newKeyedParty(t, g, "alice"), newKeyedParty(t, g, "mallory")

	stranger.put("not-a-member, stored", replacing("1"), version(0, "1", ""))
	alice.receive(stranger)
	alice.store(records.Stored, replacing("2"))
}

func TestReplacingNeedsTheEarlierLedger(t *testing.T) {
	t.Parallel()
	doc := ledgertest.Cosigned(ledgertest.Doc("alice"))
	chain := handovertest.Extend(t, handover.NewChain(ledgertest.Genesis(t, doc)), doc, ledger.Hash{1}, "alice")
	p := newKeyedParty(t, chain.Last(), "alice")
	p.reader.Link(handovertest.Archive{Links: chain})

	p.put("earlier-missing", replacing("1"))
}

func TestKeysWithOneHashStayApart(t *testing.T) {
	t.Parallel()
	keys := []string{"a44b25dadd6d5d83", "a0c523dd8d19a969"} // found by a birthday search
	if document.KeyHash("order", keys[0]) != document.KeyHash("order", keys[1]) {
		t.Fatal("the keys have different hashes")
	}
	p := newKeyedParty(t, ledgertest.Genesis(t, ledgertest.Doc("alice")), "alice")
	under := func(key, doc string, ids ...string) intake.PutRequest {
		req := replacing(doc, ids...)
		req.Key = key
		return req
	}

	first := []string{p.store(records.Stored, under(keys[0], "1")), p.store(records.Stored, under(keys[1], "1"))}
	for i, key := range keys {
		if got := p.expectStale(under(key, "2", first[1-i])); !slices.Equal(got, first[i:i+1]) {
			t.Errorf("key %s has the current records %q, want %s", key, got, first[i])
		}
		p.store(records.Stored, under(key, "2", first[i]))
	}
}
