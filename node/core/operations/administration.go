package operations

import (
	"cmp"
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/store"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/sandbox"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
)

// Services and inputs of the administrative operations.
type (
	// Auditor audits the ledger in the background.
	Auditor interface {
		Audits() *health.Audits
		BeginAudit() error
	}
	// Originals manages the original servers that get records, and the files of original clients.
	Originals interface {
		AddHost(host string) error // as HOST:PORT
		RemoveHost(host string) error
		DeleteFile(user, name string) error
	}
	// Choice is a request to store settings. The journal records only On and Detail, since a value
	// may be secret.
	Choice struct {
		Values     map[string]string
		On, Detail string
	}
	// PeerAddress is where a party's node is reached.
	PeerAddress struct {
		Party   ledger.Origin
		Address string
	}
	// BackupSchedule is the folder of the daily backups, and the public key of their secrets.
	BackupSchedule struct{ Dir, Recipient string }
	// OnlyCopy is the operator's word that no other copy of the node has written.
	OnlyCopy struct {
		// ObserversAsked means that the observers have returned their newest records.
		ObserversAsked bool `json:"observers_asked"`
	}
	// UserFile is a file that an original client has stored.
	UserFile struct{ User, Name string }
)

// The operations on files of the data directory, which is their service.
var (
	ChooseSettings = Action(&Table, Changing("settings chosen", users.Admin),
		func(_ context.Context, c *Call, data string, in Choice) error {
			c.On = in.On
			c.Detail = in.Detail
			return settings.Choose(data, in.Values)
		})
	ScheduleBackups = Action(&Table, Changing("settings chosen", users.Admin),
		func(_ context.Context, c *Call, data string, in BackupSchedule) error {
			if in.Dir == "" { // the configured directory only gets a key
				c.On = settings.BackupRecipients
				return settings.Choose(data, map[string]string{settings.BackupRecipients: in.Recipient})
			}
			c.On = settings.BackupDir
			c.Detail = in.Dir
			probe := filepath.Join(in.Dir, ".pyvnode-can-write")
			if err := cmp.Or(os.WriteFile(probe, nil, 0o600), os.Remove(probe)); err != nil {
				hint := cmp.Or(sandbox.Cause(err), "create the folder, and allow pyvnode to write there")
				return problem.Refuse(problem.ClassUsage, "usage", hint, "this folder cannot be written to: %v", errors.Unwrap(err))
			}
			if err := health.ForgetDestination(data, filepath.Clean(in.Dir)); err != nil {
				return err
			}
			return settings.Choose(data, map[string]string{settings.BackupDir: in.Dir, settings.BackupRecipients: in.Recipient})
		})
	SetPeerAddress = Action(&Table, Changing("peer address changed", users.Admin),
		func(_ context.Context, c *Call, data string, in PeerAddress) error {
			c.On = in.Party.String()
			c.Detail = in.Address
			return settings.SetPeer(data, in.Party.PeerID(), in.Address)
		})
	AddPeers = Action(&Table, Changing("peers added", users.Admin),
		func(_ context.Context, c *Call, data string, addrs []string) error {
			c.Detail = strings.Join(addrs, " ")
			return settings.AddPeers(data, addrs...)
		})
	DismissKeyAlarm = Define(&Table, Changing("key alarm dismissed", users.Admin),
		func(_ context.Context, _ *Call, data string, _ None) (bool, error) {
			return health.DismissForeign(data)
		})
	DismissRestoreReport = Define(&Table, Changing("restore report dismissed", users.Admin),
		func(_ context.Context, _ *Call, data string, _ None) (bool, error) {
			return health.DismissRestoreReport(data)
		})
)

// The operations on a running node.
var (
	AddOriginalServer    = onName(Changing("host added", users.Admin), Originals.AddHost)
	RemoveOriginalServer = onName(Changing("host deleted", users.Admin), Originals.RemoveHost)

	DeleteUserFile = Action(&Table, Changing("file deleted", users.Admin),
		func(_ context.Context, c *Call, o Originals, f UserFile) error {
			c.On = f.User
			c.Detail = f.Name
			return o.DeleteFile(f.User, f.Name)
		})
	SetLogLevels = Action(&Table, Changing("log levels set", users.Admin).Leniently(),
		func(_ context.Context, c *Call, l *settings.Levels, levels []string) error {
			c.Detail = strings.Join(levels, ",")
			return l.Set(levels...)
		})
	MarkCopied = Action(&Table, Changing("marked as a copy", users.Admin),
		func(ctx context.Context, _ *Call, data string, _ None) error {
			if err := datadir.MarkCopied(ctx, data); err != nil {
				return err
			}
			return audit.ForgetBaseline(store.CachePath(data))
		})
	AnswerDoubt = Define(&Table, Changing("question of lost records answered", users.Admin),
		func(ctx context.Context, c *Call, data string, answer datadir.DoubtAnswer) (bool, error) {
			c.Detail = "nothing was lost"
			if answer.Lost {
				c.Detail = "records may be lost"
			}
			return datadir.AnswerDoubt(ctx, data, answer)
		})
	ConfirmOnlyCopy = Action(&Table, Changing("only copy confirmed", users.Admin),
		func(ctx context.Context, _ *Call, confirm func(context.Context, bool) error, in OnlyCopy) error {
			return confirm(ctx, in.ObserversAsked)
		})
	StopNode = Action(&Table, Changing("stop requested", users.Admin).Leniently(),
		func(_ context.Context, _ *Call, stop func(), _ None) error {
			stop()
			return nil
		})
	BeginAudit = Action(&Table, Changing("audit begun", anyUser), func(_ context.Context, _ *Call, a Auditor, _ None) error {
		return a.BeginAudit()
	})
	StopAudit = Action(&Table, Changing("audit stopped", anyUser), func(_ context.Context, _ *Call, a Auditor, _ None) error {
		a.Audits().Stop()
		return nil
	})
)

// AcknowledgeUncounted lets checks pass without the ballot or book that an entry defines. Given the
// ID of a recount's warning instead, it ends the alerts about that warning.
var AcknowledgeUncounted = Action(&Table, Changing("unknown rules or a warning acknowledged", users.Admin),
	func(_ context.Context, c *Call, data string, entry ledger.Hash) error {
		c.On = entry.String()
		return health.AcknowledgeUncounted(data, entry, time.Now())
	})

// AcknowledgeEvidence ends the alerts about a piece of evidence, named by its ID or its accused.
var AcknowledgeEvidence = Define(&Table, Changing("evidence acknowledged", users.Admin),
	func(ctx context.Context, c *Call, r *records.Reader, name string) (audit.Fork, error) {
		fork, err := r.FindFork(ctx, name)
		if err != nil {
			return fork, err
		}

		c.On = fork.ID.String()
		c.Detail = fork.Origin.String()
		return fork, health.Acknowledge(c.Data, fork, time.Now())
	})
