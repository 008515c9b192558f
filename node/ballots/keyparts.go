package ballots

import (
	"context"
	"errors"
	"io/fs"

	"pyvnode/ledger/record"
	"pyvnode/node/ballots/trustee"
	"pyvnode/node/problem"
)

// KeyPart is what this node keeps as a trustee of a secret ballot: the secret of which its part of the key is made. An officer
// saves a copy, gives it back to a node that lost it, and destroys it when the count is final.
type KeyPart struct {
	of   *BallotStatus
	kept *trustee.Secrets
}

// KeyPartOf returns the part that this node has in the key of a ballot, whether it keeps it or has lost it.
func KeyPartOf(s *BallotStatus, kept *trustee.Secrets) (*KeyPart, error) {
	if s.Sealed == nil || s.Sealed.Own() == 0 {
		return nil, problem.Refuse(problem.ClassDenied, "not-a-trustee", "do it on the node of a trustee; see who they are", "this node is not a trustee of the ballot").Try(problem.ShowBallot, s.Short())
	}
	return &KeyPart{s, kept}, nil
}

// Kept reports whether the node has it.
func (k *KeyPart) Kept() (bool, error) {
	_, err := k.kept.Of(k.of.ID)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// missing says that there is nothing to be saved or destroyed.
func (k *KeyPart) missing(err error) error {
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return problem.Refuse(problem.ClassNotFound, "no-secret", "there is one once its officer has accepted", "this node has no secret of the ballot").Try(problem.AcceptTrustee, k.of.Short())
}

// Copy returns the file that an officer keeps in a safe place.
func (k *KeyPart) Copy() ([]byte, error) {
	secret, err := k.kept.Of(k.of.ID)
	if err != nil {
		return nil, k.missing(err)
	}
	return secret.Bytes()
}

// Restore takes back a copy. The node finds out from the ledger what it has done, and goes on as a trustee.
func (k *KeyPart) Restore(ctx context.Context, secret *trustee.Secret) error {
	if secret.Ballot != k.of.ID || secret.Trustee != k.of.Sealed.Own() {
		return k.another(secret)
	}
	if err := k.kept.Keep(ctx, secret); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return problem.Refuse(problem.ClassFailure, "already", "see how far the trustees are", "this node has its secret of the ballot, which is never overwritten").Try(problem.ShowBallot, k.of.Short())
}

// another says whose secret a file has.
func (k *KeyPart) another(secret *trustee.Secret) error {
	if secret.Ballot != k.of.ID {
		return problem.Refuse(problem.ClassFailure, "other-secret", "name the ballot to which it belongs", "the file has the secret of ballot %s", BallotName{ID: secret.Ballot}.Short())
	}
	whose := "of another trustee"
	if n := secret.Trustee; n <= len(k.of.Sealed.Trustees) {
		whose = "of " + k.of.Parties.Of(k.of.Sealed.Trustees[n-1].Origin)
	}
	return problem.Refuse(problem.ClassFailure, "other-secret", "each trustee has a secret of its own", "the file has the secret %s", whose)
}

// Needed reports whether the count still needs it.
func (k *KeyPart) Needed() bool { return !k.of.Sealed.Over(k.of.Final) }

// Forget destroys it, with those of the ballots of which this one took the place. If the count still needs it, anyway has to say so.
func (k *KeyPart) Forget(ctx context.Context, anyway bool) error {
	if _, err := k.kept.Of(k.of.ID); errors.Is(err, fs.ErrNotExist) {
		return k.missing(err)
	}
	if k.Needed() && !anyway {
		return problem.Refuse(problem.ClassFailure, "count-not-final", "wait until the count is open and the close is confirmed; or destroy it all the same",
			"the secret is still needed: without it this trustee can never help to open the count").Try(problem.GiveOption, "unopened")
	}
	// The definition's own list of amended ballots is only its registrar's claim, and could name a
	// running ballot of another party.
	ballots := []record.ContentID{k.of.ID}
	for _, a := range k.of.Amended {
		ballots = append(ballots, a.Ballot)
	}
	for _, id := range ballots {
		if err := k.kept.Forget(ctx, id); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return nil
}
