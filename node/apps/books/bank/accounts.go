package bank

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"unicode"

	"golang.org/x/text/currency"

	"pyvnode/node/base/text/sheet"
)

// Headings of the columns that identify the statement's own account, by number or by a name such as
// Savings.
var (
	ownNumber = onceKeys("account,auftragskonto,iban/bban,iban auftragskonto,rekening,rekeningnummer,compte,numéro de compte,número de cuenta,conto,konto,kontonummer,account number")
	ownName   = onceKeys("product,account name,wallet")
)

// accountColumns returns the columns that may say which of the holder's accounts a row belongs to.
func (r *parser) accountColumns() []int {
	if i := slices.Index(r.details, Account); i >= 0 {
		return []int{i}
	}
	if r.profile.Name != "" && !r.profile.Accounts {
		return nil
	}
	return r.unread(func(i int) bool { return ownName()[key(r.headings[i])] || ownNumber()[key(r.headings[i])] })
}

// findNumber makes the unread column that has the selected account's number the account column.
func (r *parser) findNumber() error {
	number := key(r.Number)
	if number == "" || r.format != formatTable || len(r.accountColumns()) > 0 {
		return nil
	}
	rows := r.moving(func(of *row) bool { return isDay(r.cell(of, Date)) })
	columns := r.unread(func(i int) bool {
		return r.count(rows, i, ownAccount().MatchString) == len(rows) && r.spansParties(rows, i) &&
			r.count(rows, i, func(cell string) bool { return strings.HasSuffix(key(cell), number) }) > 0
	})
	if len(columns) != 1 {
		return r.askAccountColumn(rows)
	}
	name := r.name(columns[0])
	r.details[columns[0]], r.Told = Account, append(r.Told, name+"="+string(Account))
	r.Unread = slices.DeleteFunc(r.Unread, func(heading string) bool { return heading == name })
	return nil
}

// askAccountColumn asks which column has the account that the mapping selects. It returns nil if no
// column can, as in another export of an account whose number is remembered.
func (r *parser) askAccountColumn(rows []*row) error {
	columns := r.unread(func(i int) bool {
		hasMeaning := r.details[i] != "" || slices.Contains(r.dated, i) || slices.Contains(r.describing, i)
		return !hasMeaning && r.count(rows, i, isZero) < len(rows)
	})
	if !r.Review || len(columns) == 0 {
		return nil
	}

	var choices []Choice
	none := Choice{Label: "none, because all lines are of this account"}
	for _, i := range columns {
		choices = append(choices, r.columnChoice(rows[0], i, Account))
		none.Answer = none.Answer.With(r.mapped(i, Note))
	}
	choices = slices.Insert(choices, min(len(choices), maxChoices-1), none)
	return r.ask(fmt.Sprintf("which column says whether a line is of the account %s?", shorten(r.Number)), choices...)
}

// ofAccount sets the account that the following rows belong to.
func (r *parser) ofAccount(name string) {
	if key(name) == "" {
		return
	}
	if r.account = name; len(r.parts) > 0 {
		r.parts[len(r.parts)-1].account = name
	}
}

// typeSeparator joins an account's number and type. It is not printable, so no bank uses it in a number.
const typeSeparator = "\x1f"

// separateTypes appends the type to an account if its number occurs with several types, or if the
// mapping names that type. The argument has the types by the index of their part. Other accounts keep
// their names, so that a remembered number selects them as before.
func (r *parser) separateTypes(types map[int]string) {
	firstType := map[string]string{}
	shared := map[string]bool{}
	for i, p := range r.parts {
		if number := key(p.account); types[i] != "" {
			firstType[number] = cmp.Or(firstType[number], types[i])
			shared[number] = shared[number] || firstType[number] != types[i]
		}
	}

	for i := range r.parts {
		p := &r.parts[i]
		isWanted := strings.Contains(key(r.Number), types[i])
		if types[i] == "" || (!shared[key(p.account)] && !isWanted) {
			continue
		}
		p.account += typeSeparator + types[i]
		rows := r.rowsOf(i)
		for n := range rows {
			rows[n].account = p.account
		}
	}
}

// selects reports whether the user's choice names an account: by the end of its number, by its type,
// or by both in either order.
func selects(choice, account string) bool {
	choice = key(choice)
	number, kind, hasType := strings.Cut(account, typeSeparator)
	if hasType {
		choice = strings.TrimPrefix(strings.TrimSuffix(choice, kind), kind)
	}
	return strings.HasSuffix(key(number), choice)
}

// fullName returns an account's whole number or name, with its type if it has one.
func fullName(account string) string { return shorten(strings.ReplaceAll(account, typeSeparator, " ")) }

