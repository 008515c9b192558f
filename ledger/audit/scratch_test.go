package audit

import (
	"bytes"
	"flag"
	"os"
	"path/filepath"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// TestMain makes the audits of this package's small ledgers use the temporary file.
func TestMain(m *testing.M) {
	flag.Parse()
	if flag.Lookup("test.bench").Value.String() == "" {
		defaultLimits = scratchLimits{pageRows: 4, resident: 512, cached: 3}
	}
	m.Run()
}

func TestScratch(t *testing.T) {
	const rows = 250
	row := func(i int) []byte { return bytes.Repeat([]byte{byte(i)}, 100) }
	fill := func(dir string) (*scratch, table) {
		s := newScratch()
		s.dirs = []string{dir}
		t.Cleanup(s.close)

		all := s.newTable(100)
		for i := range rows {
			all.add(row(i))
		}
		for i := range rows {
			if !bytes.Equal(all.row(uint64(i)), row(i)) {
				t.Fatalf("row %d has changed", i)
			}
		}
		return s, all
	}

	dir := t.TempDir()
	var report Report
	s, _ := fill(filepath.Join(dir, "missing"))
	if err := s.check(&report); err != nil || len(report.Warnings) != 1 {
		t.Errorf("without a file: error %v and warnings %v, want only a warning", err, report.Warnings)
	}

	s, all := fill(dir)
	if pages := len(s.memory) + len(s.cache); pages > 4 {
		t.Fatalf("%d pages are in memory: %v", pages, s.writeErr)
	}
	if _, err := s.file.WriteAt([]byte("damage"), all.pages[10].offset); err != nil {
		t.Fatal(err)
	}
	all.row(40)
	if s.check(&report) == nil {
		t.Error("damage to the file went unnoticed")
	}

	s.close()
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("the directory has %v, %v; want nothing", left, err)
	}
}

func TestUndisputedRecords(t *testing.T) {
	s := newScratch()
	defer s.close()
	c := newChain(nil, new(Report), true, s)
	c.file = true
	o := ledger.Origin{1}
	c.frozen[o] = &freeze{seq: 5}

	for seq := range byte(10) {
		c.noteRecord(&item{
			entry: &ledger.Entry{Header: ledger.Header{Origin: o, Seq: uint64(seq), Kind: "note"}},
			facts: record.Facts{ContentID: record.ContentID{seq}},
		})
	}

	has := c.undisputedRecords(o)
	for i := range 2 * maxSearches {
		seq := byte(i % 12)
		if got, _ := has("note", record.ContentID{seq}); got != (seq < 5) {
			t.Fatalf("search %d for record %d gives %v", i, seq, got)
		}
	}
}
