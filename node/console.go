package node

import (
	"context"
	"io"

	"pyvnode/ledger"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/files"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/health"
	"pyvnode/node/core/identity"
	"pyvnode/node/core/network/founding"
	"pyvnode/node/core/privacy"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/core/records/ledgerapi"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/reach"
	"pyvnode/node/maintenance/founder"
	"pyvnode/node/maintenance/recovery"
	"pyvnode/node/services/audience"
	"pyvnode/node/services/motions"
	"pyvnode/node/services/practice"
)

// consoleNode implements [console.Node]. Most methods are those of the embedded parts.
type consoleNode struct {
	*core.Node
	*founder.Founder
	*practiceSlot
	r *Running
}

func (r *Running) consoleNode() consoleNode {
	return consoleNode{r.core, founder.New(r.core, r.elections.Reader()), &r.practice, r}
}

// keptCopy returns the services that read the [core.Node.KeptCopy], or nil if there is none.
func (r *Running) keptCopy() *site.KeptCopy {
	reader := r.core.KeptCopy()
	if reader == nil {
		return nil
	}

	elections := ballots.NewElections(reader, ballots.ElectionOptions{})
	return &site.KeptCopy{
		Reader:    reader,
		Elections: elections,
		Books:     motions.Check(books.NewBooks(reader, nil, nil), elections),
	}
}

func (n consoleNode) Reader() *records.Reader { return n.r.host.Reader }

func (n consoleNode) Writer() *intake.Writer { return n.r.host.Writer }

func (n consoleNode) Status() health.Status { return n.r.Status() }

func (n consoleNode) RequestStop() { n.r.requestStop() }

func (n consoleNode) Levels() *settings.Levels { return n.r.o.Levels }

func (n consoleNode) Address() *reach.Service { return n.r.address }

func (n consoleNode) Visitors() *audience.Gate { return n.r.visitors }

func (n consoleNode) Audiences(w *intake.Writer) *audience.Service { return n.r.audiences(w) }

func (n consoleNode) Ledger(w *intake.Writer) *ledgerapi.Service { return n.r.ledger(w) }

func (n consoleNode) Files(w *intake.Writer) *files.Service { return n.r.files.Service(n.Ledger(w)) }

func (n consoleNode) PersonalStores() []privacy.Store { return Stores.Personal(n.r.o.Data) }

func (n consoleNode) CastingPage() string { return publicNode{n.r}.CastingPage() }

func (n consoleNode) Originals() site.Originals {
	if n.r.core.Originals() == nil {
		return nil // avoid a non-nil interface that holds a nil pointer
	}
	return n.r.core.Originals()
}

func (n consoleNode) Vouchers(o ledger.Origin, seq uint64) map[ledger.Origin]bool {
	return n.r.host.Live.Vouchers(o, seq)
}

func (n consoleNode) Import(ctx context.Context, in io.Reader) (intake.EntrySummary, error) {
	return n.Importer().ImportEntries(ctx, in, nil)
}

func (n consoleNode) Earlier() (all []site.Earlier) {
	for _, e := range n.r.core.Earlier() {
		all = append(all, site.Earlier{
			Genesis: e.Genesis(),
			Data:    e.Data,
			Ballots: endedNode{e}.Elections(),
			Books:   endedNode{e}.bookkeeping(),
		})
	}
	return all
}

func (n consoleNode) BackUp(ctx context.Context, o backup.Options) (*backup.Result, error) {
	return n.r.backups.BackUp(ctx, o)
}

func (n consoleNode) BackUpTo(ctx context.Context, dir string, o backup.Options) (*backup.Result, error) {
	return n.r.backups.BackUpTo(ctx, dir, o)
}

func (n consoleNode) VerifyBackup(ctx context.Context, dir string, o backup.RestoreOptions) (*backup.Result, error) {
	return recovery.VerifyBackup(ctx, dir, recovery.RestoreOptions{
		Stores:   Stores,
		Options:  Options{Frugal: true},
		Unlock:   o.Unlock,
		Progress: o.Progress,
	})
}

// Restore stages a backup and restarts the node to switch to it. The node must be unused. Unless alone
// is set, the restored node asks peers for the head of its log before it writes.
func (n consoleNode) Restore(ctx context.Context, from string, alone bool, how backup.RestoreOptions, p problem.Progress) error {
	if !n.Vacant() {
		return founding.ErrInUse
	}
	if err := n.Founding().CheckNotWaiting(); err != nil {
		return err
	}
	o := recovery.RestoreOptions{
		Stores:     Stores,
		Options:    n.r.o.Options,
		Unlock:     how.Unlock,
		Generation: how.Generation,
		Salvage:    how.Salvage,
		Progress: func(done, total uint64) {
			p.Tell(problem.Work{What: "restoring", Unit: "entries", Done: done, Total: total})
		},
	}
	o.Alone = alone

	if err := recovery.Stage(ctx, from, o); err != nil {
		return err
	}
	if err := n.Founding().Restored(); err != nil {
		return err
	}
	n.Restart()
	return nil
}

func (n consoleNode) CreateNextKey() error {
	_, _, err := identity.CreateNext(n.r.o.Data)
	return err
}

func (n consoleNode) Revocation() (file []byte, warnings []string, err error) {
	key, err := identity.Read(n.r.o.Data)
	if err != nil {
		return nil, nil, err
	}
	r, err := core.Revoke(n.Reader(), key, new(n.r.Status()))
	if err != nil {
		return nil, nil, err
	}
	return r.File, r.Warnings, nil
}

func (n consoleNode) PracticeMeeting() *practice.Meeting {
	if n.r.o.practice == nil {
		return nil
	}
	return n.r.o.practice.meeting.Load()
}
