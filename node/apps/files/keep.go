package files

import (
	"context"
	"fmt"
	"path/filepath"
	"unicode/utf8"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/notary"
	"pyvnode/node/base/problem"
	"pyvnode/node/client"
	"pyvnode/node/core/records"
)

const maxReason = 500 // characters

// KeepRequest declines the erasure of a file.
type KeepRequest struct {
	Ref
	Reason string `json:"reason,omitempty"` // for this node's journal; other parties do not get it
}

// Keep says in the ledger that this party keeps a file whose owner has erased it. It also takes back an erasure
// that was signed with this party's key, as long as no user has erased the file here. A node that cannot write to
// the ledger, such as an observer, notes the decision only for itself.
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
	case it.isKept() && !it.isErasedHere():
		return a.describe(ctx, it)
	case state != ToErase && state != Erased:
		return nil, problem.Refuse(problem.ClassFailure, "file-not-to-erase", "", "nobody has asked this party to erase %s", it.name())
	}

	if records.MayWrite(a.reader) != nil && !it.isErasedHere() {
		err = a.disk.keep(it.id)
	} else {
		_, err = s.ledger.Writer.Put(ctx, a.signClaim(it, notary.Kept))
	}
	if err != nil {
		return nil, err
	}
	return s.describeChanged(ctx, it)
}

// keep notes that this node declines to erase a file, in place of the claim that only a writer can make.
func (d *disk) keep(id ledger.Hash) error {
	path := d.path(KeptDir, id)
	err := durable.MkdirAll(filepath.Dir(path))
	if err == nil {
		err = durable.WriteFile(path, nil, durable.Private)
	}
	if err != nil {
		return fmt.Errorf("note that the file is kept: %w", err)
	}
	return nil
}

func (d *disk) isKept(id ledger.Hash) bool { return durable.Exists(d.path(KeptDir, id)) }
