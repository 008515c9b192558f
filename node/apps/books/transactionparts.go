package books

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// NewPart is one posting of a split transaction, such as wages with withheld tax. Omitted fields
// default to those of the transaction.
type NewPart struct {
	Amount string `json:"amount"`
	From   string `json:"from,omitempty"`
	To     string `json:"to,omitempty"`
	Fund   string `json:"fund,omitempty"`
}

// ParsePart parses a part written as "AMOUNT: FROM > TO: FUND". Only the amount is required.
func ParsePart(text string) (p NewPart, err error) {
	amount, way, _ := strings.Cut(text, ":")
	from, to, both := strings.Cut(way, ">")
	if i := strings.LastIndexByte(to, ':'); i >= 0 {
		to, p.Fund = to[:i], strings.TrimSpace(to[i+1:])
	}
	p.Amount, p.From, p.To = strings.TrimSpace(amount), strings.TrimSpace(from), strings.TrimSpace(to)

	lacksAmount := p.Amount == "" || strings.Contains(p.Amount, ">")
	lacksArrow := !both && strings.TrimSpace(way) != ""
	if lacksAmount || lacksArrow {
		return p, problem.Refuse(problem.ClassUsage, "usage", "write it like \"1,500.00: Bank > Wages: General\"", "%q is not a part of an entry", record.Shorten(text))
	}
	return p, nil
}

// severalMoves builds the postings of a split transaction from its parts or its template.
func (v *bookView) severalMoves(plan *BookActed, t *book.Transaction, n *NewTransaction) error {
	if n.Template != "" {
		if err := v.useTemplate(t, n); err != nil {
			return err
		}
	} else if n.hasAmount() {
		return problem.Refuse(problem.ClassUsage, "usage", "leave it out", "each part has an amount, so the entry needs none")
	}
	if len(n.Parts) > book.MaxMoves {
		return problem.Refuse(problem.ClassUsage, "usage", "book it as several entries", "an entry has at most %d parts, and this one has %d", book.MaxMoves, len(n.Parts))
	}
	t.Type = cmp.Or(t.Type, book.Payment)
	var moves []book.Move
	for _, p := range n.Parts {
		one := *n
		one.Amount, one.Units, one.From, one.To, one.Fund = p.Amount, 0, cmp.Or(p.From, n.From), cmp.Or(p.To, n.To), cmp.Or(p.Fund, n.Fund)
		if err := v.singleMove(plan, t, &one, ""); err != nil {
			return err
		}
		moves = append(moves, t.Moves...)
	}
	t.Moves = moves
	return nil
}

// BookTemplate is a reusable transaction. See [book.Template].
type BookTemplate struct {
	Label     string     `json:"label"`
	Type      book.Type  `json:"type"`
	Moves     []BookMove `json:"moves"`
	Category  string     `json:"category,omitempty"`
	Purpose   string     `json:"purpose,omitempty"`
	Recipient string     `json:"recipient,omitempty"`
}

// maxTemplates limits the templates of a book. If there are more, the first ones in label order are
// used.
const maxTemplates = 200

// templates returns the templates in use, sorted by label.
func (v *bookView) templates() (all []*book.Template) {
	newest := map[string]*book.Template{}
	for _, note := range v.Notes() {
		if t, ok := note.(*book.Template); ok {
			newest[strings.ToLower(t.Label)] = t
		}
	}
	for _, label := range slices.Sorted(maps.Keys(newest)) {
		if t := newest[label]; len(t.Moves) > 0 && len(all) < maxTemplates {
			all = append(all, t)
		}
	}
	return all
}

func (v *bookView) toTemplates() []BookTemplate {
	all := []BookTemplate{}
	for _, t := range v.templates() {
		if !slices.ContainsFunc(t.Moves, func(m book.Move) bool { return v.Account(m.From) == nil || v.Account(m.To) == nil }) { // the rules do not validate the IDs in a note
			all = append(all, BookTemplate{t.Label, t.Type, v.toMoves(t.Moves), t.Category, t.Purpose, t.Recipient})
		}
	}
	return all
}

