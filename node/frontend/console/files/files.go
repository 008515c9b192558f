// Package files serves the console's page for notarised files and private records, and the API routes that stream them.
//
// This package is internal to pyvnode, and can change with every release.
package files

import (
	"cmp"
	"embed"
	"net/http"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger"
	"pyvnode/ledger/notary"
	"pyvnode/node/apps/files"
	"pyvnode/node/apps/files/fileops"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/explain"
	"pyvnode/node/client"
	"pyvnode/node/core/records/intake"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/public"
)

// Files holds the package's templates and texts.
//
//go:embed templates/*.html texts/*.json
var Files embed.FS

// Node is the part of the running node that this package uses.
type Node interface {
	Files(*intake.Writer) *files.Service
}

// Handlers serves the page and the API routes.
type Handlers struct {
	*site.Site
	Node Node
}

// Routes returns the page and its forms.
func (h *Handlers) Routes() []web.Route {
	return site.Require(users.Files, []web.Route{
		{Pattern: "GET /files", Handle: func(x *web.Exchange) error { return h.show(x, nil) }},
		{Pattern: "GET /api/parts/files", Quiet: true, Handle: h.follow},
		{Pattern: "POST /files", MaxBody: anyLength, Streamed: true, Parallel: true, Handle: h.add},
		{Pattern: "POST /files/import", MaxBody: anyLength, Streamed: true, Parallel: true, Handle: h.importCopy},
		{Pattern: "POST /files/records", MaxBody: maxRecordForm, Handle: h.putRecord},
		{Pattern: "GET /files/" + public.VerifierName, Handle: sendVerifier},
		{Pattern: "GET /files/{id}/content", Handle: h.sendContent},
		{Pattern: "GET /files/{id}/receipt", Handle: h.sendReceipt},
		{Pattern: "POST /files/{id}/erase", Handle: h.erase},
		{Pattern: "POST /files/{id}/keep", Handle: h.keep},
		{Pattern: "POST /files/{id}/share", Handle: h.share},
	})
}

func (h *Handlers) service(x *web.Exchange) *files.Service {
	x.AllowMoreTime()
	return h.Node.Files(h.Writer(x))
}

func refOf(x *web.Exchange) files.Ref { return files.Ref{ID: x.PathValue("id")} }

// filesData is the data of the page "files".
type filesData struct {
	*client.FilePage
	Records     bool          // the list has private records
	ToErase     []client.File // the newest of those that are to erase
	Partners    []partner
	Added       *client.File // the file that the user has just added, or nil
	Warnings    []string     // about its recipients
	Refusal     string       // why an upload failed
	MaxSize     int          // bytes
	Fingerprint ledger.Hash
	Query       string // the page's query, which its live updates need too
}

// MaxMB returns the size limit in MiB.
func (d *filesData) MaxMB() int { return d.MaxSize >> 20 }

// partner is a possible recipient.
type partner struct {
	files.Recipient
	Chosen bool
}

// readFiles returns the data of the page's live parts.
func (h *Handlers) readFiles(x *web.Exchange) (*filesData, error) {
	paging, err := x.ReadPaging()
	if err != nil {
		return nil, err
	}
	ctx := x.Context()
	service := h.Node.Files(h.Writer(x))

	page, isOfRecords, err := h.readList(x, service, files.ListRequest{After: paging.After, Rows: paging.Rows})
	if err != nil {
		return nil, err
	}
	pending, err := fileops.ListFiles.Run(ctx, h.Caller(x), service, files.ListRequest{Pending: true, Rows: paging.Rows})
	if err != nil {
		return nil, err
	}
	data := &filesData{FilePage: page, Records: isOfRecords, ToErase: pending.Rows, Partners: h.partners(x, service)}

	added := x.URL.Query().Get("added")
	if i := slices.IndexFunc(data.Rows, func(f client.File) bool { return f.ID == added }); i >= 0 {
		data.Added = &data.Rows[i]
		data.Warnings = service.RecipientWarnings(data.Added)
	}
	return data, nil
}

// readList returns the rows that the query selects, and whether those are private records.
func (h *Handlers) readList(x *web.Exchange, service *files.Service, req files.ListRequest) (*client.FilePage, bool, error) {
	query := x.URL.Query()
	if !query.Has("id") {
		req.Records = query.Has("records")
		page, err := fileops.ListFiles.Run(x.Context(), h.Caller(x), service, req)
		return page, req.Records, err
	}

	f, err := fileops.ShowFile.Run(x.Context(), h.Caller(x), service, files.Ref{ID: query.Get("id")})
	if err != nil {
		return nil, false, err
	}
	return &client.FilePage{Rows: []client.File{*f}}, f.Kind != "", nil
}

// follow keeps the notices and the list up to date. The upload form is in neither, so it keeps its input.
func (h *Handlers) follow(x *web.Exchange) error {
	read := func(x *web.Exchange) (any, error) { return h.readFiles(x) }
	return h.FollowParts(x, "files", read, "notices", "list")
}

// partners returns the possible recipients, sorted by name.
func (h *Handlers) partners(x *web.Exchange, service *files.Service) []partner {
	var all []partner
	for _, r := range service.Recipients(x.Context()) {
		all = append(all, partner{Recipient: r, Chosen: slices.Contains(x.PostForm["to"], r.Key.String())})
	}

	slices.SortFunc(all, func(a, b partner) int {
		return cmp.Or(strings.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name)), a.Key.Compare(b.Key))
	})
	return all
}

// show renders the page. refusal is the error of an upload, or nil.
func (h *Handlers) show(x *web.Exchange, refusal error) error {
	x.AllowMoreTime()
	data, err := h.readFiles(x)
	if err != nil {
		return err
	}
	data.MaxSize = notary.MaxSize
	data.Fingerprint = h.Reader().Fingerprint()
	data.Query = x.URL.Query().Encode()

	if refusal == nil {
		return x.ShowPage("files", data)
	}
	p := explain.Error(refusal)
	data.Refusal = web.Sentence(p.Message)
	if p.Hint != "" {
		data.Refusal += " " + web.Sentence(p.Hint)
	}
	return x.ShowPageAs(http.StatusUnprocessableEntity, "files", data)
}

func (h *Handlers) sendContent(x *web.Exchange) error {
	download, err := fileops.OpenFile.Run(x.Context(), h.Caller(x), h.service(x), refOf(x))
	if download != nil {
		defer func() { _ = download.Close() }()
	}
	if err != nil {
		return err
	}

	x.SetFileHeaders(downloadName(download.Name), "application/octet-stream")
	http.ServeContent(web.DownloadWriter(x.Answer), x.Request, "", time.Time{}, download)
	return nil
}

func (h *Handlers) sendReceipt(x *web.Exchange) error {
	receipt, err := fileops.FileReceipt.Run(x.Context(), h.Caller(x), h.service(x), refOf(x))
	if err != nil {
		return err
	}
	header, err := notary.ParseHeader(receipt.File)
	if err != nil {
		return err
	}

	x.SetFileHeaders(downloadName(header.Name)+".receipt", "application/json")
	return x.SendJSON(receipt)
}

func sendVerifier(x *web.Exchange) error {
	return x.SendFile(public.VerifierName, "text/html; charset=utf-8", public.Verifier())
}
