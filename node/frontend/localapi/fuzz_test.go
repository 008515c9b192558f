package localapi

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"path"
	"testing"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"
	ds "github.com/ipfs/go-datastore"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/ledger/store/pebbledb"
	"pyvnode/ledger/store/storetest"
	"pyvnode/node/core/records"
)

// recorder is a client that has sent its request and keeps the answer.
type recorder struct {
	*httptest.ResponseRecorder
}

func (recorder) SetReadDeadline(time.Time) error  { return nil }
func (recorder) SetWriteDeadline(time.Time) error { return nil }

func (s *Server) ask(tb testing.TB, method, target string, body []byte) recorder {
	q, err := http.NewRequestWithContext(tb.Context(), method, "http://node"+target, bytes.NewReader(body))
	if err != nil {
		tb.Skip("no client could send that")
	}
	w := recorder{httptest.NewRecorder()}
	s.server.Handler.ServeHTTP(w, q)
	return w
}

// lines reads a stream to its end, which must be there.
func lines[T any](t *testing.T, w recorder, end func(*T) bool) (all []*T) {
	t.Helper()
	if w.Code != http.StatusOK {
		t.Fatalf("answered %d: %s", w.Code, w.Body)
	}
	for dec := json.NewDecoder(w.Body); ; {
		line := new(T)
		if err := dec.Decode(line); err != nil {
			t.Fatalf("after %d lines: %v", len(all), err)
		}
		all = append(all, line)
		if end(line) {
			if _, err := dec.Token(); err != io.EOF {
				t.Fatalf("after the end: %v", err)
			}
			return all
		}
	}
}

// FuzzAPIRecords puts what is no more than bytes. Each record gets one answer, in order, and as many entries are there
// afterwards as were said to be stored.
func FuzzAPIRecords(f *testing.F) {
	g := ledgertest.Genesis(f, ledgertest.Doc("alice"))
	for n := range 3 {
		d := ledgertest.Draft(f, g, "vote", n)
		f.Add(appendDraft(appendDraft(nil, d), d))
		f.Add(appendDraft(nil, d)[:100])
	}
	f.Add([]byte("\x04vote\x03pg \x04vote\x00\x00\x02{}"))
	f.Add([]byte("\x04vote\xff\xff\xff\xff\xff\xff\xff\xff\x7f"))
	f.Fuzz(func(t *testing.T, body []byte) {
		a := over(t, storetest.NewMemory(), g)
		answers := lines(t, a.ask(t, http.MethodPost, "/v1/records", body), func(o *outcomeLine) bool { return o.End })
		stored, last := 0, 0
		for _, o := range answers[:len(answers)-1] {
			if o.Line != last+1 || (o.Fate == records.Stored) != (o.Error == nil) {
				t.Fatalf("after record %d: %+v", last, o)
			}
			last = o.Line
			if o.Fate == records.Stored {
				stored++
			}
		}
		if held := a.Store.Frontier().Entries(); held != uint64(stored) {
			t.Errorf("%d were stored, %d are held", stored, held)
		}
		must(t, a.Store.Close())
	})
}

// FuzzAPIEntries imports what is no more than bytes. Whatever is taken of it, the ledger is sound.
func FuzzAPIEntries(f *testing.F) {
	g := ledgertest.Genesis(f, ledgertest.Doc("alice", "bob", "mallory"))
	n := ledgertest.NewNetwork(f, g)
	n.Random(1, 6, "bob", "mallory")
	mallory := n.Log("mallory")
	fork := [2]*ledger.Entry{ledgertest.Sign(f, g, "mallory", mallory, 100), ledgertest.Sign(f, g, "mallory", mallory, 101)}
	ev, err := proof.Fork(g, fork[0], fork[1])
	if err != nil {
		f.Fatal(err)
	}
	citing := ledgertest.Sign(f, g, "bob", n.Log("bob"), 102, fork[0].Citation())
	file := func(evidence [][]byte, entries ...*ledger.Entry) []byte {
		var file bytes.Buffer
		w, err := ledger.NewEntryFileWriter(&file, g)
		for _, raw := range evidence {
			err = w.WriteEvidence(raw)
		}
		for _, e := range entries {
			err = w.Write(e)
		}
		if err != nil || w.Close() != nil {
			f.Fatal(err)
		}
		return file.Bytes()
	}
	f.Add(file(nil, n.Entries...))
	f.Add(file([][]byte{ev.Bytes()}, append(n.Entries, fork[0], fork[1], citing)...))
	f.Add(file([][]byte{ev.Bytes()}))
	f.Add(file(nil, append(n.Entries, fork[0], fork[1])...))
	f.Add(bytes.Replace(file(nil), []byte("entries-2"), []byte("entries-1"), 1))
	f.Fuzz(func(t *testing.T, body []byte) {
		d := storetest.NewMemory()
		a := over(t, d, g)
		answers := lines(t, a.ask(t, http.MethodPost, "/v1/entries", body), func(i *importLine) bool { return i.End })
		sum := answers[len(answers)-1].Summary
		must(t, a.Store.Close())
		report, err := audit.Datastore(t.Context(), d, nil, audit.Options{Workers: 1})
		must(t, err)
		if report.Entries != uint64(sum.New) || len(report.Evidence) != min(1, sum.Evidence) {
			t.Errorf("%+v, and the ledger holds %d entries and %v", sum, report.Entries, report.Evidence)
		}
		if digest := a.Store.Frontier().Digest(g.Network()); *report.Digest != digest {
			t.Errorf("the audit comes to another digest")
		}
		// A signature that is bad inside a range is found out later; it is the only thing that may
		// be wrong.
		for _, finding := range report.Findings {
			if finding.Reason != ledger.ReasonSignature || answers[len(answers)-1].Error == nil {
				t.Errorf("the audit finds: %v", finding)
			}
		}
	})
}

