package treasury_test

import (
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/classify"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
)

const textHeadings = "date,description,amount\n"

func (y *importer) register() *treasury.Register {
	y.t.Helper()
	r, err := y.Treasury.ReadRegister(y.t.Context(), treasury.RegisterQuestion{BookQuestion: relief})
	nodetest.Must(y.t, err)
	return r
}

func TestRegisterSuggestsFromEarlierEntries(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	const march = textHeadings + `2025-03-01,I MARSH 01MAR25,50
2025-03-02,T REED,20
2025-03-03,T REED,21
2025-03-04,NORTHERN WATER DD 17,-9
2025-03-05,CHEQUE 101,-5
`
	y.review("Bank", march)
	gift := classify.Category{What: model.AsGift, Account: "Gifts"}
	water := classify.Category{What: model.AsPayment, Account: "Aid", Name: "Water"}
	answers := []treasury.RowAnswer{
		{Who: "Ida Marsh", Category: gift, Fund: "Zakat"},
		{Who: "Tom Reed", Category: gift, Fund: "General"},
		{Who: "Tina Reed", Category: gift, Fund: "Zakat"},
		{Who: "Northern Water", Category: water, Fund: "General"},
		{Who: "Ben Ito", Category: water, Fund: "General"},
	}
	rows := map[string]treasury.RowAnswer{}
	for i, row := range y.register().Waiting {
		if _, err := y.tryDeciding(treasury.Decisions{Rows: map[string]treasury.RowAnswer{row.BankRef: answers[i]}}); err == nil {
			t.Fatal("an answer to a row that was not shown was booked")
		}
		answers[i].Seen = row.Seen
		rows[row.BankRef] = answers[i]
	}
	for range 2 {
		y.decide(treasury.Decisions{Rows: rows})
	}

	y.review("Bank", textHeadings+`2025-04-01,I MARSH 01APR25,50
2025-04-02,T REED,20
2025-04-04,NORTHERN WATER DD 18,-9
2025-04-05,CHEQUE 102,-5
2025-04-06,NORTHERN WATER,3
`)
	r := y.register()
	var got []string
	for _, row := range r.Waiting {
		got = append(got, row.Who+"|"+row.Category.What+row.Category.Name+"|"+row.Fund)
	}
	want := []string{"Ida Marsh|gift|Zakat", "T Reed|gift|", "Northern Water|paymentWater|General", "||General", "Northern Water||General"}
	if !slices.Equal(got, want) || r.Opening != 7000 || r.Closing != 13600 || len(y.rules().Rules) > 0 {
		t.Errorf("suggested %q, with balances from %d to %d, and the rules %v", got, r.Opening, r.Closing, y.rules().Rules)
	}
	y.expectTotals(map[string]int64{"Bank": 77})

	donors, err := y.Donors(t.Context(), relief, books.Period{}, nil)
	nodetest.Must(t, err)
	if row := donors.Page().Rows[0]; row[len(row)-1] != "I MARSH 01MAR25" {
		t.Errorf("the table of donors lacks the bank's text: %q", row)
	}

	y.undo("Bank", march)
	if row := y.register().Waiting[0]; row.Ready() || row.Who != "I Marsh" {
		t.Errorf("a reversed entry still teaches: %+v", row)
	}
}

func TestPayoutThatWasIncomeIsFilledIn(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.review("Bank", textHeadings+"2025-03-01,STRIPE PAYOUT,25\n")
	y.decide(treasury.Decisions{Accept: []string{y.inbox().Groups[0].ID}, Change: model.Answer{What: model.AsGift}})

	y.review("Bank", textHeadings+"2025-04-01,STRIPE PAYOUT,30\n")
	if row := y.register().Waiting[0]; row.Category.What != model.AsGift {
		t.Errorf("got %+v, want last month's category", row)
	}
}

