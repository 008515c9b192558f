//go:build unix

package e2e

import "strings"

// The ways in which a script can book a statement.
const (
	callPlain     = "plain"      // import
	callReview    = "review"     // import --review
	callFilePlan  = "file plan"  // import --output, and then import --plan
	callInboxPlan = "inbox plan" // import --review, inbox --output, and then inbox --plan
	callAccept    = "accept"     // import --review, and then inbox --accept for the first group
	callNoGuesses = "no guesses" // a file plan that is written with --no-guesses
)

var (
	planCalls     = []string{callFilePlan, callInboxPlan}
	scriptedCalls = []string{callPlain, callFilePlan, callInboxPlan, callAccept}
	allCalls      = []string{callPlain, callReview, callFilePlan, callInboxPlan, callAccept}
)

// oldImport is a situation in which releases 0.7.0 and 0.8.0 book a statement differently. The book
// starts with 9,000.00 in Bank, and has the funds General and Roof, of which Roof is restricted.
type oldImport struct {
	name  string
	calls []string

	// setup has "book" commands without the book's name. A proposal among them is approved.
	setup []string

	// files are written before the setup. The file "statement.csv" is then booked by each call.
	files map[string]string

	// imported is set if the setup has imported the statement with --review already.
	imported bool

	account string // default: Bank
	flags   string // for each import of the statement
	booking string // further flags, given only with --plan

	// edits change the plan. Each has a text that selects rows, followed by COLUMN=VALUE pairs.
	edits []string
}

func statementOf(lines ...string) map[string]string {
	return map[string]string{"statement.csv": namedLines(lines...)}
}

func namedLines(lines ...string) string {
	return "Date,Payee,Description,Amount\n" + strings.Join(lines, "\n") + "\n"
}

func providerLines(lines ...string) map[string]string {
	const headings = "balance_transaction_id,created_utc,currency,gross,fee,net,reporting_category,source_id,description,customer_name\n"
	return map[string]string{"statement.csv": headings + strings.Join(lines, "\n") + "\n"}
}

func withFile(files map[string]string, name, text string) map[string]string {
	files[name] = text
	return files
}

func bill(ref, amount, date, payee string) string {
	return "bill " + amount + " --fund General --key-file key --ref " + ref + " --date " + date + ` --with "` + payee + `"`
}

func typedGift(amount, fund, donor string) string {
	return "donate " + amount + " --to Bank --date 2026-03-12 --key-file key --fund " + fund + ` --donor "` + donor + `"`
}

const (
	generalFund = "--fund General"
	addStripe   = "account Stripe --class holding --asset GBP/2"
	addSavings  = "account Savings --class holding --asset GBP/2"
	addAlms     = "fund Alms --restricted --category poor"
	readRules   = "rules --read rules.csv --key-file key"
	rentRule    = "says,way,what,category,origin\nHall Trust,out,payment,rent,\n"
	marchRent   = "2026-03-01,Hall Trust,rent,-200.00"
	aprilRent   = "2026-04-01,Hall Trust,rent,-200.00"
	roofGift    = "txn_1,2026-03-01 10:00:00,gbp,300.00,4.70,295.30,charge,ch_1,Roof appeal,Sara Lind"
	plainGift   = "txn_2,2026-03-02 10:00:00,gbp,200.00,3.20,196.80,charge,ch_2,Donation,Bilal Anwar"
	toBank      = "--fund General --transfer PAYOUT=Bank"

	// The runner books march.csv from an edited plan for this step, and amends that entry for the next.
	teachRent = "teach"
	amendRent = "amend last --category hire"
)

func payoutOf(amount string) string {
	return "txn_9,2026-03-09 10:00:00,gbp,-" + amount + ",0.00,-" + amount + ",payout,po_1,STRIPE PAYOUT,"
}

func proposal(amount, payee string) string {
	return "propose " + amount + ` --from Bank --fund General --key-file key --recipient "` + payee + `"`
}

