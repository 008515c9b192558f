package treasury_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"os/exec"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/nodetest"
)

const dollars book.Asset = "USD/2"

var exportHeadings = map[string]string{
	"Bank":   statementHeadings,
	"Card":   statementHeadings,
	"PayPal": "Date,Time,TimeZone,Name,Type,Status,Currency,Gross,Fee,Net,Transaction ID,Reference Txn ID,Note,Balance Impact\n",
	"Stripe": "balance_transaction_id,created_utc,currency,gross,fee,net,reporting_category,source_id,charge_id,description,customer_name\n",
}

// charityYear is a model of a charity's year, with the rows that its providers would export.
type charityYear struct {
	*rand.Rand
	rows   map[string][]modelRow
	totals map[string]int64 // by own account, by "Gifts FUND" and "Aid FUND", and by "held FUND"
	ids    int
}

type modelRow struct {
	day   int
	text  string
	units int64
}

func dateOf(day int) book.Date { return book.Date(20250101).AddDays(day) }

// row adds a row to an account's export, and returns its ID.
func (m *charityYear) row(account string, day int, kind, who, text, related string, units, fee int64) string {
	m.ids++
	id := fmt.Sprint("ch_", m.ids)
	date, gross, net := dateOf(day).String(), dollars.Text(units), dollars.Text(units-fee)
	cells := []string{date, who, text, gross}
	switch account {
	case "Stripe":
		cells = []string{fmt.Sprint("txn_", m.ids), date + " 10:00:00", "usd", gross, dollars.Text(fee), net, kind, id, cmp.Or(related, id), text, who}
	case "PayPal":
		kind = cmp.Or(map[string]string{"charge": "Donation Payment", "refund": "Payment Refund", "payout": "General Withdrawal"}[kind], kind)
		impact := map[bool]string{true: "Credit", false: "Debit"}[units > 0]
		cells = []string{date, "10:00:00", "GMT", who, kind, "Completed", "USD", gross, dollars.Text(-fee), net, id, related, text, impact}
	}
	m.rows[account] = append(m.rows[account], modelRow{day, strings.Join(cells, ",") + "\n", units - fee})
	m.totals[account] += units - fee
	return id
}

func (m *charityYear) count(fund string, given, spent int64) {
	m.totals["Gifts "+fund] += given
	m.totals["Aid "+fund] += spent
	m.totals["held "+fund] += given - spent
}

func (m *charityYear) pick(from ...string) string { return from[m.IntN(len(from))] }

// gift uses few names and amounts, so that many lines resemble each other.
func (m *charityYear) gift(day int) {
	account, who := m.pick("Bank", "PayPal", "Stripe"), m.pick("Ida Marsh", "Tom Reed", "Una Reed")
	fund := m.pick("General", "General", "Zakat")
	text := map[string]string{"General": "thanks", "Zakat": m.pick("Zakat", "my zakah")}[fund]
	units := 2000 * (1 + m.Int64N(3))
	var fee int64
	if account != "Bank" {
		fee = units / 50
	}
	id := m.row(account, day, "charge", who, text, "", units, fee)
	m.count(fund, units, fee)

	switch n := m.IntN(6); {
	case n == 0 && account != "Bank":
		m.row(account, day+m.IntN(5), "refund", who, "", id, -1000, 0)
		m.count(fund, -1000, 0)
	case n == 1 && account == "PayPal":
		hold := m.row(account, day, "Reserve Hold", "", "", id, -1000, 0)
		m.row(account, day+3, "Reserve Release", "", "", hold, 1000, 0)
	case n == 1 && account == "Stripe":
		m.row(account, day+1, "dispute", who, "", id, -units, 0)
		m.row(account, day+4, "dispute_reversal", who, "", id, units, 0)
	}
}

func (m *charityYear) month(first int) {
	for range 6 {
		m.gift(first + m.IntN(20))
	}
	for range 3 {
		units := 1000 * (1 + m.Int64N(2))
		m.row(m.pick("Bank", "Card"), first+m.IntN(25), "", m.pick("Print Shop", "Northern Water"), "bill", "", -units, 0)
		m.count("General", 0, units)
	}
	for _, service := range []string{"PayPal", "Stripe"} {
		if units := m.totals[service]; units > 0 {
			m.row(service, first+26, "payout", "", "", "", -units, 0)
			m.row("Bank", first+26+m.IntN(8), "", service+" Payments Ltd", "", "", units, 0)
		}
	}
	if debt := -m.totals["Card"]; debt > 0 {
		m.row("Bank", first+27, "", "", "TO CARD 4411", "", -debt, 0)
		m.row("Card", first+27+m.IntN(3), "", "", "PAYMENT RECEIVED - THANK YOU", "", debt, 0)
	}
}

