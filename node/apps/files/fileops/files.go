package fileops

import (
	"context"
	"fmt"
	"strings"

	"pyvnode/node/apps/files"
	"pyvnode/node/base/access/users"
	"pyvnode/node/client"
	"pyvnode/node/core/operations"
)

var readsFiles = operations.Spec{Needs: users.Files}

// The operations on files. The journal gets only IDs, because it would keep a name after an erasure.
var (
	ListFiles = operations.Unary(&Table, (*files.Service).List, operations.Spec{
		Needs:   users.Files,
		Socket:  "/v1/files/list",
		Route:   "GET /files",
		Query:   "pending records kind key after rows",
		Summary: "The files or private records that this party owns or was sent, newest first",
	})
	ShowFile = operations.Unary(&Table, (*files.Service).Show,
		readsFiles.OnSocket("/v1/files/show").InAPI("GET /files/{id}", "A file, and who says that they received, erased or keep it"))
	FileReceipt = operations.Unary(&Table, (*files.Service).Receipt,
		readsFiles.OnSocket("/v1/files/receipt").InAPI("GET /files/{id}/receipt", "The receipt of a confirmed file"))
	AwaitFileReceipt = operations.Unary(&Table, (*files.Service).AwaitReceipt, readsFiles.OnSocket("/v1/files/await"))
	CheckFiles       = operations.Unary(&Table, (*files.Service).Check, readsFiles.OnSocket("/v1/files/check"))

	AddFile = operations.Define(&Table, operations.Changing("file added", users.Files),
		func(ctx context.Context, c *operations.Call, s *files.Service, in files.Upload) (*client.File, error) {
			f, err := s.Add(ctx, in)
			if err == nil {
				c.On = f.ID
			}
			return f, err
		})

	ImportFile = operations.Define(&Table, operations.Changing("file imported", users.Files),
		func(ctx context.Context, c *operations.Call, s *files.Service, in files.Copy) (*client.File, error) {
			f, err := s.Import(ctx, in)
			if err == nil {
				c.On = f.ID
			}
			return f, err
		})

	KeepFile = operations.Define(&Table, keepsFile,
		func(ctx context.Context, c *operations.Call, s *files.Service, in files.KeepRequest) (*client.File, error) {
			f, err := s.Keep(ctx, in, c.Progress)
			if err == nil {
				c.On = f.ID
				c.Detail = in.Reason
			}
			return f, err
		})
	keepsFile = operations.Changing("file kept", users.Files).
			OnSocket("/v1/files/keep").InAPI("POST /files/{id}/keep", "Decline to erase a file, and tell the other parties")

	ShareFiles = operations.Define(&Table, sharesFiles,
		func(ctx context.Context, c *operations.Call, s *files.Service, in client.Sharing) (*client.FilePage, error) {
			page, err := s.Share(ctx, in, c.Progress)
			if err == nil {
				c.On = page.Rows[0].ID
				c.Detail = fmt.Sprintf("%d in all, with %s", len(page.Rows), strings.Join(in.To, ", "))
			}
			return page, err
		})
	sharesFiles = operations.Changing("file shared", users.Files).
			OnSocket("/v1/files/share").InAPI("POST /files/share", "Share files or private records with more parties or observers")

	// ReadDocument and AwaitReceived serve the command line, which assembles its output itself.
	ReadDocument  = operations.Unary(&Table, (*files.Service).Document, readsFiles.OnSocket("/v1/files/document"))
	AwaitReceived = operations.Unary(&Table, (*files.Service).AwaitReceived, readsFiles.OnSocket("/v1/files/received"))

	EraseKey = operations.Define(&Table, erasesKey,
		func(ctx context.Context, c *operations.Call, s *files.Service, in files.KeyRef) (*files.Erasures, error) {
			erased, err := s.EraseKey(ctx, in, c.Progress)
			if erased != nil && len(erased.Rows) > 0 {
				c.On = erased.Rows[0].File.ID
				c.Detail = fmt.Sprintf("%d private records of one key", len(erased.Rows))
			}
			return erased, err
		})
	erasesKey = operations.Spec{
		Effect:  operations.Changes,
		Journal: "file erased",
		Lenient: true,
		Needs:   users.Files,
		Route:   "DELETE /files",
		Query:   "kind key",
		Summary: "Erase all private records of a key from this node",
	}

	// OpenFile may return a download with an error. The caller must close it in any case.
	OpenFile = operations.Define(&Table, operations.Exporting("file downloaded", users.Files),
		func(ctx context.Context, c *operations.Call, s *files.Service, in files.Ref) (*files.Download, error) {
			download, err := s.Open(ctx, in)
			if err == nil {
				c.On = download.ID.String()
			}
			return download, err
		})

	// EraseFile is lenient, because erasing is how an operator frees a full disk.
	EraseFile = operations.Define(&Table, erasesFile,
		func(ctx context.Context, c *operations.Call, s *files.Service, in files.EraseRequest) (*client.FileErasure, error) {
			erasure, err := s.Erase(ctx, in, c.Progress)
			if erasure != nil {
				c.On = erasure.File.ID
			}
			return erasure, err
		})
	erasesFile = operations.Changing("file erased", users.Files).Leniently().
			OnSocket("/v1/files/erase").InAPI("DELETE /files/{id}", "Erase a file from this node; its owner thereby asks the recipients to do so")
)
