package tiles

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"golang.org/x/mod/sumdb/tlog"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/core/records"
)

const (
	height   = 8       // tile height, fixed by C2SP tlog-tiles
	maxLevel = 5       // highest tile level; no log has 2^48 entries
	maxSides = 16      // side branches whose tree hashes are cached
	maxLogs  = 1 << 12 // logs whose tree hashes are cached
)

// Cosigned returns a checkpoint that covers an entry and is signed by a quorum of cosigners. The
// error may be an [*records.UnconfirmedError] or a [*proof.CosignersError].
type Cosigned func(ctx context.Context, o ledger.Origin, seq uint64) (*proof.Signed, error)

// Logs serves the logs of a store. It is safe for concurrent use.
type Logs struct {
	store     *store.Store
	cosigned  Cosigned
	earliest  Cosigned
	confirmed func(ledger.Origin) uint64 // nil if the network has ended
	earlier   *Logs                      // of the previous network; may be nil
	certified bool                       // a quorum signed this network's successor

	mu    sync.Mutex
	names map[ledger.Hash]ledger.Origin
	main  map[ledger.Origin]*branch
	side  map[proof.Checkpoint]*branch
}

// New returns the logs of a store. confirmed returns the number of entries of a log that a
// checkpoint can cover.
func New(s *store.Store, cosigned Cosigned, confirmed func(ledger.Origin) uint64) *Logs {
	return &Logs{
		store:     s,
		cosigned:  cosigned,
		earliest:  cosigned,
		confirmed: confirmed,
		names:     map[ledger.Hash]ledger.Origin{},
		main:      map[ledger.Origin]*branch{},
		side:      map[proof.Checkpoint]*branch{},
	}
}

// SetEarliest sets the source of the checkpoints for [Logs.EarliestReceiptsIn]. Call it before l is used.
func (l *Logs) SetEarliest(earliest Cosigned) { l.earliest = earliest }

// AddEarlier appends the final logs of an earlier network. Call it for the newest network first, and
// before l is used. It returns the added logs.
func (l *Logs) AddEarlier(s *store.Store, cosigned Cosigned, certified bool) *Logs {
	for l.earlier != nil {
		l = l.earlier
	}
	l.earlier = New(s, cosigned, nil)
	l.earlier.certified = certified
	return l.earlier
}

// in returns the logs of this or an earlier network, by its ID or abbreviated ID. The error is
// [store.ErrNotFound].
func (l *Logs) in(network string) (*Logs, error) {
	for ; l != nil; l = l.earlier {
		if id := l.store.Genesis().Network(); network == id.String() || network == id.Short() {
			return l, nil
		}
	}
	return nil, fmt.Errorf("network %.80q: %w", network, store.ErrNotFound)
}

// holding returns the logs that a place without a network refers to. Across handovers that is the
// oldest network with such an entry, so that an address that was printed never changes its meaning.
// Across an uncertified link the newer network wins, as it did in release 0.1.0.
func (l *Logs) holding(at store.Ref) *Logs {
	info, ok := l.store.LogInfo(at.Origin)
	here := (ok && at.Seq <= info.Seq) || l.citesDisputed(at)
	if l.earlier != nil && (!here || l.earlier.certified) {
		if older := l.earlier.holding(at); older != nil {
			return older
		}
	}
	if here {
		return l
	}
	return nil
}

// Name returns the name of a log.
func Name(network ledger.Hash, o ledger.Origin) ledger.Hash {
	return sha256.Sum256([]byte(proof.PartyName(network, o)))
}

// Locate is like [Logs.Find], but also searches earlier networks. It returns the logs that have it.
func (l *Logs) Locate(name string) (*Logs, ledger.Origin, error) {
	o, err := l.Find(name)
	if err != nil && l.earlier != nil {
		return l.earlier.Locate(name)
	}
	return l, o, err
}

