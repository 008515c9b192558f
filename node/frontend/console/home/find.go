package home

import (
	"cmp"
	"context"
	"errors"
	"net/url"
	"slices"
	"strings"
	"time"

	"pyvnode/ledger/sealed"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/ballots/members"
	"pyvnode/node/apps/ballots/registry"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/base/access/users"
	printed "pyvnode/node/base/text/paper"
	"pyvnode/node/base/vault"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/console/bookpage"
	"pyvnode/node/frontend/web"
)

// findData is the data of the page "find": the results of the search in the page header.
type findData struct {
	What   string
	Found  []findResult
	Locked bool // names were not searched
	Hasty  bool // the search timed out
}

// findResult is a search result.
type findResult struct {
	Is   string // text key of its type
	Name string
	// Of names the ballot or book that the result belongs to.
	Of   string
	Path string
}

const (
	findTime    = 3 * time.Second
	findLength  = 200 // characters
	findVoters  = 20
	findEntries = 20 // per book
)

// find searches the ballots, books, voters, votes, gifts and records that the user may see. The
// query may be a voter's name, so it is sent in the request body.
func (h *Handlers) find(x *web.Exchange) error {
	data := findData{What: strings.TrimSpace(x.PostFormValue("q"))}
	if data.What == "" || len(data.What) > findLength {
		return x.ShowPage("find", data)
	}
	if x.PostFormValue("names") != "" && h.Vault.Locked() {
		return vault.ErrLocked
	}
	ctx, cancel := context.WithTimeout(x.Context(), findTime)
	defer cancel()
	for _, f := range []struct {
		role users.Roles
		find func(context.Context, *web.Exchange, *findData) error
	}{{users.Officer | users.Desk, h.findBallots}, {users.Officer, h.findMembers}, {users.Officer, h.findRegistered}, {users.Treasurer, h.findBooks}, {users.Officer, h.findStory}} {
		if !x.HasRole(f.role) {
			continue
		}
		if err := f.find(ctx, x, &data); err != nil && ctx.Err() == nil {
			return err
		}
	}
	if ref, err := records.ParseReference(data.What); err == nil {
		if found, err := h.ShownReader().Find(ctx, ref, ""); err == nil && len(found) > 0 {
			data.Found = append(data.Found, findResult{"find.record", found[0].Kind, "", "/record?ref=" + url.QueryEscape(data.What)})
		}
	}
	data.Hasty = ctx.Err() != nil
	if len(data.Found) == 1 && !data.Hasty {
		return x.Redirect(data.Found[0].Path)
	}
	return x.ShowPage("find", data)
}

// has reports whether the query occurs in title or is a prefix of id.
func (d *findData) has(title, id string) bool {
	what := strings.ToLower(d.What)
	return strings.Contains(strings.ToLower(title), what) || (len(what) >= records.MinPrefix && strings.HasPrefix(id, what))
}

func (h *Handlers) findBallots(ctx context.Context, x *web.Exchange, d *findData) error {
	all, err := h.Elections(x).List(ctx, ballots.ListBallots{}, nil)
	for _, b := range all {
		if b.Official && d.has(b.Title, b.ID.String()) {
			d.Found = append(d.Found, findResult{"find.ballot", b.Title, "", "/elections/" + b.ID.String()})
		}
	}
	return err
}

// findMembers searches the member list, if the vault is unlocked.
func (h *Handlers) findMembers(_ context.Context, x *web.Exchange, d *findData) error {
	err := h.Vault.Use(func(open *vault.Vault) error {
		found, err := members.Search(open, d.What)
		for _, m := range found[:min(len(found), findVoters)] {
			d.Found = append(d.Found, findResult{"find.voter", m.Person.Name, x.Text("menu.members"), "/members/" + m.ID.String()})
		}
		return err
	})
	if errors.Is(err, vault.ErrLocked) {
		return nil
	}
	return err
}

