package operations

import (
	"context"

	"pyvnode/node/base/access/users"
)

// The console's downloads of files that contain personal data.
var (
	DownloadBackup   = NewStep(&Table, Exports, "backup downloaded", users.Admin)
	DownloadJournal  = NewStep(&Table, Exports, "journal downloaded", users.Admin)
	DownloadUserFile = NewStep(&Table, Exports, "file downloaded", users.Admin)
)

// Begin checks the role for a download and journals it. It is called before the first byte is sent,
// because a client that hangs up may still have received the data.
func (s Step) Begin(ctx context.Context, c Caller, on, detail string) error {
	return s.Do(ctx, c, on, func(n *Note) error {
		n.Detail = detail
		return nil
	})
}
