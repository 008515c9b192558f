package admin

import (
	"io"
	"net/url"
	"path"
	"strconv"

	"pyvnode/legacy"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// userFilesData is what the page "userfiles" shows: the files that a user has stored with an original client.
type userFilesData struct {
	User  string
	Files []legacy.File
	More  int // the number of files not shown
}

// maxFilesShown is how many files of a user a page shows.
const maxFilesShown = 1000

func (h *Handlers) showUserFiles(x *web.Exchange) error {
	originals, err := site.RequireOriginals(h.Node.Originals())
	if err != nil {
		return err
	}
	data := userFilesData{User: x.URL.Query().Get("user")}
	if data.Files, data.More, err = originals.Files(data.User, maxFilesShown); err != nil {
		return err
	}
	data.More -= len(data.Files)
	return x.ShowPage("userfiles", data)
}

func (h *Handlers) sendUserFile(x *web.Exchange) error {
	originals, err := site.RequireOriginals(h.Node.Originals())
	if err != nil {
		return err
	}
	name := x.URL.Query().Get("name")
	f, size, err := originals.OpenFile(x.URL.Query().Get("user"), name)
	if err != nil {
		return explainUserFile(err)
	}
	defer func() { _ = f.Close() }()
	if err := operations.DownloadUserFile.Begin(x.Context(), h.Caller(x), x.URL.Query().Get("user"), name); err != nil {
		return err
	}

	x.SetFileHeaders(path.Base(name), "application/octet-stream")
	x.Answer.Header().Set("Content-Length", strconv.FormatInt(size, 10))
	_, _ = io.CopyN(x.LongAnswer(), f, size) // the client may be gone
	return nil
}

func (h *Handlers) deleteUserFile(x *web.Exchange) error {
	originals, err := site.RequireOriginals(h.Node.Originals())
	if err != nil {
		return err
	}
	user, name := x.PostFormValue("user"), x.PostFormValue("name")
	if err := operations.DeleteUserFile.Do(x.Context(), h.Caller(x), originals, operations.UserFile{User: user, Name: name}); err != nil {
		return explainUserFile(err)
	}
	return x.Redirect("/administration/files?user=" + url.QueryEscape(user))
}

// explainUserFile explains why a file cannot be read, without its path on this machine.
func explainUserFile(err error) error {
	p := *explain.Error(err)
	if p.Class == problem.ClassNotFound {
		p.Message, p.Hint = "there is no such file", "it may have been deleted meanwhile: see the user's files again"
	}
	return &p
}
