package admin

import (
	"context"
	"errors"
	"fmt"

	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// passedTest is the result of a job that found a backup complete and its key right.
type passedTest struct{ *backup.Result }

func countEntries(p problem.Progress) func(done, total uint64) {
	return func(done, total uint64) {
		p.Tell(problem.Work{What: "backup", Unit: "entries", Done: done, Total: total})
	}
}

// startDailyJob starts a job on the directory of the daily backups.
func (h *Handlers) startDailyJob(x *web.Exchange, step operations.Step, do func(context.Context, problem.Progress) (any, error)) error {
	dir := h.Settings.Text(settings.BackupDir)
	if dir == "" {
		return web.BadRequest("turn on daily backups first", "this computer makes no daily backups")
	}
	if err := h.StartJob(backupJob, h.StepJob(x, step, dir, do)); err != nil {
		return err
	}
	return x.Redirect("/backup")
}

func (h *Handlers) runDailyBackup(x *web.Exchange, step operations.Step, o backup.Options) error {
	return h.startDailyJob(x, step, func(ctx context.Context, p problem.Progress) (any, error) {
		o.Progress = countEntries(p)
		return h.Node.BackUp(ctx, o)
	})
}

func (h *Handlers) backUpNow(x *web.Exchange) error {
	return h.runDailyBackup(x, operations.BackUp, backup.Options{})
}

func confirmOnBackupPage(x *web.Exchange, do, change string) error {
	return site.ShowStep(x, site.Step{Do: do, Of: x.Text("backup.title"), Back: "/backup", Changes: []string{change}})
}

func (h *Handlers) acceptLoss(x *web.Exchange) error {
	store := x.PostFormValue("store")
	if !site.IsConfirmed(x) {
		return confirmOnBackupPage(x, "backup.accept", x.Text("backup.accept-help", "Store", store))
	}
	return h.runDailyBackup(x, operations.AcceptLoss, backup.Options{AcceptLoss: []string{store}})
}

func (h *Handlers) purgeBackups(x *web.Exchange) error {
	if !site.IsConfirmed(x) {
		return confirmOnBackupPage(x, "backup.purge", x.Text("backup.purge-help"))
	}
	return h.runDailyBackup(x, operations.PurgeBackups, backup.Options{Purge: true})
}

func (h *Handlers) testBackup(x *web.Exchange) error {
	o := backup.RestoreOptions{Unlock: backup.UnlockWith(x.PostFormValue("secret"))}
	return h.startDailyJob(x, operations.TestBackup, func(ctx context.Context, p problem.Progress) (any, error) {
		o.Progress = countEntries(p)
		r, err := h.Node.VerifyBackup(ctx, h.Settings.Text(settings.BackupDir), o)
		if err == nil {
			err = r.Err()
		}
		if err != nil {
			return nil, err
		}
		return passedTest{r}, nil
	})
}

func (h *Handlers) showRestoreReport(x *web.Exchange) error {
	// Peers may have returned the records only after the vault was unlocked.
	err := h.Vault.Use(func(open *vault.Vault) error {
		return registry.VerifyLostNames(h.Data, open)
	})
	if err != nil && !errors.Is(err, vault.ErrLocked) {
		return fmt.Errorf("check the restore report against the vault: %w", err)
	}

	report := health.ReadRestoreState(h.Data).RestoreReport
	if report == nil {
		return x.Redirect("/backup")
	}
	return x.ShowPage("restored", report)
}

func (h *Handlers) dismissRestoreReport(x *web.Exchange) error {
	_, err := operations.DismissRestoreReport.Run(x.Context(), h.Caller(x), h.Data, operations.None{})
	if err != nil {
		return err
	}
	return x.Redirect("/")
}
