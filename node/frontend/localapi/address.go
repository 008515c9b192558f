package localapi

import (
	"context"

	"pyvnode/node/core/health"
	"pyvnode/node/services/operations"
)

// Address returns the state of the node's public address.
func (c *Client) Address(ctx context.Context) (*health.Address, error) {
	return call(ctx, c, operations.ShowAddress, struct{}{}, nil)
}

// ChooseAddress changes the public address and tests it.
func (c *Client) ChooseAddress(ctx context.Context, address string) (*health.Address, error) {
	return call(ctx, c, operations.ChooseAddress, address, nil)
}

// TestAddress tests the public address.
func (c *Client) TestAddress(ctx context.Context) (*health.Address, error) {
	return call(ctx, c, operations.TestAddress, struct{}{}, nil)
}

// VerifyAddress returns an error if cards with the public address would lead nowhere.
func (c *Client) VerifyAddress(ctx context.Context) error {
	_, err := call(ctx, c, operations.VerifyAddress, struct{}{}, nil)
	return err
}
