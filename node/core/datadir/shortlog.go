package datadir

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/salvage"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
)

// A node's log is short if its own files prove that the log once had more entries. Signing would then
// put other entries in their places. [health.RestoreState.Signed] stores that state, and only this file
// ends it: when the entries are back, when the operator gives them up, or when the network has ended.

// AbandonedDir is the subdirectory of a data directory with the saved entries that were given up.
const AbandonedDir = "abandoned"

// formerSizeIfShort returns former as the size of the node's log in s, or zero unless the log is short.
func formerSizeIfShort(s *store.Store, own ledger.Origin, former uint64) health.LogSize {
	if p2p.MissingOwnEntries(s, own, former) == 0 {
		return health.LogSize{}
	}
	return health.LogSize{Network: s.Genesis().Network(), Origin: own, Entries: former}
}

// CheckNotShort returns a [*netstatus.NotReadyError] if a node's log in s is short.
func CheckNotShort(state health.RestoreState, s *store.Store, own ledger.Origin) error {
	if missing := p2p.MissingOwnEntries(s, own, state.Signed.In(s.Genesis())); missing > 0 {
		refusal := netstatus.ShortLogError(missing, state.Pause())
		refusal.AwaitsRival = state.AwaitsRival()
		return refusal
	}
	return nil
}

// IsShortLogRefusal reports whether err is the advice of [AdviseOnShortLog].
func IsShortLogRefusal(err error) bool { return errors.As(err, new(shortLogRefusal)) }

// AdviseOnShortLog returns refusal, with the advice for a short log if the node of a data directory has
// one. The usual advice, to confirm that this is the only copy, cannot work then.
func AdviseOnShortLog(data string, g *ledger.Genesis, refusal *problem.NeedsNodeError) error {
	state := health.ReadRestoreState(data)
	if state.Signed.In(g) == 0 {
		return refusal
	}
	return shortLogRefusal{cause: refusal, state: state}
}

// shortLogRefusal replaces the message and the hint of a refusal, and keeps its type and reason.
type shortLogRefusal struct {
	cause *problem.NeedsNodeError
	state health.RestoreState
}

func (e shortLogRefusal) Error() string {
	return "this node signs nothing while its log lacks entries that it once had"
}

func (e shortLogRefusal) Unwrap() error { return e.cause }

// Explain implements [problem.Explained].
func (e shortLogRefusal) Explain() *problem.Problem {
	usual := e.cause.Explain()
	hint, toDo := e.state.ShortLogAdvice()
	p := problem.Because(usual.Class, usual.Reason, hint)
	p.ToDo = toDo
	return p
}

// MayLackEntries reports whether a stopped node has saved entries or a short log, or lacks an entry of its
// log that a peer has shown.
func MayLackEntries(ctx context.Context, o Options) bool {
	key, _ := identity.Read(o.Data) // the store needs it to recognise such an entry; it may be nil
	l, err := open(ctx, o, ownOrigin(o.Data), store.Options{ReadOnly: true, Key: key})
	if err != nil {
		return true
	}
	defer func() { _ = l.Close() }() // nothing was written

	isShort := RestoreStateOf(ctx, o.Data, l.Reader).Signed.Entries > 0
	return HasSaved(o.Data) || isShort || l.Store().OwnLog().Missing != nil
}

// HasSaved reports whether a data directory still has entries that a rebuild saved.
func HasSaved(data string) bool { return salvage.HasSaved(databaseOf(data)) }

// RestoreSaved gives a restored data directory the entries that were saved when it was backed up, if any.
// It adds any warnings to r.
func RestoreSaved(ctx context.Context, o Options, r *backup.Result) (err error) {
	saved := r.Saved()
	if len(saved) == 0 {
		return nil
	}
	l, err := OpenForImport(ctx, o)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, l.Close()) }()

	_, err = salvage.Fill(ctx, databaseOf(o.Data), l.Store(), salvage.Options{
		Copies:   saved,
		Frontier: r.FormerHeads,
		Progress: func(uint64) {},
		Warn:     func(err error) { r.Warnings = append(r.Warnings, problem.MessageOf(err)) },
	})
	return err
}

