package files

import (
	"context"
	"errors"
	"io"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/node/base/problem"
)

// Download is the verified content of a file. The caller must close it.
type Download struct {
	*io.SectionReader
	io.Closer
	ID   ledger.Hash
	Name string
}

// Open verifies a file, and returns its content.
func (s *Service) Open(ctx context.Context, ref Ref) (*Download, error) {
	it, err := s.find(ctx, ref)
	if err != nil {
		return nil, err
	}
	f, header, err := s.open(ctx, it)
	if err != nil {
		return nil, err
	}

	start := int64(len(header.Line()))
	return &Download{SectionReader: io.NewSectionReader(f, start, it.size-start), Closer: f, ID: it.id, Name: header.Name}, nil
}

func (s *Service) open(ctx context.Context, it item) (*object, notary.Header, error) {
	if err := s.app.checkReadable(it); err != nil {
		return nil, notary.Header{}, err
	}
	if !it.hasObject() {
		return nil, notary.Header{}, errAbsentHere(it)
	}
	if it.add == nil {
		return s.openUnrecorded(it)
	}

	f, header, err := s.app.disk.openVerified(ctx, it)
	if err == nil {
		return f, header, nil
	}

	now, lookupErr := s.app.refresh(ctx, it.id)
	switch {
	case now.isErasedHere():
		err = errWasErased(it)
	case errors.Is(err, notary.ErrMismatch):
		err = errDamaged(it)
	}
	return nil, notary.Header{}, errors.Join(err, lookupErr)
}

// checkReadable returns an error if this party has erased a file, or may have.
func (l *library) checkReadable(it item) error {
	switch {
	case it.isErasedHere() && it.hasObject() && !it.hasMarker():
		return problem.Refuse(problem.ClassNotFound, "file-erased", "if somebody else signed that with your key, keep the file, which unlocks it",
			"this party says that it erased %s, so the copy that it still has is locked", it.name()).Try(problem.KeepFile, it.id.Short())
	case it.isErasedHere():
		return errWasErased(it)
	case l.isPaused():
		return problem.Refuse(problem.ClassFailure, "file-paused", "wait until it has its own records back from the other parties",
			"this node is paused, and cannot know yet whether it has erased %s", it.name())
	}
	return nil
}

// openUnrecorded opens an object that has no statement to check it against, so that its owner can add
// it again.
func (s *Service) openUnrecorded(it item) (*object, notary.Header, error) {
	f, err := s.app.disk.open(it.id, it.holding)
	if err != nil {
		return nil, notary.Header{}, err
	}
	header, err := notary.ReadHeader(f)
	if err != nil {
		return nil, notary.Header{}, errors.Join(err, f.Close())
	}
	return f, header, nil
}

// errAbsentHere explains why the node has no object of a file.
func errAbsentHere(it item) error {
	switch it.state() {
	case Waiting:
		return problem.Refuse(problem.ClassFailure, "file-waiting", "keep this node online together with a party that has it",
			"%s has not arrived yet", it.name())
	case Undelivered:
		return problem.Refuse(problem.ClassFailure, "file-undelivered", "ask a holder in the network to share it, or import a saved copy",
			"%s cannot arrive: the parties that could send it have left, are frozen or have erased it, or they refuse this node", it.name())
	case Missing, NotRecorded, Unknown:
		return problem.Refuse(problem.ClassFailure, "file-missing", refetchHint, "%s is missing from this node's disk", it.name())
	}
	return errWasErased(it)
}

func errDamaged(it item) error {
	return problem.Refuse(problem.ClassBad, "file-damaged", refetchHint, "this node's copy of %s is damaged", it.name())
}

func errWasErased(it item) error {
	return problem.Refuse(problem.ClassNotFound, "file-erased", "", "%s was erased", it.name())
}

func errNotRecorded(it item) error {
	hint := "download it, and add it again"
	if it.mayLackRecord {
		hint = "keep the file, and let this node catch up, because its ledger may be incomplete. If the parties refuse it, ask one to admit it again"
	}
	return problem.Refuse(problem.ClassNotFound, "file-not-recorded", hint, "the ledger has no record of %s", it.name())
}