func TestOverlappingWaitingLines(t *testing.T) {
	t.Parallel()
	const first = textHeadings + "2025-03-01,AMINA YUSUF MONTHLY GIFT,25\n"
	const second = textHeadings + "2025-03-01,PETER HALE,25\n2025-03-01,AMINA YUSU GIFT,25\n"
	for _, then := range []string{"skip", "book first", "reject", "undo"} {
		t.Run(then, func(t *testing.T) {
			t.Parallel()
			y := newCharity(t)
			y.review("Bank", first)
			y.review("Bank", second)
			groups := y.expectInbox("1 skip duplicate; 2 gift, Gifts, General")
			if said := y.inbox().Groups[0].Lines[0].Said; !strings.Contains(said, "AMINA") || y.register().Closing != 5000 {
				t.Errorf("the duplicate is %q, or counts towards the balance", said)
			}

			switch then {
			case "skip":
				y.decide(treasury.Decisions{Accept: groups})
				y.expectTotals(map[string]int64{"Bank": 50})
			case "book first":
				y.decide(treasury.Decisions{Accept: groups[1:]})
				y.expectInbox("1 skip duplicate")
			case "reject":
				y.decide(treasury.Decisions{Reject: groups[:1]})
				y.expectInbox("3 gift, Gifts, General")
			case "undo":
				y.undo("Bank", first)
				y.expectInbox("2 gift, Gifts, General")
			}
		})
	}
}

func TestPledgeIsSettledByItsDonor(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	pledge := books.BookAct{Book: "Relief", Pledge: &books.NewPromise{Amount: "100", Fund: "Zakat"}}
	_, err := y.Act(t.Context(), pledge, treasury.Private{Donor: &vault.Person{Name: "Ida Marsh"}}, nil)
	nodetest.Must(t, err)

	for cells, want := range map[string]string{
		"Ida Marsh,":        "booked Zakat",
		",I MARSH STO":      "booked Zakat",
		",BANK GIRO CREDIT": "booked Zakat",
		"Mrs Ida M Marsh,":  "booked Zakat",
		"Ida Mary Marsh,":   "booked Zakat",
		"Mary Ida Marsh,":   "wrong Zakat",
		"Tom Reed,":         "booked General",
		"Tom Marsh,":        "wrong Zakat",
		",TOM REED":         "wrong Zakat",
	} {
		out := y.file(treasury.Importing{Account: "Bank", DryRun: true}, bank.Mapping{}, statementHeadings+"2025-03-01,"+cells+",100\n")
		if got := out.Lines[0].State + " " + out.Lines[0].Answer.Fund; got != want {
			t.Errorf("%s: got %s, want %s", cells, got, want)
		}
	}
}

// TestRegisterOfLargeBook checks that the register's partial index gives the same answers as the whole book.
func TestRegisterOfLargeBook(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	y := newCharity(t)
	y.enter("Q", "2025-01-02", "-7", "General")
	y.script("Bank", statementHeadings+"2025-01-01,Ida Marsh,Zakat,80\n"+strings.Repeat("2025-02-01,Ann Lee,thanks,5\n", 2010))

	for _, line := range []string{
		"2025-03-01,Ann Lee,thanks,5",
		"2025-03-01,,CHEQUE 1,-7",
		"2025-01-01,,CREDIT,80",
		"2025-03-02,Ida Marsh,refund,-30",
	} {
		y.review("Bank", statementHeadings+line+"\n")
		got, want := map[string]model.ImportedLine{}, map[string]model.ImportedLine{}
		for _, row := range y.register().Waiting {
			got[row.BankRef] = *row.ImportedLine
		}
		for _, g := range y.inbox().Groups {
			for _, l := range g.Lines {
				want[l.BankRef] = l
			}
		}
		if len(want) == 0 || !reflect.DeepEqual(got, want) {
			t.Errorf("after %s: got %+v, want %+v", line, got, want)
		}
	}
}

