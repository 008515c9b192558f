package operations

import (
	"context"

	"pyvnode/node/apps/files"
	"pyvnode/node/base/access/users"
	"pyvnode/node/client"
)

var readsFiles = Spec{Needs: users.Files}

// The operations on files. The journal gets only IDs, because it would keep a name after an erasure.
var (
	ListFiles = unary((*files.Service).List, Spec{
		Needs:   users.Files,
		Socket:  "/v1/files/list",
		Route:   "GET /files",
		Query:   "pending after rows",
		Summary: "The files that this party owns or was sent, newest first",
	})
	ShowFile = unary((*files.Service).Show,
		readsFiles.onSocket("/v1/files/show").inAPI("GET /files/{id}", "A file, and who says that they received or erased it"))
	FileReceipt = unary((*files.Service).Receipt,
		readsFiles.onSocket("/v1/files/receipt").inAPI("GET /files/{id}/receipt", "The receipt of a confirmed file"))
	AwaitFileReceipt = unary((*files.Service).AwaitReceipt, readsFiles.onSocket("/v1/files/await"))
	CheckFiles       = unary((*files.Service).Check, readsFiles.onSocket("/v1/files/check"))

	AddFile = define(changes("file added", users.Files),
		func(ctx context.Context, c *call, s *files.Service, in files.Upload) (*client.File, error) {
			f, err := s.Add(ctx, in)
			if err == nil {
				c.On = f.ID
			}
			return f, err
		})

	// OpenFile may return a download with an error. The caller must close it in any case.
	OpenFile = define(exports("file downloaded", users.Files),
		func(ctx context.Context, c *call, s *files.Service, in files.Ref) (*files.Download, error) {
			download, err := s.Open(ctx, in)
			if err == nil {
				c.On = download.ID.String()
			}
			return download, err
		})

	// EraseFile is lenient, because erasing is how an operator frees a full disk.
	EraseFile = define(erasesFile, func(ctx context.Context, c *call, s *files.Service, in files.EraseRequest) (*client.FileErasure, error) {
		erasure, err := s.Erase(ctx, in, c.Progress)
		if erasure != nil {
			c.On = erasure.File.ID
		}
		return erasure, err
	})
	erasesFile = changes("file erased", users.Files).lenient().
			onSocket("/v1/files/erase").inAPI("DELETE /files/{id}", "Erase a file from this node; its owner thereby asks the recipients to do so")
)