// findRegistered finds voters by number, name or telephone, in the ballots of this node.
func (h *Handlers) findRegistered(ctx context.Context, x *web.Exchange, d *findData) error {
	if !vault.Exists(h.Data) {
		return nil
	}
	if d.Locked = h.Vault.Locked(); d.Locked {
		return nil
	}
	all, err := h.Elections(x).List(ctx, ballots.ListBallots{}, nil)
	if err != nil {
		return err
	}
	own, _ := h.Reader().Own()
	all = slices.DeleteFunc(all, func(b ballots.ListedBallot) bool { return !b.Official || b.Registrar != own })
	slices.Reverse(all)
	return h.Ballots.WithRegistry(x, func(r *registry.Registry) error {
		count := 0
		for _, b := range all[:min(len(all), waitingBallots)] {
			err := r.EachVoter(ctx, registry.OfVoters{Ballot: b.ID.String(), Find: d.What}, nil, func(v *registry.NamedVoter) {
				if count++; count > findVoters {
					return
				}
				d.Found = append(d.Found, findResult{"find.voter", v.Name(), b.Title, "/elections/" + b.ID.String() + "/voter/" + v.Reg.String()})
			})
			if err != nil {
				return err
			}
		}
		return nil
	})
}

// findStory finds a voter by ledger data: a voter ID, a registration, or the tracker of a secret
// vote.
func (h *Handlers) findStory(ctx context.Context, x *web.Exchange, d *findData) error {
	_, tracked := sealed.ParseTrackingCode(d.What)
	mayBeID := len(d.What) >= records.MinPrefix && (tracked || !strings.Contains(d.What, " "))
	if len(d.Found) > 0 || !mayBeID {
		return nil
	}
	e := h.Elections(x)
	all, err := e.List(ctx, ballots.ListBallots{}, nil)
	if err != nil {
		return err
	}
	all = slices.DeleteFunc(all, func(b ballots.ListedBallot) bool { return !b.Official })
	slices.Reverse(all)
	for _, b := range all[:min(len(all), waitingBallots)] {
		story, err := e.Explain(ctx, ballots.ExplainQuestion{BallotQuestion: ballots.BallotQuestion{Ballot: b.ID.String()}, What: d.What, NoProofs: true}, nil)
		if ctx.Err() != nil {
			return err
		}
		if err == nil && story.Voter != "" { // an error means no match in this ballot
			d.Found = append(d.Found, findResult{"find.voter", story.Voter, b.Title, "/elections/" + b.ID.String() + "/voter/" + url.PathEscape(d.What)})
		}
	}
	return nil
}

// findBooks finds books by title, and entries by reference, name, description or amount.
func (h *Handlers) findBooks(ctx context.Context, x *web.Exchange, d *findData) error {
	d.Locked = d.Locked || h.Treasuries.NamesLocked()
	return h.Treasuries.WithNames(x, func(t *treasury.Treasury) error {
		all, err := t.Books.List(ctx, books.ListBooks{}, nil)
		if err != nil {
			return err
		}
		words := printed.Words{Format: x.Format()}
		for _, one := range all {
			if d.has(one.Title, one.ID.String()) {
				d.Found = append(d.Found, findResult{"find.book", one.Title, "", bookpage.Path(one.ID)})
			}
			if one.Continued { // its successor has the same entries
				continue
			}
			found, err := t.Revealer().Search(ctx, books.EntriesQuestion{BookQuestion: books.BookQuestion{Book: one.ID.String()}, Text: d.What, Corrected: true, Limit: findEntries}, nil)
			if err != nil {
				return err
			}
			for i := range found.Entries {
				if e := &found.Entries[i]; !e.Reversed || strings.EqualFold(e.Ref, d.What) {
					about := strings.Join([]string{bookpage.Amounts(words, e.Moves), words.Day(e.Day()), one.Title}, " · ")
					d.Found = append(d.Found, findResult{"find.transaction", cmp.Or(e.Summary(), e.Ref), about, bookpage.EntryPath(one.ID, e.Ref)})
				}
			}
		}
		return nil
	})
}
