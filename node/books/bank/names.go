package bank

import (
	"regexp"
	"strings"
	"unicode"

	"pyvnode/node/text/sheet"
	"pyvnode/node/vault"
)

// Names stand within texts where a bank has one column for all: after a word for what they are, after a telephone number as
// mobile money has it, or after "from" and "to".
var (
	label   = sheet.Pattern(`(?i)(?:^|[\s;])(?:auftraggeber|empfänger|naam|name|payer|payee|ordering party|beneficiary|nadawca|od): ?(.+?)(?:[\s;]+[\pL/.]+:|;|$)`)
	dialled = sheet.Pattern(`(?i)(?:^|\s)\+?\d[\d*]{7,14} ?- ?(.+?)(?: acc(?:ount|\.)?[ .:].*|;.*|$)`)
	giver   = sheet.Pattern(`(?i)(?:^|\s)(?:payment|money|funds|transfer|zelle|gift|donation)(?: received)? from (.+?)(?: with reference\b.*| ref\b.*|;.*|$)`)
	taker   = sheet.Pattern(`(?i)(?:^|\s)(?:payment|money|funds|transfer|zelle)(?: sent)? to (.+?)(?: with reference\b.*| ref\b.*|;.*|$)`)
	handed  = sheet.Pattern(`(?i)\b(?:pix|twint|swish|bizum|vipps)(?: -|:) (.+?)(?: - .*|;.*|$)`)
)

// nobody are words of what is no name, though it stands where names do.
var nobody = []string{"account", "accounts", "card", "savings", "bank", "wallet", "balance", "konto", "compte"}

// nameIn returns the name in a text; "" if none is plain.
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
		if len(vault.Fold(name)) > 2 && !strings.ContainsFunc(name, unicode.IsDigit) && !line.Says(nobody...) {
			return name
		}
	}
	return ""
}
