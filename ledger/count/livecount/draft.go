package livecount

import (
	"context"
	"crypto/rand"
	"runtime"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// Draft makes a record that a node writes without being given one, such as that of a witness entry,
// whose payload is empty, or one that carries what a voter signed. It must cite some logs, see [ledger.Draft].
// Half of the processors is left to what comes from others.
func Draft(ctx context.Context, g *ledger.Genesis, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) (*ledger.Draft, error) {
	header, err := record.NewHeader(time.Now(), rand.Reader)
	if err != nil {
		return nil, err
	}
	return DraftAs(ctx, g, header, kind, payload, cite, max(1, runtime.GOMAXPROCS(0)/2))
}

// DraftAs is Draft of the record that a header makes of a payload, see [record.Make], on so many processors.
func DraftAs(
	ctx context.Context, g *ledger.Genesis, header uuid.UUID, kind string, payload *record.Dict, cite map[ledger.Origin]uint64, workers int,
) (*ledger.Draft, error) {
	r, err := record.Make(payload, header)
	if err != nil {
		return nil, err
	}
	minter := record.Minter{Strength: max(1, g.StrengthOf(kind)), Workers: workers}
	if err := minter.Mint(ctx, r); err != nil {
		return nil, err
	}
	packed, err := r.Normal()
	if err != nil {
		return nil, err
	}
	checker := ledger.Checker{Genesis: g}
	d, err := checker.Draft(kind, packed)
	if err != nil {
		return nil, err
	}
	d.MustCite = cite
	return d, nil
}