func TestTransferIsLearnedAtBothEnds(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.typeIn("donation", "2025-01-01", "1000")
	month := func(n int, load func(account, text string) *treasury.ImportedStatement) {
		load("Bank", fmt.Sprintf("%s2025-0%d-10,Reserve,ref %[2]d1,-%[2]d0\n", statementHeadings, n))
		load("PayPal", fmt.Sprintf("%s2025-0%d-11,,TFR 12345678,%[2]d0\n", statementHeadings, n))
	}
	month(2, y.review)
	for _, g := range y.inbox().Groups {
		if g.Account == "Bank" {
			y.decide(treasury.Decisions{Accept: []string{g.ID}, Change: model.Answer{What: model.AsTransfer, Account: "PayPal"}})
		}
	}
	y.acceptAll()

	month(3, y.review)
	for _, label := range []string{"Bank", "PayPal"} {
		r, err := y.Treasury.ReadRegister(t.Context(), treasury.RegisterQuestion{BookQuestion: relief, Account: y.account(label).ID})
		nodetest.Must(t, err)
		if row := r.Waiting[0]; !row.Ready() || row.Category.What != model.AsTransfer {
			t.Errorf("%s has %+v", label, row)
		}
	}
	y.acceptAll()
	month(4, y.script)
	y.expectInbox("")
	y.expectTotals(map[string]int64{"Bank": 910, "PayPal": 90, "Gifts": 1000})
}

func TestDonorIsProposedFromTheDescription(t *testing.T) {
	t.Parallel()
	want := map[string]string{
		"FPI ANN O'NEIL REF SPRING FAIR": "Ann O'Neil",
		"BGC MRS I VOSS ZAKAT 0042":      "I Voss",
		"Standing order Tom McHale":      "Tom McHale",
		"COUNTER CREDIT 100234":          "",
		"DEPOSIT REF SPRING FAIR":        "",
		"Apple Pay Top-Up by *1234":      "",
	}
	file := "Date,Description,Amount\n"
	for _, text := range slices.Sorted(maps.Keys(want)) {
		file += "2025-03-01," + text + ",10\n"
	}
	y := newCharity(t)
	y.review("Bank", file)

	r, err := y.Treasury.ReadRegister(t.Context(), treasury.RegisterQuestion{BookQuestion: relief})
	nodetest.Must(t, err)
	got := map[string]string{}
	for _, row := range r.Waiting {
		got[row.Said] = row.Who
	}
	if !maps.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestRegisterPrefersKnownDonors(t *testing.T) {
	t.Parallel()
	y := newCharity(t)
	y.script("Bank", statementHeadings+"2025-03-01,Ann Lee,,5\n2025-03-02,Mary Ann Lee,,6\n2025-03-03,Ida Voss,,7\n")
	y.review("Bank", textHeadings+"2025-03-09,CASH PAID IN 500112,9\n")
	y.bookAsGift("CASH")
	_, err := y.EditRules(t.Context(), treasury.RuleEdit{BookQuestion: relief}, nil)
	nodetest.Must(t, err)

	want := map[string]string{
		"IDA VOSS HARVEST":     "Ida Voss",
		"FPI VOSS IDA EASTER":  "Ida Voss",
		"MARY ANN LEE CHOIR":   "Mary Ann Lee",
		"IDA VOSSBERG":         "Ida Vossberg",
		"IDA VOSS AND ANN LEE": "",
		"CASH PAID IN 500113":  "",
	}
	file := textHeadings
	for text := range want {
		file += "2025-04-20," + text + ",20\n"
	}
	y.review("Bank", file)
	for _, row := range y.register().Rows {
		if r := row.Waiting; r != nil {
			if r.Who != want[r.Said] || (strings.HasPrefix(r.Said, "CASH") && r.Earlier != 1) {
				t.Errorf("%s is proposed as %q, from %d entries", r.Said, r.Who, r.Earlier)
			}
			delete(want, r.Said)
		}
	}
	if len(want) > 0 {
		t.Errorf("these lines do not wait: %q", want)
	}
}
