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
	"pyvnode/node/problem"
	"pyvnode/node/records"
	"pyvnode/node/records/intake"
)

// Auditing says how to audit.
type Auditing struct {
	audit.Options
	Network *ledger.Hash // what the genesis document must have as its hash; nil takes any
	// Running returns a snapshot of what the node holds that runs on a directory; nil if none does.
	Running func(ctx context.Context, dir string) (store.Snapshot, error)
	Logger  *slog.Logger // told of the upgrade of a ledger that an earlier release wrote; may be nil
}

// ErrNoNetwork says that a file does not say of which network it is.
var ErrNoNetwork = errors.New("it does not name its network")

// Audit checks everything at a path anew: in a data directory, or what the node holds that runs on
// it; in an entry file; or in a readable export. The errors that are the caller's to handle are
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
		report, err = auditDirectory(ctx, path, o)
	} else {
		report, err = auditFile(ctx, path, o)
	}
	if err == nil && o.Network != nil && report.Network != *o.Network { // it was another file just now
		err = wrongNetwork(path, report.Network, *o.Network)
	}
	if err != nil {
		return nil, err
	}
	return report, nil
}

// checkNetwork refuses what is of another network before the long work.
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
	return &records.WrongGenesisError{Where: "that of " + path, Is: is, Want: want}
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

// CheckedNothing reports whether an audit found nothing because there was nothing.
func CheckedNothing(r *audit.Report) bool { return r.Clean() && r.Entries == 0 && len(r.Evidence) == 0 }

// AuditError is the error of an audit that found something, or had nothing to check; nil if all is
// well.
func AuditError(path string, r *audit.Report) error {
	if CheckedNothing(r) {
		class := problem.ClassBad
		if info, err := os.Stat(path); err == nil && info.IsDir() {
			class = problem.ClassNotFound
		}
		return problem.Empty(class, path, "nothing was audited: it has no entries or records")
	}
	if !r.Clean() {
		return &problem.Problem{Class: problem.ClassBad, Reason: "audit-findings", Message: fmt.Sprintf("%s: %s", path, problem.Plural(r.FindingsAll, "finding", "findings")),
			Hint: "keep a copy as it is; import the entries from another node or an export into a new data directory"}
	}
	return nil
}
