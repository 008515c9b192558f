package node

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/network/change"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/compare"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/nodetest"
	"pyvnode/p2p/netstatus"
)

// openChain opens a data directory for reading until the test ends.
func openChain(t *testing.T, dir string) *Node {
	t.Helper()
	n, err := OpenForReading(t.Context(), Options{Data: dir})
	must(t, err)
	t.Cleanup(func() { must(t, n.Close()) })
	return n
}

// smallChain writes three networks with one note each.
func smallChain(t *testing.T) (string, *handover.Chain) {
	dir := t.TempDir()
	return dir, nodetest.WriteChain(t, dir, 3, func(i int, put nodetest.Put) { put("alice", "note", i) })
}

func exportChain(t *testing.T, dir string) []byte {
	t.Helper()
	var file bytes.Buffer
	_, err := openChain(t, dir).ExportChain(t.Context(), &file, nil)
	must(t, err)
	return file.Bytes()
}

// The same records, with repeats and out of time order, read the same from one network, from a chain,
// and from the chain's export.
func TestChainReadsLikeOneNetwork(t *testing.T) {
	t.Parallel()
	const perNetwork = 36 // enough for notes to be indexed by a scan, and votes one by one
	fill := func(network int, put nodetest.Put) {
		for i := range perNetwork {
			n := (network*25 + i) * 37 % 101 // the first eleven repeat the previous network's last
			put(nodetest.ChainParties[network], []string{"note", "note", "note", "vote"}[n%4], n)
		}
	}
	one, three := t.TempDir(), t.TempDir()
	nodetest.WriteChain(t, three, 3, fill)
	nodetest.WriteChain(t, one, 1, func(_ int, put nodetest.Put) {
		for network := range 3 {
			fill(network, put)
		}
	})

	path := filepath.Join(t.TempDir(), "all.entries")
	must(t, os.WriteFile(path, exportChain(t, three), 0o600))
	file, err := datadir.OpenEntries(t.Context(), path, Options{}, nil)
	must(t, err)
	defer func() { must(t, file.Close()) }()

	want := readEverything(t, openChain(t, one).Reader)
	for name, r := range map[string]*records.Reader{"chain": openChain(t, three).Reader, "export": file.Reader} {
		got := readEverything(t, r)
		for query := range want {
			if !slices.Equal(got[query], want[query]) {
				t.Errorf("%s, %s:\n got %q\nwant %q", name, query, got[query], want[query])
			}
		}
	}
}

// readEverything returns a reader's answers by query, without the records of handovers.
func readEverything(t *testing.T, r *records.Reader) map[string][]string {
	ctx := t.Context()
	answers := map[string][]string{}
	note := func(query string, values ...any) { answers[query] = append(answers[query], fmt.Sprintln(values...)) }
	noteEntries := func(query any, entries ...records.Listed) {
		for _, e := range entries {
			if e.Kind != handover.Kind {
				note(fmt.Sprintf("%+v", query), e.Header, e.Origin.Short())
			}
		}
	}

	for _, l := range []records.Listing{{}, {Order: records.ByTime}, {Order: records.ByArrival}, {Order: records.ByArrival, Reverse: true}} {
		for e, err := range r.List(ctx, l) {
			must(t, err)
			noteEntries(l, e)
		}
	}
	for _, first := range []records.Paged{{Rows: 7}, {Rows: 7, Kind: "note"}, {Rows: 1, From: ledgertest.Start}} {
		for p := first; ; {
			entries, next, err := r.Page(ctx, p)
			must(t, err)
			noteEntries(first, entries...)
			if next == "" {
				break
			}
			p.After = next
		}
	}

	all := records.Distinct{Reader: r}
	for _, kind := range []string{"note", "vote"} {
		count, err := all.Count(ctx, kind)
		must(t, err)
		inSpan, err := all.CountIn(ctx, kind, store.TimeSpan{From: 1})
		must(t, err)
		latest, more, err := all.Latest(ctx, kind, store.TimeSpan{}, int(count))
		note("counts", count, inSpan, latest, more, err)

		for i := range count {
			e, err := all.At(ctx, kind, i)
			must(t, err)
			number, err := all.Number(ctx, kind, e.Header.RecordUUID)
			note("numbers", e.Header.RecordUUID, number, err)

			_, content, err := records.ContentOf(e)
			must(t, err)
			for _, ref := range []records.Reference{{Header: &e.Header.RecordUUID}, {Content: &content}} {
				found, err := r.Find(ctx, ref, "")
				must(t, err)
				for _, f := range found {
					note("lookups", f.Header, f.Fate, f.Position, f.Conflict)
				}
			}
		}
	}
	return answers
}

func zeroTables(t *testing.T, dir string) {
	tables, err := durable.Glob(dir, "*.sst")
	must(t, err)
	for _, table := range tables {
		content, err := os.ReadFile(table)
		must(t, err)
		clear(content[100:164])
		must(t, os.WriteFile(table, content, 0o600))
	}
}

