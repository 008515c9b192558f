package auditcmd

import (
	"context"
	"errors"
	"slices"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/ledger/store"
	"pyvnode/node"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// copyState says what the data directory's ledger has at the place that a receipt names.
type copyState string

const (
	copyAgrees   copyState = "agrees"
	copyDisputes copyState = "disputes"
	copyDiffers  copyState = "differs"
	copyLacks    copyState = "lacks"
)

var copyTexts = map[copyState]string{
	copyAgrees:   "has this entry",
	copyDisputes: `has this entry, in a log that its writer has forked; see "pyvnode evidence list"`,
	copyDiffers:  "HAS ANOTHER ENTRY at this place",
	copyLacks:    "does not have this entry; sync, and if it is still missing, ask its writer why",
}

// compareWithCopy sets r.Copy if the data directory has the receipt's network. It returns an error only if that copy
// contradicts the receipt.
func (r *verifiedReceipt) compareWithCopy(ctx context.Context, a *cli.App) error {
	if own, err := a.ReadChain(""); err != nil || own.Index(r.Network) < 0 {
		return nil // Most people who verify a receipt have no node.
	}
	err := a.WithNode(ctx, func(n *node.Node) (err error) {
		r.Copy, err = lookUp(ctx, n.Reader, r.Receipt)
		return err
	})
	if err != nil {
		r.NotChecked = append(r.NotChecked, "the ledger in "+a.Config.Data()+": "+problem.MessageOf(err))
	}

	if r.Copy != copyDiffers {
		return nil
	}
	return problem.Refuse(problem.ClassBad, "forked", "keep the receipt, which proves that, and show it to the other parties",
		"the receipt is genuine, but this node's copy has another entry at %s, so that party has signed two histories",
		cli.PlaceText(r.Place.Origin, r.Place.Seq))
}

func lookUp(ctx context.Context, all *records.Reader, r *records.Receipt) (copyState, error) {
	in := all.InNetwork(ctx, r.Network)
	if in.Genesis().Network() != r.Network {
		return copyLacks, nil
	}
	entries, err := store.EntriesAt(ctx, in.Store(), store.Ref{Origin: r.Place.Origin, Seq: r.Place.Seq})
	if err != nil && !errors.Is(err, store.ErrNotFound) {
		return "", err
	}

	hasEntry := slices.ContainsFunc(entries, func(e *store.Stored) bool { return e.Hash == r.Place.Hash })
	fork := in.Store().EvidenceOf(r.Place.Origin)
	switch {
	case len(entries) == 0:
		return copyLacks, nil
	case !hasEntry:
		return copyDiffers, nil
	case fork != nil && fork.Seq() <= r.Place.Seq:
		return copyDisputes, nil
	}
	return copyAgrees, nil
}
