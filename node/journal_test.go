package node

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/legacy/client"
	"pyvnode/legacy/legacytest"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/records"
)

// TestJournal: what administrators do in the original protocol is noted, with who did it from where
// and how it ended, and so is that the node started and stopped; no password is.
func TestJournal(t *testing.T) {
	t.Parallel()
	dir := foundedFor(t)
	r, address := legacyNode(t, dir, nil)
	p := legacytest.Dial(t, address)
	p.Call(t, "uini", "admin", "correct-horse")
	p.Login(t, "admin", "correct-horse")
	p.Call(t, "uadd", "bob", "battery-staple")
	p.Call(t, "udel", "eve")
	p.Call(t, "ihost", "add", "192.0.2.7:6666")
	p.Call(t, "ihost", "list")
	p.Call(t, "ihost", "del", "192.0.2.8:6666")
	p.Call(t, "throt")
	p.Call(t, "throt", "off")
	must(t, r.Close())
	checkNoted(t, dir,
		"node node  node started  done",
		"original nobody 127.0.0.1 user initialised admin done",
		"original admin 127.0.0.1 user added bob done",
		"original admin 127.0.0.1 user deleted eve failed",
		"original admin 127.0.0.1 host added 192.0.2.7:6666 done",
		"original admin 127.0.0.1 host deleted 192.0.2.8:6666 failed",
		"original admin 127.0.0.1 throttle turned off  done",
		"node node  node stopped  done",
	)
}

// TestJournalRecords: records that carry authority are noted, whatever way they come, and no
// others; one that is held already changes nothing.
func TestJournalRecords(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(shortTemp(t), "node")
	_, _, err := FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Strength: 1, MaxHops: 1})
	must(t, err)
	r, address := legacyNode(t, dir, nil)
	must(t, r.users.Add(t.Context(), "olga", "pw", 0))
	_, err = r.users.ChangeRoles(t.Context(), "olga", users.Officer, 0)
	must(t, err)
	w, err := dial(t, dir).Writer(t.Context())
	must(t, err)
	c, err := client.Dial(t.Context(), address, client.Options{})
	must(t, err)
	if at := c.Remote(); at.String() != "127.0.0.1" { // by which a server that is fetched from has its roles
		t.Errorf("connected to %v, want 127.0.0.1", at)
	}
	must(t, c.Close())
	p := legacytest.Dial(t, address)
	p.Login(t, "olga", "pw")
	ways := []func(packed []byte){
		func(packed []byte) { _, _ = w.WriteOne(t.Context(), records.Input{Kind: "ballot", Text: packed}) },
		func(packed []byte) {
			parsed, err := record.Parse(packed)
			must(t, err)
			p.Call(t, "rput", "ballot", parsed.Dict())
		},
	}
	var headers []string
	for _, put := range ways {
		with := ledgertest.Fresh(t, ledgertest.Texts("Action", "open", "name", "secret"))
		for _, packed := range [][]byte{ledgertest.Fresh(t, ledgertest.Texts("name", "Mayor")), with, with, ledgertest.Fresh(t, ledgertest.Texts("Action", "shut"))} {
			put(packed)
		}
		parsed, err := record.Parse(with)
		must(t, err)
		header, err := parsed.Header()
		must(t, err)
		headers = append(headers, header.String())
	}
	must(t, w.Close())
	must(t, r.Close())
	checkNoted(t, dir,
		"node node  node started  done",
		"socket operator  record put "+headers[0]+" done",
		"original olga 127.0.0.1 record put "+headers[1]+" done",
		"node node  node stopped  done",
	)
	raw, err := os.ReadFile(filepath.Join(dir, journal.File))
	must(t, err)
	if text := string(raw); !strings.Contains(text, `kind ballot, Action \"open\"`) || strings.Contains(text, "secret") {
		t.Errorf("noted is\n%s", text)
	}
}

// TestJournalUnwritable: what carries authority and cannot be noted is not done.
func TestJournalUnwritable(t *testing.T) {
	t.Parallel()
	n := newNode(t)
	dir := t.TempDir()
	must(t, os.Mkdir(filepath.Join(dir, journal.File), 0o700))
	w := n.Noting(journalOf(t, dir), journal.Entry{})
	if _, err := w.WriteOne(t.Context(), records.Input{Kind: "book", Text: ledgertest.Fresh(t, ledgertest.Texts("n", "1"))}); !errors.As(err, new(*journal.WriteError)) {
		t.Errorf("error %v", err)
	}
	if _, err := w.WriteOne(t.Context(), records.Input{Kind: "ballot", Text: ledgertest.Fresh(t, ledgertest.Texts("n", "1"))}); err != nil {
		t.Errorf("without authority: %v", err)
	}
	if books := recordCount(t, n.Reader, "book"); books != 0 {
		t.Errorf("%d books are stored", books)
	}
}

func journalOf(t *testing.T, dir string) *journal.Journal {
	t.Helper()
	j, err := journal.Open(dir, nil)
	must(t, err)
	return j
}

// checkNoted compares the journal of a data directory: way, who, from, what, on and outcome.
func checkNoted(t *testing.T, dir string, want ...string) {
	t.Helper()
	var got []string
	for e, err := range journalOf(t, dir).Read(t.Context(), journal.Query{}) {
		must(t, err)
		got = append(got, strings.TrimSpace(strings.Join([]string{string(e.Way), e.Who, e.From, e.What, e.On, e.Outcome}, " ")))
	}
	if !slices.Equal(got, want) {
		t.Errorf("noted is\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}
