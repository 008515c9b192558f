package donors_test

import (
	"bytes"
	"errors"
	"fmt"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/donors"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// TestNameDonors: gifts get their donors later, two names of one become one, and the next statement knows him.
func TestNameDonors(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	q := treasurytest.Relief
	treasurytest.Import(t, y, "2026-11-02,A HADDAD,gift,20\n2026-11-03,Amina Haddad,gift,30\n2026-11-04,,cash machine,5\n2026-11-05,Ben,gift,7\n")
	list, err := y.Donors(t.Context(), q, books.Period{}, nil)
	nodetest.Must(t, err)
	var table bytes.Buffer
	nodetest.Must(t, list.Page().CSV(&table))
	changed := strings.Replace(table.String(), ",A HADDAD,", ",Amina Haddad,", 1)
	changed = strings.Replace(changed, list.Gifts[2].Ref+",,", list.Gifts[2].Ref+",Amina Haddad,Hill 1", 1)
	renamed, err := y.NameDonors(t.Context(), q, sheet.File{Reader: strings.NewReader(changed)}, nil)
	if err != nil || len(renamed.Gifts) != 2 {
		t.Fatalf("%+v have another donor, %v:\n%s", renamed, err, changed)
	}
	treasurytest.Import(t, y, "2026-12-02,A Haddad,gift,11\n")
	gave, err := y.Letters().Statement(t.Context(), q, "amina haddad", books.Period{}, nil)
	nodetest.Must(t, err)
	if len(gave.Gifts) != 4 || gave.Totals[0].Balance != "66.00" {
		t.Errorf("she gave %+v", gave)
	}
	if _, err := y.Letters().Statement(t.Context(), q, "A Haddad", books.Period{}, nil); err == nil {
		t.Error("nobody of the other name gave anything any more")
	}
	letter, err := y.Letters().Acknowledge(t.Context(), books.TraceQuestion{BookQuestion: q, Ref: list.Gifts[0].Ref}, nil)
	nodetest.Must(t, err)
	if letter.Donor != "Amina Haddad" || letter.Person.Address != "Hill 1" {
		t.Errorf("the letter goes to %s", letter.Donor)
	}
}

func TestDeclarationDates(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	ref := treasurytest.Import(t, y, "2025-05-01,Ada,gift,10\n").Lines[0].Ref
	for _, c := range []struct{ gift, declared, want string }{
		{"2025-05-01", "25/04/2025", "2025-04-25"},
		{"01/05/2025", "03/04/2025", "2025-04-03"},
		{"5/1/25", "3/4/25", "2025-03-04"},
		{"01.05.25", "02.04.25", "2025-04-02"},
		{"1-May-25", "7-Apr-25", "2025-04-07"},
		{"45778", "45748", "2025-04-01"},
		{"2025-05-01", "03/04/2025", ""}, // ambiguous
		{"2025-05-01", "yes", ""},
	} {
		table := fmt.Sprintf("date,reference,name,declaration\n%s,%s,Ada,%s\n", c.gift, ref, c.declared)
		got := ""
		changed, err := y.NameDonors(t.Context(), treasurytest.Relief, sheet.File{Reader: strings.NewReader(table)}, nil)
		if err == nil {
			got = changed.Gifts[0].Declared
		}
		if got != c.want {
			t.Errorf("%+v: got %q, %v", c, got, err)
		}
	}
}

func TestBadRowChangesNoDonor(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	treasurytest.Give(t, y, "A", vault.Person{Name: "Ida Marsh"})
	treasurytest.Give(t, y, "B", vault.Person{Name: "Tom Reed"})

	const start = "reference,name,declared until,first name\nA,Ida Moss,,\n"
	for want, table := range map[string]string{
		"no gift of this reference": start + "C,Tom Reed,,\n",
		"has no name any more":      start + "B,,,\n",
		"declared until: this is":   start + "B,Tom Reed,soon,\n",
		"give both a first name":    start + "B,Tom Reed,,Tom\n",
		"does not have the columns": "reference,donor\nA,Ida Moss\n",
	} {
		_, err := y.NameDonors(t.Context(), treasurytest.Relief, sheet.File{Reader: strings.NewReader(table)}, nil)
		treasurytest.ExpectRefusal(t, err, want)
	}
	treasurytest.ExpectVaultLen(t, y, 2)
}

func TestWritesNeedTheVault(t *testing.T) {
	t.Parallel()
	from := treasurytest.New(t).Books
	locked := bookvault.NewStore(nil)

	_, editErr := donors.Edit(t.Context(), from, locked, treasurytest.Relief, sheet.File{Reader: strings.NewReader("reference,name\n")}, nil)
	for name, err := range map[string]error{
		"Edit":         editErr,
		"ConfirmNames": donors.ConfirmNames(t.Context(), from, locked, treasurytest.Relief, nil),
	} {
		if !errors.Is(err, vault.ErrNoVault) {
			t.Errorf("%s: got %v, want ErrNoVault", name, err)
		}
	}
}
