package network

import (
	"bytes"
	"net/url"
	"runtime"
	"slices"
	"strings"

	"pyvnode/node/base/access/users"
	"pyvnode/node/base/settings"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
	"pyvnode/node/frontend/reach"
	"pyvnode/node/frontend/web"
)

func (h *Handlers) addressRoutes() []web.Route {
	const officers = users.Admin | users.Officer
	return []web.Route{
		{Pattern: "GET /address", Needs: officers, Handle: func(x *web.Exchange) error { return h.showAddress(x, nil) }},
		{Pattern: "GET /address/state", Needs: officers, Quiet: true, Handle: h.sendAddressState},
		{Pattern: "POST /address", Needs: users.Admin, Handle: h.chooseAddress},
		{Pattern: "POST /address/test", Needs: officers, Handle: h.testAddress},
	}
}

// tunnelField is the form field with the address of a tunnel or reverse proxy.
const tunnelField = "tunnel"

// addressData is the data of the page "address".
type addressData struct {
	*health.Address
	Form    *web.Form
	Next    string // the page to return to
	Where   string // the choice that is open: home, room, internet or partner
	Target  string // the host and port to which a tunnel forwards
	Served  bool   // some pages are public
	Admin   bool
	Partner []health.AddressOffer // those with a voting page
}

// Tailscale returns the command that runs Tailscale on this machine.
func (addressData) Tailscale() string { return reach.Tailscale(runtime.GOOS) }

// WorksFromOutside reports whether another machine has shown that the address works.
func (d addressData) WorksFromOutside() bool { return reach.WorksFromOutside(d.Address) }

// PassedFromOutside reports whether the last test came from another machine, and passed.
func (d addressData) PassedFromOutside() bool { return reach.PassedFromOutside(d.Address) }

func (h *Handlers) addressData(x *web.Exchange) addressData {
	d := addressData{Address: h.Node.Address().Status(), Next: x.PageAfterLogin(), Where: "home", Admin: x.HasRole(users.Admin), Form: web.NewForm()}
	d.Partner = slices.DeleteFunc(slices.Clone(d.Offers), func(o health.AddressOffer) bool { return o.URL == "" })
	d.Target = h.Node.Address().ProxyTarget()
	switch d.Kind {
	case health.AddressLAN:
		d.Where = "room"
	case health.AddressProxy:
		d.Form = web.NewForm(tunnelField, strings.TrimPrefix(d.URL, "https://"))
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
func (h *Handlers) showAddress(x *web.Exchange, form *web.Form) error {
	d := h.addressData(x)
	if form != nil {
		d.Where, d.Form = "internet", form
		if form.Values.Has(tunnelField) {
			d.Where = "home"
		}
	}
	// The separate public pages of release 0.1.0 can be turned off here too.
	d.Served = d.Kind != "" || h.Status().Public != ""
	return x.ShowPageAs(d.Form.Status(), "address", d)
}

// sendAddressState responds with the part of the page that changes when a phone or a certificate
// arrives.
func (h *Handlers) sendAddressState(x *web.Exchange) error {
	var out bytes.Buffer
	if err := h.RenderPart(&out, x.Language, "address", "state", h.addressData(x)); err != nil {
		return err
	}
	return x.SendJSON(out.String())
}

func (h *Handlers) chooseAddress(x *web.Exchange) error {
	form := x.TypedForm()
	field, prefix := "address", ""
	if form.Value(field) == "" && form.Values.Has(tunnelField) {
		field, prefix = tunnelField, settings.Proxy
	}
	if form.Value(field) == "" {
		form.Fail(field, x.Text("address.missing"))
		return h.showAddress(x, form)
	}

	x.AllowMoreTime()
	if err := operations.ChooseAddress.Do(x.Context(), h.Caller(x), h.Node.Address(), prefix+form.Value(field)); err != nil {
		form.FailWith(field, err)
		return h.showAddress(x, form)
	}
	if form.Value("address") == settings.Off {
		if err := h.closeSeparatePages(x); err != nil {
			return err
		}
	}
	return returnToAddress(x)
}

// closeSeparatePages turns off the listeners that the console of release 0.1.0 turned on.
func (h *Handlers) closeSeparatePages(x *web.Exchange) error {
	off := map[string]string{settings.WebPublicListen: "", settings.WebCastListen: "", settings.WebCastURL: ""}
	chosen := slices.ContainsFunc(h.Settings, func(v settings.Value) bool {
		_, separate := off[v.Name]
		return separate && v.Source == settings.FromConsole
	})
	if !chosen {
		return nil
	}
	if err := operations.ChooseSettings.Do(x.Context(), h.Caller(x), h.Data, operations.Choice{Values: off, On: "public pages", Detail: settings.Off}); err != nil {
		return err
	}
	h.Node.Restart()
	return nil
}

func (h *Handlers) testAddress(x *web.Exchange) error {
	x.AllowMoreTime()
	h.Node.Address().Test(x.Context())
	return returnToAddress(x)
}

func returnToAddress(x *web.Exchange) error {
	return x.Redirect("/address?" + url.Values{"next": {x.PageAfterLogin()}}.Encode())
}
