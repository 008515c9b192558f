package change

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/handover"
	"pyvnode/ledger/handover/livehandover"
	"pyvnode/ledger/record"
	"pyvnode/node/core/health"
)

// State is a node's position in a handover.
type State string

// The states of a node, in order.
const (
	Active    State = "active"
	Sealed    State = "sealed"    // it has sealed, or holds a justified seal, and accepts no writes
	Signed    State = "signed"    // it waits for a quorum of signatures
	Switching State = "switching" // it knows a certified successor
	Carrying  State = "carrying"  // it has switched, and is fetching earlier ledgers
)

// Status describes the pending changes of a network's parties, and their history.
type Status struct {
	Network ledger.Hash `json:"network"`
	First   ledger.Hash `json:"first"` // the earliest network from which certified links lead here
	State   State       `json:"state"`
	Signer  bool        `json:"signer"` // this node decides on changes
	// Foreign means that a successor was signed with this node's key by somebody else. The node
	// follows only with its administrator's consent.
	Foreign   bool             `json:"foreign,omitempty"`
	Proposals []*Proposal      `json:"proposals"` // pending ones, oldest first
	Invited   []Invited        `json:"invited"`
	Answered  *Answered        `json:"answered,omitempty"`
	History   []Period         `json:"history"` // oldest first
	Warnings  []health.Warning `json:"warnings"`
}

// Answered is an invitation that this node has answered.
type Answered struct {
	Network string      `json:"network"` // its name
	ID      ledger.Hash `json:"id"`
	// Fingerprint is the network's lasting ID, which people compare.
	Fingerprint ledger.Hash `json:"fingerprint"`
	From        string      `json:"from"`
	Party       string      `json:"party"`
	// Key is the key that answered. The administrator should confirm it with the approvers.
	Key ledger.Origin `json:"key"`
	// Expired means that the network has changed its parties without this key.
	Expired bool `json:"expired,omitempty"`
}

// Proposal describes a proposed change and its progress.
type Proposal struct {
	ID        ledger.Hash `json:"id,omitzero"` // zero in a dry run
	Proposer  string      `json:"proposer"`
	Own       bool        `json:"own"`
	Withdrawn bool        `json:"withdrawn,omitempty"`
	Outcome
	Rules   []string     `json:"rules,omitempty"` // other changes to the genesis document
	Books   []BookChange `json:"books,omitempty"`
	Abandon []string     `json:"abandon,omitempty"` // parties whose unfinished ballots are interrupted

	// Needed is the number of parties that must approve, seal and sign.
	Needed     int      `json:"needed"`
	ApprovedBy []string `json:"approved_by"`
	SealedBy   []string `json:"sealed_by"`
	SignedBy   []string `json:"signed_by"`
	// Approved means that this node has approved the proposal.
	Approved bool `json:"approved"`
	// UnderWay means that logs are being sealed, so the proposal can no longer be withdrawn.
	UnderWay  bool   `json:"under_way"`
	Assembler string `json:"assembler"`
	// Stalled means that the change is under way, but the assembler cannot finish it.
	Stalled  bool     `json:"stalled,omitempty"`
	Next     string   `json:"next,omitempty"`      // what the administrators must do, if waiting is not enough
	TakeOver string   `json:"take_over,omitempty"` // the party to name for a takeover
	Waiting  []string `json:"waiting,omitempty"`   // conditions for sealing, besides approvals
	// LooseEnds cannot be completed after the change. The proposer must accept that with Finish.
	LooseEnds []string `json:"loose_ends,omitempty"`
	// Warnings name everything else that the change ends. They do not delay it.
	Warnings []string `json:"warnings,omitempty"`
}

// BookChange describes how a proposal changes the roles of a book.
type BookChange struct {
	Book    record.ContentID `json:"book"`
	Title   string           `json:"title"`
	Roles   []string         `json:"roles"`
	Ignored string           `json:"ignored,omitempty"` // why an assignment in the terms has no effect
}

// String describes the change in one line.
func (c BookChange) String() string {
	text := c.Title + ": " + cmp.Or(strings.Join(c.Roles, "; "), "no change")
	if c.Ignored != "" {
		text += "; without effect, because " + c.Ignored
	}
	return text
}

// Outcome describes a network's parties in comparison with its predecessor's.
type Outcome struct {
	Name      string            `json:"name"`
	Parties   []PartyChange     `json:"parties"`
	Cosigners int               `json:"cosigners"`
	Quorum    int               `json:"quorum"`
	Vouching  health.Resilience `json:"vouching"`
}

// Summary describes in one line how the parties differ from the predecessor's.
func (o *Outcome) Summary() string {
	var changes []string
	for _, p := range o.Parties {
		if p.Change != "" {
			changes = append(changes, fmt.Sprintf("%s %s (%v)", p.Change, p.Name, p.Key))
		}
	}
	return cmp.Or(strings.Join(changes, ", "), "the same parties")
}

// The values of [PartyChange.Change].
const (
	Added   = "added"
	Removed = "removed"
	NewKey  = "new-key"
)

