package election_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
)

var update = flag.Bool("update", false, "write testdata/histories anew before checking it")

// published are histories in real form, for others to test their counters with. Each shows the
// verdicts that it is about. The first seed whose history does is taken when they are written.
var published = []struct {
	name  string
	about string
	shows func(h *history, n *naive) bool
	wants []string // verdicts
}{
	{"plain", "A ballot with votes by card and at desks, whose cosigners are honest.",
		func(h *history, n *naive) bool {
			return n.closed != nil && h.liars == 0 && h.genesis.K > 1 && n.atDesks() > 0
		},
		[]string{"counted/counted", "superseded/superseded", "refused/not-in-time", "administrative/shut"}},
	{"original", "Programs of the original vote at desks.",
		func(h *history, n *naive) bool { return n.closed != nil && h.genesis.K > 0 && n.byOriginals() > 0 },
		[]string{"counted/counted", "refused/bad-choice"}},
	{"replaced", "Cards are replaced after the opening, and registrations are contested.",
		func(h *history, n *naive) bool { return n.closed != nil && h.genesis.K > 0 },
		[]string{"counted/counted", "counted/replaced-standing", "administrative/contested", "administrative/replaced"}},
	{"numbers", "Cards sign several votes: again, with one number, and more than the ballot allows.",
		func(h *history, n *naive) bool { return n.closed != nil && h.genesis.K > 0 },
		[]string{"counted/counted", "refused/equivocation", "refused/overwrite-limit", "uncast/uncast", "withdrawn/withdrawn", "refused/withdrawn"}},
	{"weights", "Votes have weights, and there are two questions.",
		func(h *history, n *naive) bool {
			return n.closed != nil && h.genesis.K > 0 && len(n.questions()) == 2 && n.flag("weights")
		},
		[]string{"counted/counted", "refused/bad-choice", "administrative/late"}},
	{"liars", "As many cosigners lie as the network withstands, and logs are forked.",
		func(h *history, n *naive) bool {
			return n.closed != nil && h.withstood() && h.liars > 0 && h.genesis.K > 2 && n.forked()
		},
		[]string{"counted/counted", "refused/not-in-time"}},
	{"nobody", "Nobody cosigns, and a log is forked: the result is one party's word.",
		func(h *history, n *naive) bool { return n.closed != nil && h.genesis.K == 0 && n.forked() },
		[]string{"counted/counted"}},
	{"alarm", "More cosigners lie than the network withstands: two branches of a log are backed. There is no close.",
		func(h *history, n *naive) bool { return n.closed == nil && len(n.alarms()) > 0 },
		[]string{"counted/counted", "refused/forked"}},
	{"sealed", "Votes are secret. The trustees made the key, and opened the count after the close.",
		func(h *history, n *naive) bool { return n.isOpen() && h.genesis.K > 0 && len(h.trustees()) > 2 },
		[]string{"counted/counted", "superseded/superseded", "refused/bad-proof", "administrative/key"}},
	{"statutes", "Rules 3: a motion that was carried, and a question that depends on voters with replaced cards and the like.",
		func(h *history, n *naive) bool {
			carried, depends := false, false
			for _, q := range n.questions() {
				d := n.decides3(q)
				carried, depends = carried || (d.Motion == "carried" && d.Depends == 0 && q["turnout"] != nil), depends || d.Depends == 1
			}
			return n.closed != nil && h.genesis.K > 0 && carried && depends
		},
		[]string{"counted/counted", "administrative/replaced"}},
	{"proxies", "Rules 3: voters hold the votes of others, and some may not.",
		func(h *history, n *naive) bool {
			held := n.proxies()
			return n.closed != nil && h.genesis.K > 0 && held != nil && held[0] > 0
		},
		[]string{"counted/counted", "refused/proxy-limit"}},
}

func (n *naive) count(of func(*item) bool) (count int) {
	for id, v := range n.verdicts {
		if e := n.w.entries[id]; e != nil && v.class == "counted" && of(e) {
			count++
		}
	}
	return count
}

