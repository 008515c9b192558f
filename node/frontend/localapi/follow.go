package localapi

import (
	"context"

	"pyvnode/node/core/records/follow"
	"pyvnode/node/core/records/ledgerapi"
	"pyvnode/node/services/operations"
)

// Follow calls [ledgerapi.Service.Follow] on the running node. The page has a cursor for each event.
func Follow(ctx context.Context, c *Client, req ledgerapi.FollowRequest) (*follow.Page, error) {
	return call(ctx, c, operations.FollowByEvent, req, nil)
}

// History calls [ledgerapi.History] on the running node.
func History(ctx context.Context, c *Client, req ledgerapi.HistoryRequest) (*ledgerapi.HistoryPage, error) {
	return call(ctx, c, operations.History, req, nil)
}