// PartyChange is a party of a network or of its predecessor.
type PartyChange struct {
	Name     string        `json:"name"`
	Key      ledger.Origin `json:"key"`
	Change   string        `json:"change,omitempty"` // Added, Removed, NewKey, or empty
	Was      string        `json:"was,omitempty"`    // its former name, if that differs
	Cosigner bool          `json:"cosigner"`
	// Party is the permanent name that its records will carry. It is set only in a proposal.
	Party string `json:"party,omitempty"`
}

// Period is one network in the history of parties.
type Period struct {
	Network ledger.Hash `json:"network"`
	Outcome
	// Certified means that a quorum of the previous parties approved it. It is nil for a network
	// without a predecessor.
	Certified *bool    `json:"certified,omitempty"`
	SignedBy  []string `json:"signed_by,omitempty"`
}

// Unapproved reports whether the network succeeds another without its parties' signatures.
func (p Period) Unapproved() bool { return p.Certified != nil && !*p.Certified }

// Status returns the party's status. The node fills in the remaining fields.
func (p *Party) Status(ctx context.Context) (*Status, error) {
	s, err := p.state(ctx)
	if err != nil {
		return nil, err
	}
	c := p.o.Chain
	out := &Status{Network: p.genesis.Network(), First: c.Root(len(c.Links)).Network(), State: Active, Signer: handover.IsSigner(p.genesis, p.own),
		Proposals: []*Proposal{}, Invited: append([]Invited{}, p.o.Node.Invited()...), History: History(c, p.o.Node.ReplacedKeys(ctx)), Warnings: p.Warnings(ctx)}
	p.mu.Lock()
	out.Foreign = p.foreign != nil
	p.mu.Unlock()
	switch {
	case p.o.Gate.ended.Load():
		out.State = Switching
	case s.HasSigned(p.own):
		out.State = Signed
	case p.sealedProposal(s) != nil:
		out.State = Sealed
	}
	for _, proposal := range p.pending(s) {
		described, err := p.describe(ctx, s, proposal)
		if err != nil {
			return nil, err
		}
		out.Proposals = append(out.Proposals, described)
	}
	return out, nil
}

// pending returns the proposal that is under way or, before that, each proposer's newest one.
func (p *Party) pending(s *livehandover.State) (all []*handover.Proposal) {
	if sealed := p.sealedProposal(s); sealed != nil {
		return []*handover.Proposal{sealed}
	}
	seen := map[ledger.Origin]bool{}
	for _, proposal := range slices.Backward(s.Proposals) {
		if by := proposal.Terms.Proposer; !proposal.Withdrawn() && !seen[by] {
			all, seen[by] = append(all, proposal), true
		}
	}
	slices.Reverse(all)
	return all
}

func (p *Party) describe(ctx context.Context, s *livehandover.State, of *handover.Proposal) (_ *Proposal, err error) {
	old, t := p.genesis, of.Terms
	approvers := handover.Undisputed(of.Approvals)
	d := &Proposal{
		ID: of.ID, Proposer: old.Parties.Of(t.Proposer), Own: t.Proposer == p.own, Withdrawn: of.Withdrawn(),
		Outcome: outcomeOf(old, of.Proposed, t.Keys), Rules: ruleChanges(old, of.Proposed), Abandon: namesOf(old, t.Abandon),
		Needed: s.Quorum, ApprovedBy: namesOf(old, approvers), SealedBy: namesOf(old, handover.Undisputed(of.Seals)), SignedBy: []string{},
		Approved: slices.Contains(approvers, p.own), UnderWay: p.sealedProposal(s) == of, Assembler: old.Parties.Of(p.assembler(of)),
	}
	names := p.o.Node.PartyNames(ctx).After(of.Proposed, t.Keys)
	for i := range d.Parties {
		d.Parties[i].Party = names.Of(d.Parties[i].Key)
	}
	if d.Books, err = p.o.Node.BookChanges(ctx, t, of.Proposed); err != nil {
		return nil, err
	}
	lead, led := signingOf(s, p.assembler(of))
	for _, signing := range firstSignings(s) {
		if signing.Of == of && (!led || signing.Digest == lead.Digest) { // signatures of different cuts do not add up
			d.SignedBy = append(d.SignedBy, old.Parties.Of(signing.Origin))
		}
	}
	if d.UnderWay {
		next := p.advise(s, of)
		d.Stalled = !p.canFinish(s, p.assembler(of))
		d.Next = next.text
		d.TakeOver = next.takeOver
	}
	if !d.Withdrawn {
		d.Warnings = p.losses(ctx, of)
	}
	if d.UnderWay || d.Withdrawn {
		return d, nil
	}
	if d.Waiting, err = p.obstacles(ctx, s, of); err != nil {
		return nil, err
	}
	if finish := p.decided().Finish; finish.IsZero() || finish != of.ID {
		d.LooseEnds, err = p.looseEnds(ctx, of)
	}
	return d, err
}

func namesOf(g *ledger.Genesis, origins []ledger.Origin) []string {
	names := make([]string, len(origins))
	for i, o := range origins {
		names[i] = g.Parties.Of(o)
	}
	return names
}