// atDesks returns how many votes of desks count, and byOriginals how many of the original's programs.
func (n *naive) atDesks() int     { return n.count(func(e *item) bool { return !n.original(e) }) }
func (n *naive) byOriginals() int { return n.count(n.original) }

// forked reports whether the domain shows a fork.
func (n *naive) forked() bool {
	return slices.ContainsFunc(n.entries(), func(e *item) bool { return !n.w.beforeForks(e, n.domain) })
}

// vectorJSON is what a counter has to find in a file of entries.
type vectorJSON struct {
	About   string           `json:"about"`
	Entries string           `json:"entries"` // name of the file
	Ballot  record.ContentID `json:"ballot"`
	At      ledger.Citation  `json:"at"` // the entry whose past is counted
	Result  outcome          `json:"result"`
}

// publish finds the first history that shows what it should, counts it at the last valid close or
// else at the last entry, and returns its file of entries and what is expected of it. It looks for
// one without invalid entries that an auditor takes.
func publish(t *testing.T, name, about string, shows func(*history, *naive) bool, wants []string) (file, expected []byte) {
	t.Helper()
	for seed := uint64(0); ; seed++ {
		h := seeded(seed, 45)
		switch name {
		case "sealed":
			h = sealedSeeded(seed, 25)
		case "statutes", "proxies":
			h = statutesSeeded(seed, 45)
		}
		at := h.order[len(h.order)-1]
		if closes := h.validCloses(); len(closes) > 0 && !h.sealed { // whose count is opened later
			at = closes[len(closes)-1].closed
		}
		n := h.countAt(h.ballot, at.Hash)
		if n == nil || (len(n.outer) > 80 && !h.sealed) || slices.ContainsFunc(h.in(n.outer), func(e *item) bool { return e.Bad }) || !shows(h, n) {
			continue
		}
		got := set{}
		for _, v := range n.verdicts {
			got[v.class+"/"+v.reason] = true
		}
		if slices.ContainsFunc(wants, func(v string) bool { return !got[v] }) {
			continue
		}
		x := realise(t, h.world)
		entries := []*ledger.Entry{}
		for _, e := range h.in(n.outer) {
			entries = append(entries, x.entries[e.Hash])
		}
		file = entryFile(t, x.genesis, entries)
		if report, err := audit.EntryFile(t.Context(), bytes.NewReader(file), audit.Options{}); err != nil || !report.Clean() {
			continue // a cosigner cites two branches, and there is no evidence
		}
		v := vectorJSON{About: about, Entries: name + ".entries", Ballot: x.content(h.ballot), At: x.entries[at.Hash].Citation(), Result: naiveSays(x, n)}
		expected, err := json.MarshalIndent(v, "", " ")
		if err != nil {
			t.Fatal(err)
		}
		return file, append(expected, '\n')
	}
}

// entryFile writes entries, with evidence against those that forked their logs.
func entryFile(t *testing.T, g *ledger.Genesis, entries []*ledger.Entry) []byte {
	t.Helper()
	slices.SortFunc(entries, ledger.CompareCanonical)
	type place struct {
		origin ledger.Origin
		seq    uint64
	}
	first := map[place]*ledger.Entry{}
	forks := map[ledger.Origin]*proof.Evidence{}
	for _, e := range entries {
		p := place{e.Header.Origin, e.Header.Seq}
		if first[p] == nil {
			first[p] = e
			continue
		}
		ev, err := proof.Fork(g, first[p], e)
		if err != nil {
			t.Fatal(err)
		}
		if old := forks[p.origin]; old == nil || old.Compare(ev) > 0 {
			forks[p.origin] = ev
		}
	}
	accused := []ledger.Origin{}
	for o := range forks {
		accused = append(accused, o)
	}
	slices.SortFunc(accused, ledger.Origin.Compare)
	var file bytes.Buffer
	w, err := ledger.NewEntryFileWriter(&file, g)
	for _, o := range accused {
		if err == nil {
			err = w.WriteEvidence(forks[o].Bytes())
		}
	}
	for _, e := range entries {
		if err == nil {
			err = w.Write(e)
		}
	}
	if err == nil {
		err = w.Close()
	}
	if err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}

