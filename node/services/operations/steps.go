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

func step(effect Effect, journal string, needs users.Roles) Step {
	s := Spec{Effect: effect, Journal: journal, Needs: needs, AnyUser: needs == anyUser}
	return Step{action(s, func(_ context.Context, c *call, work func(*Note) error, n Note) error {
		c.On = n.On
		return work(&c.Note)
	})}
}

// importStep is the step of an import from any kind of file, after which the next check audits everything.
func importStep() Step {
	return Step{action(changes("import", users.Admin), func(_ context.Context, c *call, work func(*Note) error, n Note) error {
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
	CreateNetwork = step(Creates, "network created", users.Admin)
	JoinNetwork   = step(Creates, "network joined", users.Admin)
	CreateKey     = step(Creates, "key created", users.Admin)
	RevokeKey     = step(Changes, "key revoked", users.Admin)
	BackUp        = step(Exports, "backup", users.Admin)
	AcceptLoss    = step(Changes, "backup loss accepted", users.Admin)
	PurgeBackups  = step(Changes, "backup purged", users.Admin)
	TestBackup    = step(Reads, "", users.Admin)
	Restore       = step(Creates, "restore", users.Admin)
	ImportRecords = importStep()
	CheckCopy     = step(Changes, "copy checked", Staff)
	EndSession    = step(Changes, "session ended", users.Admin)

	StartPractice = step(Changes, "practice started", Staff)
	EndPractice   = step(Changes, "practice ended", Staff)

	RebuildLedger    = step(Changes, "ledger rebuilt", users.Admin)
	GiveUpEntries    = step(Changes, "loss of entries accepted", users.Admin)
	DecidePersonal   = step(Changes, "personal votes decided", users.Admin)
	ImportOriginal   = step(Changes, "legacy import", users.Admin)
	ExportOriginal   = step(Changes, "legacy export", users.Admin) // it includes keys and password hashes
	MakeOriginalKeys = step(Changes, "legacy keygen", users.Admin)
)
