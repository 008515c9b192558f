package treasury_test

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/ledgertest"
	"pyvnode/node/books"
	"pyvnode/node/books/treasury"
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
	day  int
	text string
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
	m.rows[account] = append(m.rows[account], modelRow{day, strings.Join(cells, ",") + "\n"})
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

// workThroughInbox acts as a treasurer who accepts every complete suggestion. They know only that payouts go
// to the bank, that a donor's or shop's line is no transfer, and that IDs do not lie.
func (y *importer) workThroughInbox() {
	rejected := map[string]bool{}
	for groups := y.inbox().Groups; len(groups) > 0; {
		g := groups[0]
		d := treasury.Decisions{Accept: []string{g.ID}}
		for _, l := range g.Lines {
			if g.IsMatch() && (g.Doubt == treasury.DoubtSettles || outsider.MatchString(l.Said+l.Evidence)) {
				d = treasury.Decisions{Reject: []string{g.ID}, Only: []string{l.BankRef()}}
			}
		}
		switch {
		case rejected[g.ID]:
			y.t.Fatalf("a rejected match is suggested again: %+v", g)
		case d.Reject != nil:
			rejected[g.ID] = true
		case g.Acceptable:
		case g.Suggestion.What == treasury.AsTransfer && g.Doubt == "":
			d.Change.Account = "Bank"
		default:
			groups = groups[1:]
			continue
		}
		groups = y.decide(d).Groups
	}
}

func TestYearInAnyOrder_Long(t *testing.T) {
	t.Parallel()
	for seed := range ledgertest.Number(t, "PYVNODE_YEARS", 4) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			t.Parallel()
			m := &charityYear{Rand: rand.New(rand.NewPCG(uint64(seed), 0)), rows: map[string][]modelRow{}, totals: map[string]int64{}}
			for month := range 12 {
				m.month(30 * month)
			}
			y := newCharity(t)
			y.act(books.BookAct{Account: &books.NewAccount{Label: "Card", Class: "payable", Asset: "USD/2"}})
			files := m.statements()
			for _, file := range files {
				y.review(file[0], file[1])
				if m.IntN(4) < seed%4 { // from never to mostly
					y.workThroughInbox()
				}
			}
			y.workThroughInbox()
			y.expectInbox("")

			for _, file := range files {
				if out := y.review(file[0], file[1]); out.Sum().Known != len(out.Lines) {
					t.Errorf("a repeated import into %s: %+v", file[0], out.Sum())
				}
			}
			got := y.totals()
			for key, want := range m.totals {
				if got[key] != want {
					t.Errorf("%s: got %d, want %d", key, got[key], want)
				}
			}
		})
	}
}
