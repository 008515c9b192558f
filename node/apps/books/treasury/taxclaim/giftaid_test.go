package taxclaim_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/bookvault"
	"pyvnode/node/apps/books/treasury/taxclaim"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

func TestGiftAid(t *testing.T) {
	t.Parallel()
	tr, q := treasurytest.New(t), books.BookQuestion{Book: "Aid"}
	_, err := books.Start(t.Context(), tr.Books, books.Setup{NewBook: books.NewBook{Title: "Aid"}, Currency: "GBP", YearStart: "04-06"}, nil)
	nodetest.Must(t, err)
	// The time limit runs from today, so Y1 is last year, Y2 the year before, and so on.
	var pairs []string
	for n := 1; n < 10; n++ {
		pairs = append(pairs, fmt.Sprint("Y", n), fmt.Sprint(time.Now().Year()-n), fmt.Sprint("/y", n), fmt.Sprintf("/%02d", (time.Now().Year()-n)%100))
	}
	years := strings.NewReplacer(pairs...)
	give := func(ref, date, name string) {
		gift := &books.NewTransaction{Type: "donation", Ref: ref, Amount: "10", To: "Bank", Date: years.Replace(date)}
		_, err := tr.Act(t.Context(), books.BookAct{Book: "Aid", Post: gift}, treasury.Private{Donor: &vault.Person{Name: name}}, nil)
		nodetest.Must(t, err)
	}
	table, want := "reference,name,addr1,zip,country,declaration,declared from,declared until,not claimable\n", map[string]string{}
	for i, c := range []struct{ date, name, cells, omitted string }{
		{"Y2-04-05", "Mrs Amina Haddad-Ali", `"12a Hill Street, Upper Hill",s192bd,UK,Y3-01-01,,,`, ""},
		{"Y2-04-06", "mrs amina haddad-ali", ",,,,,,", ""},
		{"Y2-09-01", "Mrs Amina Haddad-Ali", "12a Hill St,S19 2BD,,,,,", ""},
		{"Y2-10-01", "Mrs Amina Haddad-Ali", ",,,,,,raffle tickets", "raffle tickets"},
		{"Y2-05-01", "Tom Hale", "12 High Street,AB1 2CD,,Y2-04-10,,,", ""},
		{"Y2-05-01", "Tom Hale", "99 Far Road,ZE1 0AA,,,,,", "without a declaration"},
		{"Y2-05-01", "Tom Hale", ",,,,,,", "one of several"},
		{"Y2-05-01", "Mr Amina Haddad-Ali", "12a Hill St,S19 2BD,,,,,", "without a declaration"},
		{"Y2-05-01", "Una Late", "1 Mill Lane,AB1 2CD,,Y2-06-01,,,", ""},
		{"Y6-05-31", "Una Late", ",,,,,,", "does not cover"},
		{"Y9-05-01", "Old Timer", "7 Mill Lane,AB1 2CD,,Y9-05-01,,,", "time limit"},
		{"Y2-05-01", "Cal Gone", "8 Mill Lane,AB1 2CD,,Y3-01-01,,Y2-05-01,", ""},
		{"Y2-05-02", "Cal Gone", "8 Mill Lane,AB1 2CD,,Y3-01-01,,,", "does not cover"},
		{"Y2-05-01", "Fay Future", "9 Mill Lane,AB1 2CD,,Y2-06-01,Y2-06-01,,", "does not cover"},
		{"Y2-05-01", "Smith, Professor Jane", `"Flat 2, 5 Mill Lane",AB1 2CD,,Y2-01-01,,,`, ""},
		{"Y2-05-01", "BERG J", "Rose Cottage,AB1 2CD,,Y2-01-01,,,", ""},
		{"Y2-05-01", "Eva van der Meer OBE", "3 Rue Haute,75001,France,Y2-01-01,,,", ""},
		{"Y2-05-01", "Ned Nocode", "2 Mill Lane,,,Y2-01-01,,,", "without postcode"},
		{"Y2-05-01", "Pat Part", "2 Mill Lane,AB1,,Y2-01-01,,,", "not valid"},
		{"Y2-05-01", "Liv Typo", "3 Mill Lane,LI7 0AB,,Y2-01-01,,,", "not valid"},
		{"Y2-05-01", "Mr Fernley", "3 Mill Lane,AB1 2CD,,Y2-01-01,,,", "first name"},
		{"Y2-05-01", "Mr & Mrs Both", "3 Mill Lane,AB1 2CD,,Y2-01-01,,,", "more than one person"},
		{"Y2-05-01", "Sample Glazing Ltd", "3 Mill Lane,AB1 2CD,,Y2-01-01,,,", "not an individual"},
		{"Y2-05-01", "Col Care", "c/o The Office,AB1 2CD,,Y2-01-01,,,", "home address"},
	} {
		give(fmt.Sprint(i), c.date, c.name)
		table, want[fmt.Sprint(i)] = table+fmt.Sprintf("%d,%q,%s\n", i, c.name, years.Replace(c.cells)), c.omitted
	}
	for _, table := range []string{table, "reference,name\n3,Mrs Amina Haddad-Ali\n"} { // the second lacks the column "not claimable"
		_, err = tr.NameDonors(t.Context(), q, sheet.File{Reader: strings.NewReader(table)}, nil)
		nodetest.Must(t, err)
	}
	give("later", "Y2-07-01", "Tom Hale")
	want["later"] = "one of several"

	scheme, err := taxclaim.SchemeNamed("gift-aid")
	nodetest.Must(t, err)
	claim, err := taxclaim.Draft(t.Context(), tr.Books, bookvault.NewReader(tr.Vault), q, books.Period{}, scheme, nil)
	nodetest.Must(t, err)
	var rows []string
	for _, row := range claim.Rows {
		rows = append(rows, strings.Join(row, "|"))
	}
	if diff := cmp.Diff(strings.Split(years.Replace(`|J|BERG|Rose Cottage|AB1 2CD|||01/05/y2|10.00
|Cal|Gone|8|AB1 2CD|||01/05/y2|10.00
|Eva|van der Meer|3 Rue Haute 75001 France|X|||01/05/y2|10.00
Mrs|Amina|Haddad Ali|12a|S19 2BD|||05/04/y2|10.00
Mrs|Amina|Haddad Ali|12a|S19 2BD|||01/09/y2|20.00
Prof|Jane|Smith|Flat 2, 5|AB1 2CD|||01/05/y2|10.00
|Tom|Hale|12|AB1 2CD|||01/05/y2|10.00
|Una|Late|1|AB1 2CD|||01/05/y2|10.00`), "\n"), rows); diff != "" || claim.Total.Balance != "90.00" {
		t.Errorf("total %s\n%s", claim.Total.Balance, diff)
	}
	got := map[string]string{}
	for _, o := range claim.Omitted {
		got[o.Ref] = o.Reason
	}
	for ref, reason := range want {
		if !strings.Contains(got[ref], reason) || (reason == "" && got[ref] != "") {
			t.Errorf("gift %s: left out as %q, want %q", ref, got[ref], reason)
		}
	}

	// The declaration is noted on a gift outside this period.
	claim, err = taxclaim.Draft(t.Context(), tr.Books, bookvault.NewReader(tr.Vault), q, books.Period{Since: years.Replace("Y2-09-01")}, scheme, nil)
	if err != nil || claim.Total.Balance != "10.00" {
		t.Errorf("a later period: %+v, %v", claim, err)
	}
	if _, err := tr.Letters().Statement(t.Context(), q, "Tom Hale", books.Period{}, nil); err == nil || !strings.Contains(err.Error(), "different addresses") {
		t.Errorf("one letter for two donors: %v", err)
	}
}