// partiesOf returns a network's members and cosigners, in the document's order.
func partiesOf(g *ledger.Genesis) []ledger.Origin {
	if g.Open {
		return g.Cosigners
	}
	return g.Members
}

// outcomeOf compares next with its predecessor old, which may be nil.
func outcomeOf(old, next *ledger.Genesis, keys map[ledger.Origin]ledger.Origin) Outcome {
	out := Outcome{Name: next.Name, Cosigners: len(next.Cosigners), Quorum: next.Quorum, Vouching: health.ResilienceOf(&next.Rules)}
	before := map[ledger.Origin]ledger.Origin{}
	for from, to := range keys {
		before[to] = from
	}
	for _, o := range partiesOf(next) {
		party := PartyChange{Name: next.Parties.Of(o), Key: o, Cosigner: slices.Contains(next.Cosigners, o)}
		was, replaced := before[o]
		switch {
		case replaced:
			party.Change = NewKey
		case old != nil && !old.Names(o):
			party.Change = Added
		default:
			was = o
		}
		if old != nil && old.Parties[was] != next.Parties[o] && party.Change != Added {
			party.Was = old.Parties[was]
		}
		out.Parties = append(out.Parties, party)
	}
	if old == nil {
		return out
	}
	for _, o := range partiesOf(old) {
		if _, replaced := keys[o]; !replaced && !next.Names(o) {
			out.Parties = append(out.Parties, PartyChange{Name: old.Parties.Of(o), Key: o, Change: Removed})
		}
	}
	return out
}

// ruleChanges lists every difference between two documents that an [Outcome] does not show, so that
// a proposer cannot hide one from the approvers.
func ruleChanges(old, next *ledger.Genesis) (changes []string) {
	fields := func(g *ledger.Genesis) (all map[string]json.RawMessage) {
		doc := g.GenesisDoc
		doc.Nonce, doc.Members, doc.Cosigners, doc.Quorum, doc.Parties, doc.Predecessor = nil, nil, nil, 0, nil, nil
		if len(old.Cosigners) == 0 && doc.KindStrength[ledger.KindWitness] == 0 {
			// A network that gains cosigners gets this default, so it is not listed as a change.
			doc.KindStrength = maps.Clone(doc.KindStrength)
			delete(doc.KindStrength, ledger.KindWitness)
		}
		doc.Private = false         // see privacyChanges
		raw, _ := json.Marshal(doc) // a parsed document always encodes
		_ = json.Unmarshal(raw, &all)
		return all
	}
	was, is := fields(old), fields(next)
	both := maps.Clone(was)
	maps.Copy(both, is)
	for _, name := range slices.Sorted(maps.Keys(both)) {
		if from, to := cmp.Or(string(was[name]), "none"), cmp.Or(string(is[name]), "none"); from != to {
			changes = append(changes, fmt.Sprintf("%s changes from %s to %s", name, from, to))
		}
	}
	return append(changes, privacyChanges(old, next)...)
}

// privacyChanges describes how a handover affects who may read.
func privacyChanges(old, next *ledger.Genesis) []string {
	leaves := func(o ledger.Origin) bool { return !next.Names(o) }
	switch {
	case next.Private && !old.Private:
		return []string{
			"the network becomes private, for good: observers must be admitted, and existing copies stay readable",
			"the pages of all votes and books close to everyone but members, until their owners open them again",
		}
	case old.Private && slices.ContainsFunc(old.Members, leaves):
		return []string{"the observers, the member link and the emailed result links of a key that is replaced or removed lose their access"}
	}
	return nil
}

// History describes each network of a chain, oldest first. replaced has the result of
// [Node.ReplacedKeys], and may be nil.
func History(c *handover.Chain, replaced map[ledger.Hash]map[ledger.Origin]ledger.Origin) []Period {
	all := []Period{{Network: c.First.Network(), Outcome: outcomeOf(nil, c.First, nil)}}
	if c.First.Predecessor != nil {
		all[0].Certified = new(bool)
	}
	for i, link := range c.Links {
		old, next := c.At(i), link.Genesis
		keys, hasTerms := replaced[old.Network()]
		if !hasTerms {
			keys = keysByName(old, next)
		}
		period := Period{Network: next.Network(), Outcome: outcomeOf(old, next, keys), Certified: &link.Certified}
		for o := range link.Signatures {
			period.SignedBy = append(period.SignedBy, cmp.Or(old.Parties[o], next.Parties.Of(o)))
		}
		slices.Sort(period.SignedBy)
		all = append(all, period)
	}
	return all
}

// keysByName maps the old key of each party that has kept its name under another key to the new one.
// It stands in for the terms of a change, which only the earlier ledger holds.
func keysByName(old, next *ledger.Genesis) map[ledger.Origin]ledger.Origin {
	keys := map[ledger.Origin]ledger.Origin{}
	for from, name := range old.Parties {
		if to, err := next.Parties.Parse(name); err == nil && !next.Names(from) && !old.Names(to) {
			keys[from] = to
		}
	}
	return keys
}
