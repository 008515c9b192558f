package books_test

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"pyvnode/ledger/book"
	"pyvnode/ledger/handover"
	"pyvnode/node/apps/books"
	"pyvnode/node/base/problem"
	"pyvnode/node/nodetest"
	"pyvnode/node/nodetest/treasurytest"
)

// findingStory gives a book one finding in 2024, and ends it.
type findingStory struct {
	field, label string // its list in BookCheck, and its label
	cause        string
	older        func(*network) // completes the cause with what only an earlier release wrote; may be nil
	lasts        bool           // it concerns later years too
	end          string         // empty if only an explanation ends it
}

const (
	spendOnTiles = `"post": {"type": "payment", "ref": "P", "from": "Bank", "fund": "Roof", "amount": "30", "category": "tiles", "date": "2024-03-01"}`
	exceedCap    = `"post": {"type": "donation", "ref": "Z", "fund": "Zakat", "amount": "80", "date": "2024-02-01"}
		"post": {"type": "payment", "from": "Bank", "fund": "Zakat", "amount": "10", "category": "amil", "date": "2024-02-02"}
		"post": {"type": "fund-change", "from": "Bank", "fund": "General", "to_fund": "Zakat", "amount": "20", "date": "2024-01-02"}
		"correct": {"ref": "Z", "cancel": true}`
	addCash        = `"account": {"label": "Cash", "class": "holding", "asset": "USD"}`
	openBeforeGift = addCash + `
		"opening": {"account": "Cash", "fund": "Zakat", "amount": "20", "date": "2024-03-31"}
		"post": {"type": "donation", "to": "Cash", "fund": "Zakat", "amount": "5", "date": "2024-02-01"}`
)

