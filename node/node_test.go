package node

import (
	"bytes"
	"context"
	"errors"
	"iter"
	"log/slog"
	"strings"
	"testing"

	"pyvnode/ledger"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/store"
	"pyvnode/node/problem"
	"pyvnode/node/records"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func inputs(kind string, packed [][]byte) iter.Seq2[records.Input, error] {
	return records.Lines(bytes.NewReader(append(bytes.Join(packed, []byte("\n")), '\n')), kind)
}

// newNode founds a network in which only this node may write.
func newNode(t *testing.T) *Node {
	t.Helper()
	dir := t.TempDir()
	if _, _, err := FoundNetwork(t.Context(), dir, ledger.GenesisDoc{Strength: 1, PrivateKinds: []string{"voter"}}); err != nil {
		t.Fatal(err)
	}
	return openNode(t, dir)
}

func openNode(t *testing.T, dir string) *Node {
	t.Helper()
	n, err := OpenForWriting(t.Context(), Options{Data: dir}, nil)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	})
	return n
}

func TestOpenErrors(t *testing.T) {
	t.Parallel()
	var missing *records.NoLedgerError
	if _, err := OpenForReading(t.Context(), Options{Data: t.TempDir()}); !errors.As(err, &missing) {
		t.Errorf("an empty directory: %v", err)
	}
	n := newNode(t)
	dir := t.TempDir()
	if _, err := JoinNetwork(t.Context(), dir, n.Genesis()); err != nil {
		t.Fatal(err)
	}
	var stranger *problem.NotMemberError
	if _, err := OpenForWriting(t.Context(), Options{Data: dir}, nil); !errors.As(err, &stranger) {
		t.Errorf("a stranger: %v", err)
	}
	if _, err := JoinNetwork(t.Context(), dir, n.Genesis()); !errors.Is(err, store.ErrLedgerExists) {
		t.Errorf("joining twice: %v", err)
	}
	var genesis *records.GenesisError
	if _, _, err := FoundNetwork(t.Context(), t.TempDir(), ledger.GenesisDoc{Strength: -1}); !errors.As(err, &genesis) {
		t.Errorf("a bad genesis document: %v", err)
	}
}

func TestFindOriginProof(t *testing.T) {
	t.Parallel()
	g, err := ledger.NewGenesis(ledger.GenesisDoc{Format: ledger.GenesisFormat, Name: "open", Nonce: make([]byte, 16), Open: true, OriginBits: 10})
	if err != nil {
		t.Fatal(err)
	}
	var own ledger.Origin
	proof, err := FindOriginProof(t.Context(), g, own, nil)
	if err != nil || proof.Bits(g.Network(), own) < 10 {
		t.Errorf("%d zero bits, %v", proof.Bits(g.Network(), own), err)
	}
	g.OriginBits = 48
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := FindOriginProof(ctx, g, own, nil); !errors.Is(err, context.Canceled) {
		t.Errorf("interrupted: %v", err)
	}
}

func TestWritingNeedsANode(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		doc  ledger.GenesisDoc
		asks bool
	}{
		"nobody else": {ledger.GenesisDoc{}, false},
		"another":     {ledger.GenesisDoc{Members: []ledger.Origin{ledgertest.Origin("alice")}}, true},
		"everyone":    {ledger.GenesisDoc{Open: true}, true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			if _, _, err := FoundNetwork(t.Context(), dir, c.doc); err != nil {
				t.Fatal(err)
			}
			for _, alone := range []bool{false, true} {
				var log bytes.Buffer
				n, err := OpenForWriting(t.Context(), Options{Data: dir, Alone: alone, Logger: slog.New(slog.NewTextHandler(&log, nil))}, nil)
				if refused := errors.As(err, new(*problem.NeedsNodeError)); refused != (c.asks && !alone) {
					t.Fatalf("alone %v: %v", alone, err)
				}
				if warned := strings.Contains(log.String(), "without checking peers"); warned != (c.asks && alone) {
					t.Errorf("alone %v: it says %q", alone, &log)
				}
				if n == nil {
					continue
				}
				if err := n.Close(); err != nil {
					t.Error(err)
				}
			}
		})
	}
}
