package network

import (
	"pyvnode/ledger"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/health"
	"pyvnode/node/core/operations"
	"pyvnode/node/core/readers"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
)

const observersPath = "/network/observers"

func (h *Handlers) observerRoutes() []web.Route {
	return []web.Route{
		{Pattern: "GET /network/observers", Handle: h.showObservers},
		{Pattern: "POST /network/observers", Needs: users.Admin, Handle: h.admitObserver},
		{Pattern: "POST /network/observers/remove", Needs: users.Admin, Handle: h.removeObserver},
	}
}

// observersData is the data of the page "observers".
type observersData struct {
	Form      *web.Form
	Genesis   *ledger.Genesis
	Observers []readers.Observer
	Own       ledger.Origin
	MayChange bool
	Refused   bool // by a party
	Suspended []health.Warning
}

func (h *Handlers) showObservers(x *web.Exchange) error { return h.showObserversWith(x, nil) }

func (h *Handlers) showObserversWith(x *web.Exchange, form *web.Form) error {
	s, err := readers.Read(x.Context(), h.Reader())
	if err != nil {
		return err
	}
	own, _ := h.Reader().Own()
	return x.ShowPageAs(form.Status(), "observers", observersData{
		Form: form, Genesis: h.Reader().Genesis(), Observers: s.Observers(), Own: own,
		MayChange: x.HasRole(users.Admin) && s.IsParty(own), Refused: len(h.Node.Status().RefusedBy) > 0,
		Suspended: health.SuspendedWarnings(h.Data),
	})
}

func (h *Handlers) admitObserver(x *web.Exchange) error {
	return h.changeObserver(x, "observers.admit", "observers.admit-means", func(c operations.ObserverChange) error {
		return operations.AdmitObserver.Do(x.Context(), h.Caller(x), h.Writer(x), c)
	})
}

func (h *Handlers) removeObserver(x *web.Exchange) error {
	return h.changeObserver(x, "observers.remove", "observers.remove-means", func(c operations.ObserverChange) error {
		return operations.RemoveObserver.Do(x.Context(), h.Caller(x), h.Writer(x), c)
	})
}

// changeObserver asks for confirmation with the texts title and means, and then calls write.
func (h *Handlers) changeObserver(x *web.Exchange, title, means string, write func(operations.ObserverChange) error) (err error) {
	form := x.TypedForm()
	c := operations.ObserverChange{Name: form.Value("name")}
	if c.Peer, err = readers.ParsePeer(form.Value("peer")); err != nil {
		form.FailWith("peer", err)
		return h.showObserversWith(x, form)
	}
	if !site.IsConfirmed(x) {
		changes := []string{x.Text(means, "Name", c.Name)}
		return site.ShowStep(x, site.Step{Do: title, Of: x.Text("observers.title"), Back: observersPath, Changes: changes})
	}

	if c.State, err = readers.Read(x.Context(), h.Reader()); err != nil {
		return err
	}
	if err = write(c); err == nil {
		return x.Redirect(observersPath)
	}
	if explain.Error(err).Class != problem.ClassUsage {
		return err
	}
	form.FailWith("", err)
	return h.showObserversWith(x, form)
}
