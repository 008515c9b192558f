package serviceops

import (
	"context"
	"strconv"

	"pyvnode/node/apps/books"
	"pyvnode/node/base/access/users"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/records"
	"pyvnode/node/services/unconfirmed"
)

// Writers write to the current network.
type Writers struct {
	Records records.Writer
	Books   books.Books
}

// The operations on records that a change of parties left behind.
var (
	Resubmit = operations.Define(&Table, operations.Spec{Effect: operations.Records, Needs: users.Admin},
		func(ctx context.Context, _ *operations.Call, to Writers, some []unconfirmed.Record) (left []unconfirmed.Record, err error) {
			return unconfirmed.Resubmit(ctx, some, to.Records, to.Books)
		})
	DismissUnconfirmed = operations.Action(&Table, operations.Changing("unconfirmed records dismissed", users.Admin),
		func(_ context.Context, c *operations.Call, _ operations.None, all []unconfirmed.Record) error {
			c.Detail = strconv.Itoa(len(all))
			return unconfirmed.Dismiss(all)
		})
)
