package change

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/livehandover"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
)

const (
	stepDelay    = 100 * time.Millisecond // minimum time between steps, so that a busy ledger costs little
	stepInterval = 2 * time.Second        // for conditions outside the ledger, such as presence
)

// Run takes the automatic steps of the protocol until ctx is done.
func (p *Party) Run(ctx context.Context) {
	var fetching sync.WaitGroup
	defer fetching.Wait()
	signed := make(chan struct{}, 1)
	fetching.Go(func() { p.keepFetching(ctx, signed) })
	changed, stop := p.o.Store.Watch()
	defer stop()
	var failure string
	for signings := 0; ; {
		if err := p.step(ctx); err == nil {
			failure = ""
		} else if ctx.Err() == nil && err.Error() != failure {
			failure = err.Error()
			p.o.Log.Warn("a step in the change of parties failed; retrying", "error", err)
		}
		if s, err := p.state(ctx); err == nil && len(s.Signings) != signings {
			signings = len(s.Signings)
			kick(signed)
		}
		select {
		case <-changed:
		case <-p.wake:
		case <-time.After(stepInterval):
		case <-ctx.Done():
		}
		select {
		case <-time.After(stepDelay):
		case <-ctx.Done():
			return
		}
	}
}

// firstSignings returns the first undisputed signing of each signer. Only a Byzantine one has more.
func firstSignings(s *livehandover.State) (first []handover.Signing) {
	seen := map[ledger.Origin]bool{}
	for _, signing := range s.Signings {
		if !signing.Disputed && !seen[signing.Origin] {
			first, seen[signing.Origin] = append(first, signing), true
		}
	}
	return first
}

// signingOf returns a signer's first undisputed signing, and whether there is one.
func signingOf(s *livehandover.State, signer ledger.Origin) (handover.Signing, bool) {
	for _, signing := range s.Signings {
		if signing.Origin == signer && !signing.Disputed {
			return signing, true
		}
	}
	return handover.Signing{}, false
}

// assembler returns the signer whose cut this node signs.
func (p *Party) assembler(of *handover.Proposal) ledger.Origin {
	if by := p.decided().Assembler; by != (ledger.Origin{}) {
		return by
	}
	return of.Terms.Proposer
}

// step takes the next step that is due, if any.
func (p *Party) step(ctx context.Context) error {
	p.acting.Lock()
	defer p.acting.Unlock()
	s, err := p.state(ctx)
	if err != nil || len(s.Proposals) == 0 || p.o.Gate.ended.Load() {
		return err
	}
	if err := p.recallSignature(s); err != nil {
		return err
	}
	for _, signing := range s.Signings {
		if signatures := s.Signatures(signing.Successor); len(signatures) >= s.Quorum {
			extended, err := p.o.Chain.Extend(signing.Successor, signatures)
			if err != nil {
				return err
			}
			return p.Adopt(extended)
		}
	}
	if !handover.IsSigner(p.genesis, p.own) || s.HasSigned(p.own) || p.o.Node.MaySign() != nil {
		return nil
	}
	if !s.HasSealed(p.own) && s.Justified != nil {
		return p.seal(ctx, s.Justified.Proposal, *s.Justified)
	}
	for _, signing := range firstSignings(s) {
		if signing.Origin == p.assembler(signing.Of) && p.cuts.has(signing.Digest) && p.canLead(s, signing.Origin) {
			if err = p.followAssembler(ctx, s, signing); !errors.Is(err, errInvalidCut) {
				return err
			}
		}
	}
	if s.HasSealed(p.own) {
		return p.assemble(ctx, s)
	}
	return p.sealOwnProposal(ctx, s)
}

var errInvalidCut = errors.New("invalid cut")

// followAssembler seals if necessary, and otherwise signs the assembler's successor (R4).
func (p *Party) followAssembler(ctx context.Context, s *livehandover.State, signing handover.Signing) error {
	// The cut may have been stored for another proposal.
	err := p.cuts.read(ctx, signing.Digest, func(cut *store.Store) error {
		if err := checkCut(ctx, cut, signing.Of, signing.Digest); err != nil {
			return fmt.Errorf("%w: %w", errInvalidCut, err)
		}
		return nil
	})
	switch {
	case err != nil:
		return err
	case !s.HasSealed(p.own):
		return p.seal(ctx, signing.Proposal)
	}
	return p.sign(ctx, signing.Of, signing.Digest)
}

