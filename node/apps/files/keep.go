package files

import (
	"context"
	"unicode/utf8"

	"pyvnode/ledger/notary"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
)

const maxReason = 500 // characters

// KeepRequest declines the erasure of a file.
type KeepRequest struct {
	Ref
	Reason string `json:"reason,omitempty"` // for this node's journal; other parties do not get it
}

// Keep says in the ledger that this party keeps a file whose owner has erased it. It also takes back an erasure
// that was signed with this party's key, as long as no user has erased the file here.
func (s *Service) Keep(ctx context.Context, req KeepRequest, _ problem.Progress) (*client.File, error) {
	if utf8.RuneCountInString(req.Reason) > maxReason {
		return nil, problem.Refuse(problem.ClassUsage, "usage", "", "the reason has more than %d characters", maxReason)
	}
	a := s.app
	it, err := s.find(ctx, req.Ref)
	if err != nil {
		return nil, err
	}
	a.adding.Lock()
	defer a.adding.Unlock()
	if it, err = a.item(ctx, it.id); err != nil {
		return nil, err
	}

	switch state := it.state(); {
	case it.hasMarker():
		return nil, errWasErased(it)
	case it.decision(a.own) == notary.Kept:
		return a.describe(ctx, it)
	case state != ToErase && state != Erased:
		return nil, problem.Refuse(problem.ClassFailure, "file-not-to-erase", "", "nobody has asked this party to erase %s", it.name())
	}

	if _, err := s.ledger.Writer.Put(ctx, a.signClaim(it, notary.Kept)); err != nil {
		return nil, err
	}
	return s.describeChanged(ctx, it)
}
