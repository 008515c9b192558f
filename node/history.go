package node

import (
	"context"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/store"
	"pyvnode/node/ballots"
	"pyvnode/node/ballots/trustee"
	"pyvnode/node/books"
	"pyvnode/node/books/motions"
	"pyvnode/node/health"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/tlog/cosign"
	"pyvnode/node/tlog/tiles"
	"pyvnode/node/web/public"
	"pyvnode/p2p"
)

// CheckpointsFile is the file in which a node saves cosigned checkpoints, from which it makes
// receipts after the network has ended.
const CheckpointsFile = "checkpoints.json"

// earlierNetwork is a running node's view of an earlier network.
type earlierNetwork struct {
	*records.Earlier
	tiles       *tiles.Logs
	checkpoints *cosign.Ended
}

// openHistory opens the available ledgers of earlier networks into r.earlier.
func (r *Running) openHistory(ctx context.Context) {
	for e := range records.History(ctx, r.node.Reader) {
		saved := r.cosigning.AddEnded(e.Store(), filepath.Join(e.Data, CheckpointsFile))
		r.earlier = append(r.earlier, &earlierNetwork{e, r.tiles.AddEarlier(e.Store(), saved.Checkpoint, e.Certified()), saved})
	}
}

// earlierRecords returns the number of entries in earlier networks, without witness entries.
func (r *Running) earlierRecords() (n uint64) {
	for _, e := range r.earlier {
		n += listedRecords(e.Store())
	}
	return n
}

// listedRecords returns the number of entries that lists show of a ledger, or 0 if it cannot be read.
func listedRecords(s *store.Store) (n uint64) {
	c, err := store.CatalogOf(context.Background(), s)
	if err != nil {
		return 0
	}
	for _, kind := range c.Kinds() {
		if kind != ledger.KindWitness {
			n += c.Count(kind)
		}
	}
	return n
}

// formerParties returns the names that parties had in earlier networks.
func (r *Running) formerParties() ledger.Parties {
	all := ledger.Parties{}
	for _, e := range slices.Backward(r.earlier) {
		maps.Copy(all, e.Genesis().Parties)
	}
	return all
}

// checkpointsTime limits how long a node collects checkpoints before its network ends.
const checkpointsTime = 10 * time.Second

// keepCheckpoints saves each log's newest cosigned checkpoint, so that receipts can still be made
// after the network has ended.
func (r *Running) keepCheckpoints(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, checkpointsTime)
	defer cancel()
	if err := r.cosigning.SaveAll(ctx); err != nil {
		r.log.Warn("cannot save the checkpoints for later receipts", "error", err)
	}
}

// fetchCheckpoints gets the checkpoints of earlier networks that this node lacks from its peers. Some
// may exist nowhere, so it doubles the pause after each attempt and gives up after about an hour.
func (r *Running) fetchCheckpoints(ctx context.Context) {
	missing := slices.Clone(r.earlier)
	for pause := 2 * time.Second; len(missing) > 0 && pause < time.Hour; pause *= 2 {
		select {
		case <-time.After(pause):
		case <-ctx.Done():
			return
		}
		missing = slices.DeleteFunc(missing, func(e *earlierNetwork) bool { return e.checkpoints.Fetch(ctx) })
	}
}

// keptShare is a key share of a ballot that was interrupted when its network ended.
type keptShare struct {
	ballot  ballots.BallotName
	secrets *trustee.Secrets
}

// destroySpentShares destroys the key shares of the ballots that were counted in earlier networks.
func (r *Running) destroySpentShares(ctx context.Context) {
	var all []keptShare
	for _, e := range r.earlier {
		kept, err := ballots.DestroySpentShares(ctx, e.Earlier)
		if err != nil && ctx.Err() == nil {
			r.log.Error("cannot destroy the key shares of an earlier network", "dir", e.Data, "error", err)
		}
		for _, ballot := range kept {
			all = append(all, keptShare{ballot, trustee.In(e.Data)})
		}
	}
	r.keptShares.Store(&all)
}

// keptShareWarnings warns of the key shares that earlier networks left behind.
func (r *Running) keptShareWarnings() (all []health.Warning) {
	kept := r.keptShares.Load()
	if kept == nil {
		return nil
	}
	for _, k := range *kept {
		if _, err := k.secrets.Of(k.ballot.ID); err == nil {
			all = append(all, health.Warning{
				Reason:  "key-share-left",
				Message: fmt.Sprintf("this node still has a key share of the interrupted ballot %q", k.ballot.Title),
				Hint:    "enough shares together reveal every vote: destroy it", ToDo: problem.Do(problem.ForgetTrustee, k.ballot.Short()),
			})
		}
	}
	return all
}

// endedNode adapts an earlier network for the public pages.
type endedNode struct{ e *earlierNetwork }

func (n endedNode) Ledger() public.Ledger { return n.e.Reader }
func (n endedNode) bookkeeping() *books.Local {
	return motions.Check(books.NewBooks(n.e.Reader, nil, books.BalancesOf(n.e.Earlier), nil), n.Elections())
}

func (n endedNode) Books() books.Reader      { return n.bookkeeping() }
func (n endedNode) Certified() bool          { return n.e.Certified() }
func (n endedNode) Tiles() *tiles.Logs       { return n.e.tiles }
func (n endedNode) PublicPages() string      { return "" }
func (n endedNode) Partners(string) []string { return nil }
func (n endedNode) CastingPage() string      { return "" }

func (n endedNode) Elections() ballots.Reader {
	return ballots.NewElections(n.e.Reader, ballots.ElectionOptions{Follows: ballots.TallyOf(n.e.Earlier)})
}

func (n endedNode) Status() health.Status {
	g, held := n.e.Genesis(), n.e.Holding()
	own, _ := n.e.Own()
	s := health.Status{Name: g.Name, Parties: g.Parties, Network: held.Network, Overview: p2p.Overview{Digest: held.Digest, Entries: held.Entries, Logs: len(held.Logs)}}
	s.Named = slices.DeleteFunc(health.PartiesOf(n.e.Store(), n.e.Counted, own, &s.Overview, nil, nil), func(p health.Party) bool { return !g.Names(p.Origin) })
	return s
}

func (n endedNode) Standings(ctx context.Context, places []records.Place) ([]records.Standing, error) {
	all, err := n.e.Reader.Standings(ctx, places)
	some := make([]records.Standing, len(all))
	for i, s := range all {
		if s != nil {
			some[i] = *s
		}
	}
	return some, err
}
