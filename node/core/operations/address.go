package operations

import (
	"context"

	"pyvnode/node/base/access/users"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
)

// Address is a node's public address; see package reach.
type Address interface {
	Status() *health.Address
	Choose(ctx context.Context, address string) (*health.Address, error)
	Test(context.Context) *health.Address
	Verify(context.Context) error
}

// addressChoice is the request to change the public address.
type addressChoice struct {
	Address string `json:"address"` // lan, a domain name, an IP address, proxy:NAME, via:PARTY, via:relay or off
}

// The operations on the public address.
var (
	ShowAddress = Define(&Table, Spec{Socket: "/v1/address", Route: "GET /address", Summary: "The public address, and those that other nodes offer."},
		func(_ context.Context, _ *Call, a Address, _ None) (*health.Address, error) { return a.Status(), nil })
	TestAddress = Define(&Table, Spec{
		Socket: "/v1/address/test", Route: "POST /address/test", Needs: users.Admin | users.Officer,
		Summary: "Test the public address now.",
	}, func(ctx context.Context, _ *Call, a Address, _ None) (*health.Address, error) {
		return a.Test(ctx), nil
	})
	VerifyAddress = Action(&Table, Spec{Socket: "/v1/address/verify"},
		func(ctx context.Context, _ *Call, a Address, _ None) error { return a.Verify(ctx) })

	ChooseAddress = Define(&Table, Changing("public address chosen", users.Admin).Leniently().OnSocket("/v1/address/choose"), chooseAddress)

	_ = Define(&Table, Changing("public address chosen", users.Admin).
		InAPI("PUT /address", "Change the public address and test it. A failed test is reported in the answer."),
		func(ctx context.Context, c *Call, a Address, in addressChoice) (*health.Address, error) {
			if in.Address == "" {
				return nil, problem.Refuse(problem.ClassUsage, "usage", "to have none, give off", "the address is missing")
			}
			return chooseAddress(ctx, c, a, in.Address)
		})
)

func chooseAddress(ctx context.Context, c *Call, a Address, address string) (*health.Address, error) {
	c.On = address
	return a.Choose(ctx, address)
}
