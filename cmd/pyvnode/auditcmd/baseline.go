package auditcmd

import (
	"context"
	"errors"
	"time"

	"pyvnode/cmd/pyvnode/cli"
	"pyvnode/ledger/audit"
	"pyvnode/node/core/datadir"
	"pyvnode/node/core/health"
)

// auditFunc audits the user's own data directory: incrementally, or in full if since is nil.
type auditFunc func(since *audit.Baseline) (*audit.Report, error)

// auditWithBaseline continues the last full audit if that is at most fullEvery old and can be trusted, and
// otherwise runs a full one. It saves a clean result for the next call.
func auditWithBaseline(ctx context.Context, a *cli.App, fullEvery time.Duration, run auditFunc) (*audit.Report, error) {
	fresh := audit.Baseline{
		Time: time.Now(),
		// The directory's ID makes the saved audit invalid in a copy of the directory, because no
		// audit has read the copy's files.
		Auditor: a.Version + " " + datadir.LedgerDirID(a.Config.Data()),
	}

	if fullEvery > 0 {
		report, whyNot := continueAudit(a, fresh, fullEvery, run)
		if report != nil || ctx.Err() != nil {
			return report, ctx.Err()
		}
		a.Talk("Auditing everything: %v.", whyNot)
	}

	report, err := run(nil)
	if err != nil {
		return nil, err
	}
	report.SaveBaseline(fresh, a.Log)
	return report, nil
}

// continueAudit returns the report of a clean incremental audit, or the reason why a full one is needed.
func continueAudit(a *cli.App, fresh audit.Baseline, fullEvery time.Duration, run auditFunc) (*audit.Report, error) {
	g, err := a.OwnGenesis()
	if err != nil {
		return nil, err
	}
	last, err := health.TrustedBaseline(a.Config.Data(), g.Network(), fresh.Auditor, fresh.Time.Add(-fullEvery))
	if err != nil {
		return nil, err
	}

	report, err := run(&last)
	if err != nil {
		return nil, err
	}
	if !report.Clean() {
		return nil, errors.New("the audit of the new entries found a sign of damage")
	}
	report.SaveBaseline(last, a.Log)
	return report, nil
}
