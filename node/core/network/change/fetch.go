package change

import (
	"cmp"
	"context"
	"errors"
	"io"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
)

// maxFetchDelay is the longest pause after a transfer of a cut has failed.
const maxFetchDelay = time.Minute

var errUnserved = errors.New("no neighbour has the cut")

// missingCut says why this node lacks the cut that a signer signed. At most one field is set.
type missingCut struct {
	err error // why the last transfer failed
	// unserved is the time since which no neighbour has been able to supply the cut (the proposed
	// final ledger), although its signer was online.
	unserved time.Time
}

// keepFetching fetches cuts apart from the other steps, which a slow peer must not delay.
func (p *Party) keepFetching(ctx context.Context, signed <-chan struct{}) {
	var retry <-chan time.Time
	for delay := stepDelay; ; {
		select {
		case <-signed:
			delay = 5 * stepDelay
		case <-retry:
			delay = min(2*delay, maxFetchDelay)
		case <-ctx.Done():
			return
		}

		err := p.fetchCuts(ctx)
		if errors.Is(err, errUnserved) {
			// No neighbour has the cut. Ask again soon: that is cheap, and deciding on a takeover
			// needs a recent answer.
			delay = min(delay, stepInterval)
		}
		if err != nil {
			p.o.Log.Debug("cannot fetch a cut", "error", err)
			retry = time.After(delay)
		}
		kick(p.wake)
	}
}

// fetchCuts fetches the cut that each signer has signed, starting with the assembler's. The other
// signers' cuts matter only after a takeover. They are always fetched, because a node that only
// relays cuts does not learn of takeovers. The error is errUnserved if cuts are missing, but no
// transfer failed.
func (p *Party) fetchCuts(ctx context.Context) error {
	s, err := p.state(ctx)
	if err != nil {
		return err
	}
	var wanted []handover.Signing
	for _, signing := range firstSignings(s) {
		if signing.Origin == p.assembler(signing.Of) {
			wanted = slices.Insert(wanted, 0, signing)
		} else {
			wanted = append(wanted, signing)
		}
	}

	var failed, unserved error
	for _, signing := range wanted {
		if p.cuts.has(signing.Digest) {
			continue
		}
		err := p.fetchCut(ctx, signing)
		if errors.Is(err, errUnserved) && signing.Origin == p.own {
			err = p.reproduce(ctx, s, signing)
		}
		p.noteAttempt(signing.Origin, err)
		kick(p.wake)

		if errors.Is(err, errUnserved) {
			unserved = err
		} else {
			failed = errors.Join(failed, err)
		}
	}
	return cmp.Or(failed, unserved)
}

// fetchCut fetches the cut of a signature. The error is errUnserved if no neighbour sent anything.
func (p *Party) fetchCut(ctx context.Context, signing handover.Signing) error {
	cause := errUnserved
	err := p.o.Node.FetchCut(ctx, signing.Digest, func(ctx context.Context, in io.Reader) error {
		// A neighbour is sending the cut. Note that now, so that the cut is not declared lost during
		// a long transfer.
		p.noteAttempt(signing.Origin, nil)
		_, cause = p.cuts.add(ctx, in, signing.Of, signing.Digest)
		return cause
	})
	if err != nil {
		return cmp.Or(cause, err)
	}
	return nil
}

// noteAttempt records how an attempt to get a signer's cut ended.
func (p *Party) noteAttempt(signer ledger.Origin, err error) {
	present := p.present(signer)

	p.mu.Lock()
	defer p.mu.Unlock()
	switch {
	case !errors.Is(err, errUnserved):
		p.missing[signer] = missingCut{err: err}
	case present:
		p.missing[signer] = missingCut{unserved: cmp.Or(p.missing[signer].unserved, time.Now())}
	default:
		delete(p.missing, signer)
	}
}
