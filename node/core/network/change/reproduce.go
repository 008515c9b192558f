package change

import (
	"context"
	"fmt"
	"io"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/livehandover"
	"pyvnode/ledger/store"
)

// reproduce makes the cut that this node signed from its own ledger. A restored node gets its signature
// back from its peers, but they may never have fetched the cut, and it must not sign another (R5).
// The error is errUnserved if the ledger lacks entries of the cut.
func (p *Party) reproduce(ctx context.Context, s *livehandover.State, own handover.Signing) (err error) {
	frontier := own.Frontier
	if frontier == nil {
		if frontier, err = p.frontierBeforeSignings(ctx, s); err != nil {
			return err
		}
	}
	if frontier.Digest(p.genesis.Network()) != own.Digest || slices.ContainsFunc(frontier, p.lacks) {
		return errUnserved
	}

	// The cut can be reproduced. Note that now, so that it is not declared lost during a long copy.
	p.noteAttempt(p.own, nil)
	write := func(w io.Writer) error { return exportUpTo(ctx, p.o.Store, frontier, w) }
	if _, err := p.cuts.assemble(ctx, write, own.Of, own.Digest); err != nil {
		return fmt.Errorf("reproduce the cut: %w", err)
	}
	p.o.Log.Info("reproduced the final ledger that this node had signed", "digest", own.Digest.Short())
	return nil
}

// lacks reports whether the ledger is missing anything that a frontier's row covers: undisputed
// entries of the row's log, or the evidence that froze the log.
func (p *Party) lacks(row ledger.Row) bool {
	held, _ := p.o.Store.Row(row.Origin)
	if row.Frozen != nil && (held.Frozen == nil || held.Frozen.Evidence != row.Frozen.Evidence) {
		return true
	}
	return held.Size() < row.Size()
}

// frontierBeforeSignings guesses the frontier of a cut, for a signing record that does not state it.
// The guess is the current ledger without the signing records. That is right unless other entries
// arrived after the cut was made.
func (p *Party) frontierBeforeSignings(ctx context.Context, s *livehandover.State) (ledger.Frontier, error) {
	frontier := slices.Clone(p.o.Store.Held().Frontier)
	for i, row := range frontier {
		signing, signed := signingOf(s, row.Origin)
		if !signed || signing.Seq == 0 {
			continue
		}
		seal, err := p.o.Store.Get(ctx, store.Ref{Origin: row.Origin, Seq: signing.Seq - 1})
		if err != nil {
			return nil, fmt.Errorf("read the entry before a signature: %w", err)
		}
		frontier[i].Citation = seal.Citation()
	}
	return frontier, nil
}

// exportUpTo writes the part of a ledger that an earlier frontier covers as an entry file.
func exportUpTo(ctx context.Context, s *store.Store, frontier ledger.Frontier, w io.Writer) error {
	file, err := ledger.NewEntryFileWriter(w, s.Genesis())
	if err != nil {
		return err
	}

	for _, evidence := range s.Evidence() {
		if row, _ := frontier.Row(evidence.Origin()); row.Frozen == nil {
			continue
		}
		if err := file.WriteEvidence(evidence.Bytes()); err != nil {
			return err
		}
	}

	for e, err := range s.Chain(ctx) {
		if err != nil {
			return err
		}
		row, _ := frontier.Row(e.Header.Origin)
		disputed := row.Frozen != nil && e.Header.Seq >= row.Frozen.Seq
		if e.Header.Seq >= row.Size() && !disputed {
			continue
		}
		if err := file.Write(e); err != nil {
			return err
		}
	}
	return file.Close()
}

// recallSignature records in the node's decisions that it made the signature which it got back from
// its peers after a restore. After its next start the node no longer counts as restored, and would
// otherwise conclude that somebody else had signed with its key.
func (p *Party) recallSignature(s *livehandover.State) error {
	own, signed := signingOf(s, p.own)
	if !signed || !p.o.Restored || p.decided().Signed == own.Successor.Network() {
		return nil
	}
	return p.decide(func(d *decisions) { d.Signed = own.Successor.Network() })
}
