package bank

import (
	"maps"
	"slices"
	"strings"

	"pyvnode/node/vault"
)

// fees are what banks call what they take for themselves, in English, German and French. A line is a fee if
// the bank says this of it and nothing else: "school fees" are not the bank's.
const fees = "fee,fees,bank fee,bank fees,bank charge,bank charges,charges,service charge,service fee,account fee,monthly fee,monthly account fee,maintenance fee," +
	"account maintenance fee,transaction fee,transfer fee,wire fee,overdraft fee,entgelt,entgelte,bankentgelt,kontoführung,kontoführungsentgelt,kontoführungsgebühr,kontofuehrung,kontofuehrungsentgelt," +
	"kontofuehrungsgebuehr,abschlussentgelt,gebühr,gebühren,gebuehr,gebuehren,bankgebühren,bankgebuehren,frais,frais bancaires,frais de tenue de compte,frais de virement,commission bancaire"

var knownFees = onceKeys(fees)

// IsFee reports whether a line is what the bank took for itself: it is known by what the bank says, or that has
// a text of the mapping in it.
func (m *Mapping) IsFee(l *Line) bool {
	if l.Units >= 0 {
		return false
	}
	for text := range strings.SplitSeq(l.Text, "; ") {
		if knownFees()[key(text)] {
			return true
		}
	}
	return l.Says(m.Fees...)
}

// Says reports whether a line has one of some words or phrases in it.
func (l *Line) Says(phrases ...string) bool {
	said := " " + vault.Fold(l.Who+" "+l.Text) + " "
	return slices.ContainsFunc(phrases, func(phrase string) bool {
		phrase = vault.Fold(phrase)
		return phrase != "" && strings.Contains(said, " "+phrase+" ")
	})
}

// Transfer returns the account with which a line exchanged money, by what was said of such lines; said reports whether anything was.
func (m *Mapping) Transfer(l *Line) (said bool, account string) {
	for _, phrase := range slices.Sorted(maps.Keys(m.Transfers)) {
		if l.Says(phrase) {
			return true, m.Transfers[phrase]
		}
	}
	return false, ""
}
