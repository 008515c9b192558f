package change

import (
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/livehandover"
	"pyvnode/ledger/store"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
)

// cutCache is the database cache size of an open cut, in bytes.
const cutCache = 8 << 20

// CutDir returns the directory of the checked cut with a digest. It has the layout of a data
// directory.
func CutDir(data string, digest ledger.Hash) string {
	return filepath.Join(data, Dir, "cut-"+digest.String())
}

// cuts stores the cuts that a node has assembled or fetched. After a takeover there may be several.
type cuts struct {
	data    string
	genesis *ledger.Genesis
	minFree uint64
}

func (c cuts) has(digest ledger.Hash) bool {
	_, err := os.Stat(CutDir(c.data, digest))
	return err == nil
}

// read opens a stored cut for the duration of do.
func (c cuts) read(ctx context.Context, digest ledger.Hash, do func(*store.Store) error) error {
	d, _, err := store.OpenDir(ctx, CutDir(c.data, digest), store.DirOptions{Options: store.Options{ReadOnly: true}, CacheBytes: cutCache, Frugal: true})
	if err != nil {
		return err
	}
	return errors.Join(do(d.Store), d.Close())
}

// checkCut applies R4 to a cut alone: it must have the digest, and a quorum of undisputed seals of
// the proposal.
func checkCut(ctx context.Context, cut *store.Store, of *handover.Proposal, digest ledger.Hash) error {
	next, err := of.Terms.Successor(digest)
	if err != nil {
		return err
	}
	terms, err := livehandover.TermsInForce(ctx, cut, next)
	if err != nil {
		return err
	}
	// Another signer could copy the document into a proposal of its own, to become the assembler.
	if raw, err := terms.Encode(); err != nil || handover.ProposalID(raw) != of.ID {
		return errors.New("the cut seals another proposal")
	}
	return nil
}

// add imports an entry file, verifying every entry, and keeps it if it is a valid cut of the
// proposal. If want is not zero, it must have that digest.
func (c cuts) add(ctx context.Context, in io.Reader, of *handover.Proposal, want ledger.Hash) (digest ledger.Hash, err error) {
	fresh := filepath.Join(c.data, Dir, "fetching")
	if want.IsZero() {
		fresh = filepath.Join(c.data, Dir, "assembling")
	}
	if err := os.RemoveAll(fresh); err != nil {
		return digest, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(fresh)) }()
	if err := store.CreateDir(ctx, fresh, c.genesis); err != nil {
		return digest, err
	}
	d, _, err := store.OpenDir(ctx, fresh, store.DirOptions{Options: store.Options{MinFree: 2 * c.minFree}, CacheBytes: cutCache, Frugal: true})
	if err != nil {
		return digest, err
	}
	if _, err = intake.RestoreEntries(ctx, d.Store, in, nil); err == nil {
		if digest = want; want.IsZero() {
			digest = d.Held().Digest
		}
		err = checkCut(ctx, d.Store, of, digest)
	}
	if err := errors.Join(err, d.Close()); err != nil || c.has(digest) {
		return digest, err
	}
	if err := durable.Rename(fresh, CutDir(c.data, digest)); err != nil {
		return digest, err
	}
	return digest, durable.SyncDir(filepath.Dir(fresh))
}

// assemble stores the entry file that write produces as a cut. It passes the same checks as a fetched
// one; see [cuts.add].
func (c cuts) assemble(ctx context.Context, write func(io.Writer) error, of *handover.Proposal, want ledger.Hash) (ledger.Hash, error) {
	in, out := io.Pipe()
	exported := make(chan struct{})
	go func() {
		defer close(exported)
		out.CloseWithError(write(out))
	}()
	digest, err := c.add(ctx, in, of, want)
	in.CloseWithError(err)
	<-exported
	return digest, err
}

func export(ctx context.Context, s *store.Store, w io.Writer) error {
	_, err := records.NewReader(s, nil).ExportEntries(ctx, w, nil)
	return err
}

// ReadCut calls use with the stored cut that has the given digest.
func (p *Party) ReadCut(ctx context.Context, digest ledger.Hash, use func(*store.Store) error) error {
	return p.cuts.read(ctx, digest, use)
}

// ExportCut writes the cut with a digest as an entry file, or nothing if the node does not hold it.
func (p *Party) ExportCut(ctx context.Context, digest ledger.Hash, w io.Writer) error {
	if !p.cuts.has(digest) {
		return nil
	}
	return p.cuts.read(ctx, digest, func(s *store.Store) error { return export(ctx, s, w) })
}