func TestGiftAidOverclaims(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	treasurytest.Act(t, y, books.BookAct{Post: &books.NewTransaction{Type: "donation", Ref: "G", Amount: "400"}})
	scheme, err := taxclaim.SchemeNamed("gift-aid")
	nodetest.Must(t, err)
	scheme.Currency = "USD"
	draft := func(cells string) *taxclaim.ClaimDraft {
		t.Helper()
		table := "reference,addr1,zip,name,declaration,declared from,declared until,not claimable\nG,4 Mill Lane,AB1 2CD," + cells
		_, err := y.NameDonors(t.Context(), treasurytest.Relief, sheet.File{Reader: strings.NewReader(table)}, nil)
		nodetest.Must(t, err)
		c, err := taxclaim.Draft(t.Context(), y.Books, bookvault.NewReader(y.Vault), treasurytest.Relief, books.Period{}, scheme, nil)
		nodetest.Must(t, err)
		return c
	}
	const valid = "Tom Reed,2020-01-01,,,"
	first := draft(valid)
	_, err = taxclaim.Record(t.Context(), bookvault.NewStore(y.Vault), first, first.Digest)
	nodetest.Must(t, err)

	for _, c := range []struct{ cells, tax string }{
		{"Tom Reed,2020-01-01,,,bought tickets", "100.00"},
		{"Tom Reed,,,,", "100.00"},
		{"Tom Reed,2020-01-01,,2021-01-01,", "100.00"},
		{"Tom Reed,2020-01-01,2999-01-01,,", "100.00"},
		{"Reed Ltd,2020-01-01,,,", "100.00"},
		{"Tom and Una Reed,2020-01-01,,,", "100.00"},
		{"Tom Reed,2020-01-01,,2999-01-01,", ""},
	} {
		if got := draft(c.cells); got.OverclaimedTax.Balance != c.tax {
			t.Errorf("%s: want %q overclaimed; got %q", c.cells, c.tax, got.Cautions)
		}
	}

	treasurytest.Act(t, y, books.BookAct{Post: &books.NewTransaction{Type: "refund", Target: "G", Amount: "10.01"}})
	refunded := draft(valid)
	if got := refunded.Cautions; !strings.HasPrefix(got[0], "enter 2.51 USD") || !strings.Contains(got[1], "gift G (Tom Reed, 20") {
		t.Errorf("after a refund: %q", got)
	}

	_, err = taxclaim.Record(t.Context(), bookvault.NewStore(y.Vault), refunded, refunded.Digest)
	nodetest.Must(t, err)
	if got := fmt.Sprint(draft(valid).Page().About); !strings.Contains(got, "gifts of 10.01, on which the tax is 2.51") {
		t.Errorf("the recorded claim lacks the tax: %s", got)
	}
}

