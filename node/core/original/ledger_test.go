package original

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/legacy"
	"pyvnode/node/apps/admission"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/base/access/journal"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
)

// party is a node with its ledger in a directory.
type party struct {
	*intake.Writer
	s     *store.Store
	dir   string // of the adapter
	users *users.Accounts
	notes *journal.Journal
}

// newParty founds a network in which only this node may write.
func newParty(t testing.TB, strength int, private ...string) *party {
	t.Helper()
	doc := ledgertest.Doc("alice")
	doc.Strength, doc.PrivateKinds = strength, private
	return newPartyOf(t, doc)
}

func newPartyOf(t testing.TB, doc ledger.GenesisDoc) *party {
	t.Helper()
	g := ledgertest.Genesis(t, doc)
	data := t.TempDir()
	must(t, store.CreateDir(t.Context(), data, g))
	d, _, err := store.OpenDir(t.Context(), data, store.DirOptions{Options: store.Options{Key: ledgertest.Key("alice")}})
	must(t, err)
	t.Cleanup(func() { must(t, d.Close()) })
	accounts, err := users.Open(data, users.Options{})
	must(t, err)
	t.Cleanup(func() { must(t, accounts.Close()) })
	w := admission.NewWriter(g, intake.SubmitTo(d.Submit), authority.Operator())
	notes, err := journal.Open(data, nil)
	must(t, err)
	return &party{w, d.Store, filepath.Join(data, settings.LegacyDirName), accounts, notes}
}

func (p *party) ledger() Ledger {
	r := records.NewReader(p.s, new(ledgertest.Origin("alice")))
	return NewLedger(Options{Data: filepath.Dir(p.dir), Reader: r, Writer: p.Writer, Users: p.users, Journal: p.notes, Log: slog.New(slog.DiscardHandler)})
}