// statements returns three overlapping files for each account, shuffled.
func (m *charityYear) statements() (files [][2]string) {
	for _, account := range slices.Sorted(maps.Keys(m.rows)) {
		rows := m.rows[account]
		slices.SortStableFunc(rows, func(a, b modelRow) int { return a.day - b.day })
		for third := range 3 {
			first, last := third*125-m.IntN(40), (third+1)*125+m.IntN(40)
			var lines []string
			for _, r := range rows {
				if first <= r.day && r.day <= last {
					lines = append(lines, r.text)
				}
			}
			if m.IntN(2) == 0 {
				slices.Reverse(lines)
			}
			if len(lines) > 0 {
				files = append(files, [2]string{account, exportHeadings[account] + strings.Join(lines, "")})
			}
		}
	}
	m.Shuffle(len(files), func(i, j int) { files[i], files[j] = files[j], files[i] })
	return files
}

var outsider = regexp.MustCompile(`Marsh|Reed|Shop|Water`)

// workThroughInbox acts as a treasurer who knows what each line is, and has typed nothing in.
func (y *importer) workThroughInbox() {
	for waiting := -1; ; {
		rows := map[string]model.Answer{}
		for _, g := range y.inbox().Groups {
			for _, l := range g.Lines {
				if a := answerInYear(&l, g.Account); a.What != "" {
					a.Who = l.Answer.Who
					a.Seen = l.Seen()
					rows[l.BankRef] = a
				}
			}
		}
		out, err := y.tryDeciding(treasury.Decisions{Rows: rows})
		if out == nil {
			y.t.Fatal(err)
		}
		if out.Waiting == waiting {
			return
		}
		waiting = out.Waiting
	}
}

func answerInYear(l *model.ImportedLine, account string) model.Answer {
	transfer := model.Answer{What: model.AsTransfer, Account: "Bank"}
	isOtherEnd := func(c model.Candidate) bool {
		const longestWay = 7 // days; any other equal transfer is another month's
		return c.Kind == model.MayBeEntry && bankfeed.DaysBetween(c.Date, l.Date) <= longestWay
	}
	if !slices.ContainsFunc(l.Candidates, isOtherEnd) {
		transfer.Settles = model.None
	}
	switch service, _, isPayout := strings.Cut(l.Said, " Payments Ltd"); {
	case isPayout:
		transfer.Account = service
		transfer.Fund = model.AllFunds
		return transfer
	case strings.Contains(l.Said, "TO CARD"):
		transfer.Account = "Card"
		return transfer
	case strings.Contains(l.Said, "THANK YOU"), l.Answer.What == model.AsTransfer && l.Answer.Account == "" && account != "Bank":
		return transfer
	case l.Answer.What != "" && l.Doubt == model.DoubtCandidates:
		a := l.Answer
		a.Settles = model.None
		return a
	case l.Answer.What != "", !outsider.MatchString(l.Said):
		return model.Answer{}
	case strings.Contains(l.Said, "bill"):
		return model.Answer{What: model.AsPayment, Settles: model.None}
	case strings.Contains(strings.ToLower(l.Said), "zaka"):
		return model.Answer{What: model.AsGift, Fund: "Zakat", Settles: model.None}
	case strings.Contains(l.Said, "thanks"):
		return model.Answer{What: model.AsGift, Settles: model.None}
	}
	return model.Answer{}
}

// balanceOn returns what an account's statement shows at the end of a day.
func (m *charityYear) balanceOn(account string, day int) (units int64) {
	for _, r := range m.rows[account] {
		if r.day <= day {
			units += r.units
		}
	}
	return units
}

// closingDays includes days on which payouts are on their way.
var closingDays = []int{27, 117, 208, 297, 400}

