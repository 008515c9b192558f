package node

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/livehandover"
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

// earlierCache is the database cache size for each earlier ledger, in bytes.
const earlierCache = 8 << 20

// predecessor is the final ledger of the network before another. It is opened on first use, because
// most commands never need it.
type predecessor struct {
	home      string // the data directory that contains [EarlierDir]
	chain     func() (*handover.Chain, error)
	successor *ledger.Genesis
	own       *ledger.Origin // in the successor; nil without a key

	once   sync.Once
	node   *Node
	ledger *records.Earlier
	before *predecessor // nil in the first network
	err    error        // why the ledger is not available
}

// linkPredecessor gives the readers of n, whose data directory is data, access to earlier networks.
func (n *Node) linkPredecessor(data string) {
	if n.Genesis().Predecessor == nil {
		return
	}
	home := homeOf(data, n.Genesis().Network())
	chain := sync.OnceValues(func() (*handover.Chain, error) { return ReadChain(home) })
	p, closeLedger := &predecessor{home: home, chain: chain, successor: n.Genesis(), own: n.own}, n.close
	n.before, n.close = p, func() error { return errors.Join(p.close(), closeLedger()) }
	records.SetPredecessor(n.Reader, p.open)
}

// homeOf returns the data directory that contains data, if data is that of an earlier network, and
// otherwise data.
func homeOf(data string, network ledger.Hash) string {
	if home := filepath.Dir(filepath.Dir(filepath.Clean(data))); EarlierData(home, network) == filepath.Clean(data) {
		return home
	}
	return data
}

// open returns the ledger, or nil if this node lacks it.
func (p *predecessor) open(ctx context.Context) *records.Earlier {
	// The result is shared, so it must not depend on one caller's deadline.
	p.once.Do(func() { p.err = p.load(context.WithoutCancel(ctx)) })
	return p.ledger
}

func (p *predecessor) load(ctx context.Context) error {
	chain, err := p.chain()
	if err != nil {
		return err
	}
	if p.node, err = openPredecessor(ctx, p.home, p.successor.Predecessor); err != nil {
		return err
	}
	g, own := p.node.Genesis(), p.own
	var terms *handover.Terms
	if i := chain.Index(p.successor.Network()); i > 0 && chain.Links[i-1].Certified {
		if terms, err = livehandover.TermsInForce(ctx, p.node.store, p.successor); err != nil {
			return err
		}
		for old, next := range terms.Keys {
			if p.own != nil && next == *p.own {
				own = &old
			}
		}
	}
	r := records.NewReader(p.node.store, own)
	if g.Predecessor != nil {
		p.before = &predecessor{home: p.home, chain: p.chain, successor: g, own: own}
		records.SetPredecessor(r, p.before.open)
	}
	p.ledger = records.NewEarlier(r, EarlierData(p.home, g.Network()), terms)
	return nil
}

func (p *predecessor) close() (err error) {
	p.once.Do(func() {})
	if p.before != nil {
		err = p.before.close()
	}
	if p.node != nil {
		err = errors.Join(err, p.node.Close())
	}
	return err
}

// openPredecessor opens an earlier ledger and checks it against the digest that its successor
// names.
func openPredecessor(ctx context.Context, data string, before *ledger.Predecessor) (*Node, error) {
	n, err := OpenForReading(ctx, Options{Data: EarlierData(data, before.Network), CacheBytes: earlierCache, Frugal: true})
	if err != nil {
		return nil, err
	}
	if held := n.Holding(); held.Network != before.Network || held.Digest != before.Digest {
		return nil, errors.Join(fmt.Errorf("this node's copy has the digest %s, and its successor names %s", held.Digest.Beside(before.Digest), before.Digest.Beside(held.Digest)), n.Close())
	}
	return n, nil
}

// earlierNetwork is a running node's view of an earlier network.
type earlierNetwork struct {
	*records.Earlier
	tiles       *tiles.Logs
	checkpoints *cosign.Ended
}

// openHistory opens the ledgers of all earlier networks into r.earlier. If one is missing, it returns
// that ledger's name and the reason.
func (r *Running) openHistory(ctx context.Context) (missing *ledger.Predecessor, why error) {
	for p := r.node.before; p != nil; p = p.before {
		e := p.open(ctx)
		if e == nil {
			return p.successor.Predecessor, p.err
		}
		saved := r.cosigning.AddEnded(e.Store(), filepath.Join(e.Data, CheckpointsFile))
		r.earlier = append(r.earlier, &earlierNetwork{e, r.tiles.AddEarlier(e.Store(), saved.Checkpoint, e.Certified()), saved})
	}
	return nil, nil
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
func (n endedNode) bookkeeping() books.Books {
	return motions.Check(books.NewBooks(n.e.Reader, nil, n.e.Books, nil), n.Elections())
}

func (n endedNode) Books() books.Reader      { return n.bookkeeping() }
func (n endedNode) Certified() bool          { return n.e.Certified() }
func (n endedNode) Tiles() *tiles.Logs       { return n.e.tiles }
func (n endedNode) PublicPages() string      { return "" }
func (n endedNode) Partners(string) []string { return nil }
func (n endedNode) CastingPage() string      { return "" }

func (n endedNode) Elections() ballots.Reader {
	return ballots.NewElections(n.e.Reader, ballots.ElectionOptions{Follows: n.e.Ballots})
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
