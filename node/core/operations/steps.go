package operations

import (
	"context"

	"pyvnode/ledger/audit"
	"pyvnode/ledger/store"
	"pyvnode/node/base/access/users"
)

// Step is an operation whose work this package cannot import, because it is in package node or
// differs between a stopped and a running node. The front end passes that work in, and the table
// still decides the role and the journal.
type Step struct {
	op Operation[func(*Note) error, Note, None]
}

// NewStep adds a step to a table.
func NewStep(t *Entries, effect Effect, journal string, needs users.Roles) Step {
	s := Spec{Effect: effect, Journal: journal, Needs: needs, AnyUser: needs == anyUser}
	return Step{Action(t, s, func(_ context.Context, c *Call, work func(*Note) error, n Note) error {
		c.On = n.On
		return work(&c.Note)
	})}
}

// importStep is the step of an import from any kind of file, after which the next check audits everything.
func importStep() Step {
	return Step{Action(&Table, Changing("import", users.Admin),
		func(_ context.Context, c *Call, work func(*Note) error, n Note) error {
			c.On = n.On
			if err := audit.ForgetBaseline(store.CachePath(c.Data)); err != nil {
				return err
			}
			return work(&c.Note)
		})}
}

// Do runs the step on a target. work can complete the note.
func (s Step) Do(ctx context.Context, c Caller, on string, work func(*Note) error) error {
	return s.op.Do(ctx, c, work, Note{On: on})
}

// The operations on the node as a whole.
var (
	CreateNetwork = NewStep(&Table, Creates, "network created", users.Admin)
	JoinNetwork   = NewStep(&Table, Creates, "network joined", users.Admin)
	CreateKey     = NewStep(&Table, Creates, "key created", users.Admin)
	RevokeKey     = NewStep(&Table, Changes, "key revoked", users.Admin)
	BackUp        = NewStep(&Table, Exports, "backup", users.Admin)
	AcceptLoss    = NewStep(&Table, Changes, "backup loss accepted", users.Admin)
	PurgeBackups  = NewStep(&Table, Changes, "backup purged", users.Admin)
	TestBackup    = NewStep(&Table, Reads, "", users.Admin)
	Restore       = NewStep(&Table, Creates, "restore", users.Admin)
	ImportRecords = importStep()
	CheckCopy     = NewStep(&Table, Changes, "copy checked", Staff)
	EndSession    = NewStep(&Table, Changes, "session ended", users.Admin)

	StartPractice = NewStep(&Table, Changes, "practice started", Staff)
	EndPractice   = NewStep(&Table, Changes, "practice ended", Staff)

	RebuildLedger    = NewStep(&Table, Changes, "ledger rebuilt", users.Admin)
	GiveUpEntries    = NewStep(&Table, Changes, "loss of entries accepted", users.Admin)
	DecidePersonal   = NewStep(&Table, Changes, "personal votes decided", users.Admin)
	ImportOriginal   = NewStep(&Table, Changes, "legacy import", users.Admin)
	ExportOriginal   = NewStep(&Table, Changes, "legacy export", users.Admin) // it includes keys and password hashes
	MakeOriginalKeys = NewStep(&Table, Changes, "legacy keygen", users.Admin)
)
