package explorer

import (
	"context"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

func (h *Handlers) recountRoutes() []web.Route {
	return site.Require(users.Admin|users.Officer|users.Treasurer, []web.Route{
		{Pattern: "GET /audit/copy", Handle: h.showRecount},
		{Pattern: "GET /api/parts/audit/copy", Quiet: true, Handle: h.followRecount},
		{Pattern: "POST /audit/copy", MaxBody: site.MaxBackupUpload, Streamed: true, Handle: h.startRecount},
		{Pattern: "GET /audit/records", Handle: h.sendRecords},
	})
}

const (
	recountJob  = "recount"
	recountFile = "copy-to-check" // the upload's temporary name in the data directory
)

// recountData is the data of the page "recount", which audits and recounts an uploaded copy of the
// ledger.
type recountData struct{ Job *site.Job }

// Copy returns the result, or nil if there is none yet.
func (d recountData) Copy() *checkedCopy {
	if d.Job == nil {
		return nil
	}
	found, _ := d.Job.Made.(*checkedCopy)
	return found
}

func (h *Handlers) readRecount(*web.Exchange) (any, error) {
	return recountData{h.Job(recountJob)}, nil
}

func (h *Handlers) showRecount(x *web.Exchange) error {
	return x.ShowPage("recount", recountData{h.Job(recountJob)})
}

func (h *Handlers) followRecount(x *web.Exchange) error {
	return h.FollowParts(x, "recount", h.readRecount, "progress")
}

// startRecount writes the uploaded file to disk, and starts the job that checks and removes it.
func (h *Handlers) startRecount(x *web.Exchange) (err error) {
	if j := h.Job(recountJob); j != nil && !j.Over { // it is reading the file
		return site.ErrJobRunning
	}
	path := filepath.Join(h.Data, recountFile)
	defer func() {
		if err != nil {
			_ = os.Remove(path) // it may not exist
		}
	}()
	received, err := x.ReceiveFile("file", func(in io.Reader) error {
		f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
		if err != nil {
			return err
		}
		_, err = io.Copy(f, in)
		return errors.Join(err, f.Close())
	})
	if err != nil {
		return err
	}
	if !received {
		return web.BadRequest("choose the file that you were given", "there is no file")
	}
	takes := x.PostFormValue("take") != ""
	err = h.StartJob(recountJob, site.RemoveAfter(path, h.StepJob(x, operations.CheckCopy, "", func(ctx context.Context, p problem.Progress) (any, error) {
		found, err := h.checkCopy(ctx, path, p)
		if err == nil && takes && found.Report.Clean() && !found.OtherNetwork && len(found.Conflicts) == 0 {
			found.Took = true
			found.Taken, err = h.importCopy(ctx, path)
		}
		return found, err
	})))
	if err != nil {
		return err
	}
	return x.Redirect("/audit/copy")
}

// importCopy imports an entry file, and returns how many entries were new.
func (h *Handlers) importCopy(ctx context.Context, path string) (int, error) {
	f, err := os.Open(path)
	if err != nil {
		return 0, err
	}
	defer func() { _ = f.Close() }() // opened for reading only
	sum, err := h.Node.Import(ctx, f)
	return sum.New, err
}

// sendRecords responds with the whole ledger as a file that anyone can audit and count.
func (h *Handlers) sendRecords(x *web.Exchange) error {
	r := h.Reader()
	x.SetFileHeaders("records "+site.FileName(r.Genesis().Name)+" "+time.Now().Format(time.DateOnly)+".entries", "application/octet-stream")
	if _, err := r.ExportChain(x.Context(), x.LongAnswer(), func(uint64) {}); err != nil {
		h.Log.Warn("the records were not saved completely", x.LogAttr(), "error", err)
		panic(http.ErrAbortHandler) // so that the browser notices
	}
	return nil
}