// Find returns the log with a name, or [store.ErrNotFound].
func (l *Logs) Find(name string) (ledger.Origin, error) {
	wanted, err := ledger.ParseHash(name)
	if err != nil || wanted.String() != name {
		return ledger.Origin{}, fmt.Errorf("log %.80q: %w", name, store.ErrNotFound)
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if o, ok := l.names[wanted]; ok {
		return o, nil
	}
	logs := l.store.Logs()
	if len(logs) != len(l.names) { // logs are never removed
		for _, info := range logs {
			l.names[Name(l.store.Genesis().Network(), info.Origin)] = info.Origin
		}
	}
	o, ok := l.names[wanted]
	if !ok {
		return o, fmt.Errorf("log %s: %w", name, store.ErrNotFound)
	}
	return o, nil
}

// citesDisputed reports whether the ledger cites a disputed entry at a place, on any branch.
func (l *Logs) citesDisputed(at store.Ref) bool {
	return l.store.Disputed(at) &&
		slices.ContainsFunc(l.store.Held().Cited(at.Origin), func(c ledger.Citation) bool { return c.Seq == at.Seq })
}

// mainOf returns the main branch of a log, with its cached Merkle tree.
func (l *Logs) mainOf(o ledger.Origin) *branch {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.main[o] == nil {
		if len(l.main) >= maxLogs {
			clear(l.main)
		}
		l.main[o] = mainBranch(l.store, o)
	}
	return l.main[o]
}

// branchOf returns the branch that a checkpoint covers.
func (l *Logs) branchOf(ctx context.Context, c proof.Checkpoint) (*branch, error) {
	if ok, err := onMainBranch(ctx, l.store, c); ok || err != nil {
		return l.mainOf(c.Origin), err
	}
	l.mu.Lock()
	b := l.side[c]
	l.mu.Unlock()
	if b != nil {
		return b, nil
	}

	b, err := findSideBranch(ctx, l.store, c)
	if err != nil {
		return nil, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if len(l.side) >= maxSides {
		clear(l.side)
	}
	l.side[c] = b
	return b, nil
}

// Receipt returns an entry's receipt, encoded as a [proof.Receipt]. In a forked log, that is the entry
// on the cosigned branch. The error may be [store.ErrNotFound] or one from [Cosigned].
func (l *Logs) Receipt(ctx context.Context, at store.Ref) ([]byte, error) {
	return l.receipt(ctx, at, l.cosigned)
}

func (l *Logs) receipt(ctx context.Context, at store.Ref, cosigned Cosigned) ([]byte, error) {
	if _, err := l.store.Get(ctx, at); err != nil && !l.citesDisputed(at) {
		return nil, err
	}
	c, err := cosigned(ctx, at.Origin, at.Seq)
	if err != nil {
		return nil, err
	}
	b, err := l.branchOf(ctx, c.Checkpoint)
	if err != nil {
		return nil, err
	}

	r := proof.Receipt{Checkpoint: c.Note}
	if r.Entry, err = b.entry(ctx, at.Seq); err != nil {
		return nil, err
	}
	if r.Path, err = b.nodes.Inclusion(at.Seq, c.Size, b.leaves(ctx)); err != nil {
		return nil, err
	}
	return r.Append(nil), nil
}

// ReceiptsIn returns the receipts of this or an earlier network. The zero ID means this one.
func (l *Logs) ReceiptsIn(network ledger.Hash) records.Receipts {
	return l.receiptsIn(network, func(in *Logs) Cosigned { return in.cosigned })
}

// EarliestReceiptsIn is like [Logs.ReceiptsIn], with the oldest cosignatures, which prove the earliest time.
func (l *Logs) EarliestReceiptsIn(network ledger.Hash) records.Receipts {
	return l.receiptsIn(network, func(in *Logs) Cosigned { return in.earliest })
}

func (l *Logs) receiptsIn(network ledger.Hash, source func(*Logs) Cosigned) records.Receipts {
	return func(ctx context.Context, at store.Ref) ([]byte, error) {
		in, err := l.in(cmp.Or(network, l.store.Genesis().Network()).String())
		if err != nil {
			return nil, err
		}
		return in.receipt(ctx, at, source(in))
	}
}

// ReceiptOf returns the receipt of exactly one entry, in this or an earlier network. A zero network
// ID means the current network.
func (l *Logs) ReceiptOf(ctx context.Context, network ledger.Hash, at records.Place) ([]byte, error) {
	return records.PinnedReceipt(ctx, l.ReceiptsIn(network), records.PinnedRef(at))
}

// Leaf returns an entry's header followed by its signature, and the genesis document of its network,
// which may be an earlier one. Unlike a receipt, a leaf never changes and needs no cosigner.
func (l *Logs) Leaf(ctx context.Context, network ledger.Hash, at records.Place) ([]byte, *ledger.Genesis, error) {
	l, err := l.in(network.String())
	if err != nil {
		return nil, nil, err
	}
	e, err := l.store.Exact(ctx, store.Ref{Origin: at.Origin, Seq: at.Seq}, at.Hash)
	if err != nil {
		return nil, nil, err
	}
	return slices.Concat(e.RawHeader, e.Signature[:]), l.store.Genesis(), nil
}

// ReceiptAt returns the receipt that the parts of a URL path name, in this or an earlier network.
// The network may be empty, and seq may end in the entry's hash; see [records.ParseReference].
func (l *Logs) ReceiptAt(ctx context.Context, network, origin, seq string) ([]byte, error) {
	ref, err := records.ParseReference(origin + "/" + seq)
	if err != nil || ref.Place == nil {
		return nil, fmt.Errorf("entry %s/%s: %w", record.Shorten(origin), record.Shorten(seq), store.ErrNotFound)
	}
	if network == "" {
		l = cmp.Or(l.holding(*ref.Place), l)
	} else if l, err = l.in(network); err != nil {
		return nil, err
	}
	return records.PinnedReceipt(ctx, l.Receipt, ref)
}

// Checkpoint returns a checkpoint of the confirmed part of a log, or an older one if its writer is
// offline. It always matches the tiles. Errors are as for [Logs.Receipt].
func (l *Logs) Checkpoint(ctx context.Context, o ledger.Origin) ([]byte, error) {
	var newest uint64 // for an ended network, the kept checkpoint will do
	if l.confirmed != nil {
		newest = max(l.confirmed(o), 1) - 1
	}
	c, err := l.cosigned(ctx, o, newest)
	if err != nil && newest > 0 {
		c, err = l.cosigned(ctx, o, 0)
	}
	if errors.As(err, new(*records.UnconfirmedError)) {
		return nil, fmt.Errorf("no checkpoint of %v, which has no confirmed entries yet: %w", o, store.ErrNotFound)
	}
	if err != nil {
		return nil, err
	}

	matches, err := onMainBranch(ctx, l.store, c.Checkpoint)
	if err != nil {
		return nil, err
	}
	if !matches {
		return nil, fmt.Errorf("no checkpoint of the branch of %v that this node's tiles show: %w", o, store.ErrNotFound)
	}
	return c.Note, nil
}

// Tile returns the tile at a path below "tile/", or [store.ErrNotFound]. Tiles are immutable.
func (l *Logs) Tile(ctx context.Context, o ledger.Origin, path string) ([]byte, error) {
	missing := fmt.Errorf("tile %.80q: %w", path, store.ErrNotFound)
	t, ok := parseTile(path)
	info, held := l.store.LogInfo(o)
	if !ok || !held {
		return nil, missing
	}
	first, span := uint64(t.N)<<height, uint64(1) // index of the first hash, and leaves per hash
	if t.L > 0 {
		span <<= height * t.L
	}
	if end := first + uint64(t.W); end > (info.Seq+1)/span {
		return nil, missing
	}
	if t.L < 0 {
		return l.entries(ctx, o, first, first+uint64(t.W))
	}
	b := l.mainOf(o)
	return b.nodes.Tile(t, b.leaves(ctx))
}

// Record returns the record of the entry with the given sequence number, in normal form.
func (l *Logs) Record(ctx context.Context, o ledger.Origin, seq string) ([]byte, error) {
	n, err := strconv.ParseUint(seq, 10, 64)
	if err != nil || strconv.FormatUint(n, 10) != seq {
		return nil, fmt.Errorf("entry %.80q: %w", seq, store.ErrNotFound)
	}
	e, err := l.store.Get(ctx, store.Ref{Origin: o, Seq: n})
	if err != nil {
		return nil, err
	}
	return e.Record, nil
}

// parseTile reads a path such as "0/x001/234.p/5" or "entries/067".
func parseTile(path string) (t tlog.Tile, ok bool) {
	level, number, _ := strings.Cut(path, "/")
	switch level {
	case "entries":
		level = "data" // package tlog's name for this level
	case "data":
		return t, false
	}
	t, err := tlog.ParseTilePath(fmt.Sprintf("tile/%d/%s/%s", height, level, number))
	return t, err == nil && t.L <= maxLevel && uint64(t.N) < ledger.MaxSeq>>height
}

// entries returns a bundle of leaves.
func (l *Logs) entries(ctx context.Context, o ledger.Origin, from, to uint64) ([]byte, error) {
	var bundle []byte
	for e, err := range l.store.Log(ctx, o, from, to) {
		if err != nil {
			return nil, err
		}
		bundle = binary.BigEndian.AppendUint16(bundle, uint16(len(e.RawHeader)+len(e.Signature)))
		bundle = append(append(bundle, e.RawHeader...), e.Signature[:]...)
	}
	return bundle, nil
}