// FuzzAPIRequest makes requests that are no streams, of any method, target and body. A request that
// is none of this API is refused as the client's fault, and values that are returned are those of
// the keys.
func FuzzAPIRequest(f *testing.F) {
	g := ledgertest.Genesis(f, ledgertest.Doc("alice"))
	d, err := pebbledb.Open("db", pebbledb.Options{FS: vfs.NewMem()})
	if err != nil {
		f.Fatal(err)
	}
	a := over(f, d, g)
	for i := range 5 {
		if _, err := a.Store.Append(f.Context(), ledgertest.Draft(f, g, "vote", i)); err != nil {
			f.Fatal(err)
		}
	}
	snapshot, err := a.Store.Snapshot()
	if err != nil {
		f.Fatal(err)
	}
	f.Cleanup(func() {
		if err := snapshot.Close(); err != nil {
			f.Error(err)
		}
		if err := a.Store.Close(); err != nil {
			f.Error(err)
		}
		if err := d.Close(); err != nil {
			f.Error(err)
		}
	})
	a.snapshots["s"] = &heldSnapshot{Snapshot: snapshot}
	hex := hexKey
	f.Add("GET", "/v1/snapshots/s/value?key="+hex("/meta"), []byte(nil))
	f.Add("GET", "/v1/snapshots/s/value?key="+hex("/nothing"), []byte(nil))
	f.Add("GET", "/v1/snapshots/none/value?key=2f", []byte(nil))
	f.Add("GET", "/v1/snapshots/s/pairs?lower="+hex("/e/")+"&upper="+hex("/e0")+"&bytes=100", []byte(nil))
	f.Add("GET", "/v1/snapshots/s/pairs?lower=ff&upper=00&bytes=1048576", []byte(nil))
	f.Add("GET", "/v1/snapshots/s/pairs?lower=%zz&upper=&bytes=-1", []byte(nil))
	f.Add("POST", "/v1/snapshots/s/values", appendText(appendText(nil, []byte("/meta")), []byte("/nothing")))
	f.Add("POST", "/v1/snapshots/s/values", appendText(nil, []byte("x/")))
	f.Add("POST", "/v1/snapshots/s/values", []byte("\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01"))
	f.Add("PUT", "/v1/levels", []byte(`["p2p=debug"]`))
	f.Add("PUT", "/v1/levels", []byte(`["loud"]`))
	f.Add("GET", "/v1/status", []byte(nil))
	f.Add("DELETE", "/../v1//peers;x", []byte(nil))
	f.Fuzz(func(t *testing.T, method, target string, body []byte) {
		address, err := url.Parse("http://node" + target)
		if err != nil {
			t.Skip("no client could send that")
		}
		asked := path.Base(address.Path) // the query may contain any word
		if method == http.MethodPost && asked != "values" {
			t.Skip("a stream")
		}
		w := a.ask(t, method, target, body)
		switch w.Code {
		case http.StatusOK, http.StatusNoContent, http.StatusBadRequest, http.StatusNotFound, http.StatusMethodNotAllowed,
			http.StatusMovedPermanently, http.StatusTemporaryRedirect: // the last two for targets that are not clean
		default:
			t.Fatalf("answered %d: %s", w.Code, w.Body)
		}
		if w.Code != http.StatusOK {
			return
		}
		answer := w.Body.Bytes()
		switch asked {
		case "pairs":
			for len(answer) > 0 {
				var pair store.Pair
				var err error
				if pair, answer, err = cutPair(answer); err != nil {
					t.Fatal(err)
				}
				if want, err := snapshot.Get(t.Context(), ds.RawKey(string(pair.Key))); err != nil || !bytes.Equal(want, pair.Value) {
					t.Errorf("under %q stands %x, want %x, %v", pair.Key, pair.Value, want, err)
				}
			}
		case "values":
			for len(body) > 0 && len(answer) > 0 {
				var key, value []byte
				var err error
				if key, body, err = cutText(body); err == nil {
					value, answer, err = cutValue(answer)
				}
				if err != nil {
					t.Fatal(err)
				}
				if want, _ := snapshot.Get(t.Context(), ds.RawKey(string(key))); !bytes.Equal(want, value) {
					t.Errorf("under %q stands %x, want %x", key, value, want)
				}
			}
			if len(body)+len(answer) > 0 {
				t.Errorf("%d bytes of keys and %d of values are left", len(body), len(answer))
			}
		}
	})
}
