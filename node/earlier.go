package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count/livecount"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/store"
	"pyvnode/node/ballots"
	"pyvnode/node/books"
	"pyvnode/node/health"
	"pyvnode/node/network/earlier"
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/tlog/tiles"
	"pyvnode/node/web/public"
	"pyvnode/p2p"
)

// earlierNetwork is the read-only ledger of a predecessor network.
type earlierNetwork struct {
	*Node
	own   ledger.Origin
	live  *livecount.Ledger
	tiles *tiles.Logs

	elections ballots.Reader
	books     books.Books // read-only
}

// earlierCache is the database cache size for each earlier ledger, in bytes.
const earlierCache = 8 << 20

// openEarlier opens the ledgers of all predecessor networks, newest first, and serves them to
// peers. If one is missing, the node fetches it and restarts.
func (r *Running) openEarlier(ctx context.Context) {
	o := earlier.Options{Host: r.net.Host(), Ledgers: map[ledger.Hash]earlier.Ledger{}, Log: r.log}
	for before := r.node.Genesis().Predecessor; before != nil; {
		e, err := openPredecessor(ctx, r.o.Data, before, *r.node.own)
		if err != nil {
			r.log.Info("the previous network's ledger is missing; requesting it from other parties", "network", before.Network.Short(), "reason", err)
			o.Missing, o.Take = &before.Network, func(ctx context.Context, in io.Reader) error {
				err := r.importEarlier(ctx, in, before)
				if err == nil {
					r.log.Info("received the previous network's ledger", "network", before.Network.Short())
					r.restart()
				}
				return err
			}
			for _, party := range r.node.Genesis().Named() {
				o.Parties = append(o.Parties, party.PeerID())
			}
			break
		}
		r.earlier = append(r.earlier, e)
		o.Ledgers[before.Network] = e
		before = e.Genesis().Predecessor
	}
	if r.node.Genesis().Predecessor != nil {
		r.handing = earlier.Start(o)
	}
}

// openPredecessor opens an earlier ledger and checks it against the digest that its successor
// names.
func openPredecessor(ctx context.Context, data string, before *ledger.Predecessor, own ledger.Origin) (*earlierNetwork, error) {
	n, err := OpenForReading(ctx, Options{Data: EarlierData(data, before.Network), CacheBytes: earlierCache, Frugal: true})
	if err != nil {
		return nil, err
	}
	if held := n.Holding(); held.Network != before.Network || held.Digest != before.Digest {
		return nil, errors.Join(fmt.Errorf("this node's copy has the digest %s, and its successor names %s", held.Digest.Beside(before.Digest), before.Digest.Beside(held.Digest)), n.Close())
	}
	e := &earlierNetwork{Node: n, own: own, live: livecount.New(n.store, own), elections: n.Elections(nil), books: books.NewBooks(n.Reader, nil, nil, nil)}
	e.tiles = tiles.New(n.store, func(context.Context, ledger.Origin, uint64) (*proof.Signed, error) { return nil, errEnded }, func(ledger.Origin) uint64 { return 0 })
	return e, nil
}

var errEnded = problem.New(problem.ClassFailure, "network-ended", "this network has ended, so nobody signs new receipts in it", "export the ledger: whoever has it can check every record")

// endedNode adapts an earlier network for the public pages.
type endedNode struct{ e *earlierNetwork }

func (n endedNode) Ledger() public.Ledger     { return n.e.Reader }
func (n endedNode) Elections() ballots.Reader { return n.e.elections }
func (n endedNode) Books() books.Reader       { return n.e.books }
func (n endedNode) Tiles() *tiles.Logs        { return n.e.tiles }
func (n endedNode) PublicPages() string       { return "" }
func (n endedNode) Partners(string) []string  { return nil }
func (n endedNode) CastingPage() string       { return "" }

