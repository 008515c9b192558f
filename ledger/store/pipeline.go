package store

import (
	"cmp"
	"context"
	"slices"

	"pyvnode/ledger"
)

// Limits on one batch, which callers of [Pipeline.Add] must respect.
const (
	RangeEntries = 256
	RangeBytes   = 1 << 20
)

const (
	pipelineAhead  = 3  // batches checked ahead of the one being submitted
	pipelineWindow = 16 // batches submitted but not yet durable
)

// Pipeline ingests ranges of entries from other nodes with several batches in flight: while one
// becomes durable, the next are checked. A Pipeline is not safe for concurrent use.
type Pipeline struct {
	s       *Store
	ctx     context.Context
	hops    uint32
	route   Route
	from    ledger.Origin
	settled func(Result)
	ahead   []chan preparedBatch
	window  []Pending
	total   Result
	err     error
}

type preparedBatch struct {
	prepared *Prepared
	err      error
}

// NewPipeline returns a pipeline for entries that have been forwarded hops times. If settled is not
// nil, Add and Close call it with the result of each batch.
func (s *Store) NewPipeline(ctx context.Context, hops uint32, settled func(Result)) *Pipeline {
	return &Pipeline{s: s, ctx: ctx, hops: hops, settled: settled}
}

// Add queues a batch, blocking while too many are in flight (backpressure). The entries are
// retained and must not be modified. The error may belong to this batch or an earlier one; all
// later batches are rejected with the same error. The batch is verified through its hash chain and
// accepted atomically, as by [Store.IngestRange].
func (p *Pipeline) Add(batch []*ledger.Entry) error {
	return p.add(func() (*Prepared, error) { return p.s.Prepare(batch, LastSignature) })
}

// AddVerified is like Add but verifies every signature immediately, as [Store.Ingest] does, so
// [Store.VerifySignatures] need not reread the entries.
func (p *Pipeline) AddVerified(batch []*ledger.Entry) error {
	return p.add(func() (*Prepared, error) { return p.s.Prepare(batch, EverySignature) })
}

// AddPulled is like AddVerified, for entries that a peer has delivered. See [Store.PreparePulled].
// They get the route and hop counts of d, not those of the pipeline.
func (p *Pipeline) AddPulled(batch []*ledger.Entry, d Delivery) error {
	return p.enqueue(func() (*Prepared, error) { return p.s.PreparePulled(batch, d) })
}

// AddDisputed is like Add, for disputed entries. As with [Store.IngestDisputed], the entries before
// a rejected one are kept.
func (p *Pipeline) AddDisputed(batch []*ledger.Entry) error {
	return p.add(func() (*Prepared, error) { return p.s.prepareDisputed(batch) })
}

// add queues a batch with the pipeline's route and hop count.
func (p *Pipeline) add(prepare func() (*Prepared, error)) error {
	return p.enqueue(func() (*Prepared, error) {
		prepared, err := prepare()
		if err != nil {
			return nil, err
		}

		prepared.SetHops(p.hops)
		prepared.SetRoute(p.route, p.from)
		return prepared, nil
	})
}

func (p *Pipeline) enqueue(prepare func() (*Prepared, error)) error {
	if p.err != nil {
		return p.err
	}
	future := make(chan preparedBatch, 1)
	go func() {
		prepared, err := prepare()
		future <- preparedBatch{prepared, err}
	}()
	p.ahead = append(p.ahead, future)
	p.submit(pipelineAhead)
	p.waitUntilPending(pipelineWindow)
	return p.err
}

// Close waits until all batches are durable or rejected, and returns the combined result and the
// first error.
func (p *Pipeline) Close() (Result, error) {
	p.submit(0)
	p.waitUntilPending(0)
	return p.total, p.err
}

// submit sends batches to the builder until at most keep are still being checked.
func (p *Pipeline) submit(keep int) {
	for len(p.ahead) > keep {
		b := <-p.ahead[0]
		p.ahead = p.ahead[1:]
		if p.err != nil {
			continue
		}
		var pending Pending
		if b.err == nil {
			pending, b.err = p.s.SubmitPrepared(p.ctx, b.prepared)
		}
		if b.err != nil {
			p.waitUntilPending(0) // an earlier batch's error takes precedence
			p.err = cmp.Or(p.err, b.err)
			continue
		}
		p.window = append(p.window, pending)
		p.waitUntilPending(pipelineWindow)
	}
}

// waitUntilPending waits until at most keep batches are in flight. It ignores cancellation, because
// the outcome of every submitted batch must be known.
func (p *Pipeline) waitUntilPending(keep int) {
	for len(p.window) > keep {
		result, err := p.window[0].Wait(context.WithoutCancel(p.ctx))
		p.window = slices.Delete(p.window, 0, 1) // reslicing would keep the batch in memory
		p.total.Joined += result.Joined
		p.total.Held += result.Held
		if p.settled != nil {
			p.settled(result)
		}
		if p.err == nil {
			p.err = err
		}
	}
}