// TestPublished checks the histories that others test their counters with: their files are sound for
// an auditor, and whoever has nothing but the file counts what the naive counter counted.
func TestPublished(t *testing.T) {
	t.Parallel()
	for _, p := range published {
		t.Run(p.name, func(t *testing.T) {
			t.Parallel()
			base := filepath.Join("testdata", "histories", p.name)
			if *update {
				file, expected := publish(t, p.name, p.about, p.shows, p.wants)
				for name, data := range map[string][]byte{base + ".entries": file, base + ".json": expected} {
					if err := os.WriteFile(name, data, 0o644); err != nil {
						t.Fatal(err)
					}
				}
			}
			file, err := os.ReadFile(base + ".entries")
			if err != nil {
				t.Fatal(err)
			}
			expected, err := os.ReadFile(base + ".json")
			if err != nil {
				t.Fatal(err)
			}
			report, err := audit.EntryFile(t.Context(), bytes.NewReader(file), audit.Options{})
			if err != nil || !report.Clean() {
				t.Errorf("an audit finds %v, %v", report.Findings, err)
			}
			countsAlike(t, p.name, file, expected, p.wants)
		})
	}
}

// countsAlike counts a file of entries with the engine, as somebody who has nothing else.
func countsAlike(t *testing.T, name string, file, expected []byte, wants []string) {
	t.Helper()
	var want vectorJSON
	if err := json.Unmarshal(expected, &want); err != nil {
		t.Fatal(err)
	}
	in, err := ledger.NewEntryFileReader(bytes.NewReader(file))
	if err != nil {
		t.Fatal(err)
	}
	g := in.Genesis()
	graph := count.NewGraph()
	ev := election.NewEvents(graph, g.Network())
	for {
		kind, raw, err := in.Next()
		if err == io.EOF {
			break
		}
		if err != nil {
			t.Fatal(err)
		}
		if kind != ledger.EntryItem {
			continue
		}
		e, err := ledger.DecodeEntry(raw)
		if err != nil {
			t.Fatal(err)
		}
		entry := count.EntryOf(e, true)
		id, err := graph.Add(&entry)
		if err != nil {
			t.Fatal(err)
		}
		r, err := record.Parse(e.Record)
		if err != nil {
			t.Fatal(err)
		}
		if e.Header.Kind != ledger.KindWitness {
			event := election.Decode(e.Header.Kind, r)
			ev.Add(id, e.Hash, &event)
		}
	}
	at, ok := graph.Find(want.At.Origin, want.At.Seq, want.At.Hash)
	if !ok {
		t.Fatal("the file lacks the entry whose past is counted")
	}
	r, err := election.CountAt(graph, &g.Rules, ev, want.Ballot, at, nil)
	if err != nil {
		t.Fatal(err)
	}
	if text := engineSays(r).different(want.Result); text != "" {
		t.Error(text)
	}
	sameDocument(t, name, g, r)
	tally := r.Verdicts.Tally()
	for _, v := range wants {
		class, reason, _ := strings.Cut(v, "/")
		if tally[count.Class(class)][count.Reason(reason)] == 0 {
			t.Errorf("no verdict is %s", v)
		}
	}
}

// sameDocument wants the result document that earlier releases made, to the byte: officers signed its digest.
func sameDocument(t *testing.T, name string, g *ledger.Genesis, r *election.Result) {
	t.Helper()
	d, err := r.Document(g.Network())
	if err != nil {
		t.Fatal(err)
	}
	raw, err := d.Bytes()
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join("testdata", "histories", name+".document.json")
	if _, err := os.Stat(path); *update && os.IsNotExist(err) { // once made, a document never changes
		if err := os.WriteFile(path, raw, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(raw, want) {
		t.Errorf("the result document is not that of %s:\n%s", path, raw)
	}
}
