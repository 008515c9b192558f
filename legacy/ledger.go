package legacy

import (
	"context"
	"errors"
	"iter"

	"github.com/google/uuid"
)

// Ledger is the server's interface to a node's ledger. A record is identified by its kind and
// content, and counts once even if several origins wrote it. Records with the same kind and header
// but different content are distinct. A record's position is its zero-based index in this node's
// arrival order and never changes.
type Ledger interface {
	// Put stores a packed record, whose keys may be in any order, with the given hop count. It
	// returns once the record is durable. The errors that may be shown to the client are
	// *[record.Error], [ErrDuplicate], [ErrConflict] and *[RefusedError].
	Put(ctx context.Context, kind string, packed []byte, hops uint32) error
	// Known reports whether the kind has records or is expected to have some.
	Known(kind string) bool
	// Strength returns the number of trailing zero hex digits required in the kind's proofs of
	// work.
	Strength(kind string) int
	// Count returns the number of records of a kind.
	Count(ctx context.Context, kind string) (uint64, error)
	// Get returns the record with a header, or [ErrNotFound]. If there are several, it prefers the
	// one written by this node.
	Get(ctx context.Context, kind string, header uuid.UUID) (Record, error)
	// At returns the record at a position, or [ErrNotFound].
	At(ctx context.Context, kind string, position uint64) (Record, error)
	// Position returns the position of the record with a header, or [ErrNotFound].
	Position(ctx context.Context, kind string, header uuid.UUID) (uint64, error)
	// Between returns up to limit headers whose timestamp, in Unix seconds, is strictly between
	// from and to, and reports whether there are more. It returns one header per record, latest
	// arrival first.
	Between(ctx context.Context, kind string, from, to float64, limit int) (headers []uuid.UUID, more bool, err error)
	// CountBetween returns the number of headers with from ≤ timestamp ≤ to.
	CountBetween(ctx context.Context, kind string, from, to float64) (uint64, error)
	// All yields the records of a kind in arrival order, reading each from storage.
	All(ctx context.Context, kind string) iter.Seq2[Record, error]
}

// Record is a stored record.
type Record struct {
	Header uuid.UUID
	Packed []byte // in normal form
	Hops   uint32 // times it was forwarded before reaching this node; original clients see it as Replicated
	// Synced means that the record came from another node by gossip or sync.
	Synced bool
}

// ForCopy returns the record as it is copied to another server. The record's whole path through this
// network then counts as one hop, so that the network's size does not decide whether that server
// forwards the record.
func (r Record) ForCopy() Record {
	if r.Synced {
		r.Hops = 1
	}
	return r
}

// CopyArgument, after the kind in an rsize command, tells a node that the connection copies records to
// another server. See [Record.ForCopy]. Original servers ignore it.
const CopyArgument = "copy"

// Errors returned by a [Ledger].
var (
	// ErrNotFound indicates that there is no such record.
	ErrNotFound = errors.New("no such record")
	// ErrDuplicate indicates that the record is already stored.
	ErrDuplicate = errors.New("the record is already stored")
	// ErrConflict indicates that a record with the same kind and header but different content is
	// stored.
	ErrConflict = errors.New("a different record with this header is already stored")
)

// RefusedError explains to the client why the ledger rejected a request. The reason must not contain
// paths or other details private to the operator.
type RefusedError struct {
	Reason string
	// NotNow marks a temporary refusal: the record may be accepted later.
	NotNow bool
}

func (e *RefusedError) Error() string { return e.Reason }
