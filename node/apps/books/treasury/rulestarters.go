package treasury

import (
	"maps"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/banktext"
)

// The words with which banks describe lines that are neither gifts nor payments.
const (
	refundWords = "refund,refunded,reversal,returned,chargeback,retoure,rücklastschrift,ruecklastschrift,rückbuchung,storno," +
		"stornering,impayé,rückzahlung,rückerstattung,erstattung,remboursement,terugbetaling,teruggave,devolución,reembolso," +
		"estorno,rimborso,zwrot,återbetalning,tilbakebetaling,tilbagebetaling,iade"
	exchangeWords = "converted,exchanged to,exchanged from,currency exchange"
	transferWords = "payout,own account,own accounts,internal transfer,to savings,from savings,topped up,umbuchung,sparkonto," +
		"tagesgeld,tagesgeldkonto,virement interne,livret,spaarrekening,betaalrekening,girofondi"
	cardBillWords = "payment thank you,payment received thank you,thank you for your payment,autopay payment," +
		"zahlung erhalten besten dank,bedankt voor uw betaling,prélèvement automatique enregistré"
	cashWords = "cash withdrawal,atm withdrawal,cash machine,cashpoint,geldautomat,bargeldauszahlung,barauszahlung," +
		"retrait dab,geldopname,geldautomaat"
	interestWords = "interest,interests,gross int,net int,credit int,int paid,int earned,dividend,dividends,zins,zinsen," +
		"habenzins,habenzinsen,guthabenzinsen,zinsgutschrift,zinsertrag,zinszahlung,intérêt,intérêts,intereses,interessi," +
		"rente,creditrente,spaarrente,renter,ränta,korko,odsetki,juros,úrok,kamat,faiz"
)

// The accounts that starter rules need. A person's answer creates one that the book lacks.
const (
	heldAccount     = "Held money"
	refundsAccount  = "Refunds received"
	interestAccount = "Interest earned"
)

var starterAccounts = map[string]books.NewAccount{
	heldAccount:     {Label: heldAccount, Class: string(book.Holding)},
	refundsAccount:  {Label: refundsAccount, Class: string(book.Income), Income: string(book.Refunds)},
	interestAccount: {Label: interestAccount, Class: string(book.Income), Income: string(book.Interest)},
}

// incomeAccount returns the label of the book's account for the income of a starter account.
func incomeAccount(b *books.BookBalance, starter string) string {
	for _, a := range b.Accounts {
		if string(a.Income) == starterAccounts[starter].Income && !a.Retired {
			return a.Label
		}
	}
	return starter
}

// starterRules returns the rules that a book has until the user edits them.
func starterRules(b *books.BookBalance) []Rule {
	var rules []Rule
	add := func(r Rule, way, what, account string) {
		r.Way = way
		r.Answer = Answer{What: what, Account: account}
		r.Origin = StarterRule
		rules = append(rules, r)
	}
	kind := func(kind string) Rule { return Rule{Says: anyText, Kind: kind} }
	words := func(list string) Rule {
		return Rule{Says: anyText + strings.ReplaceAll(list, ",", alternative) + anyText}
	}

	add(kind(bank.KindRefund), BothWays, AsRefund, "")
	add(kind(bank.KindReinstated), CameIn, AsGift, "")
	add(kind(bank.KindTransfer), BothWays, AsTransfer, "")
	add(kind(bank.KindHold), BothWays, AsTransfer, heldAccount)
	add(kind(bank.KindFee), Left, AsFee, "")
	add(kind(bank.KindFee), CameIn, AsIncome, incomeAccount(b, refundsAccount)) // the book cannot refund a fee
	add(kind(bank.KindInterest), CameIn, AsIncome, incomeAccount(b, interestAccount))
	add(kind(bank.KindInterest), Left, AsFee, "")
	add(kind(bank.KindExchange), BothWays, AsExchange, "")

	add(words(refundWords), BothWays, AsRefund, "")
	add(words(exchangeWords), BothWays, AsExchange, "")
	add(Rule{Says: strings.ReplaceAll(bank.FeeTexts, ",", alternative), Field: fieldText}, Left, AsFee, "")
	add(words(cardBillWords), CameIn, AsTransfer, "")
	own := map[book.Asset]int{}
	if slices.ContainsFunc(b.Accounts, func(a books.BookAccount) bool {
		if isOwn(&a) {
			own[a.Asset]++
		}
		return own[a.Asset] > 1
	}) {
		add(words(transferWords), BothWays, AsTransfer, "")
	}
	if slices.ContainsFunc(b.Accounts, func(a books.BookAccount) bool { return isOwn(&a) && isCash(a.Label) && own[a.Asset] > 1 }) {
		add(words(cashWords), Left, AsTransfer, "")
		add(Rule{Says: "atm | cash | cpt", Field: fieldType}, Left, AsTransfer, "")
	}
	add(words(interestWords), CameIn, AsIncome, incomeAccount(b, interestAccount))
	return rules
}

// isOwn reports whether an account can have statements.
func isOwn(a *books.BookAccount) bool {
	return (a.Class == book.Holding || a.Class == book.Payable) && !a.Retired
}

// optionRules converts a mapping's fee and transfer phrases to rules, weakest first.
func optionRules(m *bank.Mapping, account string) (rules []Rule) {
	add := func(words, way string, a Answer) {
		if r := (Rule{Says: anyText + words + anyText, Way: way, Statement: account, Answer: a}); r.check() == "" {
			rules = append(rules, r)
		}
	}
	for _, words := range m.Fees {
		add(words, Left, Answer{What: AsFee})
	}
	for _, words := range slices.Backward(slices.Sorted(maps.Keys(m.Transfers))) {
		if other := m.Transfers[words]; other != "" {
			add(words, CameIn, Answer{What: AsTransfer, Account: other})
			add(words, Left, Answer{What: AsTransfer, Account: other})
		} else { // these words only look like a transfer
			add(words, CameIn, Answer{What: AsGift})
			add(words, Left, Answer{What: AsPayment})
		}
	}
	return rules
}

func isCash(label string) bool {
	return slices.ContainsFunc([]banktext.Phrase{" cash ", " kasse ", " barkasse ", " caisse ", " kas ", " caja ", " cassa "}, banktext.PhraseOf(label).Has)
}
