package livecount

import (
	"context"
	"crypto/rand"
	"runtime"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// Draft creates and mints a record that the node writes itself, such as a witness entry's empty
// record or one that wraps a voter's signed vote. cite lists the required citations; see
// [ledger.Draft]. Minting uses half of the processors, leaving the rest for incoming work.
func Draft(ctx context.Context, g *ledger.Genesis, kind string, payload *record.Dict, cite map[ledger.Origin]uint64) (*ledger.Draft, error) {
	header, err := record.NewHeader(time.Now(), rand.Reader)
	if err != nil {
		return nil, err
	}
	return DraftAs(ctx, g, header, kind, payload, cite, max(1, runtime.GOMAXPROCS(0)/2))
}

// checkers lets drafts share scratch space, which is several times the size of a record.
var checkers = sync.Pool{New: func() any { return new(ledger.Checker) }}

// DraftAs is like Draft with an explicit header (see [record.Make]) and number of minting workers.
func DraftAs(
	ctx context.Context, g *ledger.Genesis, header uuid.UUID, kind string, payload *record.Dict, cite map[ledger.Origin]uint64, workers int,
) (*ledger.Draft, error) {
	r, err := record.Make(payload, header)
	if err != nil {
		return nil, err
	}
	if err := prove(ctx, r, g.StrengthOf(kind), workers); err != nil {
		return nil, err
	}
	packed, err := r.Normal()
	if err != nil {
		return nil, err
	}
	checker := checkers.Get().(*ledger.Checker)
	defer checkers.Put(checker)
	checker.Genesis = g
	d, err := checker.Draft(kind, packed)
	if err != nil {
		return nil, err
	}
	d.MustCite = cite
	return d, nil
}

// prove gives a new record its proof of work. The format requires a proof even where the network asks
// for no work, but then any nonce will do.
func prove(ctx context.Context, r *record.Record, strength, workers int) error {
	if strength > 0 {
		return record.Minter{Strength: strength, Workers: workers}.Mint(ctx, r)
	}
	if err := context.Cause(ctx); err != nil {
		return err
	}

	r.Set(record.KeyPowRand, record.Bytes(strings.Repeat("0", record.NonceSize)))
	proof, err := r.ComputeProof()
	if err != nil {
		return err
	}
	r.Set(record.KeyProof, record.Text(proof))
	return nil
}