func (n endedNode) Status() health.Status {
	g, held := n.e.Genesis(), n.e.Holding()
	s := health.Status{Name: g.Name, Parties: g.Parties, Network: held.Network, Overview: p2p.Overview{Digest: held.Digest, Entries: held.Entries, Logs: len(held.Logs)}}
	s.Named = slices.DeleteFunc(health.PartiesOf(n.e.store, n.e.live, n.e.own, &s.Overview, nil, nil), func(p health.Party) bool { return !g.Names(p.Origin) })
	return s
}

func (n endedNode) Standings(ctx context.Context, places []records.Place) ([]records.Standing, error) {
	all, err := n.e.Reader.Standings(ctx, places)
	some := make([]records.Standing, 0, len(all))
	for _, s := range all {
		if s != nil {
			some = append(some, *s)
		}
	}
	return some, err
}

// importEarlier imports an entry file from a peer, and keeps the ledger if it matches the digest
// that the successor names.
func (r *Running) importEarlier(ctx context.Context, in io.Reader, before *ledger.Predecessor) (err error) {
	fresh := EarlierData(r.o.Data, before.Network) + ".new"
	if err := errors.Join(os.RemoveAll(fresh), durable.MkdirAll(fresh)); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(fresh)) }()
	file := filepath.Join(fresh, "all.entries")
	if err := r.download(file, in); err != nil {
		return err
	}
	g, err := records.ReadGenesis(file)
	if err != nil {
		return err
	}
	if g.Network() != before.Network {
		return errors.New("the peer sent another network's ledger")
	}
	if err := store.CreateDir(ctx, fresh, g); err != nil {
		return err
	}
	if err := importFile(ctx, fresh, file, r.o.MinFree); err != nil {
		return err
	}
	e, err := openPredecessor(ctx, r.o.Data, before, *r.node.own)
	if err == nil { // the ledger arrived by other means meanwhile
		return e.Close()
	}
	if err := r.checkFetched(ctx, fresh, before); err != nil {
		return err
	}
	return replaceLedger(fresh, EarlierData(r.o.Data, before.Network))
}

// download copies in to a new file, and fails if disk space runs low.
func (r *Running) download(file string, in io.Reader) error {
	f, err := os.OpenFile(file, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	for err == nil {
		if free, _, measured := durable.Disk(filepath.Dir(file)); measured == nil && free < 2*r.o.MinFree {
			err = errors.New("the disk has no room for the earlier ledger")
			break
		}
		_, err = io.CopyN(f, in, 64<<20)
	}
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return errors.Join(err, f.Close())
}

func importFile(ctx context.Context, data, file string, minFree uint64) error {
	n, err := OpenForImport(ctx, Options{Data: data, MinFree: minFree})
	if err != nil {
		return err
	}
	f, err := os.Open(file)
	if err == nil {
		_, err = n.ImportEntries(ctx, f, nil)
		err = errors.Join(err, f.Close())
	}
	return errors.Join(err, n.Close())
}

func (r *Running) checkFetched(ctx context.Context, data string, before *ledger.Predecessor) error {
	n, err := OpenForReading(ctx, Options{Data: data})
	if err != nil {
		return err
	}
	digest := n.Holding().Digest
	if err := n.Close(); err != nil {
		return err
	}
	if digest != before.Digest {
		return fmt.Errorf("the peer's ledger has the wrong digest, %s", digest.Short())
	}
	return nil
}

// replaceLedger moves a ledger into a data directory. An existing ledger is renamed, not deleted:
// it may have entries written too late for the successor.
func replaceLedger(from, to string) error {
	if err := durable.MkdirAll(to); err != nil {
		return err
	}
	old := filepath.Join(to, store.LedgerDir)
	if err := os.Rename(old, old+".own"); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, name := range []string{store.WatermarkFile, store.LedgerDir, store.GenesisFile} {
		if err := os.Rename(filepath.Join(from, name), filepath.Join(to, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return durable.SyncDir(to)
}
