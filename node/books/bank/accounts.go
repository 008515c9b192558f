package bank

import (
	"maps"
	"slices"
	"strings"

	"pyvnode/node/text/sheet"
)

// Headings of the columns that identify the statement's own account, by number or by a name such as
// Savings.
var (
	ownNumber = onceKeys("account,auftragskonto,iban/bban,iban auftragskonto,rekening,rekeningnummer,compte,numéro de compte,número de cuenta,conto,konto,kontonummer,account number")
	ownName   = onceKeys("product,account name,wallet")
)

// ownAccount returns the holder's account that a table row belongs to, or "" if the row does not
// say.
func (r *parser) ownAccount(written []string) string {
	for i, heading := range r.headings {
		if i >= len(written) || r.columns[i] != "" || strings.TrimSpace(written[i]) == "" {
			continue
		}
		if name := key(heading); ownName()[name] || ownNumber()[name] && isAccount(written[i]) {
			return written[i]
		}
	}
	return ""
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

// ending returns a short display name for an account: its name, or the last digits of its number.
func ending(account string) string {
	const shown = 4
	account = shorten(account)
	if bare := key(account); isAccount(account) && len(bare) > shown {
		return strings.ToUpper(bare[len(bare)-shown:])
	}
	return account
}

// choose marks the rows of other accounts and currencies. If the file has several accounts, the
// mapping must select one.
func (r *parser) choose() error {
	accounts, inOther := map[string]string{}, 0
	for i := range r.rows {
		of := &r.rows[i]
		if of.other = r.foreign(of.cells[Currency]); of.other {
			inOther++
		} else if of.account != "" {
			accounts[key(of.account)] = of.account
		}
	}
	if inOther > 0 && inOther == len(r.rows) {
		return sheet.Unreadable("all lines are in a different currency from the account, which is in "+r.asset.Name(), "choose the account in their currency")
	}
	for _, p := range r.parts {
		if p.account != "" && !slices.ContainsFunc(r.rows, func(of row) bool { return of.other && of.account == p.account }) {
			accounts[key(p.account)] = p.account
		}
	}
	if len(accounts) < 2 {
		return nil
	}
	names := make([]string, 0, len(accounts))
	for _, account := range slices.Sorted(maps.Keys(accounts)) {
		names = append(names, ending(accounts[account]))
	}
	is := func(account string) bool { return account == "" || strings.HasSuffix(key(account), key(r.Number)) }
	if r.Number == "" || !slices.ContainsFunc(slices.Collect(maps.Values(accounts)), is) {
		return sheet.Unreadable("the file has lines of several accounts: "+strings.Join(names, ", "),
			"say which of them this is, such as: "+r.Say(SayNumber, names[0])+"; or save the statement of each account by itself")
	}
	for i := range r.rows {
		r.rows[i].other = r.rows[i].other || !is(r.rows[i].account)
	}
	for i := range r.parts {
		r.parts[i].other = !is(r.parts[i].account)
	}
	return nil
}
