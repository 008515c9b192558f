package console

import (
	"net/http"
	"slices"

	"pyvnode/ledger"
	"pyvnode/node/access/users"
	"pyvnode/node/ballots"
	"pyvnode/node/ballots/registry"
	"pyvnode/node/books"
	"pyvnode/node/problem"
	"pyvnode/node/problem/explain"
	"pyvnode/node/records"
	printed "pyvnode/node/text/paper"
	"pyvnode/node/vault"
	"pyvnode/node/web"
)

// Earlier is a predecessor of the node's network. Its ledger is read-only.
type Earlier struct {
	Genesis *ledger.Genesis
	Data    string // its data directory
	Ballots ballots.Reader
	Books   books.Books // read-only
}

func (c *console) earlierRoutes() []web.Route {
	return slices.Concat(c.stolenKeyRoutes(), c.unconfirmedRoutes(), []web.Route{
		{Pattern: "GET /earlier", Needs: users.Officer | users.Treasurer, Handle: c.showEarlier},
		{Pattern: "POST /earlier/books/{book}", Needs: users.Treasurer, Handle: c.bringForward},
		{Pattern: "POST /earlier/vault", MaxBody: 2 * web.MaxUpload, Needs: users.Officer | users.Treasurer, Handle: c.adoptVault},
		{Pattern: "GET /earlier/vault", Needs: users.Officer | users.Treasurer, Handle: c.sendEarlierVault},
		{Pattern: "GET /voters/vault", Needs: users.Officer, Handle: func(x *web.Exchange) error { return c.sendVault(x, c.Data) }},
		{Pattern: "GET /books/{book}/opening", Needs: users.Treasurer, Handle: c.showOpening},
		{Pattern: "POST /books/{book}/opening", Needs: users.Treasurer, Handle: c.confirmOpening},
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
}

// hasEarlier reports whether the node's network succeeds another one.
func (c *console) hasEarlier() bool { return c.Node.Reader().Genesis().Predecessor != nil }

// lastLinkCertified reports whether the previous network's parties approved this one.
func (c *console) lastLinkCertified(x *web.Exchange) bool {
	for e := range records.History(x.Context(), c.Node.Reader()) {
		return e.Certified()
	}
	return false
}

// dataOf returns the data directory of an earlier network, or the node's own for a zero ID.
func (c *console) dataOf(ended ledger.Hash) string {
	for _, e := range c.Node.Earlier() {
		if e.Genesis.Network() == ended {
			return e.Data
		}
	}
	return c.Data
}

// genesisOf returns the genesis document of an earlier network, or the current one for a zero ID.
func (c *console) genesisOf(x *web.Exchange, ended ledger.Hash) *ledger.Genesis {
	return records.InNetwork(x.Context(), c.Node.Reader(), ended).Genesis()
}

// genesisOfBallot returns the genesis document of a ballot's network, or the current one if the
// ballot is unknown.
func (c *console) genesisOfBallot(x *web.Exchange, q ballots.BallotQuestion) *ledger.Genesis {
	var ended ledger.Hash
	if s, err := c.elections(x).Status(x.Context(), q, nil); err == nil {
		ended = s.Ended
	}
	return c.genesisOf(x, ended)
}

func (c *console) earlierData(x *web.Exchange) (data earlierData, err error) {
	before := c.Node.Reader().Genesis().Predecessor
	if before == nil {
		return data, web.ErrNoPage
	}
	data.Digest, data.Treasurer = before.Digest, x.HasRole(users.Treasurer)
	all := c.Node.Earlier()
	if len(all) == 0 {
		return data, nil
	}
	x.AllowMoreTime()
	e := all[0]
	data.Genesis, data.Kept, data.Certified = e.Genesis, vault.Exists(e.Data), c.lastLinkCertified(x)
	if public := c.Node.Status().Public; public != "" {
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
	data.Books, err = c.books(x).List(x.Context(), books.ListBooks{Earlier: true}, nil)
	data.Books = slices.DeleteFunc(data.Books, func(b books.ListedBook) bool { return b.Ended.IsZero() })
	return data, err
}

func (c *console) showEarlier(x *web.Exchange) error { return c.showEarlierWith(x, nil) }

func (c *console) showEarlierWith(x *web.Exchange, change func(*earlierData)) error {
	data, err := c.earlierData(x)
	if err != nil {
		return err
	}
	if change != nil {
		change(&data)
	}
	return x.ShowPage("earlier", data)
}

// forwarding returns the service that carries books forward from the predecessor network.
func (c *console) forwarding(x *web.Exchange) (*books.Forwarding, error) {
	all := c.Node.Earlier()
	if len(all) == 0 {
		return nil, web.ErrNoPage
	}
	r := c.Node.Reader()
	own, _ := r.Own()
	x.AllowMoreTime()
	return &books.Forwarding{Now: c.Node.Books(c.writer(x)), Before: all[0].Books, Here: r.Genesis(), Own: own}, nil
}

// bringForward carries a book forward, after showing its opening balances for confirmation.
func (c *console) bringForward(x *web.Exchange) error {
	f, err := c.forwarding(x)
	if err != nil {
		return err
	}
	out, err := f.Bring(x.Context(), books.NewForward{Book: x.PathValue("book"), DryRun: !c.isConfirmed(x)}, nil)
	if err != nil {
		return c.showEarlierWith(x, func(d *earlierData) { d.Problem = explain.Error(err) })
	}
	if !out.DryRun {
		return x.Redirect("/books/" + out.Book.ID.String())
	}
	step := stepData{Do: "earlier.forward", Of: out.From.Title, Back: "/earlier", Kept: true, Warnings: out.Warnings}
	words := printed.Words{Format: x.Format()}
	for _, o := range out.Opening {
		step.Changes = append(step.Changes, x.Text("earlier.opens", "Account", o.Account, "Fund", o.Fund, "Amount", words.Amount(o.Amount)+" "+o.Asset.Name()))
	}
	for _, who := range out.Trustees {
		step.Changes = append(step.Changes, x.Text("earlier.compares", "Party", who))
	}
	return c.showStep(x, step)
}

// adoptVault imports the people from the predecessor network's vault, or from an uploaded copy of
// it.
func (c *console) adoptVault(x *web.Exchange) error {
	all := c.Node.Earlier()
	if len(all) == 0 {
		return web.ErrNoPage
	}
	added, err := c.adopt(x, &all[0])
	return c.showEarlierWith(x, func(d *earlierData) {
		if d.Adopted, d.Done = added, err == nil; err != nil {
			d.Problem = explain.Error(err)
		}
	})
}

func (c *console) adopt(x *web.Exchange, e *Earlier) (added int, err error) {
	adopt := func() error {
		key, err := vault.Passphrase(x.PostFormValue("passphrase"))
		if err != nil {
			return vault.ErrWrongKey
		}
		return c.withJournal(x, "vault import", e.Genesis.Name, "", func() (err error) {
			added, err = registry.AdoptVault(x.Context(), c.Data, e.Data, key)
			return err
		})
	}
	if file, header, missing := x.FormFile("file"); missing == nil && header.Size > 0 {
		defer func() { _ = file.Close() }() // it is in memory
		err = vault.WithCopy(e.Data, e.Genesis.Network(), file, adopt)
	} else {
		err = adopt()
	}
	return added, err
}

func (c *console) sendEarlierVault(x *web.Exchange) error {
	all := c.Node.Earlier()
	if len(all) == 0 {
		return web.ErrNoPage
	}
	if c.lastLinkCertified(x) { // the vault stayed in place
		return c.sendVault(x, c.Data)
	}
	return c.sendVault(x, all[0].Data)
}

// sendVault sends a data directory's encrypted vault, for a party that continues its books.
func (c *console) sendVault(x *web.Exchange, data string) error {
	var raw []byte
	err := c.withJournal(x, "vault copied", "", "", func() (err error) {
		raw, err = vault.ReadCopy(x.Context(), data)
		return err
	})
	if err != nil {
		return err
	}
	if !x.URL.Query().Has("receipts") {
		return x.SendFile("people.vault", "application/octet-stream", raw)
	}
	x.SetFileHeaders("people.tar", "application/x-tar")
	if err := vault.WriteArchive(x.LongAnswer(), data, raw); err != nil {
		c.log.Warn("the receipts were not sent completely", x.LogAttr(), "error", err)
		panic(http.ErrAbortHandler) // so that the browser notices
	}
	return nil
}

// openingData is what the page "opening" shows: how a book that was brought forward compares with the earlier ledger.
type openingData struct {
	*books.OpeningChecked
	Forward *books.BookForward
}

func (c *console) showOpening(x *web.Exchange) error {
	f, err := c.forwarding(x)
	if err != nil {
		return err
	}
	data := openingData{}
	if data.OpeningChecked, err = f.Compare(x.Context(), x.PathValue("book"), true, nil); err != nil {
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
func (c *console) confirmOpening(x *web.Exchange) error {
	f, err := c.forwarding(x)
	if err != nil {
		return err
	}
	if _, err := f.Compare(x.Context(), x.PathValue("book"), false, nil); err != nil {
		return err
	}
	return x.Redirect("/books/" + x.PathValue("book") + "/opening")
}