// oldImports is the table of cases. A change to any recorded result needs a case here, and a line in
// the changelog if the earlier result could be right.
var oldImports = []oldImport{{
	name:  "1 a day before its bill",
	calls: allCalls,
	setup: []string{bill("B1", "84.00", "2026-03-05", "Moor Energy")},
	files: statementOf("2026-03-04,Moor Energy,energy,-84.00"),
	flags: generalFund,
}, {
	name:  "1 long before the bill that it quotes",
	calls: allCalls,
	setup: []string{bill("B1", "84.00", "2026-03-25", "Moor Energy")},
	files: statementOf("2026-03-04,Moor Energy,B1,-84.00"),
	flags: generalFund,
}, {
	name:  "2 long before its bill",
	calls: allCalls,
	setup: []string{bill("B1", "84.00", "2026-03-25", "Moor Energy")},
	files: statementOf("2026-03-04,Moor Energy,energy,-84.00"),
	flags: generalFund,
}, {
	name:  "3 no name, and the amount of one bill",
	calls: scriptedCalls,
	setup: []string{bill("B1", "84.00", "2026-03-01", "Moor Energy")},
	files: statementOf("2026-03-14,,DD ELECTRICITY MARCH,-84.00"),
	flags: generalFund,
}, {
	name:  "4 no name, and the amount of several bills",
	calls: []string{callAccept},
	setup: []string{bill("B1", "84.00", "2026-03-01", "Moor Energy"), bill("B2", "84.00", "2026-03-02", "Vale Water")},
	files: statementOf("2026-03-14,,DD ELECTRICITY MARCH,-84.00"),
	flags: generalFund,
}, {
	name:  "5 a cheque with the amount of several bills",
	calls: []string{callPlain, callFilePlan},
	setup: []string{bill("B1", "84.00", "2026-03-01", "Moor Energy"), bill("B2", "84.00", "2026-03-02", "Vale Water")},
	files: statementOf("2026-03-14,,CHEQUE 104,-84.00"),
	flags: generalFund,
}, {
	name:  "5 a short name with the amount of several bills",
	calls: []string{callPlain, callFilePlan},
	setup: []string{bill("B1", "84.00", "2026-03-01", "Dora Finch"), bill("B2", "84.00", "2026-03-02", "Dora Finch")},
	files: statementOf("2026-03-14,D FINCH,cleaning,-84.00"),
	flags: generalFund,
}, {
	name:  "6 the sum of its payee's bills, with a rule",
	calls: allCalls,
	setup: []string{readRules, bill("B1", "120.00", "2026-03-01", "Hall Trust"), bill("B2", "80.00", "2026-03-02", "Hall Trust")},
	files: withFile(statementOf(aprilRent), "rules.csv", rentRule),
	flags: generalFund,
}, {
	name:  "7 the refund of a credit",
	calls: []string{callPlain, callFilePlan, callInboxPlan},
	setup: []string{`repay 40.00 --from Bank --fund General --ref C1 --date 2026-03-01 --with "Moor Energy" --key-file key`},
	files: statementOf("2026-03-14,Moor Energy,credit,40.00"),
	flags: generalFund,
}, {
	name:  "8 a cut-off name whose bills add up",
	calls: []string{callFilePlan, callInboxPlan, callAccept},
	setup: []string{
		bill("B1", "120.00", "2026-03-01", "Northumberland Waterworks"),
		bill("B2", "80.00", "2026-03-02", "Northumberland Waterworks"),
	},
	files: statementOf("2026-03-14,NORTHUMBERLAND WAT,bills,-200.00"),
	flags: generalFund,
}, {
	name:  "9 a bill that is only guessed to be paid",
	calls: scriptedCalls,
	setup: []string{
		bill("B1", "84.00", "2026-03-01", "Moor Energy"),
		"repay 84.00 --from Bank --fund General --date 2026-03-02",
	},
	files: statementOf("2026-04-14,Moor Energy,energy,-84.00"),
	flags: generalFund,
}, {
	name:  "10 a rule, and more than all bills",
	calls: []string{callReview},
	setup: []string{readRules, bill("B1", "35.00", "2026-03-01", "Hall Trust")},
	files: withFile(statementOf(aprilRent), "rules.csv", rentRule),
	flags: generalFund,
}, {
	name:  "10 an approval, and more than all bills",
	calls: []string{callReview},
	setup: []string{bill("B1", "35.00", "2026-03-01", "Slate Roofing"), proposal("1500.00", "Slate Roofing")},
	files: statementOf("2026-04-01,Slate Roofing,gutters,-1500.00"),
	flags: generalFund,
}, {
	name:  "11 a rule, and less than a bill",
	calls: []string{callReview},
	setup: []string{readRules, bill("B1", "350.00", "2026-03-01", "Hall Trust")},
	files: withFile(statementOf(aprilRent), "rules.csv", rentRule),
	flags: generalFund,
}, {
	name:  "11 an approval, and less than a bill",
	calls: []string{callReview},
	setup: []string{bill("B1", "4500.00", "2026-03-01", "Slate Roofing"), proposal("1500.00", "Slate Roofing")},
	files: statementOf("2026-04-01,Slate Roofing,stage 1,-1500.00"),
	flags: generalFund,
}, {
	name:  "12 a rule from a plan",
	calls: []string{callReview},
	setup: []string{teachRent},
	files: withFile(statementOf(aprilRent), "march.csv", namedLines(marchRent)),
	flags: generalFund,
}, {
	name:  "13 a rule from a plan, whose entry was amended",
	calls: allCalls,
	setup: []string{teachRent, amendRent},
	files: withFile(statementOf(aprilRent), "march.csv", namedLines(marchRent)),
	flags: generalFund,
}, {
	name:  "14 and 15 a typed entry with one word of its name",
	calls: []string{callFilePlan, callInboxPlan, callAccept},
	setup: []string{typedGift("50.00", "General", "Peggy Lund")},
	files: statementOf("2026-03-14,MARGARET LUND,gift,50.00"),
	flags: generalFund,
}, {
	name:  "16 and 17 a typed entry with another name",
	calls: []string{callFilePlan, callInboxPlan, callAccept},
	setup: []string{`pay 50.00 --from Bank --fund General --date 2026-03-12 --recipient "Ace Print" --key-file key`},
	files: statementOf("2026-03-14,Corner Shop,food,-50.00"),
	flags: generalFund,
}, {
	name:  "18 no name, and the amount of a typed entry",
	calls: planCalls,
	setup: []string{typedGift("50.00", "General", "Peggy Lund")},
	files: statementOf("2026-03-14,,COUNTER CREDIT,50.00"),
	flags: generalFund,
}, {
	name:  "18 no name, and the sum of typed entries",
	calls: planCalls,
	setup: []string{
		typedGift("50.00", "General", "Peggy Lund"),
		"donate 20.00 --to Bank --fund General --date 2026-03-10",
	},
	files: statementOf("2026-03-14,,COUNTER CREDIT,70.00"),
	flags: generalFund,
}, {
	name:  "19 earlier entries of another kind",
	calls: scriptedCalls,
	setup: []string{`income 5.00 --from "Other income" --to Bank --fund General --date 2026-02-01 --with "Ada Moss" --key-file key`},
	files: statementOf("2026-04-14,Ada Moss,donation,55.00"),
	flags: generalFund,
}, {
	name:  "20 earlier entries with a fund and a longer name",
	calls: planCalls,
	setup: []string{typedGift("5.00", "Roof", "Ada Moss")},
	files: statementOf("2026-04-14,A MOSS,donation,55.00"),
}, {
	name:  "20 earlier entries with a category",
	calls: planCalls,
	setup: []string{`pay 9.00 --from Bank --fund General --date 2026-02-01 --category ink --recipient "Ace Print" --key-file key`},
	files: statementOf("2026-04-14,Ace Print,order,-55.00"),
	flags: generalFund,
}, {
	name:  "21 nothing names the fund",
	calls: []string{callFilePlan},
	files: statementOf("2026-04-14,Ada Moss,donation,55.00"),
}, {
	name:  "21 an unknown campaign",
	calls: []string{callFilePlan},
	files: map[string]string{"statement.csv": "Date,Payee,Campaign,Amount\n2026-04-14,Ada Moss,Spring walk,55.00\n"},
}, {
	name:  "22 a similar row was edited",
	calls: []string{callFilePlan},
	files: statementOf("2026-04-14,Ada Moss,donation,55.00", "2026-04-21,Ada Moss,donation,11.00"),
	edits: []string{"55.00 fund=Roof"},
}, {
	name:    "23 a flag only with --plan, and a filled-in cell",
	calls:   []string{callFilePlan},
	setup:   []string{typedGift("5.00", "Roof", "Ada Moss")},
	files:   statementOf("2026-04-14,Ada Moss,donation,55.00", "2026-04-15,Cy Lind,donation,11.00"),
	edits:   []string{"55.00 fund=Roof"},
	booking: generalFund,
}, {
	name:  "24 a transfer without a named fund",
	calls: []string{callFilePlan},
	setup: []string{addSavings, typedGift("1000.00", "Roof", "Ada Moss")},
	files: statementOf("2026-04-14,,RESERVE,-500.00"),
	flags: "--transfer RESERVE=Savings",
}, {
	name:  "25 a top-up",
	calls: []string{callFilePlan},
	setup: []string{addSavings},
	files: statementOf("2026-04-14,,TOP UP,500.00"),
	flags: generalFund,
}, {
	name:  "25 the amount of another account's waiting line",
	calls: []string{callFilePlan},
	setup: []string{addSavings, "import savings.csv --account Savings --review --key-file key"},
	files: withFile(statementOf("2026-04-14,,REF 1001,-500.00"), "savings.csv", namedLines("2026-04-14,,REF 2002,500.00")),
	flags: generalFund,
}, {
	name:  "26 the file gives a category",
	calls: []string{callFilePlan},
	files: map[string]string{"statement.csv": "Date,Payee,Category,Amount\n2026-04-14,Town Clinic,Therapy for Ben,-55.00\n"},
	flags: generalFund,
}, {
	name:    "27 a payout that the named fund covers",
	calls:   []string{callPlain, callFilePlan},
	setup:   []string{addStripe},
	files:   providerLines(roofGift, plainGift, payoutOf("49.21")),
	account: "Stripe",
	flags:   toBank,
}, {
	name:    "28 a payout whose gift was moved",
	calls:   []string{callFilePlan},
	setup:   []string{addStripe},
	files:   providerLines(roofGift, plainGift, payoutOf("492.10")),
	account: "Stripe",
	flags:   toBank,
	edits:   []string{",200.00, fund=Roof"},
}, {
	name:  "28 a payout after a refund",
	calls: []string{callFilePlan},
	setup: []string{addStripe},
	files: providerLines(roofGift, plainGift,
		"txn_3,2026-03-03 10:00:00,gbp,-100.00,0.00,-100.00,refund,ch_2,Refund,Bilal Anwar", payoutOf("392.10")),
	account: "Stripe",
	flags:   toBank,
}, {
	name:    "29 a payout that follows a waiting gift",
	calls:   []string{callFilePlan},
	setup:   []string{addStripe},
	files:   providerLines(roofGift, plainGift, payoutOf("492.10")),
	account: "Stripe",
	flags:   toBank,
	edits:   []string{",200.00, what=later"},
}, {
	name:  "30 a fee in a fund with terms",
	calls: allCalls,
	setup: []string{addAlms, typedGift("100.00", "Alms", "Ada Moss")},
	files: statementOf("2026-04-14,,Bank fee,-4.50"),
	flags: "--fund Alms",
}, {
	name:  "31 an approved split without a required category",
	calls: []string{callReview},
	setup: []string{
		addAlms,
		typedGift("900.00", "Alms", "Ada Moss"),
		`propose --part "800.00: Bank > Spending: Alms" --part "700.00: Bank > Spending: General"` +
			` --type payment --recipient "Food Bank" --key-file key`,
	},
	files: statementOf("2026-04-14,Food Bank,parcels,-1500.00"),
	flags: generalFund,
}, {
	name:  "32 an approval, while another line is answered",
	calls: []string{callAccept},
	setup: []string{
		"import statement.csv --account Bank --fund General --review --key-file key",
		proposal("1500.00", "Slate Roofing"),
	},
	files:    statementOf("2026-04-01,Ada Moss,donation,55.00", "2026-04-02,Slate Roofing,gutters,-1500.00"),
	imported: true,
}, {
	name:  "33 a short name, and another fund than its debt's",
	calls: planCalls,
	setup: []string{bill("B1", "84.00", "2026-03-01", "Dora Finch")},
	files: statementOf("2026-03-14,D FINCH,Roof,-84.00"),
	flags: generalFund,
}, {
	name:  "34 an edited row without the right kind",
	calls: []string{callFilePlan, callInboxPlan, callNoGuesses},
	setup: []string{bill("B1", "300.00", "2026-03-01", "Moor Energy")},
	files: statementOf("2026-03-14,Ace Print,order,-55.00", "2026-03-15,Moor Energy,part,-100.00"),
	flags: generalFund,
	edits: []string{"-55.00 what= category=ink", "-100.00 what=payment settles=B1"},
}, {
	name:  "35 an edited row that contradicts its approval",
	calls: []string{callFilePlan},
	setup: []string{proposal("1500.00", "Slate Roofing")},
	files: statementOf("2026-04-01,Slate Roofing,gutters,-1500.00"),
	flags: generalFund,
	edits: []string{"-1500.00 fund=Roof"},
}, {
	name:  "36 an empty row that resembles an edited one",
	calls: []string{callNoGuesses},
	files: statementOf("2026-04-14,Builders Depot,card,-182.40", "2026-04-21,Builders Depot,card,-35.00"),
	edits: []string{"-182.40 what=payment fund=Roof category=repairs"},
}, {
	name:    "37 fees and a payout, with a flag",
	calls:   []string{callNoGuesses},
	setup:   []string{addStripe},
	files:   providerLines(roofGift, plainGift, payoutOf("492.10")),
	account: "Stripe",
	flags:   toBank,
	edits:   []string{",300.00, what=gift", ",200.00, what=gift"},
}, {
	name:  "38 earlier entries that choose among several accounts",
	calls: []string{callFilePlan},
	setup: []string{
		"account Projects --class spending --asset GBP/2",
		`pay 9.00 --from Bank --to Projects --fund General --date 2026-02-01 --recipient "Pump Works" --key-file key`,
	},
	files: statementOf("2026-04-14,Pump Works,order,-55.00"),
	flags: generalFund,
}, {
	name:  "39 a card's bill, while a purchase waits",
	calls: []string{callPlain, callReview},
	setup: []string{"account Card --class payable --asset GBP/2", readRules, "import card.csv --account Card --left - --review --key-file key"},
	files: map[string]string{
		"statement.csv": namedLines("2026-04-14,Card Services,bill,-80.00"),
		"card.csv":      namedLines("2026-03-14,Builders Depot,slates,-80.00"),
		"rules.csv":     "says,way,what,account\nCard Services,out,transfer,Card\n",
	},
	flags: generalFund,
}}
