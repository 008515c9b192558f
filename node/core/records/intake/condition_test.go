package intake_test

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/explain"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/core/records/keyindex"
	"pyvnode/node/nodetest"
)

// keyedParty writes records with conditions.
type keyedParty struct {
	t       *testing.T
	reader  *records.Reader
	writer  *intake.Writer
	commits atomic.Int32
	paused  chan struct{} // if not nil, a write is stored only once this is closed
}

func newKeyedParty(t *testing.T, g *ledger.Genesis, name string) *keyedParty {
	p := &keyedParty{t: t}
	o := store.Options{Key: ledgertest.Key(name), Committed: func(store.Commit) { p.commits.Add(1) }}
	s, _, err := store.Open(t.Context(), storetest.NewMemory(), g, o)
	nodetest.Must(t, err)
	t.Cleanup(func() { nodetest.Must(t, s.Close()) })

	p.reader = records.NewReader(s, new(ledgertest.Origin(name)))
	guard := intake.NewKeyGuard(keyindex.New(p.reader, "", slog.New(slog.DiscardHandler)), p.submit, nil)
	w := intake.NewWriter(g, guard.Submit, authority.Operator(), nil).WithConditions(guard.SubmitIf)
	p.writer = w.By(authority.Operator())
	return p
}

func (p *keyedParty) submit(ctx context.Context, drafts ...*ledger.Draft) (records.Waiter, error) {
	submit := intake.SubmitTo(p.reader.Store().Submit)
	paused := p.paused
	if paused == nil {
		return submit(ctx, drafts...)
	}

	stored := sync.OnceValue(func() []store.Appended {
		wait, _ := submit(ctx, drafts...)
		return wait(ctx)
	})
	return func(context.Context) []store.Appended {
		<-paused
		return stored()
	}, nil
}

// version returns a request for the key "17". The condition is "", "absent" or a place.
func version(second int, doc, condition string) intake.PutRequest {
	req := intake.PutRequest{
		Kind:     "order",
		Key:      "17",
		Time:     ledgertest.Start.Add(time.Duration(second) * time.Second),
		JSON:     []byte(doc),
		IfAbsent: condition == "absent",
	}
	if condition != "" && !req.IfAbsent {
		req.IfNewest = &condition
	}
	return req
}

func (p *keyedParty) ref(seq uint64) string {
	own, _ := p.reader.Own()
	return records.PlaceRef(p.reader.Genesis().Network(), store.Ref{Origin: own, Seq: seq})
}

// put stores a batch, and compares the results: "stored", or a reason and the newest record.
func (p *keyedParty) put(want string, batch ...intake.PutRequest) {
	p.t.Helper()
	outcomes, err := p.writer.PutBatch(p.t.Context(), batch)
	if err != nil {
		p.t.Error(err)
	}

	var got []string
	for _, out := range outcomes {
		result := "stored"
		if out.Err != nil {
			result = strings.TrimSpace(explain.Error(out.Err).Reason + " " + intake.NewestOf(out.Err))
		}
		got = append(got, result)
	}
	if strings.Join(got, ", ") != want {
		p.t.Errorf("got %q, want %q", got, want)
	}
}

func TestConditions(t *testing.T) {
	t.Parallel()
	p := newKeyedParty(t, ledgertest.Genesis(t, ledgertest.Doc("alice")), "alice")

	p.put("condition-failed", version(9, "1", p.ref(0)))
	p.put("stored", version(9, "1", "absent"))
	p.put("condition-failed "+p.ref(0), version(10, "2", "absent"))

	// The newest record is the last in the log, although its time is earlier.
	p.put("stored", version(1, "2", p.ref(0)))
	p.put("condition-failed "+p.ref(1), version(10, "3", p.ref(0)))
	p.put("condition-failed "+p.ref(1), version(10, "3", "abababababab"+p.ref(1)[12:]))
	p.put("condition-failed "+p.ref(1), version(10, "3", p.ref(1)+"@"+strings.Repeat("ab", 32)))

	// The rules for retries come first.
	p.put("duplicate, duplicate", version(9, "1", "absent"), version(1, "2", p.ref(0)))
	p.put("header-conflict "+p.ref(1), version(9, "4", "absent"))
	p.put("header-conflict "+p.ref(1), version(9, "4", p.ref(1)))

	// A condition sees the records before it in its batch.
	p.put("stored, condition-failed "+p.ref(2)+", stored", version(2, "5", ""), version(3, "6", p.ref(1)), version(4, "7", p.ref(2)))

	both := version(5, "8", p.ref(3))
	both.IfAbsent = true
	keyless := version(5, "8", "absent")
	keyless.Key = ""
	empty := version(5, "8", "")
	empty.IfNewest = new("")
	p.put("usage, usage, usage, usage", both, keyless, empty, version(5, "8", p.ref(3)[13:]))
}

func TestOnlyTheOwnRecordCountsForACondition(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	alice := newKeyedParty(t, g, "alice")
	bob := newKeyedParty(t, g, "bob")
	bob.put("stored", version(1, "1", "absent"))
	for e, err := range bob.reader.Store().Chain(t.Context()) {
		nodetest.Must(t, err)
		_, err = alice.reader.Store().Ingest(t.Context(), e)
		nodetest.Must(t, err)
	}

	alice.put("duplicate", version(1, "1", ""))
	alice.put("condition-failed", version(1, "1", "absent"))
	alice.put("header-conflict", version(1, "2", "absent"))
	alice.put("condition-failed", version(2, "2", bob.ref(0)))
	alice.put("stored", version(2, "2", "absent"))
}