func TestDeclarationOutlivesItsGift(t *testing.T) {
	t.Parallel()
	const march = "2025-03-01,Kim King,,20\n2025-03-02,Leo Lane,,7\n"
	scheme, err := taxclaim.SchemeNamed("gift-aid")
	nodetest.Must(t, err)
	scheme.Currency = "USD"
	scheme.Rules = "" // their time limit runs from today

	for name, void := range map[string]func(t *testing.T, y *treasury.Treasury, ref string){
		"undone": func(t *testing.T, y *treasury.Treasury, _ string) {
			imports, err := y.Imports(t.Context(), treasurytest.Relief, nil)
			nodetest.Must(t, err)
			first := slices.IndexFunc(imports, func(i treasury.PastImport) bool { return i.Since == 20250301 })
			_, err = y.ReverseImport(t.Context(), treasurytest.Relief, imports[first].ID, false, nil)
			nodetest.Must(t, err)
		},
		"refunded": func(t *testing.T, y *treasury.Treasury, ref string) {
			treasurytest.Act(t, y, books.BookAct{Post: &books.NewTransaction{Type: "refund", Target: ref, Amount: "20"}})
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			y := treasurytest.New(t)
			ref := treasurytest.Import(t, y, march).Lines[0].Ref
			later := treasurytest.Import(t, y, "2025-04-01,Kim King,,30\n2025-05-01,Kim King,,40\n").Lines[0].Ref
			declare := func(ref, cells string) {
				table := "reference,name,addr1,zip,declaration,declared until\n" + ref + ",Kim King,4 Mill Lane,AB1 2CD," + cells
				_, err := y.NameDonors(t.Context(), treasurytest.Relief, sheet.File{Reader: strings.NewReader(table)}, nil)
				nodetest.Must(t, err)
			}
			expect := func(claimed, listed string, warned bool) {
				t.Helper()
				claim, err := taxclaim.Draft(t.Context(), y.Books, bookvault.NewReader(y.Vault), treasurytest.Relief, books.Period{}, scheme, nil)
				nodetest.Must(t, err)
				list, err := y.Donors(t.Context(), treasurytest.Relief, books.Period{}, nil)
				nodetest.Must(t, err)

				var amounts []string
				for _, g := range list.Gifts {
					if g.Donor.Name == "Kim King" {
						amounts = append(amounts, g.Amount)
					}
				}
				if got := strings.Join(amounts, " "); claim.Total.Balance != claimed || got != listed {
					t.Errorf("claimed %q of the gifts %q, want %q of %q", claim.Total.Balance, got, claimed, listed)
				}
				if strings.Contains(fmt.Sprint(claim.Cautions), "only in the row of a cancelled") != warned {
					t.Errorf("got the warnings %q", claim.Cautions)
				}
			}

			declare(ref, "2025-01-01,2025-04-15")
			void(t, y, ref)
			expect("30.00", "0.00 30.00 40.00", true)

			// The row is never hidden while it counts, so that the treasurer can clear all of them.
			declare(later, "2025-01-01,2025-04-15")
			expect("30.00", "0.00 30.00 40.00", false)
			declare(ref, ",")
			declare(later, ",")
			expect("", "30.00 40.00", false)
		})
	}
}

