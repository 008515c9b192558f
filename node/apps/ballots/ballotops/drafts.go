package ballotops

import (
	"context"
	"errors"

	"github.com/google/uuid"

	"pyvnode/node/apps/ballots/drafts"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/operations"
)

// The operations on the console's drafts. Their service is the data directory.
var (
	SaveDraft = operations.Action(&Table, operations.Changing("draft saved", users.Officer),
		func(_ context.Context, c *operations.Call, data string, d drafts.Draft) error {
			c.On = d.ID.String()
			return drafts.Save(data, d)
		})
	DeleteDraft = operations.Action(&Table, operations.Changing("draft removed", users.Officer),
		func(_ context.Context, c *operations.Call, data string, id uuid.UUID) error {
			c.On = id.String()
			err := drafts.Delete(data, id)
			if errors.Is(err, drafts.ErrNoDraft) { // the form was sent twice
				c.What = ""
				return nil
			}
			return err
		})
)