// useTemplate fills in a transaction from its template. An amount overrides that of a single-part
// template. A part overrides the template's part between the same accounts, or else is added.
func (v *bookView) useTemplate(t *book.Transaction, n *NewTransaction) error {
	all := v.templates()
	i := slices.IndexFunc(all, func(one *book.Template) bool { return strings.EqualFold(one.Label, n.Template) })
	if i < 0 {
		return problem.Refuse(problem.ClassNotFound, "no-such-template", "list the templates", "the book has no template %q", record.Shorten(n.Template)).Try(problem.ListTemplates, v.Short())
	}
	of := all[i]
	if n.hasAmount() && len(of.Moves) > 1 {
		return problem.Refuse(problem.ClassUsage, "usage", "say which part it is, with its accounts", "the template %q has %d parts, so an amount alone is unclear", of.Label, len(of.Moves))
	}
	t.Type = cmp.Or(t.Type, of.Type)
	t.Category, t.Purpose, t.Recipient = cmp.Or(t.Category, of.Category), cmp.Or(t.Purpose, of.Purpose), cmp.Or(t.Recipient, of.Recipient)
	changed := slices.Clone(n.Parts)
	n.Parts = nil
	for _, m := range of.Moves {
		p := NewPart{Amount: v.asset(m.From).Text(m.Units), From: m.From.String(), To: m.To.String(), Fund: m.Fund.String()}
		same := func(c NewPart) bool {
			is := func(name string, id record.ContentID) bool { return name == "" || Names(name, id, v.Label(id)) }
			return is(c.From, m.From) && is(c.To, m.To) && is(c.Fund, m.Fund)
		}
		if i := slices.IndexFunc(changed, same); i >= 0 {
			p.Amount = changed[i].Amount
			changed = slices.Delete(changed, i, i+1)
		} else if n.Amount != "" {
			p.Amount = n.Amount
		} else if n.Units != 0 {
			p.Amount = v.asset(m.From).Text(n.Units)
		}
		n.Parts = append(n.Parts, p)
	}
	n.Parts, n.Amount, n.Units = append(n.Parts, changed...), "", 0
	return nil
}

// NewTemplate defines a reusable transaction.
type NewTemplate struct {
	Label string `json:"label"`
	Entry string `json:"entry,omitempty"` // reference of an entry to copy
	Drop  bool   `json:"drop,omitempty"`  // remove the template

	Type      string    `json:"type,omitempty"` // default: payment
	Parts     []NewPart `json:"parts,omitempty"`
	Category  string    `json:"category,omitempty"`
	Purpose   string    `json:"purpose,omitempty"`
	Recipient string    `json:"recipient,omitempty"` // a public name
}

// template builds a template note.
func (v *bookView) template(plan *BookActed, n *NewTemplate) (any, error) {
	out := &book.Template{Label: strings.TrimSpace(n.Label), Type: book.Type(n.Type), Category: n.Category, Purpose: n.Purpose, Recipient: n.Recipient}
	switch {
	case n.Drop:
		plan.What = "the template " + out.Label + " is no longer used"
		return out, nil
	case n.Entry != "":
		of, err := v.findTransaction(n.Entry)
		if err != nil {
			return nil, err
		}
		out.Type, out.Moves, out.Category, out.Purpose = of.Type, of.Moves, cmp.Or(n.Category, of.Category), cmp.Or(n.Purpose, of.Purpose)
		if !IsPrivateID(of.Recipient) {
			out.Recipient = cmp.Or(n.Recipient, of.Recipient)
		}
	case len(n.Parts) == 0:
		return nil, problem.Refuse(problem.ClassUsage, "usage", "name an entry to copy, or give its parts", "the template %q has no parts", out.Label)
	default:
		t := &book.Transaction{Type: book.Type(n.Type)}
		if err := v.severalMoves(plan, t, &NewTransaction{Parts: n.Parts}); err != nil {
			return nil, err
		}
		out.Type, out.Moves = t.Type, t.Moves
	}
	plan.What = "a template " + out.Label + ", which changes no balance: " + v.describeMoves(&book.Proposal{Type: out.Type, Moves: out.Moves})
	return out, nil
}
