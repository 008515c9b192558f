package bank

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

// Patterns for a name inside a description, for banks without a name column: after a label, after a
// phone number as in mobile money, or after "from" or "to".
var (
	label   = sheet.Pattern(`(?i)(?:^|[\s;])(?:auftraggeber|empfänger|naam|name|payer|payee|ordering party|beneficiary|nadawca|od): ?(.+?)(?:[\s;]+[\pL/.]+:|;|$)`)
	dialled = sheet.Pattern(`(?i)(?:^|\s)\+?\d[\d*]{7,14} ?- ?(.+?)(?: acc(?:ount|\.)?[ .:].*|;.*|$)`)
	giver   = sheet.Pattern(`(?i)(?:^|\s)(?:payment|money|funds|transfer|zelle|gift|donation)(?: received)? from (.+?)(?: with reference\b.*| ref\b.*|;.*|$)`)
	taker   = sheet.Pattern(`(?i)(?:^|\s)(?:payment|money|funds|transfer|zelle)(?: sent)? to (.+?)(?: with reference\b.*| ref\b.*|;.*|$)`)
	handed  = sheet.Pattern(`(?i)\b(?:pix|twint|swish|bizum|vipps)(?: -|:) (.+?)(?: - .*|;.*|$)`)
)

// nonNames are words that appear in a name's position but show that it is not one.
var nonNames = []string{"account", "accounts", "card", "savings", "bank", "wallet", "balance", "konto", "compte"}

// nameIn extracts the counterparty's name from a description, or returns "" if there is no clear
// one.
func nameIn(text string, units int64) string {
	if m := label().FindStringSubmatch(text); m != nil {
		return m[1]
	}
	way := giver
	if units < 0 {
		way = taker
	}
	for _, pattern := range []func() *regexp.Regexp{dialled, way, handed} {
		m := pattern().FindStringSubmatch(text)
		if m == nil {
			continue
		}
		name := strings.Trim(m[1], " .,;-")
		line := Line{Text: name}
		if len(vault.Fold(name)) > 2 && !strings.ContainsFunc(name, unicode.IsDigit) && !line.Says(nonNames...) {
			return name
		}
	}
	return ""
}

// who returns the counterparty: the payer of a credit or the payee of a debit. If a file has both
// columns, the other one is the account holder.
func (r *parser) who(of *row, units int64) string {
	one, other := r.cell(of, Payer), r.cell(of, Payee)
	if units < 0 {
		one, other = other, one
	}
	if r.has(Payer) && r.has(Payee) {
		other = ""
	}
	all := []string{one}
	for _, i := range r.indexes(Who) {
		all = append(all, vault.Clean(shown(of.at(i))))
	}
	all = append(all, strings.TrimSpace(r.cell(of, FirstName)+" "+r.cell(of, LastName)), other)
	if i := slices.IndexFunc(all, func(who string) bool { return who != "" && !isAccount(who) }); i >= 0 {
		return all[i]
	}
	return cmp.Or(all...)
}

// description joins a row's text columns. If the last column is one of them, it includes the
// cells after it.
func (r *parser) description(of *row) string {
	var texts []string
	for i, cell := range of.cells {
		if at := min(i, len(r.columns)-1); r.columns[at] == Text || slices.Contains(r.describing, at) {
			texts = append(texts, vault.Clean(shown(cell)))
		}
	}
	if kind := r.cell(of, Type); kind != "" {
		texts = append(texts, r.profile.Notes[key(kind)])
	}
	return joined(append(texts, of.note)...)
}

// findDescriptions uses columns of free text as the description, if the known columns leave most
// rows without one. It has no effect on amounts or dates.
func (r *parser) findDescriptions(sample []*row) {
	described := 0
	for _, of := range sample {
		if cmp.Or(r.description(of), r.who(of, 1), r.who(of, -1)) != "" {
			described++
		}
	}
	if 2*described >= len(sample) {
		return
	}
	for i, c := range r.columns {
		if c != "" && c != Type && c != Cardholder {
			continue
		}
		if holdsDescriptions(sample, i) {
			r.describing = append(r.describing, i)
			r.Told = append(r.Told, r.name(i)+"="+string(Text))
		}
	}
}

// holdsDescriptions reports whether at least half of a column's cells are phrases. One value
// throughout, or two short words, are codes rather than descriptions.
func holdsDescriptions(sample []*row, column int) bool {
	phrases, distinct, long := 0, map[string]bool{}, false
	for _, of := range sample {
		cell := shown(of.at(column))
		spaced, size := strings.Contains(cell, " "), len([]rune(cell))
		distinct[cell] = true
		long = long || spaced || size > 12

		isAbbreviation := size <= 3 && !spaced
		if strings.ContainsFunc(cell, unicode.IsLetter) && !isAccount(cell) && !isAbbreviation {
			phrases++
		}
	}

	isConstant := len(distinct) <= 1 && len(sample) > 2
	hasTwoShortWords := len(distinct) <= 2 && !long
	return 2*phrases >= len(sample) && !isConstant && !hasTwoShortWords
}

var account = sheet.Pattern(`^([A-Z]{2}\d{2}[A-Z0-9]{8,30}|[\d-]{5,})$`)

// isAccount reports whether text is an account number rather than a name.
func isAccount(text string) bool { return account().MatchString(strings.ReplaceAll(text, " ", "")) }
