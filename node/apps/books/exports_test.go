package books_test

import (
	"encoding/csv"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// TestExports: the table of an auditor adds up, and formulas in it are text. Grants are those that 360Giving asks for, less what
// came back, and name nobody whose name is private.
func TestExports(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	for _, n := range []books.NewTransaction{
		{Type: "donation", Amount: "900", Purpose: "=1+1"},
		{Type: "payment", Amount: "300", Category: "Grants", Recipient: "Hill Choir", Purpose: "new songs", Ref: "G 1", Date: "2026-11-02"},
		{Type: "refund", Target: "G 1", Amount: "50"},
		{Type: "payment", Amount: "20", Category: "grants", Recipient: "9b2f6c1e-2d0a-4a6e-8f55-0d9c1c1f7a10"},
		{Type: "payment", Amount: "5", Category: "tools", Recipient: "Shop"},
	} {
		_, err := b.Act(t.Context(), books.BookAct{Book: "Relief", Post: &n}, nil)
		nodetest.Must(t, err)
	}
	export := func(q books.ExportQuestion) string {
		t.Helper()
		q.Book = "Relief"
		var all strings.Builder
		nodetest.Must(t, b.Export(t.Context(), q, nil, func(part string) error {
			all.WriteString(part)
			return nil
		}))
		return all.String()
	}
	rows, err := csv.NewReader(strings.NewReader(strings.TrimPrefix(export(books.ExportQuestion{As: books.AsTable}), "\ufeff"))).ReadAll()
	nodetest.Must(t, err)
	if len(rows) != 11 || rows[1][11] != "'=1+1" || rows[1][6] != "900.00" || rows[2][7] != "900.00" {
		t.Errorf("table: %q", rows)
	}
	grants := books.ExportQuestion{As: books.AsGrants, Prefix: "360G-relief", Organisation: "GB-CHC-1"}
	var got struct {
		Grants []map[string]any `json:"grants"`
	}
	nodetest.Must(t, json.Unmarshal([]byte(export(grants)), &got))
	if len(got.Grants) != 1 || got.Grants[0]["id"] != "360G-relief-g-1" || got.Grants[0]["amountAwarded"] != 250.0 || got.Grants[0]["awardDate"] != "2026-11-02" || got.Grants[0]["title"] != "new songs" {
		t.Errorf("grants: %v", got.Grants)
	}
	grants.As = books.AsGrantsCSV
	if table := export(grants); !strings.Contains(table, "Amount Awarded") || !strings.Contains(table, "250.00,2026-11-02,360G-relief-org:hill-choir,Hill Choir") {
		t.Errorf("table of grants: %s", table)
	}
}

// TestGrantIdentifiers checks that identifiers are unique, and the same in every export.
func TestGrantIdentifiers(t *testing.T) {
	t.Parallel()
	b := treasurytest.New(t).Books
	actAll(t, b, post("donation", "100", "2026-01-01"))
	for i, ref := range []string{"G/1", "g-1", "G 1", "#", "?"} {
		grant := spend("1", "grants", fmt.Sprint("2026-02-0", i+1))
		grant.Post.Ref, grant.Post.Recipient = ref, "Hill School"
		actAll(t, b, grant)
	}
	ids := func(since string) (all []string) {
		q := books.ExportQuestion{BookQuestion: books.BookQuestion{Book: "Relief"}, Period: books.Period{Since: since}, As: books.AsGrantsCSV, Prefix: "360G-x", Organisation: "GB-CHC-1"}
		nodetest.Must(t, b.Export(t.Context(), q, nil, func(part string) error {
			all = append(all, regexp.MustCompile(`(?m)^360G-x-[^,]+`).FindAllString(part, -1)...)
			return nil
		}))
		return all
	}
	all, later := ids(""), ids("2026-02-02")
	if len(slices.Compact(slices.Sorted(slices.Values(all)))) != 5 || all[0] != "360G-x-g-1" || !slices.Equal(all[1:], later) {
		t.Errorf("all: %q; later: %q", all, later)
	}
}
