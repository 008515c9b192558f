package files

import (
	"cmp"
	"context"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/delay"
	"pyvnode/ledger/document"
	"pyvnode/ledger/notary"
	"pyvnode/node/base/access/authority"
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
		ids, _, err := a.members(ctx, logindex.Backward(lacking(action).prefix()), a.idsPerStatement(0))
		if err != nil {
			return false, err
		}
		if ids != nil {
			return true, a.claim(ctx, ids, action)
		}
	}
	return false, a.announce(ctx)
}

// announce says received about one of this party's own private records, if the ledger has no statement yet. Private
// records can have any kind, so other nodes begin to look for them only then. A network without them saves that work.
func (a *App) announce(ctx context.Context) error {
	if a.hasStatements(ctx) {
		return nil
	}
	for it, err := range a.items(ctx, logindex.Forward(allRecords.prefix())) {
		if err == nil && (it.add == nil || !it.isOwn()) {
			continue
		}
		if err = cmp.Or(err, a.host.MayWrite()); err == nil {
			request := a.signList(&notary.Statement{Action: notary.Received, IDs: []ledger.Hash{it.id}})
			_, err = a.host.AutomaticWriter().By(authority.Node()).Put(ctx, request)
		}
		return err
	}
	return nil
}

// claim writes a claim about those of some files that still lack it.
func (a *App) claim(ctx context.Context, ids []ledger.Hash, action notary.Action) error {
	if err := a.host.MayWrite(); err != nil {
		return err
	}
	all, err := a.itemsOf(ctx, ids)
	if err != nil {
		return err
	}

	var requests []intake.PutRequest
	var documents, claimed []ledger.Hash
	for _, it := range all {
		switch {
		case it.missingClaim() != action:
			continue
		case it.isDocument():
			documents = append(documents, it.id)
		case len(requests) == claimsAtOnce:
			continue
		default:
			requests = append(requests, a.signClaim(it, action))
		}
		claimed = append(claimed, it.id)
	}
	if documents != nil {
		requests = append(requests, a.signList(&notary.Statement{Action: action, IDs: documents}))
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
	_, err = a.itemsOf(ctx, claimed)
	return err
}

// idsPerStatement returns the number of IDs that fit into one record, beside a number of recipients.
func (a *App) idsPerStatement(recipients int) int {
	const (
		otherFields   = 300 // bytes
		idSize        = 2*ledger.HashSize + len(`"",`)
		recipientSize = 55
	)
	room := a.host.Genesis().RecordLimit() - recordOverhead - otherFields - recipients*recipientSize
	return min(max(1, room/idSize), notary.MaxIDs)
}

// signClaim returns the request that stores a claim. For a file, it prefers the form that release 0.9.0 reads, which
// counts only once.
func (a *App) signClaim(it item, action notary.Action) intake.PutRequest {
	if action != notary.Kept && !it.has(a.own, action) {
		return a.sign(&notary.Statement{Action: action, ID: it.id}, time.Now())
	}
	return a.signList(&notary.Statement{Action: action, IDs: []ledger.Hash{it.id}})
}

// signList binds a statement with IDs to a new record, and returns the request that stores it.
func (a *App) signList(s *notary.Statement) intake.PutRequest {
	now := time.Now()
	s.Header, _ = document.Header(notary.Kind, s.IDs[0].String(), now) // The put rejects an invalid time too.
	return a.sign(s, now)
}

// sign signs a statement with the node's key, and returns the request that stores it.
func (a *App) sign(s *notary.Statement, at time.Time) intake.PutRequest {
	doc := s.Sign(a.host.Key)
	return intake.PutRequest{Kind: notary.Kind, JSON: doc, Key: s.FileIDs()[0].String(), Time: at}
}
