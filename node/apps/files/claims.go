package files

import (
	"context"
	"fmt"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/delay"
	"pyvnode/ledger/document"
	"pyvnode/ledger/notary"
	"pyvnode/node/base/access/authority"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/core/records/logindex"
)

const (
	// claimsAtOnce bounds how many proofs of work an erasure can wait for.
	claimsAtOnce = 16
	claimRetry   = time.Second
)

// writeClaims writes the missing claims until ctx is done.
func (a *App) writeClaims(ctx context.Context) {
	for {
		select {
		case <-a.claimsDue:
		case <-ctx.Done():
			return
		}

		more, err := a.writeNextClaims(ctx)
		if err != nil {
			a.host.Log.Debug("a claim about a file has not been written yet", "error", err)
			delay.Sleep(ctx, claimRetry)
		}
		if more || err != nil {
			notify(a.claimsDue)
		}
	}
}

// writeNextClaims writes some claims, and reports whether any were missing. Erasures come first, because other
// nodes pass a file on until they learn of one. The oldest files come first, so that a flood cannot delay them.
func (a *App) writeNextClaims(ctx context.Context) (found bool, err error) {
	for _, action := range []notary.Action{notary.Erased, notary.Received} {
		ids, _, err := a.members(ctx, logindex.Backward(lacking(action).prefix()), claimsAtOnce)
		if err != nil {
			return false, err
		}
		if ids != nil {
			return true, a.claim(ctx, ids, action)
		}
	}
	return false, nil
}

// claim writes a claim about those of some files that still lack it.
func (a *App) claim(ctx context.Context, ids []ledger.Hash, action notary.Action) error {
	if err := a.host.MayWrite(); err != nil {
		return err
	}
	var requests []intake.PutRequest
	for _, id := range ids {
		it, err := a.item(ctx, id)
		if err != nil {
			return err
		}
		if it.missingClaim() != action {
			continue
		}
		request, err := a.signClaim(it, action)
		if err != nil {
			return err
		}
		requests = append(requests, request)
	}

	outcomes, err := a.host.AutomaticWriter().By(authority.Node()).PutBatch(ctx, requests)
	if err != nil {
		return err
	}
	for _, out := range outcomes {
		if out.Err != nil {
			return out.Err
		}
	}
	for _, id := range ids {
		if _, err := a.item(ctx, id); err != nil {
			return err
		}
	}
	return nil
}

// signClaim returns the request that stores a claim. It prefers the form that release 0.9.0 reads, which counts
// only once.
func (a *App) signClaim(it item, action notary.Action) (intake.PutRequest, error) {
	now := time.Now()
	if action != notary.Kept && !it.has(a.own, action) {
		return a.sign(&notary.Statement{Action: action, ID: it.id}, now)
	}
	header, err := document.Header(notary.Kind, it.id.String(), now)
	if err != nil {
		return intake.PutRequest{}, err
	}
	return a.sign(&notary.Statement{Action: action, IDs: []ledger.Hash{it.id}, Header: header}, now)
}

// sign signs a statement about one file with the node's key, and returns the request that stores it.
func (a *App) sign(s *notary.Statement, at time.Time) (intake.PutRequest, error) {
	key, err := identity.Read(a.host.Data)
	if err != nil {
		return intake.PutRequest{}, fmt.Errorf("sign a statement about a file: %w", err)
	}
	doc := s.Sign(key)
	if s.By != a.own {
		return intake.PutRequest{}, fmt.Errorf("sign a statement about a file: %s has changed since the node started", identity.File)
	}
	return intake.PutRequest{Kind: notary.Kind, JSON: doc, Key: s.FileIDs()[0].String(), Time: at}, nil
}
