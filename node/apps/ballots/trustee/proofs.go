package trustee

import (
	"context"
	"errors"

	"pyvnode/ledger/durable"
	"pyvnode/ledger/election"
	"pyvnode/ledger/sealed/ceremony"
)

// owesProof reports whether this node must keep its key share for a decrypted sum: it can prove its
// partial decryption, and neither that proof nor a threshold of proofs is confirmed yet.
func (r *runner) owesProof(ctx context.Context, def *election.Definition, seen *Seen, c *Count) (bool, error) {
	if !r.canProve(def, seen, c) {
		return false, nil
	}

	checked := map[int]bool{} // an honest trustee writes one proof, so a flood of them is not verified
	proved := 0
	for _, at := range seen.Said.Records {
		share, ok := at.Says.(ceremony.Share)
		if !ok || share.Sum != c.Sum || share.Trustee != at.Trustee || !share.HasProof() || at.Disputed || checked[at.Trustee] {
			continue
		}
		checked[at.Trustee] = true

		place, err := r.Elections.PlaceOf(ctx, def.Sealed.Trustees[at.Trustee-1], at.Seq)
		if err != nil {
			return false, err
		}
		if !r.confirmed(&place) || c.sum.CheckProvedShare(c.key, &share.Share) != nil {
			continue
		}
		proved++
		if place.Origin == r.Own || proved == def.Sealed.Threshold {
			return false, nil
		}
	}
	return true, nil
}

// canProve reports whether a proof of this node could still reach the ledger.
func (r *runner) canProve(def *election.Definition, seen *Seen, c *Count) bool {
	if r.Ended != nil && r.Ended() {
		return false
	}
	secret, err := r.Secrets.Of(def.ID)
	if err != nil { // a crash may have left it half erased; other errors may pass
		return !errors.As(err, new(*durable.DamageError))
	}
	gave := secret.Gave(seen.Said)
	return gave.IsZero() || gave == c.Sum
}