// StoreSaved stores the saved entries whose dependencies have arrived. On an observer, it also stores
// evidence against logs that contradict saved entries. It records whether the node's log is still short.
func StoreSaved(ctx context.Context, data string, r *records.Reader) (*salvage.Result, error) {
	own, _ := r.Own()
	if provesForks(r.Genesis(), own) {
		if err := salvage.ProveForks(ctx, databaseOf(data), r.Store(), own); err != nil {
			return nil, err
		}
	}

	found, err := salvage.Retry(ctx, databaseOf(data), r.Store())
	if err != nil {
		return nil, err
	}

	state, err := health.LoadRestoreState(data)
	if err != nil {
		return nil, err
	}
	if former := formerSizeIfShort(r.Store(), own, found.Sizes[own]); former.Entries > state.Signed.In(r.Genesis()) {
		rollback := newRollback(ctx, data, r, netstatus.PauseRebuilt)
		rollback.Signed = former
		return found, recordRollback(data, r.Genesis(), rollback)
	}
	_, err = reviewShortLog(ctx, data, r)
	return found, err
}

// provesForks reports whether a node may turn its old copies into evidence of forks. A party may not:
// if all parties were restored together, its copies would freeze honest partners for good.
func provesForks(g *ledger.Genesis, own ledger.Origin) bool { return !g.Names(own) }

// CompareSaved calls [StoreSaved] for a stopped node. It returns how many saved entries could be neither
// stored nor compared with the ledger, not counting those of frozen logs and of the node's own log.
func CompareSaved(ctx context.Context, o Options) (uncompared uint64, err error) {
	own := ownOrigin(o.Data)
	if own == nil || !HasSaved(o.Data) {
		return 0, nil
	}
	l, err := open(ctx, o, own, store.Options{})
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, l.Close()) }()

	found, err := StoreSaved(ctx, o.Data, l.Reader)
	if err != nil {
		return 0, err
	}
	for origin, stranded := range found.StrandedIn {
		if origin != *own && l.Store().EvidenceOf(origin) == nil {
			uncompared += stranded
		}
	}
	return uncompared, nil
}

// settleSaved opens a ledger that is not in use, and calls [StoreSaved]. Once no entry is missing, it
// restores the entries' former arrival positions and deletes the saved entries. The positions cannot
// be changed while the ledger is in use.
func settleSaved(ctx context.Context, o Options, own ledger.Origin) (err error) {
	if !HasSaved(o.Data) {
		return nil
	}
	l, err := open(ctx, o, &own, store.Options{})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, l.Close()) }()

	found, err := StoreSaved(ctx, o.Data, l.Reader)
	if err != nil || found.Stranded > 0 || CheckNotShort(health.ReadRestoreState(o.Data), l.Store(), own) != nil {
		return err
	}
	if err := l.Store().Taking(); err != nil {
		return err
	}
	if err := salvage.RestoreArrivals(ctx, databaseOf(o.Data), l.Store()); err != nil {
		return fmt.Errorf("restore the positions of the records: %w", err)
	}
	return salvage.Drop(databaseOf(o.Data))
}

// reviewShortLog returns the former size of the node's log if the log is still short, and otherwise
// 0. If the missing entries are back, it clears the former size from the restore state.
func reviewShortLog(ctx context.Context, data string, r *records.Reader) (uint64, error) {
	own, _ := r.Own()
	state, err := health.LoadRestoreState(data)
	switch {
	case err != nil || state.Signed.Entries == 0:
		return 0, err
	case state.Signed.Network != r.Genesis().Network():
		return 0, reviewEndedLog(ctx, data, r, state.Signed)
	case CheckNotShort(state, r.Store(), own) != nil:
		return state.Signed.Entries, nil
	}
	return 0, health.UpdateRestoreState(data, forgetFormerSize)
}

func forgetFormerSize(s *health.RestoreState) { s.Signed = health.LogSize{} }

// reviewEndedLog handles a log that was short when the other parties ended its network. Entries that
// the final ledger lacks can never return, so they are reported as lost. It does nothing until the
// node has that ledger.
func reviewEndedLog(ctx context.Context, data string, r *records.Reader, former health.LogSize) error {
	for e := range r.History(ctx) {
		if e.Genesis().Network() != former.Network {
			continue
		}
		own, _ := e.Own()
		missing := p2p.MissingOwnEntries(e.Store(), own, former.Entries)
		if missing == 0 {
			return health.UpdateRestoreState(data, forgetFormerSize)
		}

		file, err := exportSaved(ctx, data, filepath.Join(e.Data, store.OwnLedgerDir), e.Store())
		if err != nil {
			return err
		}
		return health.UpdateRestoreState(data, func(s *health.RestoreState) { s.GiveUp(missing, file) })
	}
	return nil
}

// Loss describes the records that are lost if a node continues its short log.
type Loss struct {
	// Records is the sum of Missing and Saved. It can be too high if the network has cosigners, because
	// a missing entry may be a witness entry. It can be too low after a crash; see [errUncountedLoss].
	Records uint64 `json:"records"`
	Missing uint64 `json:"missing"`        // entries of any log that were found nowhere
	Saved   uint64 `json:"saved"`          // intact records that depend on missing entries
	File    string `json:"file,omitempty"` // holds the saved records once they are given up
	// Shown means that a peer has shown one of the missing entries, and so may still have them.
	Shown bool `json:"-"`
}

