package books

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger/book"
)

// details describes the entries with the given references, in brackets, up to [maxRefsListed] of
// them. It returns "" if none has a description.
func (c *BookCheck) details(refs ...string) string {
	var known []string
	for _, ref := range refs[:min(len(refs), maxRefsListed)] {
		if text := c.Entries[ref]; text != "" {
			known = append(known, text)
		}
	}
	if known == nil {
		return ""
	}
	return " (" + strings.Join(known, "; ") + ")"
}

// describeEntries fills in [BookCheck.Entries] and [BookCheck.EntryDates].
func (k *Local) describeEntries(ctx context.Context, q BookQuestion, c *BookCheck) error {
	var refs []string
	for _, f := range c.allFindings() {
		refs = append(refs, f.refs...)
	}
	refs = slices.DeleteFunc(refs, func(ref string) bool { return ref == "" })
	if len(refs) == 0 {
		return nil
	}

	c.Entries = map[string]string{}
	c.EntryDates = map[string]book.Date{}
	return k.unjoinedIf(q.Unjoined).view(ctx, q.Book, nil, func(v *bookView) error {
		for _, ref := range refs {
			c.Entries[ref] = v.describeEntry(ref)
			if i, ok := v.Find(ref); ok {
				c.EntryDates[ref] = v.Body(i).Date
			}
		}
		return nil
	})
}

// describeEntry returns an entry's date, amount and public text, or "" if the book has no such entry.
func (v *bookView) describeEntry(ref string) string {
	i, ok := v.Find(ref)
	if !ok {
		return ""
	}
	t := v.Transaction(i)
	moves := v.postings(&t)
	if len(moves) == 0 {
		return ""
	}

	asset := v.asset(moves[0].From)
	var units int64
	for _, m := range moves {
		// The second move of a fund change passes the same money on.
		if v.asset(m.From) == asset && m.From != moves[0].To {
			units += m.Units
		}
	}
	text := cmp.Or(t.Purpose, t.Category, string(t.Type))
	return fmt.Sprintf("%s, %s, %s", v.words.Day(cmp.Or(t.Happened, t.Date)), v.money(asset, units), text)
}