func (p *party) count(t *testing.T, kind string) uint64 {
	t.Helper()
	count, err := p.s.RecordCount(t.Context(), kind)
	must(t, err)
	return count
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func TestSpanOf(t *testing.T) {
	t.Parallel()
	at := uuid.MustParse("6f0c6a13-0a00-11ef-8000-000000000003")
	unix := float64(record.HeaderTime(at).UnixNano()) / 1e9
	for _, c := range []struct {
		name      string
		from, to  float64
		inclusive bool
		in        bool
	}{
		{"around", unix - 1, unix + 1, false, true},
		{"before", unix - 2, unix - 1, true, false},
		{"after", unix + 1, unix + 2, true, false},
		{"backwards", unix + 1, unix - 1, true, false},
		{"everything", math.Inf(-1), math.Inf(1), false, true},
		{"not numbers", math.NaN(), math.NaN(), true, false},
		{"huge", -1e300, 1e300, true, true},
		{"nothing", 0, 0, true, false},
	} {
		span, ok := spanOf(c.from, c.to, c.inclusive)
		time := uint64(at.Time())
		if in := ok && time >= span.From && time < span.To; in != c.in {
			t.Errorf("%s: in %+v (%v): %v, want %v", c.name, span, ok, in, c.in)
		}
	}
	// Whole seconds are exact: the one bound is in, the other is out.
	whole, ok := spanOf(1714800000, 1714800010, true)
	open, ok2 := spanOf(1714800000, 1714800010, false)
	if !ok || !ok2 || whole.To-whole.From != 10*1e7+1 || open.To-open.From != 10*1e7-1 {
		t.Errorf("%+v and %+v", whole, open)
	}
}

// TestErrors: every error of the accounts by which the adapter decides is one that it knows.
func TestErrors(t *testing.T) {
	t.Parallel()
	for _, e := range legacyErrors {
		if err := errorOf(fmt.Errorf("user x: %w", e.ours)); !errors.Is(err, e.theirs) {
			t.Errorf("%v becomes %v", e.ours, err)
		}
	}
	var limited *legacy.LimitedError
	if err := errorOf(&users.LimitedError{RetryAfter: 7}); !errors.As(err, &limited) || limited.Wait != 7 {
		t.Errorf("a limit becomes %v", err)
	}
	if _, err := recordOf(nil, fmt.Errorf("x: %w", store.ErrNotFound)); !errors.Is(err, legacy.ErrNotFound) {
		t.Error(err)
	}
}

// TestAuthorityHeld: what the node holds already is a duplicate whoever brings it, as it comes back
// from original servers that it was sent to, and would block the queue of one whose replicator is
// refused.
func TestAuthorityHeld(t *testing.T) {
	t.Parallel()
	p := newParty(t, 1)
	packed := ledgertest.Fresh(t, ledgertest.Texts("Action", "create"))
	_, err := p.WriteOne(t.Context(), records.Input{Kind: "book", Text: packed})
	must(t, err)
	l := p.ledger()
	if err := l.Put(t.Context(), "book", packed, 1); !errors.Is(err, legacy.ErrDuplicate) {
		t.Errorf("error %v", err)
	}
}

// TestAuthorityFetched: what is fetched from an original server has the roles of the account as
// which that server may push, by its address, and as they are at this moment.
func TestAuthorityFetched(t *testing.T) {
	t.Parallel()
	p := newParty(t, 1)
	accounts := p.users
	must(t, accounts.AddReplicator(t.Context(), "north", "pw", []netip.Prefix{netip.MustParsePrefix("192.0.2.7/32")}))
	l := p.ledger()
	number := 0
	fetch := func(from string) error {
		number++
		ctx := legacy.WithRequester(t.Context(), legacy.Requester{From: netip.MustParseAddr(from), Server: true})
		return l.Put(ctx, "vote", ledgertest.Fresh(t, ledgertest.Texts("Action", "withdraw", "ballot", "b", "n", strconv.Itoa(number))), 1)
	}
	refused := func(what, from string) {
		t.Helper()
		if err := fetch(from); !errors.As(err, new(*legacy.RefusedError)) {
			t.Errorf("%s: error %v, want a refusal", what, err)
		}
	}
	refused("without a role", "192.0.2.7")
	_, err := accounts.ChangeRoles(t.Context(), "north", users.Officer, 0)
	must(t, err)
	must(t, fetch("192.0.2.7"))
	refused("another server", "192.0.2.8")
	must(t, accounts.SetDisabled(t.Context(), "north", true))
	refused("disabled", "192.0.2.7")
	raw, err := os.ReadFile(filepath.Join(filepath.Dir(p.dir), journal.File))
	must(t, err)
	if text := string(raw); strings.Count(text, "\n") != 1 || !strings.Contains(text, `"who":"original server","from":"192.0.2.7"`) {
		t.Errorf("noted is\n%s", text)
	}
}

// TestAuthorityNow: a role that is taken away is gone at once, also for somebody who is logged in,
// and one of somebody else who has the name since is not his.
func TestAuthorityNow(t *testing.T) {
	t.Parallel()
	p := newParty(t, 1)
	accounts := p.users
	must(t, accounts.Add(t.Context(), "anna", "pw", 0))
	u, err := accounts.ChangeRoles(t.Context(), "anna", users.Treasurer, 0)
	must(t, err)
	l := p.ledger()
	as := func(u users.User) context.Context {
		return legacy.WithRequester(t.Context(), legacy.Requester{User: legacy.User{Name: u.Name, Generation: u.Generation}})
	}
	must(t, l.Put(as(u), "book", ledgertest.Fresh(t, ledgertest.Texts("n", "1")), 0))
	_, err = accounts.ChangeRoles(t.Context(), "anna", 0, users.Treasurer)
	must(t, err)
	_, err = accounts.ChangeRoles(t.Context(), "anna", users.Treasurer, 0)
	must(t, err)
	if err := l.Put(as(u), "book", ledgertest.Fresh(t, ledgertest.Texts("n", "2")), 0); !errors.As(err, new(*legacy.RefusedError)) {
		t.Errorf("a session from before: %v", err)
	}
	if err := l.Put(as(users.User{}), "book", ledgertest.Fresh(t, ledgertest.Texts("n", "3")), 0); !errors.As(err, new(*legacy.RefusedError)) {
		t.Errorf("nobody: %v", err)
	}
}

// TestNoRoom: an original client or server hears that it is to try again, and nothing of the record
// is wrong.
func TestNoRoom(t *testing.T) {
	t.Parallel()
	p := newParty(t, 1)
	full := func(context.Context, ...*ledger.Draft) (records.Waiter, error) { return nil, &store.SpaceError{} }
	p.Writer = admission.NewWriter(p.s.Genesis(), full, authority.Operator())
	var refused *legacy.RefusedError
	if err := p.ledger().Put(t.Context(), "note", ledgertest.Fresh(t, ledgertest.Texts("n", "1")), 0); !errors.As(err, &refused) || !refused.NotNow {
		t.Errorf("on a disk that is nearly full: %v", err)
	}
}
