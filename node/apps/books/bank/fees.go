package bank

import (
	"slices"
	"strings"

	"pyvnode/node/base/vault"
)

// FeeTexts lists the terms for bank fees in English, German and French. A description must match one
// exactly, so "school fees" is not a bank fee.
const FeeTexts = "fee,fees,bank fee,bank fees,bank charge,bank charges,charges,service charge,service fee,account fee,monthly fee,monthly account fee,maintenance fee," +
	"account maintenance fee,transaction fee,transfer fee,wire fee,overdraft fee,entgelt,entgelte,bankentgelt,kontoführung,kontoführungsentgelt,kontoführungsgebühr,kontofuehrung,kontofuehrungsentgelt," +
	"kontofuehrungsgebuehr,abschlussentgelt,gebühr,gebühren,gebuehr,gebuehren,bankgebühren,bankgebuehren,frais,frais bancaires,frais de tenue de compte,frais de virement,commission bancaire"

// Says reports whether the line contains any of the words or phrases.
func (l *Line) Says(phrases ...string) bool {
	said := " " + vault.Fold(l.Who+" "+l.Text) + " "
	return slices.ContainsFunc(phrases, func(phrase string) bool {
		phrase = vault.Fold(phrase)
		return phrase != "" && strings.Contains(said, " "+phrase+" ")
	})
}

// IsRowFee reports whether a text is that of the line which a row's fee column yields.
func IsRowFee(text string) bool { return text == noteFee }
