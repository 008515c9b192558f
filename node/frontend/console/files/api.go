package files

import (
	"math"
	"net/url"
	"strings"

	"pyvnode/node/apps/files"
	"pyvnode/node/apps/files/fileops"
	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/web"
)

// anyLength leaves the limit of an upload to the service, which refuses a long one without reading it.
const anyLength = math.MaxInt64 / 2

// APIRoutes returns the routes that stream a file's content. The table of operations has the others.
func (h *Handlers) APIRoutes() []web.Route {
	return []web.Route{
		{
			Pattern:  "POST /api/v1/files",
			Query:    "name recipient salt",
			Needs:    users.Files,
			MaxBody:  anyLength,
			Streamed: true,
			Parallel: true,
			Handle:   h.apiAdd,
		},
		{Pattern: "GET /api/v1/files/{id}/content", Needs: users.Files, Handle: h.sendContent},
	}
}

func (h *Handlers) apiAdd(x *web.Exchange) error {
	// URL.Query would skip a malformed parameter, and a file's recipients cannot be corrected later.
	query, err := url.ParseQuery(x.URL.RawQuery)
	if err != nil {
		return web.BadRequest("percent-encode each value, and repeat recipient for each party",
			"the query is malformed: %v", err)
	}
	if isMultipartForm(x.Header.Get("Content-Type")) {
		return web.BadRequest("send the file's bytes as the whole body, with the type application/octet-stream",
			"the body is a multipart form, which would be notarised instead of the file in it")
	}

	upload := files.Upload{
		Name:    query.Get("name"),
		To:      query["recipient"],
		Salt:    query.Get("salt"),
		Size:    x.ContentLength,
		Content: x.LongBody(x.Body),
	}
	added, err := fileops.AddFile.Run(x.Context(), h.Caller(x), h.service(x), upload)
	x.AllowMoreTime()
	if err != nil {
		return err
	}
	return x.SendJSON(added)
}

func isMultipartForm(contentType string) bool {
	mediaType, _, _ := strings.Cut(contentType, ";")
	return strings.EqualFold(strings.TrimSpace(mediaType), "multipart/form-data")
}
