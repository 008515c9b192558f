package localapi

import (
	"context"

	"pyvnode/node/health"
	"pyvnode/node/operations"
	"pyvnode/node/problem"
)

// Address is a node's public address; see package reach.
type Address interface {
	Status() *health.Address
	Choose(ctx context.Context, address string) (*health.Address, error)
	Test(context.Context) *health.Address
	Verify(context.Context) error
}

var (
	showAddress = unaryRPC("/v1/address", func(s *Server, _ context.Context, _ struct{}, _ problem.Progress) (*health.Address, error) {
		return s.o.Address.Status(), nil
	})
	chooseAddress = unaryRPC("/v1/address/choose", func(s *Server, ctx context.Context, address string, _ problem.Progress) (*health.Address, error) {
		a, err := s.o.Address.Choose(ctx, address)
		if err == nil {
			s.note(ctx, "public address chosen", address)
		}
		return a, err
	})
	testAddress = unaryRPC("/v1/address/test", func(s *Server, ctx context.Context, _ struct{}, _ problem.Progress) (*health.Address, error) {
		return s.o.Address.Test(ctx), nil
	})
	verifyAddress = unaryRPC("/v1/address/verify", func(s *Server, ctx context.Context, _ struct{}, _ problem.Progress) (struct{}, error) {
		return struct{}{}, s.o.Address.Verify(ctx)
	})

	addressRPCs = operations.Table[*Server]{showAddress.Entry, chooseAddress.Entry, testAddress.Entry, verifyAddress.Entry}
)

// Address returns the state of the node's public address.
func (c *Client) Address(ctx context.Context) (*health.Address, error) {
	return call(ctx, c, showAddress, struct{}{}, nil)
}

// ChooseAddress changes the public address and tests it.
func (c *Client) ChooseAddress(ctx context.Context, address string) (*health.Address, error) {
	return call(ctx, c, chooseAddress, address, nil)
}

// TestAddress tests the public address.
func (c *Client) TestAddress(ctx context.Context) (*health.Address, error) {
	return call(ctx, c, testAddress, struct{}{}, nil)
}

// VerifyAddress returns an error if cards with the public address would lead nowhere.
func (c *Client) VerifyAddress(ctx context.Context) error {
	_, err := call(ctx, c, verifyAddress, struct{}{}, nil)
	return err
}