// sealOwnProposal writes the first seal, once the conditions of R2 hold.
func (p *Party) sealOwnProposal(ctx context.Context, s *livehandover.State) error {
	own := p.ownProposal(s)
	if own == nil || len(handover.Undisputed(own.Approvals)) < s.Quorum {
		return nil
	}
	if waiting, err := p.obstacles(ctx, s, own); err != nil || len(waiting) > 0 {
		return err
	}
	if p.decided().Finish != own.ID {
		if loose, err := p.looseEnds(ctx, own); err != nil || len(loose) > 0 {
			return err
		}
	}
	approvals := slices.DeleteFunc(slices.Clone(own.Approvals), func(e handover.Entry) bool { return e.Disputed || e.Origin == p.own })
	approvals = approvals[:s.Quorum-1]
	for len(approvals) > ledger.MaxSeen { // witness entries bring the rest into the seal's past
		if err := p.cite(ctx, approvals[:ledger.MaxSeen]); err != nil {
			return err
		}
		approvals = approvals[ledger.MaxSeen:]
	}
	return p.seal(ctx, own.ID, approvals...)
}

// ownProposal returns this node's proposal unless it is withdrawn, or nil.
func (p *Party) ownProposal(s *livehandover.State) *handover.Proposal {
	for _, proposal := range s.Proposals {
		if proposal.Terms.Proposer == p.own && !proposal.Withdrawn() {
			return proposal
		}
	}
	return nil
}

// obstacles describes the conditions of R2, other than approvals, that do not hold yet.
func (p *Party) obstacles(ctx context.Context, s *livehandover.State, of *handover.Proposal) (waiting []string, err error) {
	signers, _ := handover.Signers(p.genesis)
	away := slices.DeleteFunc(slices.Clone(signers), p.present)
	if len(signers)-len(away) < s.Quorum {
		waiting = append(waiting, fmt.Sprintf("%d signers must be online with a current release; away: %s", s.Quorum, p.genesis.Parties.List(away)))
	}
	blocking, err := p.unfinished(ctx, Blocking, of.Terms.Abandon...)
	return append(waiting, blocking...), err
}

func (p *Party) seal(ctx context.Context, proposal ledger.Hash, cite ...handover.Entry) error {
	p.o.Node.BeforeSeal(ctx)
	err := p.write(ctx, handover.Record{Action: handover.ActionSeal, Proposal: proposal}, proposal, cite...)
	if err == nil {
		p.o.Log.Info("sealed this node's log for a change of parties", "proposal", proposal.Short())
	}
	return err
}

// assemble exports the cut and signs, if this node is the assembler and holds enough seals (R4).
func (p *Party) assemble(ctx context.Context, s *livehandover.State) error {
	for _, proposal := range s.Proposals {
		sealed := handover.Undisputed(proposal.Seals)
		if p.assembler(proposal) != p.own || len(sealed) < s.Quorum || !p.canLead(s, p.own) {
			continue
		}
		if p.quorumSince.IsZero() {
			p.quorumSince = time.Now()
		}
		signers, _ := handover.Signers(p.genesis)
		late := slices.ContainsFunc(signers, func(o ledger.Origin) bool { return !s.HasSealed(o) && p.present(o) })
		if late && time.Since(p.quorumSince) < p.o.Grace {
			return nil
		}
		write := func(w io.Writer) error { return export(ctx, p.o.Store, w) }
		digest, err := p.cuts.assemble(ctx, write, proposal, ledger.Hash{})
		if err != nil {
			return fmt.Errorf("assemble the cut: %w", err)
		}
		return p.sign(ctx, proposal, digest)
	}
	return nil
}

// Upper bounds on the size of a signature's record without a frontier, and of each row that it adds.
const (
	maxSignBytes = 1024
	maxRowBytes  = 256
)

// sign writes this party's signature of the successor network. The successor's genesis document
// names the cut (the final ledger of the current network) by its digest, and this node must have
// stored that cut. The record also lists the cut's frontier, unless that could exceed the size
// limit for records.
func (p *Party) sign(ctx context.Context, of *handover.Proposal, digest ledger.Hash) error {
	next, err := of.Terms.Successor(digest)
	if err != nil {
		return err
	}

	r := handover.Record{Action: handover.ActionSign, Proposal: of.ID, Digest: digest}
	err = p.cuts.read(ctx, digest, func(cut *store.Store) error {
		r.Frontier = cut.Held().Frontier
		return nil
	})
	if err != nil {
		return fmt.Errorf("read the cut: %w", err)
	}
	if len(r.Frontier)*maxRowBytes > p.genesis.RecordLimit()-maxSignBytes {
		r.Frontier = nil
	}

	if err := p.decide(func(d *decisions) { d.Signed = next.Network() }); err != nil {
		return err
	}
	err = p.write(ctx, r, next.Network())
	if err == nil {
		p.o.Log.Info("signed the successor network", "network", next.Network().Short())
	}
	return err
}

// cite writes a witness entry that cites the given entries.
func (p *Party) cite(ctx context.Context, entries []handover.Entry) error {
	d, err := p.mint(ctx, ledger.KindWitness, new(record.Dict), entries)
	if err != nil {
		return err
	}
	pending, err := p.o.Gate.Submit(ctx, p.o.Node.Submit, d)
	if err == nil {
		_, err = pending.Wait(ctx)
	}
	return err
}