func TestGiftAidSpelling(t *testing.T) {
	t.Parallel()
	y := treasurytest.New(t)
	treasurytest.Act(t, y, books.BookAct{Post: &books.NewTransaction{Type: "donation", Ref: "G", Amount: "40"}})
	scheme, err := taxclaim.SchemeNamed("gift-aid")
	nodetest.Must(t, err)
	scheme.Currency = "USD"

	long := strings.Repeat("a", 35)
	for _, c := range []struct{ typed, row, warning string }{
		{"Rev.,Tom,Reed,27", "Rev,Tom,Reed,27", ""},
		{"Mx,Zoë,Müller-Ng,27", "Mx,Zoë,Müller Ng,27", ""},
		{"Professor,Tom,Reed,27", "Prof,Tom,Reed,27", "written as Prof Tom Reed"},
		{"Lt Col,Ian,Marsh,27", ",Ian,Marsh,27", "Lt Col Ian Marsh is written as Ian Marsh"},
		{"M,Ian,O’Neil,27", ",Ian,O'Neil,27", "written as Ian O'Neil"},
		{",Łukasz,Żak,27", ",Lukasz,Zak,27", "Łukasz Żak is written as Lukasz Zak"},
		{",Ann,Lee,Tŷ Gwyn", ",Ann,Lee,Ty Gwyn", "written as Ann Lee, Ty Gwyn"},
		{",Ann," + long + "b,27", ",Ann," + long + ",27", "written as Ann " + long + ","},
		{",Иван,Петров,27", "", "left out: 1 donor whose name or house has letters"},
	} {
		table := "reference,name,addr1,zip,declaration,title,first name,last name,house\nG,Tom Reed,27 Mill Lane,AB1 2CD,2020-01-01," + c.typed
		_, err := y.NameDonors(t.Context(), treasurytest.Relief, sheet.File{Reader: strings.NewReader(table)}, nil)
		nodetest.Must(t, err)
		claim, err := taxclaim.Draft(t.Context(), y.Books, bookvault.NewReader(y.Vault), treasurytest.Relief, books.Period{}, scheme, nil)
		nodetest.Must(t, err)

		var row string
		if len(claim.Rows) > 0 {
			row = strings.Join(claim.Rows[0][:4], ",")
		}
		warnings := strings.Join(claim.Warnings(), "; ")
		if row != c.row || !strings.Contains(warnings, c.warning) || (c.warning == "" && warnings != "") {
			t.Errorf("%s: got the row %q and the warnings %q, want %q and %q", c.typed, row, warnings, c.row, c.warning)
		}
	}
}
