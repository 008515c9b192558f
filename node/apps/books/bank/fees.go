package bank

import (
	"maps"
	"slices"
	"strings"

	"pyvnode/node/base/vault"
)

// FeeTexts lists the terms for bank fees in English, German and French. A description must match one
// exactly, so "school fees" is not a bank fee.
const FeeTexts = "fee,fees,bank fee,bank fees,bank charge,bank charges,charges,service charge,service fee,account fee,monthly fee,monthly account fee,maintenance fee," +
	"account maintenance fee,transaction fee,transfer fee,wire fee,overdraft fee,entgelt,entgelte,bankentgelt,kontoführung,kontoführungsentgelt,kontoführungsgebühr,kontofuehrung,kontofuehrungsentgelt," +
	"kontofuehrungsgebuehr,abschlussentgelt,gebühr,gebühren,gebuehr,gebuehren,bankgebühren,bankgebuehren,frais,frais bancaires,frais de tenue de compte,frais de virement,commission bancaire"

var knownFees = onceKeys(FeeTexts)

// IsFee reports whether a line is a bank fee: its description is a known term for one, or contains
// a phrase from the mapping. Imports use rules instead; package api promises this method and Transfer.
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

// Says reports whether the line contains any of the words or phrases.
func (l *Line) Says(phrases ...string) bool {
	said := " " + vault.Fold(l.Who+" "+l.Text) + " "
	return slices.ContainsFunc(phrases, func(phrase string) bool {
		phrase = vault.Fold(phrase)
		return phrase != "" && strings.Contains(said, " "+phrase+" ")
	})
}

// Transfer looks a line up in the mapping's Transfers. It reports whether a phrase matched, and
// returns that phrase's account.
func (m *Mapping) Transfer(l *Line) (said bool, account string) {
	for _, phrase := range slices.Sorted(maps.Keys(m.Transfers)) {
		if l.Says(phrase) {
			return true, m.Transfers[phrase]
		}
	}
	return false, ""
}
