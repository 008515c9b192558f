package localapi

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	ds "github.com/ipfs/go-datastore"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/admission"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotops"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/p2p/netstatus"
)

// served is a server of a ledger.
type served struct {
	*Server
	*store.Store
}

// over returns a server of the ledger in a datastore, whose key may write.
func over(tb testing.TB, d store.Datastore, g *ledger.Genesis) *served {
	tb.Helper()
	s, _, err := store.Open(tb.Context(), d, g, store.Options{Key: ledgertest.Key("alice")})
	must(tb, err)
	return serverOf(tb, s)
}

func serverOf(tb testing.TB, s *store.Store, changes ...func(*Options)) *served {
	own := ledgertest.Origin("alice")
	w := admission.NewWriter(s.Genesis(), intake.SubmitTo(s.Submit), authority.Operator())
	o := Options{
		Data:   tb.TempDir(),
		Writer: w,
		Services: []Service{
			NewService[ballots.Elections](ballotops.Table, ballots.NewElections(records.NewReader(s, &own), ballots.ElectionOptions{Writer: w})),
			NewService[books.Books](bookops.Table, books.NewBooks(records.NewReader(s, &own), w, nil)),
		},
		Importer: intake.NewImporter(s), Snapshot: s.Snapshot,
		Status: func() health.Status { return health.Status{} },
		Peers:  func() []health.Peer { return nil }, Links: func() []netstatus.LinkInfo { return nil },
		Levels: settings.NewLevels(slog.LevelInfo), Log: slog.New(slog.DiscardHandler),
	}
	for _, change := range changes {
		change(&o)
	}
	return &served{NewServer(o), s}
}

// serving serves an empty ledger in a new directory.
func serving(t *testing.T, g *ledger.Genesis) (dir string, s *served) {
	t.Helper()
	dir = filepath.Join(shortTemp(t), "node")
	return dir, servingIn(t, dir, g)
}

func servingIn(t *testing.T, dir string, g *ledger.Genesis, changes ...func(*Options)) *served {
	t.Helper()
	must(t, store.CreateDir(t.Context(), dir, g))
	d, _, err := store.OpenDir(t.Context(), dir, store.DirOptions{Options: store.Options{Key: ledgertest.Key("alice")}})
	must(t, err)
	s := serverOf(t, d.Store, changes...)
	l, _, err := Listen(dir)
	must(t, err)
	ended := make(chan error, 1)
	go func() { ended <- s.Serve(l) }()
	t.Cleanup(func() {
		if err := errors.Join(s.Shutdown(), <-ended, d.Close()); err != nil {
			t.Error(err)
		}
	})
	return s
}

func dial(t testing.TB, dir string) *Client {
	t.Helper()
	c, err := Dial(t.Context(), dir)
	must(t, err)
	t.Cleanup(c.Close)
	return c
}

