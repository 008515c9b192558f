package files

import (
	"cmp"
	"io"
	"math"
	"net/url"
	"strconv"
	"strings"

	"pyvnode/ledger/notary"
	"pyvnode/node/apps/files"
	"pyvnode/node/apps/files/fileops"
	"pyvnode/node/base/access/users"
	"pyvnode/node/client"
	"pyvnode/node/frontend/web"
)

const (
	// anyLength leaves the limit of an upload to the service, which names it in its refusal.
	anyLength = math.MaxInt64 / 2
	// maxDiscarded is how much of a refused upload is read, so that its sender gets the reason.
	maxDiscarded = 4 * notary.MaxSize
)

// APIRoutes returns the routes that stream a file's content. The table of operations has the others.
func (h *Handlers) APIRoutes() []web.Route {
	upload := func(pattern, query string, store storeFunc) web.Route {
		return web.Route{
			Pattern:  pattern,
			Query:    query,
			Needs:    users.Files,
			MaxBody:  anyLength,
			Streamed: true,
			Parallel: true,
			Handle:   func(x *web.Exchange) error { return receive(x, store) },
		}
	}
	return []web.Route{
		upload("POST /api/v1/files", "name recipient salt allow-empty", h.apiAdd),
		upload("PUT /api/v1/files/{id}/content", "header", h.apiImport),
		{Pattern: "GET /api/v1/files/{id}/content", Needs: users.Files, Handle: h.sendContent},
	}
}

// storeFunc stores the content of an upload.
type storeFunc func(x *web.Exchange, query url.Values, content io.Reader) (*client.File, error)

// receive stores a request's body, and answers with the file.
func receive(x *web.Exchange, store storeFunc) error {
	var stored *client.File
	err := x.ReceiveBody(maxDiscarded, func(content io.Reader) error {
		// URL.Query would skip a malformed parameter, and a file's recipients cannot be corrected later.
		query, err := url.ParseQuery(x.URL.RawQuery)
		if err != nil {
			return web.BadRequest("percent-encode each value, and repeat recipient for each party",
				"the query is malformed: %v", err)
		}
		if err := checkWholeFile(x); err != nil {
			return err
		}
		stored, err = store(x, query, content)
		return err
	})
	x.AllowMoreTime()
	if err != nil {
		return err
	}
	return x.SendJSON(stored)
}

// checkWholeFile refuses a body that would be notarised instead of the file in it.
func checkWholeFile(x *web.Exchange) error {
	const hint = "send the file's bytes as the whole body, with the type application/octet-stream"
	mediaType, _, _ := strings.Cut(x.Header.Get("Content-Type"), ";")
	switch {
	case strings.EqualFold(strings.TrimSpace(mediaType), "multipart/form-data"):
		return web.BadRequest(hint, "the body is a multipart form, which would be notarised instead of the file in it")
	case !strings.EqualFold(cmp.Or(x.Header.Get("Content-Encoding"), "identity"), "identity"):
		return web.BadRequest(hint, "the body has a Content-Encoding, and would be notarised without being decoded")
	case x.Header.Get("Content-Range") != "":
		return web.BadRequest(hint, "the body has a Content-Range, and a part would be notarised as the whole file")
	}
	return nil
}

func (h *Handlers) apiAdd(x *web.Exchange, query url.Values, content io.Reader) (*client.File, error) {
	allowEmpty, err := strconv.ParseBool(cmp.Or(query.Get("allow-empty"), "false"))
	if err != nil {
		return nil, web.BadRequest("", "allow-empty is neither true nor false")
	}
	upload := files.Upload{
		Name:       query.Get("name"),
		To:         query["recipient"],
		Salt:       query.Get("salt"),
		Size:       x.ContentLength,
		Content:    content,
		AllowEmpty: allowEmpty,
	}
	return fileops.AddFile.Run(x.Context(), h.Caller(x), h.service(x), upload)
}

func (h *Handlers) apiImport(x *web.Exchange, query url.Values, content io.Reader) (*client.File, error) {
	saved := files.Copy{Ref: refOf(x), Header: query.Get("header"), Content: content}
	return fileops.ImportFile.Run(x.Context(), h.Caller(x), h.service(x), saved)
}
