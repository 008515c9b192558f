package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/libp2p/go-libp2p/core/peer"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/network/earlier"
	"pyvnode/node/network/unconfirmed"
	"pyvnode/node/records"
	"pyvnode/p2p"
)

// openEarlier opens the ledgers of all predecessor networks, newest first, and serves them to
// peers. If one is missing, the node fetches it and restarts.
func (r *Running) openEarlier(ctx context.Context) {
	o := earlier.Options{Host: r.net.Host(), Ledgers: map[ledger.Hash]earlier.Ledger{}, Log: r.log,
		Cut: r.parties.ExportCut, Neighbours: func() []peer.ID { return r.neighbours(p2p.EarlierProtocolID) }}
	if before, why := r.openHistory(ctx); before != nil {
		r.log.Info("the previous network's ledger is missing; requesting it from other parties", "network", before.Network.Short(), "reason", why)
		o.Missing, o.Take = &before.Network, func(ctx context.Context, in io.Reader) error {
			err := r.importEarlier(ctx, in, before)
			if err == nil {
				r.log.Info("received the previous network's ledger", "network", before.Network.Short())
				r.restart()
			}
			return err
		}
		r.missingEarlier = true
	}
	for _, e := range r.earlier {
		o.Ledgers[e.Genesis().Network()] = e
	}
	r.handing = earlier.Start(o)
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
	e, err := openPredecessor(ctx, r.o.Data, before)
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
	old, own := filepath.Join(to, store.LedgerDir), filepath.Join(to, unconfirmed.OwnLedger)
	if exists(own) { // old is then a damaged copy from a peer
		if err := os.RemoveAll(old); err != nil {
			return err
		}
	}
	if err := os.Rename(old, own); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, name := range []string{store.WatermarkFile, store.GenesisFile, store.LedgerDir} {
		if err := os.Rename(filepath.Join(from, name), filepath.Join(to, name)); err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
	}
	return durable.SyncDir(to)
}