// shortTemp returns a directory with a path that is short enough for sockets, whatever the test is
// called.
func shortTemp(t testing.TB) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "n")
	must(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	return dir
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// TestSnapshot audits a snapshot, and lets go of it.
func TestSnapshot(t *testing.T) {
	t.Parallel()
	dir, s := serving(t, ledgertest.Genesis(t, ledgertest.Doc("alice")))
	for i := range 300 {
		_, err := s.Append(t.Context(), ledgertest.Draft(t, s.Genesis(), "vote", i))
		must(t, err)
	}
	snapshot, err := dial(t, dir).Snapshot(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	report, err := audit.Datastore(t.Context(), store.ReadOnly(snapshot), s.Genesis(), audit.Options{})
	if err != nil || !report.Clean() || report.Entries != 300 {
		t.Errorf("audit: %+v, %v", report, err)
	}
	if _, err := snapshot.Get(t.Context(), ds.RawKey("/absent")); !errors.Is(err, ds.ErrNotFound) {
		t.Errorf("an absent key: %v", err)
	}
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	for _, err := range snapshot.Scan(cancelled, "/", "0") {
		if !errors.Is(err, context.Canceled) {
			t.Errorf("a cancelled scan: %v", err)
		}
	}
	for range snapshot.Scan(t.Context(), "/", "0") {
		break
	}
	if err := snapshot.Close(); err != nil {
		t.Error(err)
	}
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(time.Millisecond) {
		s.mu.Lock()
		held := len(s.snapshots)
		s.mu.Unlock()
		if held == 0 {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("%d snapshots are held by nobody", held)
		}
	}
	if _, err := snapshot.Get(t.Context(), ds.RawKey("/meta")); !errors.Is(err, store.ErrNotFound) {
		t.Errorf("a closed snapshot: %v", err)
	}
}

// TestSnapshotPages compares scans over pages with scans of the datastore itself.
func TestSnapshotPages(t *testing.T) {
	t.Parallel()
	dir, s := serving(t, ledgertest.Genesis(t, ledgertest.Doc("alice")))
	for i := range 300 {
		_, err := s.Append(t.Context(), ledgertest.Draft(t, s.Genesis(), "a", i))
		must(t, err)
	}
	local, err := s.Store.Snapshot()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = local.Close() }()
	remote, err := dial(t, dir).Snapshot(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = remote.Close() }()
	keys := func(r store.Reader, lower, upper string) (keys []string) {
		for pair, err := range r.Scan(t.Context(), lower, upper) {
			if err != nil {
				t.Fatal(err)
			}
			keys = append(keys, fmt.Sprintf("%s=%x", pair.Key, pair.Value))
		}
		return keys
	}
	for _, bounds := range [][2]string{{"\x00", "\xff\xff"}, {"/e/", "/e0"}, {"/x", "/y"}, {"/e0", "/e/"}} {
		if a, b := keys(local, bounds[0], bounds[1]), keys(remote, bounds[0], bounds[1]); !slices.Equal(a, b) {
			t.Errorf("%q: %d keys here, %d over the API", bounds, len(a), len(b))
		}
	}
}

// TestSnapshotMany reads many keys at once, those that are missing or have no value too, and more
// than fit one answer.
func TestSnapshotMany(t *testing.T) {
	t.Parallel()
	g := ledgertest.Genesis(t, ledgertest.Doc("alice"))
	n := ledgertest.NewNetwork(t, g)
	checker := ledger.Checker{Genesis: g}
	for i := range 80 {
		random := ledgertest.NewRand(uint64(i))
		r, err := record.New(new(record.Dict).Set(record.Text("long"), record.Text(strings.Repeat("x", 30000))), ledgertest.Start, random)
		must(t, err)
		must(t, record.Minter{Strength: 1, Workers: 1, Rand: random}.Mint(t.Context(), r))
		normal, err := r.Normal()
		must(t, err)
		d, err := checker.Draft("vote", normal)
		must(t, err)
		n.PutDraft("alice", d)
	}
	dir, s := serving(t, g)
	_, err := s.Ingest(t.Context(), n.Entries...)
	must(t, err)
	snapshot, err := dial(t, dir).Snapshot(t.Context())
	must(t, err)
	defer func() { _ = snapshot.Close() }()
	var keys []ds.Key
	for pair, err := range snapshot.Scan(t.Context(), "\x00", "\xff") {
		must(t, err)
		keys = append(keys, ds.RawKey(string(pair.Key)), ds.RawKey("/nothing"+string(pair.Key)))
	}
	if len(keys) < 2*maxKeys {
		t.Fatalf("only %d keys", len(keys))
	}
	values, err := snapshot.(store.ManyReader).GetMany(t.Context(), keys)
	must(t, err)
	if len(values) != len(keys) {
		t.Fatalf("%d values of %d keys", len(values), len(keys))
	}
	for i, key := range keys {
		want, err := snapshot.Get(t.Context(), key)
		if missing := errors.Is(err, ds.ErrNotFound); missing != (values[i] == nil) || (!missing && (err != nil || !bytes.Equal(values[i], want))) {
			t.Errorf("%v: %d bytes, want %d, %v", key, len(values[i]), len(want), err)
		}
	}
}

// TestToken: on a port both sides must know the token, which is in a file for the owner alone.
func TestToken(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(shortTemp(t), strings.Repeat("long", 30)) // too long for a socket
	servingIn(t, dir, ledgertest.Genesis(t, ledgertest.Doc("alice")))
	c := dial(t, dir)
	wrong := c.where
	wrong.Token = "wrong"
	if _, err := wrong.dial(t.Context()); !errors.Is(err, ErrNotTheNode) { // it cannot tell which of the two is
		t.Errorf("a wrong token: %v", err)
	}
	if said := sayTo(t, c.where.Address, "GET /v1/status HTTP/1.1\r\nHost: node\r\n"+"Authorization: Bearer "+c.where.Token+"\r\n\r\n"); strings.Contains(said, "HTTP") {
		t.Errorf("who proves nothing is answered %q", said)
	}
}

// TestAPIBounds sends what no client of ours sends.
func TestAPIBounds(t *testing.T) {
	t.Parallel()
	dir, s := serving(t, ledgertest.Genesis(t, ledgertest.Doc("alice")))
	c := dial(t, dir)
	snapshot, err := c.Snapshot(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = snapshot.Close() }()
	path := snapshot.(*remoteSnapshot).path
	for name, request := range map[string]struct {
		method, path, body string
		status             int
	}{
		"no such route":    {"GET", "/v2/status", "", 404},
		"wrong method":     {"DELETE", "/v1/status", "", 405},
		"levels, not JSON": {"PUT", "/v1/levels", "x", 400},
		"levels, large":    {"PUT", "/v1/levels", `["` + strings.Repeat("x", maxBody) + `"]`, 400},
		"no such snapshot": {"GET", "/v1/snapshots/x/value?key=2f61", "", 404},
		"no key":           {"GET", path + "/value", "", 400},
		"no hex":           {"GET", path + "/value?key=zz", "", 400},
		"no upper bound":   {"GET", path + "/pairs?lower=2f&bytes=1", "", 400},
		"no limit":         {"GET", path + "/pairs?lower=2f&upper=30", "", 400},
		"a great limit":    {"GET", path + "/pairs?lower=2f&upper=30&bytes=99999999", "", 400},
		"a great header":   {"GET", "/v1/status?" + strings.Repeat("x", 2*maxHeader), "", 431},
	} {
		q, err := http.NewRequestWithContext(t.Context(), request.method, "http://node"+request.path, strings.NewReader(request.body))
		if err != nil {
			t.Fatal(err)
		}
		answer, err := c.http.Do(q)
		if err != nil {
			t.Errorf("%s: %v", name, err)
			continue
		}
		if err := answer.Body.Close(); err != nil || answer.StatusCode != request.status {
			t.Errorf("%s: status %d, want %d; %v", name, answer.StatusCode, request.status, err)
		}
	}
	// What is no record is refused, and the stream goes on.
	answer, err := c.send(t.Context(), http.MethodPost, "/v1/records", strings.NewReader("\x04vote\x03pg \x04vote\x02{}"))
	if err != nil {
		t.Fatal(err)
	}
	var statuses []records.Fate
	if err := readLines(answer.Body, func(line *outcomeLine) bool {
		statuses = append(statuses, line.Fate)
		return line.End
	}); err != nil || !slices.Equal(statuses, []records.Fate{records.Refused, records.Refused, ""}) {
		t.Errorf("%q, %v", statuses, err)
	}
	_ = answer.Body.Close()
	for len(s.streams) > 1 { // the server gives its place back after the client has read the end
		time.Sleep(time.Millisecond)
	}
	// All places are taken.
	free := cap(s.streams) - len(s.streams)
	for range free {
		s.streams <- struct{}{}
	}
	if _, err := c.Snapshot(t.Context()); !errors.Is(err, problem.ErrBusy) {
		t.Errorf("one stream too many: %v", err)
	}
	for range free {
		<-s.streams
	}
}

func TestUnknownRouteMeansAnOlderNode(t *testing.T) {
	t.Parallel()
	dir, _ := serving(t, ledgertest.Genesis(t, ledgertest.Doc("alice")))

	err := dial(t, dir).call(t.Context(), http.MethodPost, "/v1/added-later", nil, new(struct{}))
	if !errors.Is(err, errOtherVersion) {
		t.Errorf("got %v, want %v", err, errOtherVersion)
	}
}

func TestAPIErrors(t *testing.T) {
	t.Parallel()
	ref := store.Ref{Seq: 5}
	for _, err := range []error{
		&store.DuplicateError{Ref: ref}, &store.ConflictError{Ref: ref},
		&store.ForkError{Held: new(ledger.Entry), Other: new(ledger.Entry)},
		&store.DoubleCitationError{Earlier: new(ledger.Entry), Later: new(ledger.Entry)},
		&store.MustCiteError{Ref: ref, Why: store.CiteNotHeld},
		&store.SpaceError{Space: store.Space{Free: 1 << 20, Least: 2 << 20}},
		&store.MissingError{Missing: []ledger.Citation{{Seq: 1}}},
		&ledger.InvalidError{Seq: 3, Reason: ledger.ReasonRoot},
		&records.InputError{Reason: records.BadLine, Detail: "x", Hint: "y"},
		&netstatus.NotReadyError{State: netstatus.SigningStopped, Why: "z"},
		store.ErrFailed, problem.ErrBusy, fmt.Errorf("a file: %w", ledger.ErrEntryFile), errors.New("anything"),
	} {
		back := carry(fmt.Errorf("context: %w", err)).error()
		if want := "context: " + err.Error(); back.Error() != want {
			t.Errorf("%q became %q", want, back)
		}
		if e := carry(err); e.Type == "" && err.Error() != "anything" {
			t.Errorf("%T is not carried", err)
		} else if again := carry(back); again.Type != e.Type || string(again.Detail) != string(e.Detail) {
			t.Errorf("%T arrives as %s %s, was %s %s", err, again.Type, again.Detail, e.Type, e.Detail)
		}
	}
	if carry(nil).error() != nil {
		t.Error("no error becomes one")
	}
	if (&wireError{Type: "input", Detail: []byte("null"), Message: "x"}).error().Error() != "x" {
		t.Error("an error without its detail")
	}
}

// TestDeniedCarried: the error arrives over the local API as what it was.
func TestDeniedCarried(t *testing.T) {
	t.Parallel()
	want := &authority.DeniedError{Kind: "ballot", Action: "view", NodeOnly: true}
	var got *authority.DeniedError
	if err := carry(want).error(); !errors.As(err, &got) || *got != *want {
		t.Errorf("%v became %v", want, got)
	}
}

// A node is started with a short relative path, and a command names the directory by its long absolute one.
func TestShortPathInDeepDirectory(t *testing.T) {
	deep := filepath.Join(t.TempDir(), strings.Repeat("long", 30))
	must(t, os.MkdirAll(filepath.Join(deep, "data"), 0o700))
	t.Chdir(deep)

	l, endpoint, err := Listen("data")
	must(t, err)
	defer func() { must(t, l.Close()) }()

	found, err := find(filepath.Join(deep, "data"))
	must(t, err)
	if found != endpoint || found.Network != "tcp" {
		t.Errorf("the node listens on %+v, and the command finds %+v", endpoint, found)
	}
}
