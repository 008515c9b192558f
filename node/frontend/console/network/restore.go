package network

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"

	"pyvnode/node/base/problem"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/backup"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

const (
	uploadDir  = "backup-to-restore" // in the data directory
	restoreJob = "restore"
)

// restoreBackup replaces this node, which must be new, with a backup.
func (h *Handlers) restoreBackup(x *web.Exchange) error {
	if j := h.Job(restoreJob); j != nil && !j.Over { // it may be reading an upload
		return site.ErrJobRunning
	}
	upload, started := filepath.Join(h.Data, uploadDir), false
	defer func() {
		if !started {
			_ = os.RemoveAll(upload) // the next upload tries again
		}
	}()
	received, err := x.ReceiveFile("file", func(in io.Reader) error {
		if err := errors.Join(os.RemoveAll(upload), os.Mkdir(upload, 0o700)); err != nil {
			return err
		}
		return backup.Unpack(x.Context(), in, upload)
	})
	if errors.As(err, new(*web.Refusal)) {
		return err
	}
	if err != nil {
		return h.showSetupProblem(x, err)
	}
	from, secret := strings.TrimSpace(x.PostFormValue("dir")), x.PostFormValue("secret")
	if received {
		from = upload
	}
	if shares := x.PostFormValue("shares"); received && shares != "" { // small enough to arrive as a field
		if err := backup.UnpackShares(x.Context(), strings.NewReader(shares), upload); err != nil {
			return h.showSetupProblem(x, err)
		}
	}
	if from == "" {
		return h.showSetupProblem(x, web.BadRequest("choose the backup file, or enter its folder on this computer", "no backup was chosen"))
	}
	if settings.HasPrivateKey(from) {
		return h.showSetupProblem(x, web.BadRequest("enter it in the field for the key", "%v", settings.ErrPrivateKey))
	}
	o := backup.RestoreOptions{Unlock: backup.UnlockWith(secret), Salvage: x.PostFormValue("salvage") != ""}
	if o.Generation, err = strconv.Atoi(cmp.Or(x.PostFormValue("generation"), "0")); err != nil {
		return h.showSetupProblem(x, web.BadRequest("leave it empty for the newest", "the number of the backup is not valid"))
	}
	alone := x.PostFormValue("alone") != ""
	err = h.StartJob(restoreJob, site.RemoveAfter(upload, h.StepJob(x, operations.Restore, from, func(ctx context.Context, p problem.Progress) (any, error) {
		return nil, h.Node.Restore(ctx, from, alone, o, p)
	})))
	if err != nil {
		return err
	}
	started = true
	return x.Redirect("/setup")
}
