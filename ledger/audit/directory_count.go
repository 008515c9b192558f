//go:build !js

package audit

import (
	"context"
	"path/filepath"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count/marks"
	"pyvnode/ledger/store"
)

// savedCounts returns the counts of confirmations that the node has saved, the largest first. It
// returns none if the audit cannot reproduce them: without signatures it cannot tell which entries
// are sound, and an incremental audit cannot recount from the start.
func savedCounts(g *ledger.Genesis, o Options) []marks.Saved {
	if o.Data == "" || o.SkipSignatures || o.Since != nil || g.Quorum == 0 {
		return nil
	}
	return marks.Load(cacheOf(o.Data, g.Network()), &g.Rules)
}

// checkSaved compares each saved count with a recount of the same entries. It skips a saved count
// that has entries outside the ledger, because a node never uses such a count unchanged.
func (r *recount) checkSaved(ctx context.Context, all []marks.Saved) error {
	if !r.chain.report.Clean() { // damage would explain any difference
		return nil
	}

	for _, saved := range slices.Backward(all) {
		if !r.coversAll(saved.Counter) {
			continue
		}

		inSaved := func(e ledger.Citation) bool { return r.countedIn(saved.Counter, e) }
		if slices.ContainsFunc(r.counter.Branches(), func(b marks.Branch) bool { return !inSaved(b.Tip) }) {
			r.counter = marks.New(&r.chain.genesis.Rules)
		}
		if err := r.add(ctx, inSaved); err != nil {
			return err
		}

		if !saved.Equal(r.counter) {
			r.chain.report.where(filepath.Join(store.CachePath(""), saved.File().Name), ReasonCount,
				"the saved count of confirmations differs from a full recount; stop the node and delete %s, which loses nothing",
				store.CachePath(""))
		}
	}
	return nil
}

// coversAll reports whether the frontier covers every entry of a count.
func (r *recount) coversAll(counter *marks.Counter) bool {
	return !slices.ContainsFunc(counter.Branches(), func(b marks.Branch) bool { return !r.coversBranch(b) })
}

// coversBranch reports whether the frontier covers a branch, and agrees on whether it is a main branch.
func (r *recount) coversBranch(b marks.Branch) bool {
	c := r.chain
	if b.Main {
		return c.onMain(b.Tip) && r.covers(b.Tip)
	}
	return !c.onMain(b.First) && r.reached[b.Tip.Hash] != nil
}
