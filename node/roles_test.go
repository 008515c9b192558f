package node

import (
	"errors"
	"log/slog"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/legacy/dataroot"
	"pyvnode/legacy/legacytest"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/original"
	"pyvnode/node/core/records"
)

// TestAuthority puts records of every sort by every way into a node that runs, and checks who is
// let through: users of the original protocol by their role, the operator through the socket and
// from his directory, an original server's records that are fetched, and those of its data
// directory.
func TestAuthority(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(shortTemp(t), "node")
	_, _, err := FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Strength: 1, MaxHops: 1})
	must(t, err)
	alone := newNode(t)
	var log syncedBuffer
	r, address := legacyNode(t, dir, func(o *RunOptions) { o.Logger = slog.New(slog.NewTextHandler(&log, nil)) })
	accounts, err := users.Open(dir, users.Options{})
	must(t, err)
	defer func() { _ = accounts.Close() }()

	ways := map[string]func(kind string, packed []byte) error{
		"operator, socket": func(kind string, packed []byte) error {
			w, err := dial(t, dir).Writer(t.Context())
			must(t, err)
			_, err = w.WriteOne(t.Context(), records.Input{Kind: kind, Text: packed})
			must(t, w.Close())
			return err
		},
		"operator, directory": func(kind string, packed []byte) error {
			_, err := alone.WriteOne(t.Context(), records.Input{Kind: kind, Text: packed})
			return err
		},
		"fetched": func(kind string, packed []byte) error {
			return original.NewLedger(original.Options{Reader: r.host.Reader, Writer: r.host.Writer, Users: r.users, Log: r.log}).Put(t.Context(), kind, packed, 1)
		},
		"data directory": func(kind string, packed []byte) error {
			source := filepath.Join(t.TempDir(), "source")
			to, err := dataroot.Create(source)
			must(t, err)
			chain, err := to.Chain(kind)
			must(t, err)
			parsed, err := record.Parse(packed)
			must(t, err)
			header, err := parsed.Header()
			must(t, err)
			must(t, errors.Join(chain.Add(header.String(), packed), chain.Close(), to.Commit()))
			root, err := dataroot.Open(source)
			must(t, err)
			defer func() { _ = root.Close() }()
			var problem error
			_, err = original.Import(t.Context(), alone.Writer, original.ImportOptions{Root: root, Kinds: []string{kind}, Dir: t.TempDir(),
				Problem: func(p original.Problem) error { problem = p.Err; return nil }})
			return errors.Join(err, problem)
		},
	}
	for _, role := range append(users.RoleNames(), "none") {
		if role == "replicator" {
			must(t, accounts.AddReplicator(t.Context(), role, "pw", []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}))
		} else {
			must(t, accounts.Add(t.Context(), role, "pw", 0))
		}
		if given, err := users.ParseRole(role); err == nil {
			_, err := accounts.ChangeRoles(t.Context(), role, given, 0)
			must(t, err)
		}
		p := legacytest.Dial(t, address)
		p.Login(t, role, "pw")
		ways["user "+role] = func(kind string, packed []byte) error {
			parsed, err := record.Parse(packed)
			must(t, err)
			reply := p.Call(t, "rput", kind, parsed.Dict())
			if legacytest.IsOK(reply) {
				return nil
			}
			text := legacytest.Show(reply)
			if !legacytest.IsError(reply) || !strings.Contains(text, "Not saved: ") {
				t.Errorf("rput %s by %s answers %s", kind, role, text)
			}
			return errors.New(text)
		}
	}

	ballot := record.ContentID{1}.String()
	signed := func(action string) *record.Dict {
		return ledgertest.Texts("Action", action, "ballot", ballot, "reg", ballot, "sig", ballot+ballot).Set(record.Text("n"), record.NewInt(1))
	}

	operator := []string{"operator, socket", "operator, directory"}
	for _, c := range []struct {
		kind    string
		payload *record.Dict
		may     []string // nil for everybody
	}{
		{"charity", ledgertest.Texts("Action", "register", "ballot", "b"), nil},
		{"ballot", ledgertest.Texts("name", "Mayor", "can1", "A"), nil},
		{"vote", ledgertest.Texts("buuid", "b", "vprim", "A"), nil},
		{"vote", ledgertest.Texts("Action", "register", "buuid", "b"), nil},
		{"vote", signed("withdraw"), nil},
		{"ballot", ledgertest.Texts("Action", "open"), append([]string{"user officer"}, operator...)},
		{"ballot", ledgertest.Texts("questions", "x"), append([]string{"user officer"}, operator...)},
		{"vote", ledgertest.Texts("Action", "register", "ballot", "b"), append([]string{"user officer"}, operator...)},
		{"vote", ledgertest.Texts("Action", "withdraw", "ballot", "b"), append([]string{"user officer"}, operator...)},
		{"book", ledgertest.Texts("Action", "create"), append([]string{"user treasurer"}, operator...)},
		{"ballot", ledgertest.Texts("Action", "shut"), []string{}},
		{"ballot", ledgertest.Texts("Action", "view"), []string{}},
		{"witness", ledgertest.Texts(), []string{}},

		{"vote", ledgertest.Texts("Action", "cast", "ballot", ballot), nil},
		{"ballot", ledgertest.Texts("Action", "serve", "ballot", ballot), append([]string{"user officer"}, operator...)},
		{"vote", ledgertest.Texts("Action", "cast", "ballot", ballot), append([]string{"user desk"}, operator...)},
		{"vote", signed("cast"), nil},
	} {
		for way, put := range ways {
			before := recordCount(t, r.host.Reader, c.kind)
			packed := ledgertest.Fresh(t, c.payload)
			err := put(c.kind, packed)
			may := c.may == nil || slices.Contains(c.may, way)
			if may != (err == nil) {
				t.Errorf("%s %v by %s: %v, want may %v", c.kind, c.payload, way, err, may)
			}
			if err != nil && !strings.Contains(err.Error(), "role") && !strings.Contains(err.Error(), "by the node itself") {
				t.Errorf("%s by %s: %v does not say why", c.kind, way, err)
			}
			if after := recordCount(t, r.host.Reader, c.kind); err != nil && after != before {
				t.Errorf("%s %v by %s: refused, and stored", c.kind, c.payload, way)
			}
		}
	}
	if text := log.String(); !strings.Contains(text, "record refused: the author lacks a required role") || !strings.Contains(text, "by=none") {
		t.Errorf("the log does not say who was refused: %s", text)
	}
}
