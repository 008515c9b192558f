package records

import (
	"context"
	"iter"

	"pyvnode/ledger"
	"pyvnode/ledger/book/livebook"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/handover"
)

// Earlier is the final ledger of a network that a successor has replaced. Every reader of records,
// ballots and books reaches earlier ledgers through [History].
type Earlier struct {
	*Reader
	Data string // its data directory
	// Terms are those of the handover that ended the network, or nil if its successor is uncertified.
	Terms *handover.Terms

	// The ledger never changes, so all readers share one count of it.
	Counted *livecount.Ledger
	Books   *livebook.Books
	Ballots *livetally.Elections
}

// NewEarlier marks r as the final ledger of its network.
func NewEarlier(r *Reader, data string, terms *handover.Terms) *Earlier {
	own, _ := r.Own()
	counted := livecount.New(r.s, own)
	if terms != nil {
		counted.Finalize()
	}
	r.ended = r.Genesis().Network()
	r.VouchedBy(&localVouching{l: counted, asked: true})
	return &Earlier{Reader: r, Data: data, Terms: terms, Counted: counted, Books: livebook.New(r.s, counted), Ballots: livetally.New(r.s, counted, own)}
}

// Certified reports whether a quorum of the network's parties signed its successor.
func (e *Earlier) Certified() bool { return e.Terms != nil }

// SetPredecessor sets the function that returns the ledger before r, or nil if it is not available.
func SetPredecessor(r *Reader, open func(context.Context) *Earlier) { r.predecessor = &open }

// History yields the ledgers before r, newest first. It stops at one that this node lacks.
func History(ctx context.Context, r *Reader) iter.Seq[*Earlier] {
	return func(yield func(*Earlier) bool) {
		for at := r; at.predecessor != nil; {
			e := (*at.predecessor)(ctx)
			if e == nil || !yield(e) {
				return
			}
			at = e.Reader
		}
	}
}

// Ended returns the ID of r's network if r is an earlier ledger, and zero otherwise.
func Ended(r *Reader) ledger.Hash { return r.ended }

// InNetwork returns the reader of the earlier network with the given ID, or r if there is none.
func InNetwork(ctx context.Context, r *Reader, network ledger.Hash) *Reader {
	if !network.IsZero() && network != r.Genesis().Network() {
		for e := range History(ctx, r) {
			if e.Genesis().Network() == network {
				return e.Reader
			}
		}
	}
	return r
}
