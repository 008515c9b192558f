package console

import (
	"bytes"
	"net/url"
	"slices"
	"strings"

	"pyvnode/node/access/users"
	"pyvnode/node/health"
	"pyvnode/node/settings"
	"pyvnode/node/web"
)

func (c *console) addressRoutes() []web.Route {
	const officers = users.Admin | users.Officer
	return []web.Route{
		{Pattern: "GET /address", Needs: officers, Handle: func(x *web.Exchange) error { return c.showAddress(x, nil) }},
		{Pattern: "GET /address/state", Needs: officers, Quiet: true, Handle: c.sendAddressState},
		{Pattern: "POST /address", Needs: users.Admin, Handle: c.chooseAddress},
		{Pattern: "POST /address/test", Needs: officers, Handle: c.testAddress},
	}
}

// addressData is the data of the page "address".
type addressData struct {
	*health.Address
	Form    *web.Form
	Next    string // the page to return to
	Where   string // the choice that is open: room, internet or partner
	Served  bool   // some pages are public
	Admin   bool
	Partner []health.AddressOffer // those with a voting page
}

func (c *console) addressData(x *web.Exchange) addressData {
	d := addressData{Address: c.Node.Address().Status(), Next: x.PageAfterLogin(), Where: "room", Admin: x.HasRole(users.Admin), Form: web.NewForm()}
	d.Partner = slices.DeleteFunc(slices.Clone(d.Offers), func(o health.AddressOffer) bool { return o.URL == "" })
	if x.URL.Query().Get("where") == "internet" {
		d.Where = "internet"
	}
	switch d.Kind {
	case health.AddressOwn:
		d.Where, d.Form = "internet", web.NewForm("address", strings.TrimPrefix(d.URL, "https://"))
	case health.AddressVia:
		d.Where = "partner"
	}
	return d
}

// Changes reports whether the user can change the address.
func (d addressData) Changes() bool { return d.Admin && !d.Fixed }

// Unencrypted reports whether voters would use plain HTTP.
func (d addressData) Unencrypted() bool { return strings.HasPrefix(d.URL, "http://") }

// showAddress shows the page, with a rejected form if there is one.
func (c *console) showAddress(x *web.Exchange, form *web.Form) error {
	d := c.addressData(x)
	if form != nil {
		d.Where, d.Form = "internet", form
	}
	// The separate public pages of release 0.1.0 can be turned off here too.
	d.Served = d.Kind != "" || c.status().Public != ""
	return x.ShowPageAs(d.Form.Status(), "address", d)
}

// sendAddressState responds with the part of the page that changes when a phone or a certificate
// arrives.
func (c *console) sendAddressState(x *web.Exchange) error {
	var out bytes.Buffer
	if err := c.RenderPart(&out, x.Language, "address", "state", c.addressData(x)); err != nil {
		return err
	}
	return x.SendJSON(out.String())
}

func (c *console) chooseAddress(x *web.Exchange) error {
	form := x.TypedForm()
	if form.Value("address") == "" {
		form.Fail("address", x.Text("address.missing"))
		return c.showAddress(x, form)
	}
	if _, err := c.changeAddress(x, form.Value("address")); err != nil {
		form.FailWith("address", err)
		return c.showAddress(x, form)
	}
	if form.Value("address") == settings.Off {
		if err := c.closeSeparatePages(); err != nil {
			return err
		}
	}
	return returnToAddress(x)
}

// closeSeparatePages turns off the listeners that the console of release 0.1.0 turned on.
func (c *console) closeSeparatePages() error {
	off := map[string]string{settings.WebPublicListen: "", settings.WebCastListen: "", settings.WebCastURL: ""}
	chosen := slices.ContainsFunc(c.Settings, func(v settings.Value) bool {
		_, separate := off[v.Name]
		return separate && v.Source == settings.FromConsole
	})
	if !chosen {
		return nil
	}
	if err := settings.Choose(c.Data, off); err != nil {
		return err
	}
	c.Node.Restart()
	return nil
}

func (c *console) testAddress(x *web.Exchange) error {
	x.AllowMoreTime()
	c.Node.Address().Test(x.Context())
	return returnToAddress(x)
}

func returnToAddress(x *web.Exchange) error {
	return x.Redirect("/address?" + url.Values{"next": {x.PageAfterLogin()}}.Encode())
}
