package books

import (
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/ledger/book/bookshelf"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// viewOf returns the unjoined view of one of the shelf's books.
func viewOf(s *bookshelf.Shelf, b *book.Book) *bookView {
	def := b.Definition()
	return &bookView{
		Book: b, BookName: BookName{ID: b.ID, Title: def.Title, Writer: def.Writer}, shelf: s, parties: s.Genesis.Parties,
		other: func(name string) (*bookView, error) { return findCurrent(s, name) },
	}
}

// findCurrent is like findBook, but also accepts the IDs that a book had in earlier networks.
func findCurrent(s *bookshelf.Shelf, name string) (*bookView, error) {
	v, err := findBook(s, name)
	if err == nil {
		return v, nil
	}
	for _, b := range slices.Backward(s.All()) {
		if slices.ContainsFunc(s.Link(b).Shown().Earlier(), func(id record.ContentID) bool { return Names(name, id, "") }) {
			return viewOf(s, b), nil
		}
	}
	return nil, err
}

// findBook looks a book up by name in one network.
func findBook(s *bookshelf.Shelf, name string) (*bookView, error) {
	var found []*bookView
	for _, b := range s.All() {
		if Names(name, b.ID, b.Definition().Title) {
			found = append(found, viewOf(s, b))
		}
	}
	if len(found) > 1 { // a title refers to the successor of a continued book
		all := slices.Clone(found)
		found = slices.DeleteFunc(found, func(v *bookView) bool {
			heirs := v.Successors()
			return len(heirs) == 1 && slices.ContainsFunc(all, func(o *bookView) bool { return o.BookName.ID == heirs[0] })
		})
	}
	switch len(found) {
	case 0:
		return nil, problem.Refuse(problem.ClassNotFound, noSuchBook, "list the books", "there is no book %q here", record.Shorten(name)).Try(problem.ListBooks)
	case 1:
		return found[0], nil
	}
	ids := make([]string, len(found))
	for i, v := range found {
		ids[i] = v.BookName.ID.String()[:records.ShortVoter]
	}
	return nil, problem.Refuse(problem.ClassUsage, "ambiguous", "give the first digits of its ID", "%q names several books: %s", record.Shorten(name), strings.Join(ids, ", "))
}

// noSuchBook is the reason code for an unknown book.
const noSuchBook = "no-such-book"

// Names reports whether name matches a label, ignoring case, or is a prefix of the ID.
func Names(name string, id record.ContentID, label string) bool {
	return strings.EqualFold(name, label) || (len(name) >= records.MinPrefix && strings.HasPrefix(id.String(), strings.ToLower(name)))
}

// addTasks maps each type of item to the task that adds one to a book.
var addTasks = map[string]problem.Task{"account": problem.AddAccount, "fund": problem.AddFund, "promise": problem.AddPledge, "proposal": problem.Propose}

// missingSuffixes completes the error message about a missing account, by option name.
var missingSuffixes = map[string]string{"from": " from which this can come", "to": " to which this can go"}

// findOne returns the single ID in all that matches name. An empty name matches every ID. Error
// hints refer to the given option.
func (v *bookView) findOne(what, option, name string, all []record.ContentID) (id record.ContentID, err error) {
	var found []record.ContentID
	for _, id := range all {
		if name == "" || v.isNamed(id, name) {
			found = append(found, id)
		}
	}
	if len(found) == 1 {
		return found[0], nil
	}
	labels := make([]string, 0, len(found))
	for _, id := range found {
		labels = append(labels, fmt.Sprintf("%s (%s)", v.Label(id), id.String()[:records.ShortBallot]))
	}
	switch {
	case len(found) == 0 && name == "":
		return id, problem.Refuse(problem.ClassFailure, "no-such-"+what, "add one", "the book has no %s yet%s", what, missingSuffixes[option]).Try(addTasks[what], v.Short())
	case len(found) == 0 && v.labelOfID(name) != "":
		return id, problem.Refuse(problem.ClassNotFound, "no-such-"+what, "choose another one", "the %s %q cannot be used here", what, v.labelOfID(name))
	case len(found) == 0:
		see, where := "balance", problem.ShowBalance
		if what == "proposal" {
			see, where = "proposals", problem.ListProposals
		}
		return id, problem.Refuse(problem.ClassNotFound, "no-such-"+what, v.See(see), "the book has no %s %q", what, record.Shorten(name)).Try(where, v.Short())
	case name == "":
		return id, problem.Refuse(problem.ClassUsage, "usage", "name one", "there are several to choose from: %s", strings.Join(labels, ", ")).Try(problem.GiveOption, option)
	}
	return id, problem.Refuse(problem.ClassUsage, "ambiguous", "give the first digits of its ID", "%q names several: %s", record.Shorten(name), strings.Join(labels, ", "))
}

// isNamed reports whether name matches an item's label, or any of the IDs that it has had.
func (v *bookView) isNamed(id record.ContentID, name string) bool {
	return slices.ContainsFunc(v.Aliases(id), func(alias record.ContentID) bool { return Names(name, alias, v.Label(id)) })
}

// fitsName reports whether an optional name allows an account or a fund. An empty name allows any, and
// other names are matched as in [Names].
func (v *bookView) fitsName(id record.ContentID, name string) bool {
	return name == "" || Names(name, id, v.Label(id))
}

// labelOfID returns the label of the account or fund whose whole ID is text, or "".
func (v *bookView) labelOfID(text string) string {
	id, err := record.ParseContentID(text)
	if err != nil {
		return ""
	}
	return v.Label(id)
}

// accounts returns the accounts that are not retired, optionally filtered by asset and class.
func (v *bookView) accounts(asset book.Asset, classes ...book.Class) (all []record.ContentID) {
	for id, a := range v.Accounts() {
		hasAsset := asset == "" || a.Asset == asset
		hasClass := len(classes) == 0 || slices.Contains(classes, a.Class)
		if !v.Retired(id) && hasAsset && hasClass {
			all = append(all, id)
		}
	}
	return all
}

func (v *bookView) funds() (all []record.ContentID) {
	for id := range v.Funds() {
		if !v.Retired(id) {
			all = append(all, id)
		}
	}
	return all
}

// asset returns an account's asset, or "" if there is no such account.
func (v *bookView) asset(account record.ContentID) book.Asset {
	if a := v.Account(account); a != nil {
		return a.Asset
	}
	return ""
}

// findTransaction returns the transaction with a reference.
func (v *bookView) findTransaction(ref string) (book.Posted, error) {
	i, ok := v.Find(ref)
	if !ok {
		return book.Posted{}, problem.Refuse(problem.ClassNotFound, "no-such-transaction", v.See("transactions"), "the book has no transaction %q", record.Shorten(ref)).
			Try(problem.ShowTransactions, v.Short())
	}
	return v.Transaction(i), nil
}

func (v *bookView) hasRef(ref string) bool { _, ok := v.Find(ref); return ok }

func (v *bookView) openPromise(name string) (p book.Promised, err error) {
	open, ids := map[record.ContentID]book.Promised{}, []record.ContentID{}
	for p := range v.Promises() {
		if p.Open > 0 {
			open[p.ID], ids = p, append(ids, p.ID)
		}
	}
	id, err := v.findOne("promise", "", name, ids)
	return open[id], err
}

func (v *bookView) proposal(name string, meant func(*book.Proposed) bool) (*book.Proposed, error) {
	all := v.Proposals()
	var ids []record.ContentID
	for i := range all {
		if meant(&all[i]) {
			ids = append(ids, all[i].ID)
		}
	}
	id, err := v.findOne("proposal", "", name, ids)
	if err != nil {
		return nil, err
	}
	return &all[slices.IndexFunc(all, func(p book.Proposed) bool { return p.ID == id })], nil
}

// equity returns the equity account through which an asset is exchanged, moved between funds or adjusted.
func (v *bookView) equity(asset book.Asset) (id record.ContentID, err error) {
	if all := v.accounts(asset, book.Equity); len(all) > 0 {
		return all[0], nil
	}
	return id, problem.Refuse(problem.ClassFailure, "no-such-account", "add one", "this needs an equity account, and the book has none in %s", asset).
		Try(problem.AddAccount, v.Short(), "", string(book.Equity), string(asset))
}
