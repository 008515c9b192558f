package files

import (
	"cmp"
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
	store := func(content io.Reader) error {
		saved, err := files.ReadCopy(strings.NewReader(x.PostForm.Get("receipt")))
		switch {
		case err != nil:
			return err
		case content != nil:
			saved.Content = x.LongBody(content)
		case saved.Content == nil:
			return errors.New(x.Text("files.choose"))
		}
		_, err = fileops.ImportFile.Run(x.Context(), h.Caller(x), h.service(x), saved)
		return err
	}
	received, err := x.ReceiveNamedFile("copy", func(_ string, content io.Reader) error { return store(content) })
	x.AllowMoreTime()

	if err == nil && !received {
		err = store(nil)
	}
	if err != nil {
		return h.show(x, err)
	}
	return x.Redirect("/files")
}

// listOf returns the path of the list that has a file or a private record.
func listOf(f *client.File) string {
	if f.Kind != "" {
		return "/files?records=1"
	}
	return "/files"
}

func (h *Handlers) share(x *web.Exchange) error {
	request := client.Sharing{IDs: []string{x.PathValue("id")}, To: x.PostForm["to"]}
	page, err := fileops.ShareFiles.Run(x.Context(), h.Caller(x), h.service(x), request)
	if err != nil {
		return err
	}
	return x.Redirect(listOf(&page.Rows[0]))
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
	f := erasure.File
	if !request.DryRun {
		return x.Redirect(listOf(&f))
	}

	changes := []string{x.Text("files.erases")}
	if f.Owner.Own && len(f.Recipients) > 0 && h.service(x).MayAsk(x.Context()) {
		changes = append(changes, x.Text("files.asks"))
	}
	return site.ShowStep(x, site.Step{
		Do:        "files.erase-step",
		Who:       cmp.Or(strings.TrimSpace(f.Kind+" "+f.Key), f.Name),
		Of:        x.Text("files.title"),
		Back:      listOf(&f),
		Changes:   changes,
		Remaining: erasure.Remaining,
	})
}
