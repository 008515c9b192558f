package datadir

import (
	"context"
	"errors"
	"testing"

	"pyvnode/ledger"
)

func TestFindOriginProof(t *testing.T) {
	t.Parallel()
	g, err := ledger.NewGenesis(ledger.GenesisDoc{Format: ledger.GenesisFormat, Name: "open", Nonce: make([]byte, 16), Open: true, OriginBits: 10})
	if err != nil {
		t.Fatal(err)
	}
	var own ledger.Origin
	proof, err := findOriginProof(t.Context(), g, own, nil)
	if err != nil || proof.Bits(g.Network(), own) < 10 {
		t.Errorf("%d zero bits, %v", proof.Bits(g.Network(), own), err)
	}
	g.OriginBits = 48
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := findOriginProof(ctx, g, own, nil); !errors.Is(err, context.Canceled) {
		t.Errorf("interrupted: %v", err)
	}
}