// ReviewLoss stores the saved entries of a stopped node that now fit, and returns the remaining loss. It
// returns nil if the node's log is not short, and lacks no entry that a peer has shown.
//
// If there is a loss and accept is not nil, accept is asked. Unless it returns an error, the saved
// entries move to a file in [AbandonedDir], and the node's pause ends. If a peer has shown a missing
// entry, the node is paused instead, so that any party that still has the entry can return it.
func ReviewLoss(ctx context.Context, o Options, accept func(*Loss) error) (_ *Loss, err error) {
	l, err := openWithOwnKey(ctx, o)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, l.Close()) }()

	found, err := StoreSaved(ctx, o.Data, l.Reader)
	if err != nil {
		return nil, err
	}
	own, _ := l.Own()
	former := l.FormerSize
	shown := l.Store().OwnLog().Missing
	if shown != nil {
		former = max(former, shown.Seq+1)
	}
	if p2p.MissingOwnEntries(l.Store(), own, former) == 0 {
		return nil, nil
	}

	found.Sizes[own] = max(found.Sizes[own], former)
	loss := &Loss{Missing: found.Missing(l.Store()), Saved: found.StrandedRecords}
	loss.Shown = shown != nil || health.ReadRestoreState(o.Data).AwaitsRival()
	loss.Records = loss.Missing + loss.Saved
	if accept == nil {
		return loss, nil
	}
	if err := accept(loss); err != nil {
		return nil, err
	}

	if found.Stranded > 0 {
		if loss.File, err = exportSaved(ctx, o.Data, databaseOf(o.Data), l.Store()); err != nil {
			return nil, err
		}
	}
	return loss, giveUp(ctx, o.Data, l, loss, loss.Missing+found.Stranded)
}

// giveUp lets a node continue its log without a number of missing entries. The state that keeps it from
// signing is updated last, so that the node still waits after a failure.
func giveUp(ctx context.Context, data string, l *Ledger, loss *Loss, entries uint64) error {
	own, _ := l.Own()
	if err := salvage.Drop(databaseOf(data)); err != nil {
		return err
	}
	if err := fingerprintOf(l.Store(), own).write(data); err != nil {
		return err
	}

	pause := ""
	if loss.Shown || l.Rival != nil {
		pause = netstatus.PauseRebuilt
	}
	err := health.UpdateRestoreState(data, func(s *health.RestoreState) {
		s.GiveUp(entries, loss.File)
		s.SetPause(pause)
		if l.Rival == nil {
			s.SetRival(health.Rival{})
		}
	})
	if err != nil || !loss.Shown {
		return err
	}
	return store.ForgetFloor(ctx, l.Store())
}

// givenUpIn identifies the entries that the node of a data directory has gone on without. It goes by the
// time of the last loss, because the files in [AbandonedDir] can be moved, and are in no backup.
func givenUpIn(data string) intake.GivenUp {
	own := ownOrigin(data)
	if own == nil {
		return intake.GivenUp{}
	}

	var lost health.Gap
	state := health.ReadRestoreState(data)
	if state.Pause() == "" || durable.Exists(filepath.Join(data, AbandonedDir)) { // a paused node that has abandoned nothing still expects its entries back
		lost = state.Gap
	}
	history, _ := health.ReadRestoreHistory(data) // a damaged history proves no loss
	for _, restore := range history {
		lost = lost.Union(restore.Gap)
	}
	return intake.GivenUp{Origin: *own, Until: lost.Until}
}

// exportSaved writes the entries that are saved in a database directory, and that s lacks, to a new
// file in [AbandonedDir]. It returns the file's path, or "" if nothing is saved.
func exportSaved(ctx context.Context, data, database string, s *store.Store) (path string, err error) {
	if !salvage.HasSaved(database) {
		return "", nil
	}
	dir := filepath.Join(data, AbandonedDir)
	if err := durable.MkdirAll(dir); err != nil {
		return "", err
	}
	for n := 1; path == "" || durable.Exists(path); n++ {
		path = filepath.Join(dir, fmt.Sprintf("%d.entries", n))
	}

	f, err := durable.CreateNew(path, durable.Readable)
	if err != nil {
		return "", err
	}
	err = errors.Join(durable.Give(f.Name(), dir), salvage.Export(ctx, database, s.Genesis(), s.Held().Frontier, f))
	if err != nil {
		return "", errors.Join(fmt.Errorf("write the saved entries to %s: %w", path, err), f.Abort())
	}
	return path, f.Commit()
}
