package classify

import (
	"maps"
	"slices"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/bank"
	"pyvnode/node/apps/books/treasury/banktext"
	"pyvnode/node/apps/books/treasury/model"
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

// incomeAccount returns the label of the book's account for the income of a starter account.
func incomeAccount(b *books.BookBalance, starter string) string {
	for _, a := range b.Accounts {
		if string(a.Income) == model.StarterAccounts[starter].Income && !a.Retired {
			return a.Label
		}
	}
	return starter
}

// StarterRules returns the rules that a book has until the user edits them.
func StarterRules(b *books.BookBalance) []Rule {
	var rules []Rule
	add := func(r Rule, way, what, account string) {
		r.Way = way
		r.Answer = model.Answer{What: what, Account: account}
		r.Origin = StarterRule
		rules = append(rules, r)
	}
	kind := func(kind string) Rule { return Rule{Says: anyText, Kind: kind} }
	words := func(list string) Rule {
		return Rule{Says: anyText + strings.ReplaceAll(list, ",", AlternativeSeparator) + anyText}
	}

	add(kind(bank.KindRefund), BothWays, model.AsRefund, "")
	add(kind(bank.KindReinstated), CameIn, model.AsGift, "")
	add(kind(bank.KindTransfer), BothWays, model.AsTransfer, "")
	add(kind(bank.KindHold), BothWays, model.AsTransfer, model.HeldAccount)
	add(kind(bank.KindFee), Left, model.AsFee, "")
	add(kind(bank.KindFee), CameIn, model.AsIncome, incomeAccount(b, model.RefundsAccount)) // the book cannot refund a fee
	add(kind(bank.KindInterest), CameIn, model.AsIncome, incomeAccount(b, model.InterestAccount))
	add(kind(bank.KindInterest), Left, model.AsFee, "")
	add(kind(bank.KindExchange), BothWays, model.AsExchange, "")

	add(words(refundWords), BothWays, model.AsRefund, "")
	add(words(exchangeWords), BothWays, model.AsExchange, "")
	add(Rule{Says: strings.ReplaceAll(bank.FeeTexts, ",", AlternativeSeparator), Field: fieldText}, Left, model.AsFee, "")
	add(words(cardBillWords), CameIn, model.AsTransfer, "")
	own := map[book.Asset]int{}
	if slices.ContainsFunc(b.Accounts, func(a books.BookAccount) bool {
		if model.IsOwn(&a) {
			own[a.Asset]++
		}
		return own[a.Asset] > 1
	}) {
		add(words(transferWords), BothWays, model.AsTransfer, "")
	}
	if slices.ContainsFunc(b.Accounts, func(a books.BookAccount) bool { return model.IsOwn(&a) && isCash(a.Label) && own[a.Asset] > 1 }) {
		add(words(cashWords), Left, model.AsTransfer, "")
		add(Rule{Says: "atm | cash | cpt", Field: fieldType}, Left, model.AsTransfer, "")
	}
	add(words(interestWords), CameIn, model.AsIncome, incomeAccount(b, model.InterestAccount))
	return rules
}

// OptionRules converts a mapping's fee and transfer phrases to rules, weakest first.
func OptionRules(m *bank.Mapping, account string) (rules []Rule) {
	add := func(words, way string, a model.Answer) {
		if r := (Rule{Says: anyText + words + anyText, Way: way, Statement: account, Answer: a}); r.Check() == "" {
			rules = append(rules, r)
		}
	}
	for _, words := range m.Fees {
		add(words, Left, model.Answer{What: model.AsFee})
	}
	for _, words := range slices.Backward(slices.Sorted(maps.Keys(m.Transfers))) {
		if other := m.Transfers[words]; other != "" {
			add(words, CameIn, model.Answer{What: model.AsTransfer, Account: other})
			add(words, Left, model.Answer{What: model.AsTransfer, Account: other})
		} else { // these words only look like a transfer
			add(words, CameIn, model.Answer{What: model.AsGift})
			add(words, Left, model.Answer{What: model.AsPayment})
		}
	}
	return rules
}

func isCash(label string) bool {
	return slices.ContainsFunc([]banktext.Phrase{" cash ", " kasse ", " barkasse ", " caisse ", " kas ", " caja ", " cassa "}, banktext.PhraseOf(label).Has)
}
