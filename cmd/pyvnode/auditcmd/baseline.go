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
	fresh := audit.Baseline{Time: time.Now(), Auditor: a.Version}
	files := datadir.StampFiles(a.Config.Data())

	if fullEvery > 0 {
		report, whyNot := continueAudit(a, files, fresh.Time.Add(-fullEvery), run)
		if report != nil || ctx.Err() != nil {
			return report, ctx.Err()
		}
		a.Talk("Auditing everything: %v.", whyNot)
	}

	report, err := run(nil)
	if err != nil {
		return nil, err
	}
	saveBaseline(a, report, fresh, files)
	return report, nil
}

// continueAudit returns the report of a clean incremental audit, or the reason why a full one is needed.
// The last full audit must be no older than oldest.
func continueAudit(a *cli.App, files datadir.FileStamps, oldest time.Time, run auditFunc) (*audit.Report, error) {
	g, err := a.OwnGenesis()
	if err != nil {
		return nil, err
	}
	last, err := health.TrustedBaseline(a.Config.Data(), g.Network(), a.Version, oldest)
	if err != nil {
		return nil, err
	}
	if !files.MatchAudited(a.Config.Data(), g.Network()) {
		return nil, errors.New("the last audit was of another copy of the ledger's files")
	}

	report, err := run(&last)
	if err != nil {
		return nil, err
	}
	if !report.Clean() {
		return nil, errors.New("the audit of the new entries found a sign of damage")
	}
	saveBaseline(a, report, last, files)
	return report, nil
}

// saveBaseline lets the next audit continue a clean one, as long as nobody replaces the audited files.
func saveBaseline(a *cli.App, report *audit.Report, b audit.Baseline, files datadir.FileStamps) {
	if report.Clean() {
		report.SaveBaseline(b, a.Log)
		files.SaveAsAudited(a.Config.Data(), report.Network, a.Log)
	}
}
