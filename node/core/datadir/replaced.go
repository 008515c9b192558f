package datadir

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/salvage"
	"pyvnode/ledger/store"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/p2p/netstatus"
)

// A restored node can find that its backup ends with entries that it has since replaced; see
// [pyvnode/p2p.Options.Replaced]. It stores that finding in [health.RestoreState.Replaced], and restarts. A
// store cannot remove entries, so the next start copies the ledger without them, as a rebuild would.

// replacement is a ledger whose own log ends with replaced entries.
type replacement struct {
	Options
	genesis *ledger.Genesis
	rival   *ledger.Entry

	otherLogs ledger.Hash // the digest of all logs but the node's own
	entries   health.ReplacedEntries
}

// settleReplaced calls [setAsideReplaced], and logs the outcome. A node must be able to start on a full
// disk, so a failure is no error: the node stays paused, and goes on withholding the entries.
func settleReplaced(ctx context.Context, o Options) {
	log := settings.PartLogger(o.Logger, settings.PartNode)
	entries, err := setAsideReplaced(ctx, o)
	if entries != nil {
		log.Warn(entries.String() + "; " + health.StolenKeyCaveat)
	}
	if err != nil && !errors.Is(err, durable.ErrLocked) {
		log.Error("cannot finish setting aside the replaced entries; remove the cause, and restart the node", "error", err)
	}
}

// setAsideReplaced removes the entries that a stopped node has found to be replaced from its ledger, and
// keeps them as dropped records. It returns nil if there are none. After a failure, the ledger still has
// the entries, and the next call tries again.
func setAsideReplaced(ctx context.Context, o Options) (*health.ReplacedEntries, error) {
	state := health.ReadRestoreState(o.Data)
	if !state.Replaced {
		return nil, nil
	}

	o.Frugal = true
	r, err := exportReplaced(ctx, o, state.Rival)
	if err != nil {
		return nil, fmt.Errorf("save the replaced entries: %w", err)
	}
	if r == nil {
		return nil, nil
	}

	hadSaved := HasSaved(o.Data)
	old, err := swapLedger(ctx, o, r.genesis, r.fill)
	if err != nil {
		return nil, fmt.Errorf("copy the ledger without the replaced entries: %w", err)
	}

	// The old files have nothing else that the new ledger lacks, unless either has saved entries.
	if !hadSaved && !HasSaved(o.Data) {
		err = os.RemoveAll(old)
	}
	return &r.entries, err
}

// exportReplaced writes the entries that a rival replaces to a file in [backup.DroppedDir]. It returns
// nil if the ledger has none.
func exportReplaced(ctx context.Context, o Options, stored health.Rival) (_ *replacement, err error) {
	l, err := OpenForReading(ctx, o)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, l.Close()) }()

	rival, err := contradiction(ctx, l.Reader, stored)
	if rival == nil {
		return nil, err
	}

	s := l.Store()
	r := &replacement{Options: o, genesis: s.Genesis(), rival: rival, otherLogs: digestWithout(s, rival.Header.Origin)}
	head, _ := s.Row(rival.Header.Origin)
	return r, r.export(ctx, s, filepath.Join(o.Data, backup.DroppedDir, head.Hash.Short()+".entries"))
}

// contradiction returns a stored rival's entry if the node's log has another one in its place, and is not
// frozen. Otherwise it returns nil.
func contradiction(ctx context.Context, r *records.Reader, stored health.Rival) (*ledger.Entry, error) {
	own, _ := r.Own()
	rival := stored.In(r.Genesis(), own)
	if rival == nil || r.Store().EvidenceOf(own) != nil {
		return nil, nil
	}

	held, err := r.Store().Get(ctx, store.Ref{Origin: own, Seq: rival.Header.Seq})
	switch {
	case errors.Is(err, store.ErrNotFound):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("read the contradicted entry of this node's log: %w", err)
	case held.Hash == rival.Hash, held.Header.Prev != rival.Header.Prev:
		return nil, nil
	}
	return rival, nil
}

