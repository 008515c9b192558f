package records

import (
	"cmp"
	"context"
	"crypto/rand"
	"iter"
	"runtime"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/record"
)

// ToMake describes a record for the node to mint from a payload.
type ToMake struct {
	Line    int // reported in its [Outcome]; 0 means its position in the batch, from 1
	Kind    string
	Payload *record.Dict
	Header  *uuid.UUID // generated if nil
	// MustCite lists the entries that the new entry must cite. See [ledger.Draft].
	MustCite map[ledger.Origin]uint64
}

// Make mints a record with its proof of work, using half of the CPUs. A failure is reported in the
// input's Err.
func Make(ctx context.Context, g *ledger.Genesis, m ToMake) Input {
	return m.make(ctx, g, max(1, runtime.GOMAXPROCS(0)/2))
}

// mintAhead is the number of records that [MakeAll] may have minted but not yet yielded. It bounds
// memory when minting is faster than storing.
const mintAhead = 256

// MakeAll mints records with their proofs of work on all CPUs and yields them in order.
func MakeAll(ctx context.Context, g *ledger.Genesis, all []ToMake) iter.Seq2[Input, error] {
	return func(yield func(Input, error) bool) {
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		made := make([]chan Input, min(mintAhead, len(all))) // a ring: record i goes to made[i%len(made)]
		todo := make(chan int, len(made))
		defer close(todo)
		for i := range made {
			made[i] = make(chan Input, 1)
			todo <- i
		}
		for range min(runtime.GOMAXPROCS(0), len(all)) {
			go func() {
				for i := range todo {
					if ctx.Err() != nil {
						return
					}
					made[i%len(made)] <- all[i].make(ctx, g, 1)
				}
			}()
		}
		for i := range all {
			select {
			case in := <-made[i%len(made)]:
				if next := i + len(made); next < len(all) {
					todo <- next
				}
				in.Line = cmp.Or(all[i].Line, i+1)
				if !yield(in, nil) {
					return
				}
			case <-ctx.Done():
				yield(Input{}, context.Cause(ctx))
				return
			}
		}
	}
}

func (m *ToMake) make(ctx context.Context, g *ledger.Genesis, workers int) Input {
	in := Input{Kind: m.Kind, MustCite: m.MustCite}
	header := m.Header
	if header == nil {
		fresh, err := record.NewHeader(time.Now(), rand.Reader)
		if in.Err = err; err != nil {
			return in
		}
		header = &fresh
	}
	in.Made, in.Err = livecount.DraftAs(ctx, g, *header, m.Kind, m.Payload, m.MustCite, workers)
	return in
}
