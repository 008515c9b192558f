package localapi

import (
	"context"

	"pyvnode/node/client"
	"pyvnode/node/core/records/ledgerapi"
	"pyvnode/node/services/operations"
)

// Follow calls [ledgerapi.Service.Follow] on the running node.
func Follow(ctx context.Context, c *Client, req ledgerapi.FollowRequest) (*client.Page, error) {
	return call(ctx, c, operations.Follow, req, nil)
}
