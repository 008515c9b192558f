package api_test

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"strings"
	"testing"
	"time"

	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/legacy/chainfile"
	"pyvnode/node/api"
	"pyvnode/node/nodetest"
)

func TestExportImportAndCompare(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	p := newParty(t, "alice")
	p.note(t, "first")

	var export bytes.Buffer
	must(p.reader.ExportEntries(ctx, &export, nil))
	file := tempFile(t, export.Bytes())
	equal(t, must(api.ReadGenesis(file)).Network(), p.genesis.Network())

	in := bufio.NewReader(&export)
	equal(t, must(api.DetectFormat(in)), api.EntryFormat)
	importer := api.NewImporter(newParty(t, "alice").store)
	equal(t, api.ImportedEntries(importer.ImportEntries(ctx, in, nil)).New, 1)

	p.note(t, "second")
	side := must(api.OpenEntryFile(ctx, file))
	defer side.Close()
	comparison := must(api.Compare(ctx, p.genesis.Network(), side, p.reader.Side(), 10))
	equal(t, comparison.A.Lacks, 1)
	equal(t, comparison.B.Lacks, 0)
}

func TestAuditAndReopen(t *testing.T) {
	t.Parallel()
	p := newParty(t, "alice")
	p.note(t, "first")
	nodetest.Must(t, p.close())
	equal(t, must(api.OwnGenesis(p.dir)).Network(), p.genesis.Network())

	report := must(api.Audit(t.Context(), p.dir, api.Auditing{}))
	equal(t, report.Entries, 1)
	equal(t, api.CheckedNothing(report), false)
	nodetest.Must(t, api.AuditError(p.dir, report))

	nodetest.Must(t, api.NewAudits(p.dir).Keep(report))
	equal(t, must(api.NewAudits(p.dir).Last()).Report.Entries, 1)

	report.Entries = 0
	equal(t, api.CheckedNothing(report), true)
	failsWith(t, api.AuditError(p.dir, report), "empty")

	n := must(api.OpenForReading(t.Context(), api.Options{Data: p.dir}))
	defer n.Close()
	equal(t, n.HoldsLog(p.own), true)
}

func TestSearch(t *testing.T) {
	t.Parallel()
	p := newParty(t, "alice")
	p.note(t, "hay")
	p.note(t, "needle")

	searches := api.NewSearches(p.reader)
	defer searches.Stop()
	nodetest.Must(t, searches.Begin(t.Context(), "needle", ""))
	search, _ := searches.Newest()
	for search.Under {
		time.Sleep(time.Millisecond)
		search, _ = searches.Newest()
	}
	equal(t, len(search.Hits), 1)
	equal(t, search.Hits[0].Seq, 1)
}

func TestReceipt(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice"))
	e := ledgertest.NewNetwork(t, g).Put("alice")
	checkpoint := proof.Checkpoint{Origin: e.Header.Origin, Size: 1, Root: e.Hash}
	receipt := proof.Receipt{Entry: e, Checkpoint: must(proof.SignCheckpoint(g, ledgertest.Key("alice"), checkpoint)).Note}

	proven := must(api.CheckReceipt(g, receipt.Append(nil)))
	equal(t, proven.Place, api.PlaceOf(e))
	equal(t, proven.Place.Hash, e.Hash)

	nodetest.Must(t, api.CheckKept(proven.Header.String(), proven.Header))
	failsWith(t, api.CheckKept("another", proven.Header), "header-mismatch")
}

func TestEvidence(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice", "bob"))
	against := func(name string) io.Reader {
		return bytes.NewReader(must(proof.Revoke(g, ledgertest.Key(name), 0)).Bytes())
	}

	evidence := must(api.VerifyEvidence(against("bob"), "bob.evidence", g))
	equal(t, api.AccusationOf(evidence).Origin, ledgertest.Origin("bob"))
	equal(t, api.SameAccusation(evidence, against("bob")), true)
	equal(t, api.SameAccusation(evidence, against("alice")), false)
}

func TestInputFiles(t *testing.T) {
	t.Parallel()
	anonymous := ledgertest.Fresh(t, ledgertest.Texts("vprim", "yes"))
	personal := ledgertest.Fresh(t, ledgertest.Texts("ndob", "1970/01/01"))
	nodetest.Must(t, api.CheckAnonymous("vote", anonymous))
	failsWith(t, api.CheckAnonymous("vote", personal), "personal-data")

	var lines []int
	for in, err := range api.Lines(strings.NewReader("{}\n\n{}\n"), "vote") {
		lines = append(lines, must(in, err).Line)
	}
	equal(t, lines, []int{1, 3})

	var chain bytes.Buffer
	w := chainfile.NewWriter(&chain, io.Discard, io.Discard)
	nodetest.Must(t, errors.Join(w.Add("key", personal), w.Add("key", anonymous), w.Flush()))
	equal(t, must(api.IndexChain(t.Context(), &chain)).Older(), 1)
}
