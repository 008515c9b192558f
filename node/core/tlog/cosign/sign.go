package cosign

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/libp2p/go-libp2p/core/network"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/node/core/records"
	"pyvnode/p2p/netstatus"
)

// announceTime limits how long a cosigner that hangs can delay a receipt.
const announceTime = time.Second

// maySign returns an error if this node must not sign checkpoints of the network now.
func (n *Checkpoints) maySign() error {
	err := n.service.o.MaySign()
	refusal, _ := errors.AsType[*netstatus.NotReadyError](err)
	switch {
	case !n.isFinal(), refusal != nil && refusal.Paused != "":
		return err
	case n.ended() && n.genesis.Quorum > 0 && !n.certified:
		return errors.New("the network has ended, and no quorum signed its final ledger")
	}
	return nil
}

// cosign cosigns a checkpoint if the rules in the package documentation allow it.
func (n *Checkpoints) cosign(ctx context.Context, c *proof.Signed) (*proof.Signed, error) {
	if err := n.maySign(); err != nil {
		return nil, err
	}
	vouched := func(o ledger.Origin) uint64 {
		if n.isFinal() {
			return n.Covered(o)
		}
		return n.live.SeenBacked(o)
	}
	if c.Size == 0 || !n.awaitBriefly(ctx, func() bool { return c.Size <= vouched(c.Origin) }) {
		return nil, fmt.Errorf("for %v, this node has seen %d entries that enough cosigners vouch for, not %d",
			c.Origin, vouched(c.Origin), c.Size)
	}

	root, err := n.store.Root(ctx, c.Origin, c.Size)
	if err != nil {
		return nil, err
	}
	if root != c.Root {
		return nil, fmt.Errorf("in this node's copy, the first %d entries have root %s, not %s",
			c.Size, root.Beside(c.Root), c.Root.Beside(root))
	}

	var cosigned *proof.Signed
	err = n.last.sign(c.Origin, c.Size, func() (err error) {
		cosigned, err = c.Cosign(n.genesis, n.service.o.Own, n.service.o.Key, time.Now())
		return err
	})
	return cosigned, err
}

// gather signs a checkpoint of the confirmed part of this node's log, which must include entry seq, and
// collects cosignatures for it.
func (n *Checkpoints) gather(ctx context.Context, seq uint64) (*proof.Signed, error) {
	own := n.service.o.Own
	if err := n.maySign(); err != nil {
		return nil, err
	}
	if !n.awaitBriefly(ctx, func() bool { return seq < n.Covered(own) }) { // a peer may have counted first
		return nil, &records.UnconfirmedError{Origin: own, Seq: seq}
	}

	select {
	case n.gathering <- struct{}{}:
		defer func() { <-n.gathering }()
	case <-ctx.Done():
		return nil, context.Cause(ctx)
	}
	if c := n.kept.covering(ctx, own, seq); c != nil { // another caller was faster
		return c, nil
	}

	size := max(n.Covered(own), seq+1) // the count can fall if a confirmer forks

	// The log may have been sealed during the waits, so size may include entries that are not final.
	if err := n.maySign(); err != nil {
		return nil, err
	}
	if n.isFinal() && size > n.Covered(own) {
		return nil, &records.UnconfirmedError{Origin: own, Seq: seq}
	}

	root, err := n.store.Root(ctx, own, size)
	if err != nil {
		return nil, err
	}
	c, err := proof.SignCheckpoint(n.genesis, n.service.o.Key, proof.Checkpoint{Origin: own, Size: size, Root: root})
	if err != nil {
		return nil, err
	}
	if c, err = n.gatherSignatures(ctx, c); err != nil {
		return nil, err
	}

	ctx = context.WithoutCancel(ctx)
	n.announce(ctx, c) // first, so that the checkpoint of any receipt outlives this node
	return c, n.keep(ctx, c)
}

// gatherSignatures asks all cosigners concurrently and stops at a quorum.
func (n *Checkpoints) gatherSignatures(ctx context.Context, unsigned *proof.Signed) (*proof.Signed, error) {
	type reply struct {
		by     ledger.Origin
		signed *proof.Signed
		err    error
	}
	var asking sync.WaitGroup
	defer asking.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()

	replies := make(chan reply, len(n.genesis.Cosigners))
	for _, by := range n.genesis.Cosigners {
		asking.Go(func() {
			r := reply{by: by}
			if by == n.service.o.Own {
				r.signed, r.err = n.cosign(ctx, unsigned)
			} else {
				r.signed, r.err = n.service.ask(ctx, by.PeerID(), n.genesis, &request{Sign: unsigned.Note})
			}
			replies <- r
		})
	}

	c := unsigned
	var refused []string
	for range n.genesis.Cosigners {
		if c.Enough(n.genesis) == nil {
			break
		}
		r := <-replies
		if r.err == nil {
			r.signed, r.err = c.Merge(n.genesis, r.signed)
		}
		if r.err != nil {
			refused = append(refused, fmt.Sprintf("%s: %v", n.genesis.Parties.Of(r.by), r.err))
			continue
		}
		c = r.signed
	}
	if err := c.Enough(n.genesis); err != nil {
		return nil, fmt.Errorf("%w: %s", err, strings.Join(refused, "; "))
	}
	return c, nil
}

// announce sends a complete checkpoint to the connected cosigners, which keep it. Release 0.3.0 takes
// it for a request to sign again, which does no harm.
func (n *Checkpoints) announce(ctx context.Context, c *proof.Signed) {
	ctx, cancel := context.WithTimeout(network.WithNoDial(ctx, "announce a checkpoint"), announceTime)
	defer cancel()

	var sending sync.WaitGroup
	for _, to := range n.genesis.Cosigners {
		if to != n.service.o.Own {
			sending.Go(func() {
				_, _ = n.service.exchange(ctx, to.PeerID(), &request{Sign: c.Note}) // one that misses it asks later
			})
		}
	}
	sending.Wait()
}
