package files

import (
	"errors"
	"io"
	"strings"

	"pyvnode/node/apps/files"
	"pyvnode/node/apps/files/fileops"
	"pyvnode/node/client"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

// add receives the upload form. Its recipients come before its file, so they are known when that arrives.
func (h *Handlers) add(x *web.Exchange) error {
	var added *client.File
	received, err := x.ReceiveNamedFile("file", func(name string, content io.Reader) (err error) {
		upload := files.Upload{Name: name, To: x.PostForm["to"], Size: -1, Content: x.LongBody(content)}
		added, err = fileops.AddFile.Run(x.Context(), h.Caller(x), h.service(x), upload)
		return err
	})
	x.AllowMoreTime()

	switch {
	case err != nil:
		return h.show(x, err)
	case !received:
		return h.show(x, errors.New(x.Text("files.choose")))
	}
	return x.Redirect("/files?added=" + added.ID)
}

// importCopy receives a saved copy. Its receipt comes first, as an ordinary field.
func (h *Handlers) importCopy(x *web.Exchange) error {
	received, err := x.ReceiveNamedFile("copy", func(_ string, content io.Reader) error {
		saved, err := files.ReadCopy(strings.NewReader(x.PostForm.Get("receipt")))
		if err != nil {
			return err
		}
		saved.Content = x.LongBody(content)
		_, err = fileops.ImportFile.Run(x.Context(), h.Caller(x), h.service(x), saved)
		return err
	})
	x.AllowMoreTime()

	switch {
	case err != nil:
		return h.show(x, err)
	case !received:
		return h.show(x, errors.New(x.Text("files.choose")))
	}
	return x.Redirect("/files")
}

func (h *Handlers) keep(x *web.Exchange) error {
	request := files.KeepRequest{Ref: refOf(x), Reason: x.PostFormValue("reason")}
	if _, err := fileops.KeepFile.Run(x.Context(), h.Caller(x), h.service(x), request); err != nil {
		return err
	}
	return x.Redirect("/files")
}

func (h *Handlers) erase(x *web.Exchange) error {
	request := files.EraseRequest{Ref: refOf(x), DryRun: !site.IsConfirmed(x)}
	erasure, err := fileops.EraseFile.Run(x.Context(), h.Caller(x), h.service(x), request)
	if err != nil {
		return err
	}
	if !request.DryRun {
		return x.Redirect("/files")
	}

	f := erasure.File
	changes := []string{x.Text("files.erases")}
	if f.Owner.Own && len(f.Recipients) > 0 && h.service(x).MayAsk(x.Context()) {
		changes = append(changes, x.Text("files.asks"))
	}
	return site.ShowStep(x, site.Step{
		Do:        "files.erase-step",
		Who:       f.Name,
		Of:        x.Text("files.title"),
		Back:      "/files",
		Changes:   changes,
		Remaining: erasure.Remaining,
	})
}