// importYear imports and reconciles the year in a new order. The treasurer answers the waiting lines after
// eagerness in four of the files.
func (m *charityYear) importYear(t *testing.T, eagerness int) *importer {
	y := newCharity(t)
	y.act(books.BookAct{Account: &books.NewAccount{Label: "Card", Class: "payable", Asset: "USD/2"}})
	files := m.statements()
	for _, file := range files {
		y.importOnly(file[0], file[1])
		if m.IntN(4) < eagerness {
			y.workThroughInbox()
		}
	}
	y.workThroughInbox()
	y.expectInbox("")
	for _, file := range files {
		if out := y.importOnly(file[0], file[1]); out.Sum().Known != len(out.Lines) {
			t.Errorf("a repeated import into %s: %+v", file[0], out.Sum())
		}
	}

	got := y.totals()
	for key, want := range m.totals {
		if got[key] != want {
			t.Errorf("%s: got %d, want %d", key, got[key], want)
		}
	}

	var assertions []books.BookAct
	for account := range m.rows {
		sign := books.SignOf(y.account(account).Class)
		for _, day := range closingDays {
			assertions = append(assertions, assertion(account, dateOf(day).String(), dollars.Text(sign*m.balanceOn(account, day))))
		}
	}
	y.act(books.BookAct{Batch: assertions})
	for _, a := range y.check().Assertions {
		if a.State != "agrees" {
			t.Error(a.Describe())
		}
	}
	return y
}

// compareWithHledger checks the final and the cleared balances of the exported journal.
func (m *charityYear) compareWithHledger(t *testing.T, y *importer) {
	journal := y.journal()
	for account := range m.rows {
		if got := hledgerBalance(t, journal, account); got != m.totals[account] {
			t.Errorf("hledger has %d in %s, want %d", got, account, m.totals[account])
		}
		day := closingDays[m.IntN(len(closingDays)-1)]
		got := hledgerBalance(t, journal, account, "--cleared", "--date2", "--end", dateOf(day+1).String())
		if want := m.balanceOn(account, day); got != want {
			t.Errorf("hledger has %d cleared in %s on %v, want %d", got, account, dateOf(day), want)
		}
	}
}

// compareWithRelease has an earlier release count a copy of the ledger.
func compareWithRelease(t *testing.T, y *importer, program string) {
	dir := t.TempDir()
	nodetest.Must(t, os.CopyFS(dir, os.DirFS(y.Vault.DataDir())))
	balance, err := y.Books.Balance(t.Context(), relief, nil)
	nodetest.Must(t, err)

	// These are the fields that every release prints.
	type balanceVerdicts struct {
		UpTo       any `json:"up_to"`
		Balances   []books.FundBalance
		Breaches   int
		Assertions []struct{ Account, Date, Off string }
	}
	type checkVerdicts struct {
		UpTo       any `json:"up_to"`
		Breaches   []struct{ Kind, Ref, Account, Fund, Text string }
		Assertions []struct{ Account, Date, Off string }
	}
	compareAnswer[balanceVerdicts](t, program, dir, "balance", balance)
	compareAnswer[checkVerdicts](t, program, dir, "check", y.check())
}

// compareAnswer compares the fields of T in a release's answer to a book command with today's answer.
func compareAnswer[T any](t *testing.T, program, dir, command string, today any) {
	var got, want T
	cmd := exec.CommandContext(t.Context(), program, "book", command, "Relief", "--data", dir, "--format", "json")
	cmd.Env = []string{"HOME=" + dir} // it would take this test's variables for settings
	cmd.Stderr = t.Output()
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("book %s: %v: %s", command, err, out)
	}
	nodetest.Must(t, json.Unmarshal(out, &got))

	out, err = json.Marshal(today)
	nodetest.Must(t, err)
	nodetest.Must(t, json.Unmarshal(out, &want))
	if !reflect.DeepEqual(got, want) {
		t.Errorf("book %s: the release has %+v, want %+v", command, got, want)
	}
}

// TestYearInAnyOrder also compares the book with the program that PYVNODE_RELEASE names, if it is set.
func TestYearInAnyOrder(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	t.Parallel()
	for seed := range ledgertest.Number(t, "PYVNODE_YEARS", 2) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			m := &charityYear{Rand: rand.New(rand.NewPCG(uint64(seed), 0)), rows: map[string][]modelRow{}, totals: map[string]int64{}}
			for month := range 12 {
				m.month(30 * month)
			}

			patient, eager := m.importYear(t, seed%2), m.importYear(t, 2+seed%2)
			if a, b := patient.findings(), eager.findings(); a != b {
				t.Errorf("the warnings depend on the order:\n%s\n\n%s", a, b)
			}
			if program := os.Getenv("PYVNODE_RELEASE"); program != "" {
				compareWithRelease(t, eager, program)
			}
			t.Run("hledger", func(t *testing.T) { m.compareWithHledger(t, eager) })
		})
	}
}
