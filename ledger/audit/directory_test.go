package audit_test

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"
	"testing"

	ds "github.com/ipfs/go-datastore"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/raw"
	"pyvnode/ledger/store/storetest"
)

// corruptKeys is a datastore in which some keys cannot be read. A scan fails when it reaches one.
type corruptKeys struct {
	store.Datastore
	keys []string
}

var errBadBlock = errors.New("bad block")

func (c *corruptKeys) Get(ctx context.Context, key ds.Key) ([]byte, error) {
	if slices.Contains(c.keys, key.String()) {
		return nil, errBadBlock
	}
	return c.Datastore.Get(ctx, key)
}

func (c *corruptKeys) Scan(ctx context.Context, lower, upper string) iter.Seq2[store.Pair, error] {
	return func(yield func(store.Pair, error) bool) {
		for pair, err := range c.Datastore.Scan(ctx, lower, upper) {
			if slices.Contains(c.keys, string(pair.Key)) {
				yield(store.Pair{}, errBadBlock)
				return
			}
			if !yield(pair, err) {
				return
			}
		}
	}
}

// twoLogs returns a datastore in which bob has log 0 and carol has log 1, with four entries each.
func twoLogs(t *testing.T) (store.Datastore, *ledger.Genesis) {
	n := network(t, 0)
	for range 4 {
		n.Put("bob")
	}
	for range 4 {
		n.Put("carol", "bob")
	}
	d := storetest.NewMemory()
	fill(t, d, n)
	return d, n.Genesis
}

// findingsOf audits a datastore from twoLogs, and returns its findings in sorted order, in the form
// "bob/2 missing" or "/e unreadable".
func findingsOf(t *testing.T, d store.Datastore, g *ledger.Genesis) (findings []string) {
	report, err := audit.Datastore(t.Context(), d, g, audit.Options{SkipSignatures: true})
	must(t, err)

	names := map[ledger.Origin]string{ledgertest.Origin("bob"): "bob", ledgertest.Origin("carol"): "carol"}
	for _, f := range report.Findings {
		place := f.Where
		if f.Origin != nil {
			place = fmt.Sprintf("%s/%d", names[*f.Origin], f.Seq)
		}
		findings = append(findings, fmt.Sprintf("%s %s", place, f.Reason))
	}
	slices.Sort(findings)
	return findings
}

func entryKey(log uint32, seq uint64) string { return raw.EntryKey(raw.Place{Log: log, Seq: seq}) }

func TestAuditContinuesAfterCorruptBlocks(t *testing.T) {
	t.Parallel()
	// A head cannot be confirmed if the last entry of its log is unreadable.
	headOf := func(party string) string { return raw.LogKey(ledgertest.Origin(party)) + " head-mismatch" }

	for _, c := range []struct {
		name    string
		corrupt []string
		absent  []string
		junk    string // a key that is added
		want    []string
	}{
		{name: "an intact ledger has no findings"},
		{name: "the scan resumes after a corrupt entry", corrupt: []string{entryKey(0, 1)},
			want: []string{"bob/1 unreadable"}},
		{name: "each corrupt entry is reported", corrupt: []string{entryKey(0, 1), entryKey(0, 2), entryKey(1, 1)},
			want: []string{"bob/1 unreadable", "bob/2 unreadable", "carol/1 unreadable"}},
		{name: "the search continues in the next log", corrupt: []string{entryKey(0, 3), entryKey(1, 0)},
			want: []string{headOf("bob"), "bob/3 unreadable", "carol/0 unreadable"}},
		{name: "damage at the very end may hide more", corrupt: []string{entryKey(1, 3)},
			want: []string{"/e unreadable", headOf("carol"), "carol/3 unreadable"}},
		{name: "the search continues past an absent entry",
			corrupt: []string{entryKey(0, 0), entryKey(0, 2)}, absent: []string{entryKey(0, 1)},
			want: []string{"bob/0 unreadable", "bob/1 missing", "bob/2 unreadable"}},
		{name: "a malformed key does not move the scan", corrupt: []string{entryKey(1, 1)}, junk: entryKey(1, 0) + "x",
			want: []string{"/e bad-encoding", "carol/1 unreadable"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			d, g := twoLogs(t)
			for _, key := range c.absent {
				must(t, d.Delete(t.Context(), raw.Key(key)))
			}
			if c.junk != "" {
				put(t, d, c.junk, []byte("x"))
			}

			// The index rows of an absent entry are surplus, which the next test covers.
			got := slices.DeleteFunc(findingsOf(t, &corruptKeys{d, c.corrupt}, g), func(f string) bool {
				return len(c.absent) > 0 && strings.HasSuffix(f, string(audit.ReasonSurplus))
			})
			if !slices.Equal(got, c.want) {
				t.Errorf("found %q, want %q", got, c.want)
			}
		})
	}
}

func TestAuditComparesIndexRows(t *testing.T) {
	t.Parallel()
	const (
		firstRow = "/p/vote/000000000000" // points to bob/0
		extraRow = "/p/vote/0000000000ff"
	)
	var contentRow string // points to bob/0
	intact, _ := twoLogs(t)
	for row, err := range raw.ScanRows(t.Context(), intact, raw.ContentIndex) {
		must(t, err)
		if row.Log == 0 && row.Seq == 0 {
			contentRow = string(row.Key)
		}
	}
	place := func(log uint32, seq uint64) []byte { return raw.Place{Log: log, Seq: seq}.Append(nil) }

	for _, c := range []struct {
		name    string
		key     string
		value   []byte // nil deletes the key
		corrupt []string
		want    []string
	}{
		{name: "an entry lacks a row", key: firstRow, want: []string{"bob/0 index-mismatch"}},
		{name: "a row points to another entry", key: firstRow, value: place(1, 2),
			want: []string{"bob/0 index-mismatch", "carol/2 surplus"}},
		{name: "a row has the right key but another value", key: contentRow, value: []byte("x"),
			want: []string{"bob/0 index-mismatch", "bob/0 surplus"}},
		{name: "an entry has a row too many", key: extraRow, value: place(0, 0), want: []string{"bob/0 surplus"}},
		{name: "a row points to no entry", key: extraRow, value: place(7, 0), want: []string{extraRow + " surplus"}},
		{name: "a row is malformed", key: extraRow, value: []byte("x"), want: []string{extraRow + " unreadable"}},
		{name: "a row is in a corrupt block", key: extraRow, corrupt: []string{firstRow},
			want: []string{" unreadable", "bob/0 unreadable", "indexes unreadable"}},
		{name: "the rows of a damaged entry are not blamed", key: entryKey(0, 1), value: []byte("x"),
			want: []string{"bob/1 bad-encoding"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			d, g := twoLogs(t)
			if c.value == nil {
				must(t, d.Delete(t.Context(), raw.Key(c.key)))
			} else {
				put(t, d, c.key, c.value)
			}

			if got := findingsOf(t, &corruptKeys{d, c.corrupt}, g); !slices.Equal(got, c.want) {
				t.Errorf("found %q, want %q", got, c.want)
			}
		})
	}
}