func TestAuditCoversTheChain(t *testing.T) {
	t.Parallel()
	sound, chain := smallChain(t)
	other, _ := smallChain(t) // its first network has the same ID, but other entries
	first := func(dir string) string { return store.EarlierData(dir, chain.First.Network()) }

	for name, c := range map[string]struct {
		change  func(t *testing.T, dir string)
		finding ledger.Reason
		warning string
	}{
		"sound": {change: func(*testing.T, string) {}},
		"damaged": {finding: audit.ReasonUnreadable, change: func(t *testing.T, dir string) {
			zeroTables(t, filepath.Join(first(dir), store.LedgerDir))
		}},
		"own copy damaged": {finding: audit.ReasonUnreadable, warning: audit.WarnNotAudited, change: func(t *testing.T, dir string) {
			own := filepath.Join(first(dir), store.OwnLedgerDir)
			copyData(t, filepath.Join(first(dir), store.LedgerDir), own)
			zeroTables(t, own)
		}},
		"deleted": {finding: audit.ReasonMissing, change: func(t *testing.T, dir string) {
			must(t, os.RemoveAll(store.EarlierData(dir, chain.At(1).Network())))
		}},
		"swapped": {finding: audit.ReasonHandover, change: func(t *testing.T, dir string) {
			must(t, os.RemoveAll(first(dir)))
			copyData(t, first(other), first(dir))
		}},
		"wrong signature": {finding: audit.ReasonFile, warning: audit.WarnUncertified, change: func(t *testing.T, dir string) {
			forged := &handover.Chain{First: chain.First, Links: slices.Clone(chain.Links)}
			forged.Links[0].Signatures = chain.Links[1].Signatures
			must(t, change.WriteChain(dir, forged))
		}},
		"no signatures": {finding: audit.ReasonMissing, warning: audit.WarnUncertified, change: func(t *testing.T, dir string) {
			must(t, os.Remove(filepath.Join(dir, handover.ChainFile)))
		}},
		"behind": {warning: audit.WarnBehind, change: func(t *testing.T, dir string) {
			must(t, netstatus.MarkNeverSynced(filepath.Join(dir, health.BacklogFile)))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			copyData(t, sound, dir)
			c.change(t, dir)
			r, err := compare.Audit(t.Context(), dir, compare.Auditing{})
			must(t, err)

			if len(r.Networks) != 3 || r.Networks[0].ID != chain.First.Network() || !r.Networks[0].Audited {
				t.Errorf("covered %+v", r.Networks)
			}
			found := slices.ContainsFunc(r.Findings, func(f audit.Finding) bool { return f.Reason == c.finding })
			if !found && (c.finding != "" || !r.Clean()) {
				t.Errorf("findings %v, want %q", r.Findings, c.finding)
			}
			if warning := append(r.Warnings, audit.Warning{})[0]; warning.Reason != c.warning {
				t.Errorf("warnings %v, want %q", r.Warnings, c.warning)
			}
		})
	}
}

func TestAuditFindsDamageAnywhereInAnExport(t *testing.T) {
	t.Parallel()
	dir, _ := smallChain(t)
	file := exportChain(t, dir)
	clean := func(file []byte) bool {
		r, err := audit.EntryFile(t.Context(), bytes.NewReader(file), audit.Options{Workers: 1, SkipSignatures: true})
		must(t, err)
		return r.Clean()
	}
	if !clean(file) || clean(append(slices.Clone(file), 0)) {
		t.Fatal("the export must pass, but not with an extra byte")
	}

	offsets := []int{len(file) - 1}
	for _, start := range regexp.MustCompile("pyvnode-entries-").FindAllIndex(file, -1) {
		offsets = append(offsets, start...)
	}
	for at := 0; at < len(file); at += 397 {
		offsets = append(offsets, at)
	}
	for _, at := range offsets {
		flipped := slices.Clone(file)
		flipped[at] ^= 1
		if clean(flipped) || clean(file[:at]) {
			t.Errorf("a flipped bit or a cut at byte %d passes", at)
		}
	}
}

// A node that has only the newest genesis document gets the rest from an export, and no forgery.
func TestImportChain(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	from, chain := smallChain(t)
	other, _ := smallChain(t)
	whole := exportChain(t, from)
	forged := slices.Concat(whole[:bytes.LastIndex(whole, []byte("pyvnode-entries-2"))], exportChain(t, store.EarlierData(other, chain.First.Network())))

	dir := t.TempDir()
	_, err := DataDir(dir).Join(ctx, chain.Last())
	must(t, err)
	take := func(file []byte) (sum intake.EntrySummary, imported, counted error) {
		n, err := OpenForImport(ctx, Options{Data: dir})
		must(t, err)
		sum, imported = n.ImportEntries(ctx, bytes.NewReader(file), nil)
		_, counted = records.Distinct{Reader: n.Reader}.Count(ctx, "note")
		must(t, n.Close())
		return sum, imported, counted
	}

	if sum, err, counted := take(forged); err == nil || sum.New != 6 || !errors.As(counted, new(*records.MissingError)) {
		t.Errorf("forged first network: %+v, %v; counting: %v", sum, err, counted)
	}
	if sum, err, counted := take(whole); err != nil || sum.New != 5 || sum.Held != 6 || counted != nil {
		t.Errorf("whole chain: %+v, %v; counting: %v", sum, err, counted)
	}
	if sum, err, _ := take(forged); err == nil || sum.New != 0 {
		t.Errorf("entries that the final ledger lacks: %+v, %v", sum, err)
	}
	if !bytes.Equal(exportChain(t, dir), whole) {
		t.Error("the copy exports another file")
	}
}

func TestReplacedLedgerPassesTheAudit(t *testing.T) {
	t.Parallel()
	from, chain := smallChain(t)
	dir := t.TempDir()
	copyData(t, from, dir)
	zeroTables(t, filepath.Join(store.EarlierData(dir, chain.First.Network()), store.LedgerDir))

	n, err := OpenForImport(t.Context(), Options{Data: dir})
	must(t, err)
	_, err = n.ImportEntries(t.Context(), bytes.NewReader(exportChain(t, from)), nil)
	must(t, errors.Join(err, n.Close()))

	r, err := compare.Audit(t.Context(), dir, compare.Auditing{})
	must(t, err)
	if !r.Clean() || len(r.Warnings) != 1 || r.Warnings[0].Reason != audit.WarnSetAside {
		t.Errorf("findings %v, warnings %v", r.Findings, r.Warnings)
	}
}
