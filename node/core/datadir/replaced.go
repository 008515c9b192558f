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
	"pyvnode/p2p"
)

// A restored node can find that its backup ends with entries that it has since replaced; see
// [p2p.Options.Replaced]. It stores that finding in [health.RestoreState.Rival], and restarts. A store
// cannot remove entries, so the next start copies the ledger without them, as a rebuild would.

// replacement is a ledger whose own log ends with replaced entries.
type replacement struct {
	Options
	genesis *ledger.Genesis
	rival   health.Rival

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
	rival := health.ReadRestoreState(o.Data).Rival
	if rival == (health.Rival{}) {
		return nil, nil
	}

	o.Frugal = true
	r, err := exportReplaced(ctx, o, rival)
	if err != nil {
		return nil, fmt.Errorf("save the replaced entries: %w", err)
	}
	if r == nil { // an earlier call was interrupted just before its end, or the ledger has changed
		return nil, health.UpdateRestoreState(o.Data, forgetRival)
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
	return &r.entries, errors.Join(err, health.UpdateRestoreState(o.Data, forgetRival))
}

func forgetRival(s *health.RestoreState) { s.Rival = health.Rival{} }

// exportReplaced writes the entries that rival replaces to a file in [backup.DroppedDir]. It returns
// nil if the ledger has none.
func exportReplaced(ctx context.Context, o Options, rival health.Rival) (_ *replacement, err error) {
	l, err := OpenForReading(ctx, o)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, l.Close()) }()

	if replaced, err := hasReplaced(ctx, l.Reader, rival); !replaced {
		return nil, err
	}

	s := l.Store()
	r := &replacement{Options: o, genesis: s.Genesis(), rival: rival, otherLogs: digestWithout(s, rival.Origin)}
	head, _ := s.Row(rival.Origin)
	return r, r.export(ctx, s, filepath.Join(o.Data, backup.DroppedDir, head.Hash.Short()+".entries"))
}

// hasReplaced reports whether the node's log has another entry in the place of rival, and is not frozen.
func hasReplaced(ctx context.Context, r *records.Reader, rival health.Rival) (bool, error) {
	own, _ := r.Own()
	if rival.Network != r.Genesis().Network() || rival.Origin != own || r.Store().EvidenceOf(own) != nil {
		return false, nil
	}

	held, err := r.Store().Get(ctx, store.Ref{Origin: own, Seq: rival.Seq})
	if errors.Is(err, store.ErrNotFound) {
		return false, nil
	}
	if err != nil {
		return false, err
	}
	return held.Hash != rival.Hash && held.Header.Prev == rival.Prev, nil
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
	f, err := durable.Create(path)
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
	r.entries = health.ReplacedEntries{First: r.rival.Seq}
	for e, err := range s.Log(ctx, r.rival.Origin, r.rival.Seq, ledger.MaxSeq) {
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

// fill copies the ledger into s. Like a backup in a rebuild, the old ledger contributes only the history
// that it shares with the entries that are known to be right.
func (r *replacement) fill(ctx context.Context, database string, s *store.Store) error {
	own := r.rival.Origin
	known := []ledger.Citation{{Origin: own, Seq: r.rival.Seq, Hash: r.rival.Hash}}
	if r.rival.Seq > 0 {
		known = append(known, ledger.Citation{Origin: own, Seq: r.rival.Seq - 1, Hash: r.rival.Prev})
	}

	old := databaseOf(r.Data)
	found, err := salvage.Fill(ctx, database, s, salvage.Options{
		Copies:   []salvage.Source{salvage.Database(old), salvage.Saved(old)},
		Known:    known,
		Progress: func(uint64) {},
		Warn:     func(error) {}, // the contradiction is expected, and the result is checked below
	})
	if err != nil {
		return err
	}
	if s.Held().Undisputed(own) != r.rival.Seq || digestWithout(s, own) != r.otherLogs {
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
	own := r.rival.Origin
	if err := fingerprintOf(s, own).write(r.Data); err != nil {
		return fmt.Errorf("renew the data directory's fingerprint: %w", err)
	}

	rollback := health.Rollback{
		Cause:  p2p.PauseRestored,
		Since:  newestOwnTime(ctx, s, own),
		Signed: formerSizeIfShort(s, own, r.rival.Seq+1),
	}
	return health.UpdateRestoreState(r.Data, func(state *health.RestoreState) {
		state.RollBack(r.genesis, rollback)
		state.ReportReplaced(&r.entries)
	})
}