var findingStories = map[string]findingStory{
	"a breach that is corrected": {
		field: "Breaches", label: "breach",
		cause: spendOnTiles,
		end:   `"correct": {"ref": "P", "category": "slates"}`,
	},
	"a breach that is refunded in full": {
		field: "Breaches", label: "breach",
		cause: spendOnTiles + `
			"post": {"type": "refund", "target": "P", "amount": "20", "date": "2024-04-01"}`,
		end: `"post": {"type": "refund", "target": "P", "amount": "10", "date": "2024-04-02"}`,
	},
	"a breach that stands": {field: "Breaches", label: "breach", cause: spendOnTiles},
	"a cancellation that exceeds a cap, until another gift": {
		field: "Breaches", label: "breach",
		cause: exceedCap,
		end:   `"post": {"type": "donation", "fund": "Zakat", "amount": "80", "date": "2024-02-03"}`,
	},
	"a cancellation that exceeds a cap": {field: "Breaches", label: "breach", cause: exceedCap},
	"a cancellation that exceeds a budget": {
		field: "Breaches", label: "breach",
		cause: `"post": {"type": "payment", "ref": "P", "from": "Bank", "fund": "Roof", "amount": "40", "category": "slates", "date": "2024-03-01"}
			"post": {"type": "refund", "ref": "R", "target": "P", "date": "2024-03-02"}
			"post": {"type": "payment", "ref": "Q", "from": "Bank", "fund": "Roof", "amount": "40", "category": "slates", "date": "2024-03-03"}
			"correct": {"ref": "R", "cancel": true}`,
		end: `"correct": {"ref": "Q", "cancel": true}`,
	},
	"a budget above its motion": {
		field: "Breaches", label: "breach",
		cause: `"plan": {"amount": "90000", "fund": "General", "for": "2024", "motion": "AGM"}`,
	},
	"a payment near the limit": {
		field: "NearLimitGroups", label: "near limit",
		cause: `"post": {"type": "payment", "from": "Bank", "fund": "General", "amount": "79", "date": "2024-03-01"}`,
	},
	"a grant that its giver cancelled": {
		field: "Doubtful", label: "doubtful",
		cause: `"book": "Partner", "post": {"type": "payment", "ref": "grant", "amount": "9", "pays": "Relief", "date": "2024-03-01"}
			"post": {"type": "donation", "source": "INCOMING", "fund": "General", "date": "2024-03-02"}
			"book": "Partner", "correct": {"ref": "grant", "cancel": true}`,
	},
	"a shortfall": {
		field: "Shortfalls", label: "shortfall",
		cause: `"post": {"type": "payment", "from": "Bank", "fund": "Zakat", "amount": "5", "date": "2024-03-01"}
			"post": {"type": "donation", "fund": "Zakat", "amount": "5", "date": "2024-04-01"}`,
	},
	"a payment that names no debt": {
		field: "DebtPayments", label: "debt",
		cause: `"post": {"debt": "bill", "fund": "General", "amount": "9", "date": "2024-03-01"}
			"post": {"debt": "repay", "ref": "P", "fund": "General", "amount": "4", "date": "2024-03-02"}`,
		end: `"allocate": {"ref": "P"}`,
	},
	"a balance that differs": {
		field: "Assertions", label: "asserted",
		cause: `"assert": {"account": "Bank", "date": "2024-03-31", "amount": "1"}`,
		end:   `"assert": {"account": "Bank", "date": "2024-03-31", "amount": "600"}`,
	},
	"overdue money": {
		field: "Overdue", label: "overdue", lasts: true,
		cause: `"fund": {"label": "Alms", "payout": "30"}
			"post": {"type": "donation", "fund": "Alms", "amount": "5", "date": "2024-03-01"}`,
		end: `"post": {"type": "payment", "from": "Bank", "fund": "Alms", "amount": "5", "date": "2024-06-01"}`,
	},
	"a cheque that has not cleared": {
		field: "Stale", label: "uncleared", lasts: true,
		cause: `"post": {"type": "payment", "ref": "P", "from": "Bank", "fund": "General", "amount": "5", "date": "2024-03-01"}
			"clear": {"account": "Bank", "of": "P"}`,
		end: `"clear": {"account": "Bank", "of": "P", "date": "2024-03-09"}`,
	},
	"an entry in the wrong year": {
		field: "Misdated", label: "wrong year", lasts: true,
		cause: `"post": {"type": "donation", "ref": "G", "fund": "General", "amount": "5", "date": "2025-01-02"}
			"clear": {"account": "Bank", "of": "G", "date": "2024-12-30"}`,
		end: `"correct": {"ref": "G", "date": "2024-12-30"}`,
	},
	"two opening balances": {
		field: "RepeatedOpenings", label: "opened twice", lasts: true,
		cause: addCash + `
			"post": {"type": "opening", "to": "Cash", "fund": "Zakat", "amount": "5", "date": "2024-01-01"}`,
		older: func(n *network) {
			second := book.Transaction{Ref: "O", Date: 20240101}
			treasurytest.OpenUnchecked(n.t, n.books["alice"], n.parties["alice"].Writer, "Cash", "Zakat", 5_00, second)
			n.sync()
		},
		end: `"correct": {"ref": "O", "cancel": true}`,
	},
	"an opening balance that includes a gift": {
		field: "OpeningCorrections", label: "opening balance", lasts: true,
		cause: openBeforeGift,
		end:   `"opening": {"account": "Cash"}`,
	},
	"such an opening balance in a closed period": {
		field: "OpeningCorrections", label: "opening balance", lasts: true,
		cause: openBeforeGift + `
			"close": "2024-03-31"`,
	},
	"a stated balance that the total contradicts": {
		field: "Stated", label: "opening balance", lasts: true,
		cause: addCash + `
			"opening": {"account": "Cash", "fund": "Zakat", "amount": "20", "date": "2024-03-31"}
			"opening": {"account": "Cash", "fund": "Zakat", "total": true, "amount": "30", "date": "2024-03-01"}`,
		end: `"opening": {"account": "Cash", "fund": "Zakat", "amount": "30", "date": "2024-03-31"}`,
	},
}

// newFindingsNetwork returns a network in which alice keeps a sound book with money, and a partner's book.
func newFindingsNetwork(t *testing.T) *network {
	n := firstNetwork(t, "alice", "bob")
	n.play(`"create": {"title": "Relief", "approver": "bob", "above": ["80.00 USD/2"]}
		"fund": {"label": "General"}
		"fund": {"label": "Roof", "restricted": true, "categories": ["slates"], "budget": ["50.00 USD/2"]}
		"fund": {"label": "Zakat", "restricted": true, "administration": "amil", "cap": "1/8", "payout": "0"}
		"account": {"label": "Bank", "class": "holding", "asset": "USD"}
		"account": {"label": "Gifts", "class": "income", "asset": "USD"}
		"account": {"label": "Aid", "class": "spending", "asset": "USD"}
		"account": {"label": "Bills", "class": "liability", "asset": "USD"}
		"account": {"label": "Capital", "class": "equity", "asset": "USD"}
		"post": {"type": "donation", "fund": "General", "amount": "500", "date": "2023-01-01"}
		"post": {"type": "donation", "fund": "Roof", "amount": "100", "date": "2023-01-01"}
		"create": {"title": "Partner"}`)
	n.act("alice", books.BookAct{Book: "Partner", Batch: append(slices.Clone(reliefAccounts), posting("donation", "", "2023-01-01", "9"))})
	return n
}