func TestOneOfConcurrentConditionalPutsSucceeds(t *testing.T) {
	t.Parallel()
	p := newKeyedParty(t, ledgertest.Genesis(t, ledgertest.Doc("alice")), "alice")

	condition := "absent"
	for round := range uint64(5) {
		var stored atomic.Int32
		var writers sync.WaitGroup
		for i := range 16 {
			writers.Go(func() {
				_, err := p.writer.Put(t.Context(), version(int(round)*100+i, fmt.Sprint(i), condition))
				if err == nil {
					stored.Add(1)
				} else if !strings.HasSuffix(err.Error(), p.ref(round)) {
					t.Errorf("the error does not name the winner: %v", err)
				}
			})
		}
		writers.Wait()
		if stored.Load() != 1 {
			t.Fatalf("round %d: %d puts succeed", round, stored.Load())
		}
		condition = p.ref(round)
	}
}

// After a restore, another record can take the place of the one that a program has seen.
func TestConditionByContent(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice"))
	contentAfter := func(p *keyedParty, req intake.PutRequest) string {
		outcomes, err := p.writer.PutBatch(t.Context(), []intake.PutRequest{req})
		nodetest.Must(t, err)
		return outcomes[0].ContentID.String()
	}
	lost := contentAfter(newKeyedParty(t, g, "alice"), version(1, "90", ""))

	restored := newKeyedParty(t, g, "alice")
	newest := contentAfter(restored, version(2, "5", ""))
	restored.put("condition-failed "+restored.ref(0), version(3, "89", lost))
	restored.put("stored, condition-failed "+restored.ref(1), version(3, "4", newest), version(4, "3", newest))
}

func TestConditionWaitsForAPlainPutOfItsKeyOnly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newKeyedParty(t, ledgertest.Genesis(t, ledgertest.Doc("alice")), "alice")
		resume := make(chan struct{})
		p.paused = resume
		var writers sync.WaitGroup
		writers.Go(func() { p.put("stored", version(1, "1", "")) })
		synctest.Wait()
		p.paused = nil

		writers.Go(func() { p.put("condition-failed "+p.ref(1), version(2, "2", "absent")) })
		synctest.Wait()
		other := version(3, "3", "absent")
		other.Key = "18"
		p.put("stored", other)

		close(resume)
		writers.Wait()
	})
}

func TestConditionalBatchIsOneCommit(t *testing.T) {
	t.Parallel()
	p := newKeyedParty(t, ledgertest.Genesis(t, ledgertest.Doc("alice")), "alice")
	var batch []intake.PutRequest
	for i := range 50 {
		batch = append(batch, version(0, "true", "absent"))
		batch[i].Key = fmt.Sprint(i)
	}
	p.put("stored"+strings.Repeat(", stored", len(batch)-1), batch...)
	if commits := p.commits.Load(); commits > 1 {
		t.Errorf("it took %d commits", commits)
	}
}

// lostLedgers is a [records.Source] that has nothing.
type lostLedgers struct{}

func (lostLedgers) Chain() (*handover.Chain, error) { return nil, os.ErrNotExist }

func (lostLedgers) Open(context.Context, *ledger.Predecessor) (*store.Store, string, error) {
	return nil, "", os.ErrNotExist
}

func TestConditionNeedsAllEarlierLedgers(t *testing.T) {
	t.Parallel()
	doc := ledgertest.Doc("alice")
	doc.Predecessor = &ledger.Predecessor{Network: ledger.Hash{1}, Digest: ledger.Hash{2}}
	p := newKeyedParty(t, ledgertest.Genesis(t, doc), "alice")
	p.reader.Link(lostLedgers{})

	p.put("earlier-missing, stored", version(1, "1", "absent"), version(2, "2", ""))
	p.put("duplicate", version(2, "2", "absent"))
}

func TestWriterWithoutAGuardNeverIgnoresACondition(t *testing.T) {
	t.Parallel()
	p := nodetest.NewNode(t)
	out, err := p.Put(t.Context(), version(1, "1", "absent"))
	if err == nil || p.S.Count("order") > 0 {
		t.Errorf("got %+v, %v", out, err)
	}
}

func TestNullConditionIsRefused(t *testing.T) {
	t.Parallel()
	p := newKeyedParty(t, ledgertest.Genesis(t, ledgertest.Doc("alice")), "alice")
	put := func(condition string) error {
		text := `{"kind": "order", "key": "17", "time": "2026-11-22T08:00:00Z", "json": 1` + condition + `}`
		var req intake.PutRequest
		nodetest.Must(t, intake.DecodeRequest([]byte(text), &req))
		_, err := p.writer.Put(t.Context(), req)
		return err
	}

	for _, value := range []string{`null`, `""`, `"\u00ff"`, "\"\xff\""} {
		if err := put(`, "if_newest": ` + value); err == nil || p.commits.Load() > 0 {
			t.Fatalf("if_newest %q: the record was stored", value)
		}
	}
	nodetest.Must(t, put(""))
}
