package reveal_test

import (
	"fmt"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/reveal"
	"pyvnode/node/base/text/paper"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

func TestNamesAreShownOnlyWithTheVault(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	ref := treasurytest.Import(t, y, "2025-03-01,Ida Marsh,for the roof,20\n").Lines[0].Ref
	b, err := y.Books.Balance(t.Context(), treasurytest.Relief, nil)
	nodetest.Must(t, err)
	all := books.EntriesQuestion{BookQuestion: treasurytest.Relief}

	for _, v := range []*vault.Vault{y.Vault, nil} {
		r := reveal.Reader{Books: y.Books, Vault: bookvault.NewReader(v)}
		isOpen := v != nil

		listed, err := r.Search(t.Context(), all, nil)
		nodetest.Must(t, err)
		if listed.Entries[0].Hidden == isOpen {
			t.Errorf("open vault %v: got the entry %+v", isOpen, listed.Entries[0])
		}
		found, err := r.Search(t.Context(), books.EntriesQuestion{BookQuestion: treasurytest.Relief, Text: "marsh"}, nil)
		nodetest.Must(t, err)

		report := &paper.Page{Heads: paper.Heads("reference"), Rows: [][]string{{ref}}}
		nodetest.Must(t, r.AddNames(t.Context(), b, report))

		check := &books.BookCheck{Entries: map[string]string{ref: "a gift"}}
		nodetest.Must(t, r.NameEntries(t.Context(), b, check))

		var journal string
		export := books.ExportQuestion{BookQuestion: treasurytest.Relief}
		nodetest.Must(t, r.Export(t.Context(), export, nil, func(part string) error {
			journal += part
			return nil
		}))

		for name, text := range map[string]string{
			"list":    fmt.Sprint(listed.Page().Rows),
			"search":  fmt.Sprint(found.Page().Rows),
			"report":  fmt.Sprint(report.Rows),
			"check":   check.Entries[ref],
			"journal": journal,
		} {
			if strings.Contains(text, "Ida Marsh") != isOpen {
				t.Errorf("open vault %v: the %s is %s", isOpen, name, text)
			}
		}
	}
}
