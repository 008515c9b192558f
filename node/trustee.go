package node

import (
	"context"
	"errors"

	"pyvnode/ledger"
	"pyvnode/node/ballots"
	"pyvnode/node/ballots/trustee"
	"pyvnode/node/health"
	"pyvnode/node/problem"
	"pyvnode/p2p"
)

// beTrustee performs this node's trustee duties in secret ballots (DKG and partial decryption)
// until ctx is done.
func (r *Running) beTrustee(ctx context.Context) {
	trustee.Run(ctx, trustee.Options{
		Secrets:   r.node.secrets,
		Elections: r.elections,
		Own:       *r.node.own,
		Write:     r.write,
		MaySign:   r.mayWrite,
		Ended:     func() bool { return errors.As(r.node.gate.Check(ctx), new(*p2p.NotReadyError)) },
		Logger:    r.log,
	})
}

// ShareWarnings warns of the unfinished secret ballots whose key shares are lost.
func (n *Node) ShareWarnings(ctx context.Context) ([]health.Warning, error) {
	losses, err := ballots.LostShares(ctx, n.Reader, n.secrets)
	return shareWarnings(losses, n.Genesis().Parties), err
}

func shareWarnings(losses []ballots.ShareLoss, parties ledger.Parties) (all []health.Warning) {
	for _, l := range losses {
		w := health.Warning{
			Reason: "key-share-lost", Message: l.Message(parties), Grave: l.TooFew(),
			Hint: "ask them to restore the copy that they saved", ToDo: problem.Do(problem.ShowBallot, l.Ballot.Short()),
		}
		if l.Own {
			w.Hint = "backups never contain key shares: restore the copy that your officer saved"
			w.ToDo = problem.Do(problem.RestoreTrustee, l.Ballot.Short())
		}
		all = append(all, w)
	}
	return all
}
