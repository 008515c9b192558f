package operations

import (
	"context"

	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/access/users"
)

// The console's downloads of files that contain personal data.
var (
	DownloadBackup   = step(Exports, "backup downloaded", users.Admin)
	DownloadJournal  = step(Exports, "journal downloaded", users.Admin)
	DownloadUserFile = step(Exports, "file downloaded", users.Admin)
)

// Begin checks the role for a download and journals it. It is called before the first byte is sent,
// because a client that hangs up may still have received the data.
func (s Step) Begin(ctx context.Context, c Caller, on, detail string) error {
	return s.Do(ctx, c, on, func(n *Note) error {
		n.Detail = detail
		return nil
	})
}

// ExportBookNames hands out a report or list of a book, to which the front end has added private
// names. The note's detail says which one.
var ExportBookNames = step(Exports, "book names", users.Treasurer)

// ReadBookNames calls read as [ExportBookNames], or directly if t has no private names to give.
func ReadBookNames[Out any](ctx context.Context, c Caller, t *treasury.Treasury, book, what string, read func() (Out, error)) (out Out, err error) {
	if t.Vault == nil && t.Disclosed == nil {
		return read()
	}
	err = ExportBookNames.Do(ctx, c, book, func(n *Note) error {
		n.Detail = what
		out, err = read()
		return err
	})
	return out, err
}

// ExportToOriginal writes a ballot and its voters for the original's desktop programs.
var ExportToOriginal = define(exports("election export", users.Officer),
	func(ctx context.Context, c *call, e ballots.Elections, to registry.ToOriginal) (*registry.ForOriginal, error) {
		c.On = to.Ballot
		if to.Vault == nil { // only IDs, which are public
			c.What = ""
		}
		return registry.ExportToOriginal(ctx, e, to, c.Progress)
	})