// ending returns a short display name for an account: its name, or the last digits of its number.
func ending(account string) string {
	const shown = 4
	if number, kind, hasType := strings.Cut(account, typeSeparator); hasType {
		return strings.TrimSpace(ending(number) + " " + kind)
	}
	account = shorten(account)
	if bare := key(account); isAccount(account) && len(bare) > shown {
		return strings.ToUpper(bare[len(bare)-shown:])
	}
	return account
}

// chooseAccount marks the rows of other accounts and currencies. If the file has several accounts,
// the mapping must select one.
func (r *parser) chooseAccount() error {
	if err := r.markForeign(); err != nil {
		return err
	}
	if err := r.findNumber(); err != nil {
		return err
	}
	ignore := r.readAccountColumns()
	accounts := map[string]string{}
	for i := range r.rows {
		if of := &r.rows[i]; !of.other && of.account != "" {
			accounts[key(of.account)] = of.account
		}
	}
	for _, p := range r.parts {
		if !p.other && p.account != "" {
			accounts[key(p.account)] = p.account
		}
	}
	if len(accounts) < 2 {
		for _, account := range accounts {
			return r.checkOnlyAccount(account)
		}
		return nil
	}
	is := func(account string) bool { return account == "" || selects(r.Number, account) }
	if _, exact := accounts[key(r.Number)]; exact {
		is = func(account string) bool { return account == "" || key(account) == key(r.Number) }
	}
	selected := slices.DeleteFunc(slices.Collect(maps.Values(accounts)), func(account string) bool { return !is(account) })
	if len(selected) != 1 {
		return r.askAccount(accounts, ignore)
	}
	for i := range r.rows {
		r.rows[i].other = r.rows[i].other || !is(r.rows[i].account)
	}
	for i := range r.parts {
		r.parts[i].other = r.parts[i].other || !is(r.parts[i].account)
	}
	return nil
}

// checkOnlyAccount asks about a file whose only account is not the selected one, or else not that of the
// earlier statements.
func (r *parser) checkOnlyAccount(account string) error {
	name := ending(account)
	r.OwnAccount = name

	isExpected := selects(r.Number, account)
	if r.Number == "" && r.LastAccount != "" {
		isExpected = key(name) == key(r.LastAccount)
	}
	if isExpected || !r.Review {
		return nil
	}
	question := fmt.Sprintf("the file is of the account %s, not %s; choose another file or account, unless its number has changed",
		name, shorten(cmp.Or(r.Number, r.LastAccount)))
	return r.ask(question, Choice{"this account is now " + name, Mapping{Number: name}})
}

// readAccountColumns gives each row the account in the first column that has one. It returns the
// answer that would ignore the columns that it used.
func (r *parser) readAccountColumns() (ignore map[string]Column) {
	ignore = map[string]Column{}
	for _, column := range r.accountColumns() {
		name := r.name(column)
		allowsNames := ownName()[key(r.headings[column])] || r.details[column] == Account
		for i := range r.rows {
			of := &r.rows[i]
			if of.account != "" || of.state == summary {
				continue
			}

			cell := shown(of.at(column))
			if isName := allowsNames && cell != ""; isName || isAccount(cell) {
				of.account = cell
				ignore[name] = Ignore
				r.details[column] = Account
			}
		}
	}
	return ignore
}

func (r *parser) askAccount(accounts map[string]string, ignore map[string]Column) error {
	var choices []Choice
	endings := map[string]int{}
	for _, account := range accounts {
		endings[ending(account)]++
	}
	for _, k := range slices.Sorted(maps.Keys(accounts)) {
		name := ending(accounts[k])
		if endings[name] > 1 {
			name = fullName(accounts[k])
		}
		choices = append(choices, Choice{name, Mapping{Number: name}})
	}
	if len(ignore) > 0 {
		all := Choice{"all of them, because the column means something else", Mapping{Columns: ignore}}
		choices = slices.Insert(choices, min(len(choices), maxChoices-1), all)
	}
	return r.ask("the file has lines of several accounts; which is this one?", choices...)
}

// markForeign marks the statements and rows in other currencies.
func (r *parser) markForeign() error {
	own, code := false, ""
	for i := range r.parts {
		p := &r.parts[i]
		p.other = r.foreign(p.currency)
		rows := r.rowsOf(i)
		for n := range rows {
			of := &rows[n]
			in := cmp.Or(r.currencyOf(of), p.currency)
			of.other = p.other || r.foreign(in)
			if mark := r.currencyMark(of); len(r.Marks) > 0 && mark != "" && r.Marks[currencyWord(currencyCode(mark))] == Skipped {
				of.other, in = true, shorten(mark)
			}
			if of.other {
				code = currencyCode(cmp.Or(p.currency, in))
				of.currency = cmp.Or(in, code)
			} else if of.state != summary {
				own = true
			}
		}
	}
	if code == "" || own {
		return nil
	}
	r.findDoubts() // An unread column may have the amounts in the account's currency.
	return cmp.Or[error](r.askUnread(), sheet.Unreadable(fmt.Sprintf("the lines are in %s, but the account is in %s", code, r.asset.Name()),
		"choose the account in their currency"))
}

