package serviceops

import (
	"context"
	"io"

	"pyvnode/node/base/access/users"
	"pyvnode/node/core/operations"
	"pyvnode/node/services/logo"
)

// The operations on the organisation's logo. Their service is the data directory.
var (
	SetLogo = operations.Action(&Table, operations.Changing("logo set", users.Admin),
		func(_ context.Context, _ *operations.Call, data string, image io.Reader) error {
			return logo.Save(data, image)
		})
	RemoveLogo = operations.Action(&Table, operations.Changing("logo removed", users.Admin),
		func(_ context.Context, _ *operations.Call, data string, _ operations.None) error {
			return logo.Remove(data)
		})
)
