package bank

import (
	"regexp"
	"strings"
	"unicode"

	"pyvnode/node/text/sheet"
	"pyvnode/node/vault"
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
