package network

import (
	"pyvnode/node/access/users"
	"pyvnode/node/health"
	"pyvnode/node/web"
)

// AddressChoice is the request to change the public address.
type AddressChoice struct {
	Address string `json:"address"` // lan, a domain name, an IP address, via:PARTY, via:relay or off
}

func (h *Handlers) apiAddress(x *web.Exchange) error { return x.SendJSON(h.Node.Address().Status()) }

func (h *Handlers) apiChooseAddress(x *web.Exchange) error {
	var choice AddressChoice
	if err := x.ReadJSON(&choice); err != nil {
		return err
	}
	if choice.Address == "" {
		return web.BadRequest("to have none, give off", "the address is missing")
	}
	a, err := h.changeAddress(x, choice.Address)
	if err != nil {
		return err
	}
	return x.SendJSON(a)
}

func (h *Handlers) apiTestAddress(x *web.Exchange) error {
	x.AllowMoreTime()
	return x.SendJSON(h.Node.Address().Test(x.Context()))
}

// changeAddress changes the public address, and records that in the journal.
func (h *Handlers) changeAddress(x *web.Exchange, address string) (a *health.Address, err error) {
	x.AllowMoreTime()
	err = h.WithJournal(x, "public address chosen", web.Shorten(address), "", func() (err error) {
		a, err = h.Node.Address().Choose(x.Context(), address)
		return err
	})
	return a, err
}

// APIRoutes returns the API routes for the public address.
func (h *Handlers) APIRoutes() []web.Route {
	return []web.Route{
		{Pattern: "GET /api/v1/address", Handle: h.apiAddress},
		{Pattern: "PUT /api/v1/address", Needs: users.Admin, Handle: h.apiChooseAddress},
		{Pattern: "POST /api/v1/address/test", Needs: users.Admin | users.Officer, Handle: h.apiTestAddress},
	}
}
