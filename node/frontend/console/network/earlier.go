package network

import (
	"errors"
	"slices"

	"pyvnode/ledger"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bookops"
	"pyvnode/node/base/access/users"
	"pyvnode/node/base/explain"
	"pyvnode/node/base/problem"
	printed "pyvnode/node/base/text/paper"
	"pyvnode/node/base/vault"
	"pyvnode/node/frontend/console/site"
	"pyvnode/node/frontend/web"
	"pyvnode/node/services/serviceops"
)

func (h *Handlers) earlierRoutes() []web.Route {
	return slices.Concat(h.onlyCopyRoutes(), h.stolenKeyRoutes(), h.unconfirmedRoutes(), []web.Route{
		{Pattern: "GET /earlier", Needs: users.Officer | users.Treasurer, Handle: h.showEarlier},
		{Pattern: "POST /earlier/books/{book}", Needs: users.Treasurer, Handle: h.bringForward},
		{Pattern: "POST /earlier/vault", MaxBody: 2 * web.MaxUpload, Needs: users.Officer | users.Treasurer, Handle: h.adoptVault},
		{Pattern: "GET /books/{book}/opening", Needs: users.Treasurer, Handle: h.showOpening},
		{Pattern: "POST /books/{book}/opening", Needs: users.Treasurer, Handle: h.confirmOpening},
	})
}

// earlierData is the data of the page "earlier": the predecessor network and what can be carried
// over from it.
type earlierData struct {
	Problem   *problem.Problem
	Genesis   *ledger.Genesis // nil while the ledger is being fetched from other parties
	Digest    ledger.Hash
	Public    string // its public pages; empty without any
	Ballots   []ballots.ListedBallot
	Books     []books.ListedBook
	Certified bool
	Treasurer bool
	Kept      bool // its vault is on this node
	Adopted   int  // the number of people just imported
	Done      bool
	Locked    bool // the node's own vault exists, and is locked
}

// lastLinkCertified reports whether the previous network's parties approved this one.
func (h *Handlers) lastLinkCertified(x *web.Exchange) bool {
	for e := range h.Reader().History(x.Context()) {
		return e.Certified()
	}
	return false
}

func (h *Handlers) earlierData(x *web.Exchange) (data earlierData, err error) {
	before := h.Reader().Genesis().Predecessor
	if before == nil {
		return data, web.ErrNoPage
	}
	data.Digest, data.Treasurer = before.Digest, x.HasRole(users.Treasurer)
	data.Locked = vault.Exists(h.Data) && h.Vault.Locked()
	all := h.Node.Earlier()
	if len(all) == 0 {
		return data, nil
	}
	x.AllowMoreTime()
	e := all[0]
	data.Genesis, data.Kept, data.Certified = e.Genesis, vault.Exists(e.Data), h.lastLinkCertified(x)
	if public := h.Node.Status().Public; public != "" {
		data.Public = public + "/earlier/" + e.Genesis.Network().Short()
	}
	listed, err := e.Ballots.List(x.Context(), ballots.ListBallots{}, nil)
	if err != nil {
		return data, err
	}
	for _, b := range slices.Backward(listed) {
		if b.Official {
			data.Ballots = append(data.Ballots, b)
		}
	}
	data.Books, err = h.Books(x).List(x.Context(), books.ListBooks{Earlier: true}, nil)
	data.Books = slices.DeleteFunc(data.Books, func(b books.ListedBook) bool { return b.Ended.IsZero() })
	return data, err
}

func (h *Handlers) showEarlier(x *web.Exchange) error { return h.showEarlierWith(x, nil) }

func (h *Handlers) showEarlierWith(x *web.Exchange, change func(*earlierData)) error {
	data, err := h.earlierData(x)
	if err != nil {
		return err
	}
	if change != nil {
		change(&data)
	}
	return x.ShowPage("earlier", data)
}

// forwarding returns the service that carries books forward from the predecessor network.
func (h *Handlers) forwarding(x *web.Exchange) (*books.Forwarding, error) {
	all := h.Node.Earlier()
	if len(all) == 0 {
		return nil, web.ErrNoPage
	}
	r := h.Reader()
	own, _ := r.Own()
	x.AllowMoreTime()
	return &books.Forwarding{Now: h.BooksFor(h.Writer(x)), Before: all[0].Books, Here: r.Genesis(), Own: own}, nil
}

