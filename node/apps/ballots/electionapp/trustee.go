package electionapp

import (
	"context"
	"fmt"

	"pyvnode/ledger"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/trustee"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
)

// beTrustee performs this node's trustee duties in secret ballots (DKG and partial decryption)
// until ctx is done.
func (a *App) beTrustee(ctx context.Context) {
	trustee.Run(ctx, trustee.Options{
		Secrets:   a.secrets,
		Elections: a.tally,
		Own:       a.host.Own,
		Write:     a.host.Write,
		MaySign:   a.host.MayWrite,
		Ended:     func() bool { return a.host.Sealed(ctx) },
		Logger:    a.host.Log,
	})
}

func shareWarnings(losses []ballots.ShareLoss, parties ledger.Parties) (all []health.Warning) {
	for _, l := range losses {
		w := health.Warning{
			Reason:  "key-share-lost",
			Message: l.Message(parties),
			Grave:   l.TooFew(),
			Hint:    "ask them to restore the copy that they saved",
			ToDo:    problem.Do(problem.ShowBallot, l.Ballot.Short()),
		}
		if l.Own {
			w.Hint = "restore the store trustees from a backup that was made during the vote, or a copy that your officer saved"
			w.ToDo = problem.Do(problem.RestoreTrustee, l.Ballot.Short())
		}
		all = append(all, w)
	}
	return all
}

// keptShare is a key share of a ballot that was interrupted when its network ended.
type keptShare struct {
	ballot  ballots.BallotName
	secrets *trustee.Secrets
}

// destroySpentShares destroys the key shares of the ballots that were counted in earlier networks.
func (a *App) destroySpentShares(ctx context.Context) {
	var all []keptShare
	for e := range a.host.Reader.History(ctx) {
		kept, err := ballots.DestroySpentShares(ctx, e)
		if err != nil && ctx.Err() == nil {
			a.host.Log.Error("cannot destroy the key shares of an earlier network", "dir", e.Data, "error", err)
		}
		for _, ballot := range kept {
			all = append(all, keptShare{ballot, trustee.In(e.Data)})
		}
	}
	a.keptShares.Store(&all)
}

// keptShareWarnings warns of the key shares that earlier networks left behind.
func (a *App) keptShareWarnings() (all []health.Warning) {
	kept := a.keptShares.Load()
	if kept == nil {
		return nil
	}
	for _, k := range *kept {
		if _, err := k.secrets.Of(k.ballot.ID); err == nil {
			all = append(all, health.Warning{
				Reason:  "key-share-left",
				Message: fmt.Sprintf("this node still has a key share of the interrupted ballot %q", k.ballot.Title),
				Hint:    "enough shares together reveal every vote: destroy it",
				ToDo:    problem.Do(problem.ForgetTrustee, k.ballot.Short()),
			})
		}
	}
	return all
}
