package compare

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"

	"pyvnode/ledger"
	"pyvnode/ledger/audit"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/store"
	"pyvnode/ledger/upgrade"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/records"
	"pyvnode/node/core/records/intake"
)

// Auditing configure [Audit].
type Auditing struct {
	audit.Options
	Network *ledger.Hash // the expected genesis hash; nil accepts any
	// Running returns a snapshot from the node running on a directory, or nil if there is none.
	Running func(ctx context.Context, dir string) (store.Snapshot, error)
	Logger  *slog.Logger // logs the migration of a ledger from an earlier release; may be nil
}

// ErrNoNetwork indicates a file that does not identify its network.
var ErrNoNetwork = errors.New("it does not name its network")

// Audit re-verifies everything at a path: a data directory (or the node running on it), an entry
// file or a JSON lines export, including earlier networks. Callers should handle
// [*records.WrongGenesisError], [ErrNoNetwork] and [*records.InputError].
func Audit(ctx context.Context, path string, o Auditing) (*audit.Report, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if o.Network != nil {
		if err := checkNetwork(path, info.IsDir(), *o.Network); err != nil {
			return nil, err
		}
	}
	var report *audit.Report
	if info.IsDir() {
		if report, err = auditDirectory(ctx, path, o); err == nil {
			err = health.CompleteAudit(ctx, path, report, o.Options)
		}
	} else {
		report, err = auditFile(ctx, path, o)
	}
	if err == nil && o.Network != nil && report.Network != *o.Network { // the file was replaced after the first check
		err = wrongNetwork(path, report.Network, *o.Network)
	}
	if err != nil {
		return nil, err
	}
	return report, nil
}

// checkNetwork rejects a ledger from another network before the slow audit starts.
func checkNetwork(path string, isDir bool, want ledger.Hash) error {
	var g *ledger.Genesis
	var err error
	if isDir {
		g, err = records.OwnGenesis(path)
	} else {
		err = intake.ReadForm(path, func(_ *bufio.Reader, format intake.InputFormat) error {
			if format != intake.EntryFormat {
				return fmt.Errorf("%s: %w", path, ErrNoNetwork)
			}
			g, err = records.ReadGenesis(path)
			return err
		})
	}
	if err == nil && g.Network() != want {
		err = wrongNetwork(path, g.Network(), want)
	}
	return err
}

func wrongNetwork(path string, is, want ledger.Hash) error {
	return &records.WrongGenesisError{Where: "the document in " + path, Is: is, Want: want}
}

func auditFile(ctx context.Context, path string, o Auditing) (report *audit.Report, err error) {
	err = intake.ReadForm(path, func(in *bufio.Reader, format intake.InputFormat) error {
		switch format {
		case intake.EntryFormat:
			report, err = audit.EntryFile(ctx, in, o.Options)
		case intake.LineFormat:
			report, err = audit.JSONLines(ctx, in, o.Options)
		default:
			err = &problem.Problem{Class: problem.ClassUsage, Reason: "usage", Message: path + " is a chain file of the original server, which has no signatures to audit",
				Hint: "import it", ToDo: problem.Do(problem.ImportFile, path)}
		}
		return err
	})
	return report, err
}

// auditDirectory audits a data directory, or a snapshot of the node that runs on it.
func auditDirectory(ctx context.Context, path string, o Auditing) (*audit.Report, error) {
	var report *audit.Report
	locked := upgrade.Ledger(ctx, path, upgrade.Options{Logger: o.Logger}, func() (err error) {
		report, err = audit.Directory(ctx, path, o.Options)
		return err
	})
	if !errors.Is(locked, durable.ErrLocked) {
		return report, locked
	}
	snapshot, err := o.Running(ctx, path)
	if err != nil {
		return nil, err
	}
	if snapshot == nil {
		return nil, locked
	}
	g, err := records.OwnGenesis(path)
	if err != nil {
		return nil, errors.Join(err, snapshot.Close())
	}
	o.Options.Data = path
	report, err = audit.Datastore(ctx, store.ReadOnly(snapshot), g, o.Options)
	if closing := snapshot.Close(); err == nil {
		err = closing
	}
	if err != nil {
		return nil, err
	}
	report.Source = "running node"
	return report, nil
}

// VerdictError returns an error unless the ledger at path passed its checks.
func VerdictError(path string, v *health.Verdict) error {
	if v.Outcome != health.OutcomeEmpty {
		return v.Err(path)
	}

	class := problem.ClassBad
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		class = problem.ClassNotFound
	}
	return problem.Empty(class, path, "nothing was audited: it has no entries or records")
}
