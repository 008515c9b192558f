package change

import (
	"cmp"
	"context"
	"crypto/rand"
	"maps"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// Plan is an administrator's request to change the parties. Parties are given by name or peer ID.
type Plan struct {
	Add     []string `json:"add,omitempty"`     // invited parties that have answered
	Replace []string `json:"replace,omitempty"` // parties that get their new key
	Remove  []string `json:"remove,omitempty"`
	Name    string   `json:"name,omitempty"`   // a new name for the network
	Party   string   `json:"party,omitempty"`  // a new name for this node's party
	Quorum  int      `json:"quorum,omitempty"` // 0 selects the default if the number of cosigners changes
	// Abandon lists more registrars whose ballots are not awaited. Those that are removed, and those
	// whose key is replaced while they are away, are included anyway.
	Abandon []string    `json:"abandon,omitempty"`
	Books   []BookRoles `json:"books,omitempty"`
	// Private makes the successor a private network, for good.
	Private bool `json:"private,omitempty"`
	// Strength lowers the proof of work that records need. If it is nil, the successor keeps it.
	Strength *int `json:"strength,omitempty"`
	// Force proposes although this node has approved another pending proposal.
	Force  bool `json:"force,omitempty"`
	DryRun bool `json:"dry_run,omitempty"`
}

// changesNothing reports whether the plan asks for a network like old.
func (p *Plan) changesNothing(old *ledger.Genesis) bool {
	sameParties := len(p.Add)+len(p.Replace)+len(p.Remove)+len(p.Books) == 0
	sameNames := p.Name == "" && p.Party == ""
	sameStrength := p.Strength == nil || *p.Strength == old.Strength
	return sameParties && sameNames && sameStrength && p.Quorum == 0 && !p.Private
}

// BookRoles assigns the roles of a book to parties of the successor.
type BookRoles struct {
	Book     string   `json:"book"`
	Writer   string   `json:"writer,omitempty"`
	Trustees []string `json:"trustees,omitempty"`
	Approver string   `json:"approver,omitempty"`
	Above    []string `json:"above,omitempty"` // approval thresholds, such as "500 EUR"
}

// Invited is an invitation for a new key.
type Invited struct {
	Party string         `json:"party"`
	Key   *ledger.Origin `json:"key,omitempty"` // nil until it is answered
	ID    string         `json:"id"`
	// Contested means that a second node tried to answer, so somebody else has read the invitation.
	Contested bool `json:"contested,omitempty"`
}

func usage(hint, format string, args ...any) *problem.RefusedError {
	return problem.Refuse(problem.ClassUsage, "usage", hint, format, args...)
}

// termsOf returns the terms that carry out a plan.
func (p *Party) termsOf(ctx context.Context, plan *Plan) (*handover.Terms, error) {
	old := p.genesis
	t := &handover.Terms{Proposer: p.own, Keys: map[ledger.Origin]ledger.Origin{}}
	doc := old.GenesisDoc
	doc.Name, doc.Nonce = cmp.Or(plan.Name, old.Name), make([]byte, len(old.Nonce))
	_, _ = rand.Read(doc.Nonce) // never fails
	doc.Predecessor = &ledger.Predecessor{Network: old.Network(), Digest: handover.Placeholder}
	doc.Members, doc.Cosigners, doc.Parties = slices.Clone(old.Members), slices.Clone(old.Cosigners), ledger.Parties{}
	maps.Copy(doc.Parties, old.Parties)
	if plan.Party != "" {
		doc.Parties[p.own] = plan.Party
	}
	if err := p.changeParties(plan, &doc, t); err != nil {
		return nil, err
	}
	if plan.Private {
		if err := makePrivate(&doc); err != nil {
			return nil, err
		}
	}
	setQuorum(old, &doc, plan.Quorum)
	if plan.Strength != nil {
		if err := lowerStrength(&doc, *plan.Strength); err != nil {
			return nil, err
		}
	}
	next, err := ledger.NewGenesis(doc)
	if err != nil {
		return nil, usage("", "the resulting network is invalid: %v", err)
	}
	t.Genesis = string(next.Bytes())
	for _, name := range plan.Abandon {
		o, err := findParty(old, name)
		if err != nil {
			return nil, err
		}
		t.Abandon = append(t.Abandon, o)
	}
	slices.SortFunc(t.Abandon, ledger.Origin.Compare)
	t.Abandon = slices.Compact(t.Abandon)
	if t.Books, err = p.bookRoles(ctx, next, plan.Books); err != nil {
		return nil, err
	}
	changes, err := p.o.Node.BookChanges(ctx, t, next)
	for _, c := range changes {
		if c.Ignored != "" {
			return nil, usage("a change can only fill a role that is empty, or whose holder leaves", "the book %q cannot get these roles: %s", c.Title, c.Ignored)
		}
	}
	return t, err
}

// lowerStrength caps the proof of work of every kind. Raising it would make the checks of original
// clients report earlier records as faulty.
func lowerStrength(doc *ledger.GenesisDoc, strength int) error {
	if strength > doc.Strength {
		return usage("", "a change of parties can only lower the proof of work, which is now %d", doc.Strength)
	}

	doc.Strength = strength
	doc.KindStrength = maps.Clone(doc.KindStrength)
	for kind, own := range doc.KindStrength {
		doc.KindStrength[kind] = min(own, strength)
	}
	return nil
}

// makePrivate makes the successor doc private.
func makePrivate(doc *ledger.GenesisDoc) error {
	if doc.Private {
		return usage("", "the network is private already")
	}
	doc.Private = true
	return nil
}

// changeParties applies a plan's removals, replacements and additions to doc and t.
func (p *Party) changeParties(plan *Plan, doc *ledger.GenesisDoc, t *handover.Terms) error {
	for _, name := range plan.Remove {
		o, err := findParty(p.genesis, name)
		if err != nil {
			return err
		}
		is := func(other ledger.Origin) bool { return other == o }
		doc.Members, doc.Cosigners = slices.DeleteFunc(doc.Members, is), slices.DeleteFunc(doc.Cosigners, is)
		delete(doc.Parties, o)
		t.Abandon = append(t.Abandon, o)
	}
	for _, name := range plan.Replace {
		o, err := findParty(p.genesis, name)
		if err != nil {
			return err
		}
		if !slices.Contains(slices.Concat(doc.Members, doc.Cosigners), o) {
			return usage("", "%s is removed or replaced twice", name)
		}
		if t.Keys[o], err = p.replacementOf(o); err != nil {
			return err
		}
		for _, list := range [][]ledger.Origin{doc.Members, doc.Cosigners} {
			if i := slices.Index(list, o); i >= 0 {
				list[i] = t.Keys[o]
			}
		}
		if party, ok := doc.Parties[o]; ok {
			doc.Parties[t.Keys[o]] = party
			delete(doc.Parties, o)
		}
		if !p.present(o) {
			t.Abandon = append(t.Abandon, o)
		}
	}
	for _, name := range plan.Add {
		key, err := p.answerOf(name)
		if err != nil {
			return err
		}
		if doc.Parties[key] = name; !doc.Open {
			doc.Members = append(doc.Members, key)
		}
		if len(p.genesis.Cosigners) > 0 {
			doc.Cosigners = append(doc.Cosigners, key)
		}
	}
	return nil
}

// setQuorum sets the cosigners and quorum of old's successor doc, with a new network's defaults.
func setQuorum(old *ledger.Genesis, doc *ledger.GenesisDoc, quorum int) {
	switch {
	case len(doc.Members) == 1:
		doc.Cosigners = nil
	case len(old.Members) == 1:
		doc.Cosigners = doc.Members
		doc.KindStrength = map[string]int{ledger.KindWitness: 0}
		maps.Copy(doc.KindStrength, old.KindStrength)
	}
	switch n := len(doc.Cosigners); {
	case quorum != 0:
		doc.Quorum = quorum
	case n != len(old.Cosigners):
		doc.Quorum = max(ledger.DefaultQuorum(n), min(n, 1))
	}
}

// replacementOf returns the new key of a party.
func (p *Party) replacementOf(o ledger.Origin) (ledger.Origin, error) {
	if o != p.own {
		return p.answerOf(p.genesis.Parties.Of(o))
	}
	next, ok := p.o.NextKey()
	if !ok {
		return next, usage("create one first", "this node has no next key").Try(problem.CreateNextKey)
	}
	return next, nil
}

// answerOf returns the key that answered the invitation of a party, which proves its possession.
func (p *Party) answerOf(party string) (ledger.Origin, error) {
	for _, i := range p.o.Node.Invited() {
		if i.Party == party && i.Key == nil {
			return ledger.Origin{}, usage("wait for the answer", "%s has not answered its invitation yet", party).Try(problem.ShowChange)
		} else if i.Party == party {
			return *i.Key, nil
		}
	}
	return ledger.Origin{}, usage("every new key first answers an invitation", "%s has not been invited", party).Try(problem.InviteParty, party)
}

func findParty(g *ledger.Genesis, name string) (ledger.Origin, error) {
	o, err := g.Parties.Parse(name)
	if err != nil || !g.Names(o) {
		return o, usage("see who the parties are", "%q is not a party of the network", name).Try(problem.ShowNetwork)
	}
	return o, nil
}

func (p *Party) bookRoles(ctx context.Context, next *ledger.Genesis, books []BookRoles) (map[record.ContentID]handover.Roles, error) {
	all := map[record.ContentID]handover.Roles{}
	for _, b := range books {
		id, above, err := p.o.Node.FindBook(ctx, b.Book, b.Above)
		if err != nil {
			return nil, err
		}
		if _, twice := all[id]; twice {
			return nil, usage("name each book in one way", "the book %q is given twice", b.Book)
		}
		holder := func(name string) (o ledger.Origin) {
			if name != "" && err == nil {
				o, err = findParty(next, name)
			}
			return o
		}
		roles := handover.Roles{Writer: holder(b.Writer), Approver: holder(b.Approver), Above: above}
		for _, name := range b.Trustees {
			roles.Trustees = append(roles.Trustees, holder(name))
		}
		if err != nil {
			return nil, err
		}
		all[id] = roles
	}
	return all, nil
}