// tell plays some lines, in which INCOMING stands for the payment that waits in the book's inbox.
func (n *network) tell(lines string) {
	n.t.Helper()
	for line := range strings.Lines(lines) {
		if strings.Contains(line, "INCOMING") {
			inbox, err := n.books["alice"].Inbox(n.t.Context(), books.BookQuestion{Book: "Relief"}, nil)
			nodetest.Must(n.t, err)
			line = strings.Replace(line, "INCOMING", inbox[0].Hash.String(), 1)
		}
		n.play(line)
	}
}

// smallMotion is a carriedMotion that allows little money.
type smallMotion struct{ carriedMotion }

func (m smallMotion) Of(ctx context.Context, ballot string, p problem.Progress) ([]books.Motion, error) {
	all, err := m.carriedMotion.Of(ctx, ballot, p)
	all[0].Amount = book.Amount{Asset: "USD/2", Units: 100}
	return all, err
}

// checkDuring returns a party's check for a period, with the labels of its findings.
func (n *network) checkDuring(who string, period books.Days) (c *books.BookCheck, labels []string) {
	n.t.Helper()
	c, err := n.books[who].WithMotions(smallMotion{}).Check(n.t.Context(), books.BookQuestion{Book: "Relief"}, nil)
	nodetest.Must(n.t, err)
	c.LimitToPeriod(period)
	for _, f := range c.Findings() {
		labels = append(labels, f[0])
	}
	return c, labels
}

var (
	year2023 = books.Days{Since: 20230101, Until: 20231231}
	year2024 = books.Days{Since: 20240101, Until: 20241231}
	year2025 = books.Days{Since: 20250101, Until: 20251231}
)

func TestEveryFindingHasAPeriodAndAnEnd(t *testing.T) {
	t.Parallel()
	for name, story := range findingStories {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := newFindingsNetwork(t)
			n.tell(story.cause)
			if story.older != nil {
				story.older(n)
			}
			for period, concerned := range map[books.Days]bool{year2023: false, year2024: true, year2025: story.lasts} {
				c, labels := n.checkDuring("alice", period)
				if slices.Contains(labels, story.label) != concerned {
					t.Fatalf("the findings of %v are %q", period, c.Findings())
				}
				if concerned && reflect.ValueOf(*c).FieldByName(story.field).Len() == 0 {
					t.Fatalf("the finding is not in %s", story.field)
				}
			}

			if story.end != "" {
				n.tell(story.end)
			} else {
				n.explainAll()
			}
			if c, labels := n.checkDuring("alice", books.Days{}); labels != nil {
				t.Errorf("afterwards, the findings are %q", c.Findings())
			}
		})
	}
}

// explainAll explains the open findings that allow it.
func (n *network) explainAll() {
	n.t.Helper()
	c, _ := n.checkDuring("alice", books.Days{})
	writer := n.books["alice"].WithMotions(smallMotion{})
	for _, f := range c.Explainable {
		actAll(n.t, writer, books.BookAct{Explain: &books.NewExplanation{Finding: f.ID, Reason: "Minute 7"}})
	}
}

// A new list in BookCheck needs a story, or a reason why it has none.
func TestEveryListOfACheckHasAStory(t *testing.T) {
	t.Parallel()
	covered := slices.Concat(
		[]string{"Proposals", "Proposed", "Motions", "Takeovers", "YearEnds", "NotChecked", "Warnings", "Explainable"}, // no findings
		[]string{"Frozen", "Successors", "Opening"}, // they concern the whole book, and its writer must not be able to end them
		[]string{"Statements"},                      // package treasury tests those
		[]string{"NearLimit"},                       // the totals of NearLimitGroups
		[]string{"ShortfallStages"},                 // earlier states of Shortfalls
	)
	for _, story := range findingStories {
		covered = append(covered, story.field)
	}
	for field := range reflect.TypeFor[books.BookCheck]().Fields() {
		if field.Type.Kind() == reflect.Slice && !slices.Contains(covered, field.Name) {
			t.Errorf("no story covers %s", field.Name)
		}
	}
}

