package console

import (
	"pyvnode/node/health"
	"pyvnode/node/web"
)

// addressChoice is the request to change the public address.
type addressChoice struct {
	Address string `json:"address"` // lan, a domain name, an IP address, via:PARTY, via:relay or off
}

func (c *console) apiAddress(x *web.Exchange) error { return x.SendJSON(c.Node.Address().Status()) }

func (c *console) apiChooseAddress(x *web.Exchange) error {
	var choice addressChoice
	if err := x.ReadJSON(&choice); err != nil {
		return err
	}
	if choice.Address == "" {
		return web.BadRequest("to have none, give off", "the address is missing")
	}
	a, err := c.changeAddress(x, choice.Address)
	if err != nil {
		return err
	}
	return x.SendJSON(a)
}

func (c *console) apiTestAddress(x *web.Exchange) error {
	x.AllowMoreTime()
	return x.SendJSON(c.Node.Address().Test(x.Context()))
}

// changeAddress changes the public address, and records that in the journal.
func (c *console) changeAddress(x *web.Exchange, address string) (a *health.Address, err error) {
	x.AllowMoreTime()
	err = c.withJournal(x, "public address chosen", web.Shorten(address), "", func() (err error) {
		a, err = c.Node.Address().Choose(x.Context(), address)
		return err
	})
	return a, err
}