// currencyMark returns the currency that a row gives in its column, or else as a symbol in its amount.
func (r *parser) currencyMark(of *row) string {
	amount := cmp.Or(r.cell(of, Amount), r.cell(of, In), r.cell(of, Out))
	return cmp.Or(r.cell(of, Currency), strings.TrimFunc(amount, func(c rune) bool { return !unicode.Is(unicode.Sc, c) }))
}

// sharedSymbols spells out the symbols of several currencies, which [key] would drop.
var sharedSymbols = strings.NewReplacer("$", "dollar", "£", "pound", "¥", "yen")

// currencyMeanings lists values that name currencies only in a currency column.
var currencyMeanings = map[string][]string{
	"978": {"EUR"}, "840": {"USD"}, "826": {"GBP"}, "756": {"CHF"}, "руб": {"RUB", "BYN"},
}

// currencyWord returns a currency mark's key in [Mapping.Marks].
func currencyWord(mark string) string {
	return cmp.Or(word(sharedSymbols.Replace(mark)), fmt.Sprintf("symbol%.8x", mark))
}

// raiseCurrencies asks about a currency without an ISO code, such as $ or BTC. Outside a review it only
// warns, unless the currency column cannot mean the account's currency.
func (r *parser) raiseCurrencies() error {
	var marks []string
	firstLine := map[string]int{}
	for _, of := range r.moving(func(of *row) bool { return of.hasAmount() && of.badAmount == "" }) {
		if mark := currencyCode(r.currencyMark(of)); mark != "" && firstLine[mark] == 0 && len(marks) < maxCodes {
			marks, firstLine[mark] = append(marks, mark), of.line
		}
	}
	held, unknown := currency.ParseISO(r.asset.Name())
	switch mixed := len(marks) > 1; {
	case r.has(Settled): // The settled amounts are in the account's currency.
		return nil
	case mixed && r.proven: // The rows add up, so their marks mean the same currency.
		return nil
	case !mixed && unknown != nil: // The account has no ISO currency that a single mark could contradict.
		return nil
	}

	symbol := fmt.Sprint(currency.NarrowSymbol(held))
	own := []string{currency.XXX.String(), currencyCode(r.asset.Name()), currencyCode(symbol), currencyCode(fmt.Sprint(currency.Symbol(held)))}
	for _, mark := range marks {
		name := currencyWord(mark)
		if slices.Contains(own, mark) || r.Marks[name] == Booked {
			continue
		}
		marked := func(as string) Mapping { return Mapping{Marks: map[string]string{name: as}} }
		meanings, listed := currencyMeanings[name]
		if slices.Contains(meanings, held.String()) {
			continue
		}
		contradicts := listed || (sharedSymbols.Replace(mark) != mark && !strings.ContainsAny(symbol, mark))
		if r.Review || (r.has(Currency) && contradicts) {
			return r.ask(fmt.Sprintf("line %d is in %.20q; is that %s?", firstLine[mark], mark, r.asset.Name()),
				Choice{"it is", marked(Booked)}, Choice{"it is another currency", marked(Skipped)})
		}
		r.warn("line %d is in %.20q, but is read as %s. Confirm that with %s, or leave such lines out with %s",
			firstLine[mark], mark, r.asset.Name(),
			r.Say(SayMarked, name+"="+Booked), r.Say(SayMarked, name+"="+Skipped))
	}
	return nil
}

// currencyOf returns the currency in which a row changed its account, or "" if it does not say.
func (r *parser) currencyOf(of *row) string {
	if r.has(InCurrency) && r.has(OutCurrency) {
		switch left, came := r.sidesOf(of); {
		case left || came:
			return ""
		case sides()[word(r.cell(of, Direction))] > 0:
			return r.cell(of, InCurrency)
		}
		return r.cell(of, OutCurrency)
	}
	if !isZero(r.cell(of, Settled)) {
		return r.cell(of, SettledCurrency)
	}
	return r.cell(of, Currency)
}

// sidesOf reports which sides of a row are in the account's currency. Exports of multi-currency
// wallets give both the source and the target of every payment.
func (r *parser) sidesOf(of *row) (left, came bool) {
	side := sides()[word(r.cell(of, Direction))]
	return side <= 0 && !r.foreign(r.cell(of, OutCurrency)), side >= 0 && !r.foreign(r.cell(of, InCurrency))
}