func TestExplanationHidesNothing(t *testing.T) {
	t.Parallel()
	n := newFindingsNetwork(t)
	overspend := `"post": {"type": "payment", "from": "Bank", "fund": "Zakat", "amount": "5", "date": "2024-03-01"}`
	n.tell(overspend)
	refusedFor(t, n.books["alice"], parseAct(t, `"explain": {"finding": "00000000", "reason": "x"}`), "no finding")
	id := n.check("alice").Explainable[0].ID
	refusedFor(t, n.books["alice"], parseAct(t, `"explain": {"finding": "`+id+`", "reason": " "}`), "empty")
	n.explainAll()

	// The explanation reaches a partner, and survives a new name and a change of parties.
	n.tell(`"rename": {"of": "Zakat", "label": "Alms"}`)
	n = n.next(&handover.Terms{}, "alice", "bob")
	n.carry("alice")
	n.sync()
	annual := reportOf(t, n.books["bob"], books.ReportQuestion{Kind: books.AnnualReport, Year: "2024"}).Annual
	notes, verdicts := fmt.Sprint(annual.Notes), fmt.Sprint(annual.Concerns, annual.Passed)
	if !strings.Contains(notes, "Alms is overspent") || !strings.Contains(notes, "Minute 7") {
		t.Errorf("the notes are %s", notes)
	}
	if strings.Contains(verdicts, "overspent") || strings.Contains(verdicts, "No restricted fund spent") {
		t.Errorf("the concerns and passed checks are %s", verdicts)
	}

	n.tell(strings.Replace(overspend, "Zakat", "Alms", 1))
	if _, labels := n.checkDuring("alice", year2024); !slices.Equal(labels, []string{"shortfall"}) {
		t.Errorf("after it got worse, the findings are %q", labels)
	}
}

func TestLaterSpendingLeavesAYearsShortfallAlone(t *testing.T) {
	t.Parallel()
	const (
		first  = `"post": {"type": "payment", "from": "Bank", "fund": "Zakat", "amount": "5", "date": "2024-03-01"}`
		second = `"post": {"type": "payment", "from": "Bank", "fund": "Zakat", "amount": "2", "date": "2025-01-02"}`
	)
	for _, explained := range []string{"never", "before", "afterwards"} {
		t.Run("explained "+explained, func(t *testing.T) {
			t.Parallel()
			n := newFindingsNetwork(t)
			n.tell(first)
			if explained == "before" {
				n.explainAll()
			}
			n.tell(second)
			if explained == "afterwards" {
				n.explainAll()
			}

			annual := reportOf(t, n.books["alice"], books.ReportQuestion{Kind: books.AnnualReport, Year: "2024"}).Annual
			has, lacks := fmt.Sprint(annual.Notes), fmt.Sprint(annual.Concerns)
			if explained == "never" {
				has, lacks = lacks, has
			}
			if !strings.Contains(has, "overspent by up to") || !strings.Contains(has, "5.00") || strings.Contains(lacks, "overspent") {
				t.Errorf("2024 has the notes %q and the concerns %q", annual.Notes, annual.Concerns)
			}

			c, labels := n.checkDuring("alice", year2025)
			if c.Shortfalls[0].Amount != "7.00" || (labels == nil) != (explained == "afterwards") {
				t.Errorf("2025 has the shortfalls %v and the findings %q", c.Shortfalls, labels)
			}
		})
	}
}

func TestPrivatePaymentsNearTheLimitAreOneFinding(t *testing.T) {
	t.Parallel()
	n := newFindingsNetwork(t)
	for _, recipient := range []string{"231a4b82-2811-4ba7-b043-4b0e62a54e82", "80bf4649-6f6a-4477-91fd-b642e8fdfeb9", "Shop"} {
		n.tell(`"post": {"type": "payment", "from": "Bank", "fund": "General", "amount": "79", "date": "2024-03-01", "recipient": "` + recipient + `"}`)
	}

	var got []string
	for _, g := range n.check("alice").NearLimitGroups {
		got = append(got, g.Text)
	}
	want := []string{"2 payments, 158.00 USD together, to private recipients", `1 payment of 79.00 USD to "Shop"`}
	if !slices.Equal(got, want) {
		t.Errorf("the groups are %q, want %q", got, want)
	}
}
