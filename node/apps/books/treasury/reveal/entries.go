package reveal

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/paper"
)

// refHeading is the heading of the references in a report.
const refHeading = "reference"

// Entries is a [books.BookEntries] with private details.
type Entries struct {
	books.BookEntries
	Entries []Entry `json:"entries"`
}

// Entry is an entry of a book with the private details that this node can read.
type Entry struct {
	books.BookEntry
	books.PrivateDetails
	Public bool `json:"public,omitempty"` // Who is in the ledger
	Hidden bool `json:"hidden,omitempty"` // there is a private name that cannot be read
}

// Search is like [books.Search], but also searches and shows the names and the banks' descriptions.
func (r Reader) Search(ctx context.Context, q books.EntriesQuestion, p problem.Progress) (*Entries, error) {
	b, err := r.Books.Balance(ctx, q.BookQuestion, p)
	if err != nil {
		return nil, err
	}
	named, err := r.Vault.Attributions(b)
	if err != nil {
		return nil, err
	}
	if r.Vault.IsOpen() {
		if q.Private, err = r.privateMatches(b, q.Text, named); err != nil {
			return nil, err
		}
	}
	found, err := books.Search(ctx, r.Books, q, p)
	if err != nil {
		return nil, err
	}
	out := &Entries{BookEntries: *found, Entries: make([]Entry, len(found.Entries))}
	for i := range found.Entries {
		e := &out.Entries[i]
		e.BookEntry = found.Entries[i]
		if err := r.AddDetails(e, named); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// Newest returns the newest version of the entry with a reference, without private details.
func (r Reader) Newest(ctx context.Context, q books.BookQuestion, ref string) (*books.BookEntry, error) {
	seen := map[string]bool{} // the rules do not check the links between versions
	for {
		e, err := r.Public(ctx, q, ref)
		if err != nil || e.ReplacedBy == "" || seen[ref] {
			return e, err
		}
		seen[ref] = true
		ref = e.ReplacedBy
	}
}

// Public returns the entry with a reference, without private details.
func (r Reader) Public(ctx context.Context, q books.BookQuestion, ref string) (*books.BookEntry, error) {
	if ref == "" { // a search would match every entry
		return nil, problem.Refuse(problem.ClassUsage, "usage", "give its reference", "no entry is named")
	}
	found, err := books.Search(ctx, r.Books, books.EntriesQuestion{BookQuestion: q, Ref: ref}, nil)
	if err != nil {
		return nil, err
	}
	return &found.Entries[0], nil
}

// AddDetails fills in an entry's private details. The entry no longer counts as approved if its payee
// was replaced in the vault alone, as release 0.9.0 and earlier allowed.
func (r Reader) AddDetails(e *Entry, named bookvault.Attributions) (err error) {
	who := named.Of(&e.BookTransaction)
	if e.PrivateDetails, err = r.Details(who, e.Commits); err != nil {
		return err
	}
	e.Public = who != "" && e.Who == who
	e.Hidden = who != "" && e.Who == ""

	if published := bookvault.Published(&e.BookTransaction); e.Approved && who != published {
		approved, err := r.Details(published, nil)
		if err != nil {
			return err
		}
		e.Approved = approved.Who == e.Who
	}
	return nil
}

// privateMatches searches the vault for text.
func (r Reader) privateMatches(b *books.BookBalance, text string, named bookvault.Attributions) (out books.PrivateMatches, err error) {
	found, err := r.Vault.Match(b, text)
	refs := map[uuid.UUID][]string{}
	for ref, id := range named {
		refs[id] = append(refs[id], ref)
	}
	out.Commits = make([]ledger.Hash, 0, len(found))
	for _, m := range found {
		out.Commits, out.Refs = append(out.Commits, m.Commit), append(out.Refs, refs[m.ID]...)
		if b.Ended || b.Forward != nil { // after an uncertified link, the vault may not know the earlier network
			out.People = append(out.People, m.ID.String())
		}
	}
	return out, err
}

// Export is like [books.Reader.Export], and adds names and the banks' descriptions to journals and
// tables.
func (r Reader) Export(ctx context.Context, q books.ExportQuestion, p problem.Progress, each func(part string) error) error {
	all, err := r.Search(ctx, books.EntriesQuestion{BookQuestion: q.BookQuestion, Corrected: true}, p)
	if err != nil {
		return err
	}
	private := map[string]books.PrivateDetails{}
	q.Private = &private
	for i := range all.Entries {
		if e := &all.Entries[i]; e.PrivateDetails != (books.PrivateDetails{}) {
			private[e.Ref] = e.PrivateDetails
		}
	}
	return r.Books.Export(ctx, q, p, each)
}

// AddNames adds a column with each entry's name and description to a report that has references.
func (r Reader) AddNames(ctx context.Context, b *books.BookBalance, page *paper.Page) error {
	at := slices.IndexFunc(page.Heads, func(h paper.Head) bool { return h.Name == refHeading })
	if at < 0 || len(page.Rows) == 0 {
		return nil
	}
	refs := make([]string, len(page.Rows))
	for i, row := range page.Rows {
		refs[i] = row[at]
	}
	summaries := make(map[string]string, len(refs))
	if err := r.eachByRef(ctx, b, refs, func(ref string, e *Entry) { summaries[ref] = e.Summary() }); err != nil {
		return err
	}

	page.Heads = slices.Insert(page.Heads, at, paper.Head{Name: "who and what", Spare: true})
	for i, row := range page.Rows {
		page.Rows[i] = slices.Insert(row, at, summaries[row[at]])
	}
	return nil
}

// Description returns what the entry was for, or "".
func (e *Entry) Description() string { return cmp.Or(e.Purpose, e.Text, e.Category) }

// Summary returns the name and the description in one line.
func (e *Entry) Summary() string {
	return strings.Join(slices.DeleteFunc([]string{e.Who, e.Description()}, func(text string) bool { return text == "" }), ": ")
}

// Page returns the entries as a printable page.
func (all *Entries) Page() *paper.Page {
	p := &paper.Page{Title: "Entries of " + all.Title, Heads: paper.Heads("date,reference,who and what,fund,#in,#out,receipt")}
	p.About = [][2]string{{"entries", problem.Plural(all.Total, "entry", "entries")}, {"in", amountsOf(all.In)}, {"out", amountsOf(all.Out)}}
	p.About = slices.DeleteFunc(p.About, func(pair [2]string) bool { return pair[1] == "" })
	p.About = append(p.About, books.OrganisationFacts(all.BookName)...)
	for i := range all.Entries {
		e, receipt := &all.Entries[i], ""
		switch {
		case len(e.Attached) > 0:
			receipt = "attached"
		case e.NoReceipt:
			receipt = "missing"
		}
		what := cmp.Or(e.Summary(), string(e.Type))
		if e.Reversed {
			what += " (corrected)"
		}
		p.Rows = append(p.Rows, []string{e.Day().String(), e.Ref, what, strings.Join(e.Funds(), ", "), amountsOf(e.In), amountsOf(e.Out), receipt})
	}
	return p
}

func amountsOf(all []books.AssetBalance) string {
	texts := make([]string, len(all))
	for i, a := range all {
		texts[i] = a.Balance + " " + a.Asset.Name()
	}
	return strings.Join(texts, ", ")
}

// NameEntries adds the private names and texts to the descriptions in [books.BookCheck.Entries].
func (r Reader) NameEntries(ctx context.Context, b *books.BookBalance, c *books.BookCheck) error {
	return r.eachByRef(ctx, b, slices.Collect(maps.Keys(c.Entries)), func(ref string, e *Entry) {
		if text := cmp.Or(e.Who, e.Text); text != "" {
			c.Entries[ref] += ", " + text
		}
	})
}

// eachByRef calls each for the entries with some references, in no particular order.
func (r Reader) eachByRef(ctx context.Context, b *books.BookBalance, refs []string, each func(ref string, e *Entry)) error {
	entries, err := books.EntriesByRef(ctx, r.Books, books.BookQuestion{Book: b.ID.String()}, refs)
	if err != nil {
		return err
	}
	named, err := r.Vault.Attributions(b)
	if err != nil {
		return err
	}
	for ref := range entries {
		e := &Entry{BookEntry: entries[ref]}
		if err := r.AddDetails(e, named); err != nil {
			return err
		}
		each(ref, e)
	}
	return nil
}