// digestWithout returns the digest of a ledger's logs, except that of one origin.
func digestWithout(s *store.Store, origin ledger.Origin) ledger.Hash {
	others := slices.DeleteFunc(s.Frontier(), func(row ledger.Row) bool { return row.Origin == origin })
	return others.Digest(s.Genesis().Network())
}

// export writes the replaced entries of s to an entry file, and describes them in r.entries.
func (r *replacement) export(ctx context.Context, s *store.Store, path string) error {
	dir := filepath.Dir(path)
	if err := durable.MkdirAll(dir); err != nil {
		return err
	}
	f, err := durable.Create(path, durable.Readable)
	if err != nil {
		return err
	}
	defer func() { _ = f.Abort() }() // no-op after Commit
	if err := errors.Join(durable.Give(dir, r.Data), durable.Give(f.Name(), dir)); err != nil {
		return err
	}

	out, err := ledger.NewEntryFileWriter(f, r.genesis)
	if err != nil {
		return err
	}
	r.entries = health.ReplacedEntries{First: r.rival.Header.Seq}
	for e, err := range s.Log(ctx, r.rival.Header.Origin, r.rival.Header.Seq, ledger.MaxSeq) {
		if err != nil {
			return err
		}
		r.entries.Add(&e.Header)
		if err := out.Write(e); err != nil {
			return err
		}
	}

	if err := out.Close(); err != nil {
		return err
	}
	return f.Commit()
}

// knownFrom returns a rival and its predecessor as [salvage.Options.Known], which keeps the replaced
// entries out of a ledger.
func knownFrom(rival *ledger.Entry) []ledger.Citation {
	known := []ledger.Citation{rival.Citation()}
	if h := &rival.Header; h.Seq > 0 {
		known = append(known, ledger.Citation{Origin: h.Origin, Seq: h.Seq - 1, Hash: h.Prev})
	}
	return known
}

// knownEntries returns [salvage.Options.Known] for a rebuild of the current network's ledger.
func (r *rebuilder) knownEntries() []ledger.Citation {
	state := health.ReadRestoreState(r.Data)
	if rival := state.Rival.In(r.genesis, r.own); rival != nil && state.Replaced {
		return knownFrom(rival)
	}
	return nil
}

// fill copies the ledger into s. Like a backup in a rebuild, the old ledger contributes only the history
// that it shares with the entries that are known to be right.
func (r *replacement) fill(ctx context.Context, database string, s *store.Store) error {
	own := r.rival.Header.Origin
	old := databaseOf(r.Data)
	found, err := salvage.Fill(ctx, database, s, salvage.Options{
		Copies:   []salvage.Source{salvage.Database(old), salvage.Saved(old)},
		Known:    knownFrom(r.rival),
		Progress: func(uint64) {},
		Warn:     func(error) {}, // the contradiction is expected, and the result is checked below
	})
	if err != nil {
		return err
	}
	if s.Held().Undisputed(own) != r.rival.Header.Seq || digestWithout(s, own) != r.otherLogs {
		return errors.New("other entries depend on them, or the ledger is damaged")
	}

	if err := salvage.RestoreArrivals(ctx, database, s); err != nil {
		return err
	}
	if found.Stranded == 0 {
		if err := salvage.Drop(database); err != nil {
			return err
		}
	}
	return r.record(ctx, s)
}

// record updates the node's other files for the new ledger s. The log counts as short until the rival
// has arrived, so that the node cannot sign a third entry in its place.
func (r *replacement) record(ctx context.Context, s *store.Store) error {
	own := r.rival.Header.Origin
	if err := fingerprintOf(s, own).write(r.Data); err != nil {
		return fmt.Errorf("renew the data directory's fingerprint: %w", err)
	}

	rollback := health.Rollback{
		Cause:  netstatus.PauseRestored,
		Since:  newestOwnTime(ctx, s, own),
		Signed: formerSizeIfShort(s, own, r.rival.Header.Seq+1),
	}
	return health.UpdateRestoreState(r.Data, func(state *health.RestoreState) {
		state.RollBack(r.genesis, rollback)
		state.ReportReplaced(&r.entries)
	})
}
