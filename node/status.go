package node

import (
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/node/apps/files"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/records"
	"pyvnode/node/core/stores"
	"pyvnode/node/frontend/localapi"
	"pyvnode/node/maintenance/recovery"
	"pyvnode/p2p"
	"pyvnode/p2p/netstatus"
)

// Status returns a snapshot of the node's state.
func (r *Running) Status() health.Status {
	s := r.core.Status()
	s.Version = r.o.Version
	s.Awaited = r.elections.Tally().Awaited()
	r.addAddresses(&s)

	var backups *health.Backups
	var more []health.Warning
	if !r.o.Disposable {
		backups, more = r.backups.Check()
	}
	more = slices.Concat(
		more,
		r.mail.Warnings(),
		r.stores.Warnings(Stores, r.o.Data),
		r.unconfirmed.Warnings(),
	)
	s.Warnings = r.core.Warnings(&s, more...)
	// The backups are added only now, or the call above would repeat a part of their check.
	s.Backups = backups
	return s
}

// addAddresses fills in where the front ends listen.
func (r *Running) addAddresses(s *health.Status) {
	s.API = r.socket.where.Address
	if r.socket.where.Network == "unix" {
		s.API = filepath.Join(s.Data, localapi.Socket)
	}
	if r.exporter != nil {
		s.Metrics = r.exporter.URL()
	}
	s.Web, _, _ = r.pages.addresses()
	s.CastPage, s.Public = r.address.Links()
	if a := r.address.Status(); a.Kind != "" {
		s.Address = a
	}
}

// ready returns an error while the node is starting, or while the ledger rejects writes or does not
// complete them.
func (r *Running) ready() error {
	if !r.started.Load() {
		return errors.New("the node is starting")
	}
	held := r.host.Reader.Store()
	return cmp.Or(held.Stalled(), held.Taking())
}

// Answers is a liveness check. It fails while a commit hangs, and blocks while reading hangs. It
// succeeds once the node has begun to stop, so that a service manager does not kill a long restart.
func (r *Running) Answers(ctx context.Context) error {
	err := r.host.Reader.Store().Answers(ctx)
	if r.stopping.Load() {
		return nil
	}
	return err
}

// StoppedWarnings returns the warnings that need no running node, grave ones first. It checks neither
// peers, nor clocks, email or the public address.
func StoppedWarnings(ctx context.Context, c *settings.Config, o Options) []health.Warning {
	all := slices.Concat(
		new(stores.Monitor).Warnings(Stores, o.Data),
		health.DamageWarnings(health.NewAudits(o.Data)),
		health.SeenDamageWarnings(o.Data),
		health.SuspendedWarnings(o.Data),
		health.ConfigWarnings(c.Unreachable),
	)
	if free, _, err := durable.Disk(filepath.Join(o.Data, store.LedgerDir)); err == nil {
		all = append(all, health.SpaceWarnings(&store.Space{Free: free, Least: o.MinFree})...)
	}

	ofLedger, err := ledgerWarnings(ctx, c, o)
	all = append(all, ofLedger...)
	if err != nil {
		toDo := problem.Do(problem.Audit)
		hint := "run an audit"
		if p := explain.Error(err); p.Class == problem.ClassDenied || (p.ToDo != nil && p.ToDo.Task == problem.RebuildLedger) {
			hint, toDo = p.Hint, p.ToDo
		}
		all = append(all, health.Warning{
			Reason:  "unchecked",
			Message: "the ledger and the backup could not be checked: " + problem.MessageOf(err),
			Hint:    hint,
			ToDo:    toDo,
			Grave:   true,
		})
	}
	health.SortWarnings(all)
	return all
}

// ledgerWarnings returns the part of [StoppedWarnings] that needs the ledger.
func ledgerWarnings(ctx context.Context, c *settings.Config, o Options) (all []health.Warning, err error) {
	n, err := OpenForReading(ctx, o)
	if err != nil {
		return health.ReadRestoreState(o.Data).Warnings(), err
	}
	defer func() { err = errors.Join(err, n.Close()) }()

	backups := recovery.BackupOptionsOf(c, Stores)
	every := time.Duration(c.Int(settings.BackupEvery)) * time.Hour
	all = backups.Warnings(n.Reader, every, time.Now())
	all = append(all, n.Reader.ForkWarnings(ctx, o.Data)...)
	all = append(all, datadir.GenesisWarnings(o.Data, n.Genesis())...)
	all = append(all, datadir.MissingWarnings(n.Reader)...)
	all = append(all, datadir.AnswerWarnings(datadir.FoundingState(o.Data), n.Store())...)
	all = append(all, n.safeguards().Warnings()...)
	all = append(all, keyWarnings(o.Data, n.Reader, n.safeguards())...)

	ofFiles, filesErr := files.Check(ctx, o.Data, n.Reader)
	shares, err := n.ShareWarnings(ctx)
	return slices.Concat(all, ofFiles, shares), errors.Join(err, filesErr)
}

// keyWarnings says why a stopped node could not sign with its key after a start.
func keyWarnings(data string, r *records.Reader, state health.RestoreState) []health.Warning {
	key, err := identity.Read(data)
	if err != nil {
		return []health.Warning{{
			Reason:  "no-key",
			Message: "the node cannot start: " + problem.MessageOf(err),
			Hint:    "if the key is lost or damaged, restore it from a backup",
			Grave:   true,
		}}
	}

	own := ledger.OriginOf(key)
	all := health.ForeignWarnings(data, own)
	if err := datadir.CheckNotShort(state, r.Store(), own); err != nil {
		w := health.Warning{Reason: "not-writing", Message: err.Error(), Grave: true}
		w.Hint, w.ToDo = state.ShortLogAdvice()
		return append(all, w)
	}
	if pause := state.Pause(); r.Genesis().MayWrite(own) && pause != "" {
		w := health.Warning{
			Reason:  "not-writing",
			Message: "this node signs nothing until its pause has ended, because " + netstatus.DescribePause(pause),
			Hint:    "start it to see what it waits for",
			ToDo:    problem.Do(problem.RunNode, data),
		}
		if p2p.HasSoleParty(r.Genesis()) {
			w.Hint = problem.HintStoppedSoleParty
			w.ToDo = problem.Do(problem.ConfirmOnlyCopy)
		}
		all = append(all, w)
	}
	return all
}
