package node

import (
	"context"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/ballotstores"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookstores"
	"pyvnode/node/core/privacy"
	"pyvnode/node/services/mail"
)

// VaultApps lists everything that keeps data in the vault. Elections come first, because the books take
// any document for a note of their own.
var VaultApps = privacy.Apps{ballotstores.InVault, bookstores.InVault, {SweepCopy: mail.SweepForgotten}}

// compartments returns the index of the vault's compartments.
func compartments(ctx context.Context, votes ballots.Reader, shelf books.Reader) (privacy.Index, error) {
	index := privacy.NewIndex(VaultApps)
	if err := ballotstores.AddCompartments(ctx, index, votes); err != nil {
		return privacy.Index{}, err
	}
	return index, bookstores.AddCompartments(ctx, index, shelf)
}
