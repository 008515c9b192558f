package ballots

import (
	"context"
	"errors"
	"io/fs"

	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed/ceremony"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/problem"
)

// KeyPart is the secret from which this trustee's key share for a ballot is derived. An officer
// can save a copy, restore it to a node that lost it, and destroy it if the ballot was interrupted.
type KeyPart struct {
	of   *BallotStatus
	kept *trustee.Secrets
}

// KeyPartOf returns this node's key share for a ballot, even if the node has lost the secret.
func KeyPartOf(s *BallotStatus, kept *trustee.Secrets) (*KeyPart, error) {
	if s.Sealed == nil || s.Sealed.Own() == 0 {
		return nil, problem.Refuse(problem.ClassDenied, "not-a-trustee", "do it on the node of a trustee; see who they are", "this node is not a trustee of the ballot").Try(problem.ShowBallot, s.Short())
	}
	return &KeyPart{s, kept}, nil
}

// Kept reports whether the node still has the secret.
func (k *KeyPart) Kept() (bool, error) {
	_, err := k.kept.Of(k.of.ID)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// missing turns a missing-file error into a refusal.
func (k *KeyPart) missing(err error) error {
	if !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if k.of.Sealed.Destroyed || (k.of.Sealed.Sole() && !k.Needed()) {
		why := "this node destroyed the key after the count"
		if k.of.Sealed.Count != ceremony.Opened {
			why = "the ballot will never be counted, so its key is no longer needed"
		}
		return problem.Refuse(problem.ClassNotFound, "no-secret", "destroy any copy that you saved", "%s", why)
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

// Restore installs a saved copy. The node recovers its progress from the ledger and resumes as a
// trustee.
func (k *KeyPart) Restore(ctx context.Context, secret *trustee.Secret) error {
	if secret.Ballot != k.of.ID || secret.Trustee != k.of.Sealed.Own() {
		return k.another(secret)
	}
	if k.of.Sealed.Sole() && !k.Needed() && !k.OwesProof() {
		return k.missing(fs.ErrNotExist)
	}
	if err := k.kept.Restore(ctx, secret); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return problem.Refuse(problem.ClassFailure, "already", "see how far the trustees are", "this node has its secret of the ballot, which is never overwritten").Try(problem.ShowBallot, k.of.Short())
}

// another returns the refusal for a secret of a different ballot or trustee.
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

// Needed reports whether the count still needs the secret.
func (k *KeyPart) Needed() bool { return k.of.Ended.IsZero() && !k.of.Sealed.Over(k.of.Final) }

// OwesProof reports whether the totals are unproved, and the secret could still help to prove them. An
// ended network takes no more proofs.
func (k *KeyPart) OwesProof() bool {
	s := k.of.Sealed
	return k.of.Ended.IsZero() && !s.Void && s.Trustees[s.Own()-1].Unproved
}

// Forget destroys the secret, along with those of the ballots that this one superseded. It refuses
// while the count or its proof needs the secret, unless anyway is set.
func (k *KeyPart) Forget(ctx context.Context, anyway bool) error {
	if _, err := k.kept.Of(k.of.ID); errors.Is(err, fs.ErrNotExist) {
		if k.of.Sealed.Destroyed { // the node was quicker
			return nil
		}
		return k.missing(err)
	}
	if k.Needed() && !anyway {
		return problem.Refuse(problem.ClassFailure, "count-not-final", "wait until the count is open and the close is confirmed; or destroy it anyway",
			"the secret is still needed: without it this trustee can never help to open the count").Try(problem.GiveOption, "unopened")
	}
	if k.OwesProof() && !anyway {
		return problem.Refuse(problem.ClassFailure, "count-not-final", "run the node until it has published the proof; or destroy it anyway",
			"the totals are unproved, and without the secret this trustee can never add its proof").Try(problem.GiveOption, "unopened")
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

// BallotID returns the ID of the ballot that the key share belongs to.
func (k *KeyPart) BallotID() record.ContentID { return k.of.ID }