// bringForward carries a book forward, after showing its opening balances for confirmation.
func (h *Handlers) bringForward(x *web.Exchange) error {
	f, err := h.forwarding(x)
	if err != nil {
		return err
	}
	out, err := bookops.BringForward.Run(x.Context(), h.Caller(x), f, books.NewForward{Book: x.PathValue("book"), DryRun: !site.IsConfirmed(x)})
	if err != nil {
		return h.showEarlierWith(x, func(d *earlierData) { d.Problem = explain.Error(err) })
	}
	if !out.DryRun {
		return x.Redirect("/books/" + out.Book.ID.String())
	}
	step := site.Step{Do: "earlier.forward", Of: out.From.Title, Back: "/earlier", Kept: true, Notes: out.Warnings}
	words := printed.Words{Format: x.Format()}
	for _, o := range out.Opening {
		step.Changes = append(step.Changes, x.Text("earlier.opens", "Account", o.Account, "Fund", o.Fund, "Amount", words.Amount(o.Amount)+" "+o.Asset.Name()))
	}
	for _, who := range out.Trustees {
		step.Changes = append(step.Changes, x.Text("earlier.compares", "Party", who))
	}
	return site.ShowStep(x, step)
}

// adoptVault imports the people from the predecessor network's vault, or from an uploaded copy of
// it.
func (h *Handlers) adoptVault(x *web.Exchange) error {
	all := h.Node.Earlier()
	if len(all) == 0 {
		return web.ErrNoPage
	}
	added, err := h.adopt(x, &all[0])
	return h.showEarlierWith(x, func(d *earlierData) {
		if d.Adopted, d.Done = added, err == nil; err != nil {
			d.Problem = explain.Error(err)
		}
	})
}

func (h *Handlers) adopt(x *web.Exchange, e *site.Earlier) (added int, err error) {
	in := serviceops.EarlierVault{Apps: h.VaultApps(), Network: e.Genesis.Name, Data: e.Data}
	if in.Key, err = vault.Passphrase(x.PostFormValue("passphrase")); err != nil {
		return 0, vault.ErrWrongKey
	}
	if file, header, missing := x.FormFile("file"); missing == nil && header.Size > 0 {
		defer func() { _ = file.Close() }() // it is in memory
		in.Copy = file
	}
	adopt := func(into *vault.Vault) (err error) {
		in.Into = into
		added, err = serviceops.AdoptVault.Run(x.Context(), h.Caller(x), h.Data, in)
		if into != nil && errors.Is(err, vault.ErrWrongKey) { // the copy's key, which is no reason to lock
			return web.BadRequest("try again", "this passphrase does not open the copy")
		}
		return err
	}
	if h.Vault.Locked() {
		err = adopt(nil)
	} else {
		err = h.Vault.Use(adopt)
	}
	return added, err
}

// openingData is what the page "opening" shows: how a book that was brought forward compares with the earlier ledger.
type openingData struct {
	*books.OpeningChecked
	Forward *books.BookForward
}

func (h *Handlers) showOpening(x *web.Exchange) error {
	f, err := h.forwarding(x)
	if err != nil {
		return err
	}
	data := openingData{}
	if data.OpeningChecked, err = bookops.CompareOpening.Run(x.Context(), h.Caller(x), f, bookops.BookItem{Book: x.PathValue("book"), DryRun: true}); err != nil {
		return err
	}
	b, err := f.Now.Balance(x.Context(), books.BookQuestion{Book: x.PathValue("book")}, nil)
	if err != nil {
		return err
	}
	data.Forward = b.Forward
	return x.ShowPage("opening", data)
}

// confirmOpening verifies the opening balances and, if they match, records that in the ledger.
func (h *Handlers) confirmOpening(x *web.Exchange) error {
	f, err := h.forwarding(x)
	if err != nil {
		return err
	}
	if err := bookops.CompareOpening.Do(x.Context(), h.Caller(x), f, bookops.BookItem{Book: x.PathValue("book")}); err != nil {
		return err
	}
	return x.Redirect("/books/" + x.PathValue("book") + "/opening")
}
