package bank

import (
	"strings"
	"testing"
)

// formatDirections lists the directions, and adds a question mark unless the first is sure.
func formatDirections(all []direction, sure bool) string {
	var names []string
	for _, d := range all {
		name := "written"
		switch {
		case d.minusCredits:
			name = "debts"
		case d.turned:
			name = "turned"
		case d.marked:
			name = "marked"
		case d.words != nil:
			name = "words"
		}
		if d.assumed {
			name = "assumed " + name
		}
		names = append(names, name)
	}
	if !sure {
		return strings.Join(names, ", ") + "?"
	}
	return strings.Join(names, ", ")
}

func TestDirections(t *testing.T) {
	t.Parallel()
	// table returns a file with a date column in front of the given headings and rows.
	table := func(headings string, rows ...string) string {
		return "Date," + headings + "\n2026-06-13," + strings.Join(rows, "\n2026-06-13,") + "\n"
	}
	card := Mapping{Card: true}
	for name, c := range map[string]struct {
		file string
		m    Mapping
		want string
	}{
		"MT940 marks every entry":     {":20:1\n:25:1\n:61:260613C5,00NTRFX\n", Mapping{Out: "+"}, "written"},
		"OFX may have lost its signs": {"<OFX><STMTTRN><TRNTYPE>DEBIT<DTPOSTED>20260613<TRNAMT>5", Mapping{}, "written, words?"},

		"two columns need no signs":        {table("Debit,Credit", "5,", ",6"), Mapping{Out: "+"}, "written"},
		"negative credits may be refunds":  {table("Debit,Credit", "5,", ",-6"), Mapping{}, "written, debts?"},
		"negative credits are refunds":     {table("Debit,Credit", "5,", ",-6"), Mapping{Out: "+"}, "debts"},
		"negative credits were taken back": {table("Debit,Credit", "5,", ",-6"), Mapping{Out: "-"}, "written"},
		"negative debits may be reversals": {table("Debit,Credit", "5,", "-6,"), Mapping{}, "written, turned?"},
		"negative debits are reversals":    {table("Debit,Credit", "5,", "-6,"), Mapping{Out: "+"}, "turned"},

		"the user says that a minus marks debits": {table("Amount", "5"), Mapping{Out: "-", Card: true}, "written"},
		"the user says that signs are reversed":   {table("Amount", "5", "-6"), Mapping{Out: "+"}, "turned"},
		"the user names the word for debits":      {table("Amount,Type", "5,Mas", "6,Menos"), Mapping{Out: "Menos"}, "words"},
		"words overrule an answer about signs":    {table("Amount,S/H", "5,S", "6,H"), Mapping{Out: "+"}, "words"},
		"an answer about signs holds among signs": {table("Amount,S/H", "5,S", "-6,H"), Mapping{Out: "+"}, "turned"},

		"a direction column decides":      {table("Amount,S/H", "5,S", "6,H"), Mapping{}, "words"},
		"a sign contradicts its word":     {table("Amount,S/H", "+5,S", "6,H"), Mapping{}, "written, words?"},
		"a debit lacks the others' minus": {table("Amount,S/H", "5,S", "-6,S"), Mapping{}, "written, words?"},

		"a plus marks the credits":            {table("Amount", "+5", "6"), Mapping{}, "marked"},
		"a minus marks the debits":            {table("Amount", "+5", "6", "-7"), Mapping{}, "written"},
		"a card's signs may be reversed":      {table("Amount", "5", "-6"), card, "written, turned?"},
		"a cardholder suggests a card":        {table("Amount,Cardholder", "5,Ida", "-6,Ida"), Mapping{}, "written, turned?"},
		"unsigned purchases suggest a card":   {table("Amount,Type", "5,Purchase", "-6,Payment"), Mapping{}, "written, turned?"},
		"balances overrule a cardholder":      {table("Amount,Cardholder,Balance", "5,Ida,9", "-6,Ida,3"), Mapping{}, "written"},
		"a card has only negative amounts":    {table("Amount", "-5"), card, "assumed written"},
		"a card has both signs on every line": {table("Amount", "+5", "-6"), card, "written"},
		"QIF has standard signs for a card":   {"!Type:CCard\nD2026-06-13\nT5\n^\nD2026-06-13\nT-6\n^\n", card, "assumed written"},

		"unsigned amounts are income":          {table("Amount", "5"), Mapping{}, "assumed written, turned"},
		"unsigned amounts on a card are spent": {table("Amount", "5"), card, "assumed turned"},
		"a cardholder puts income in doubt":    {table("Amount,Cardholder", "5,Ida"), Mapping{}, "assumed written, turned?"},
		"an unread column may mark debits":     {table("Amount,Qq", "5,debit", "6,other"), Mapping{}, "assumed written, turned, words?"},
	} {
		t.Run(name, func(t *testing.T) {
			if got := formatDirections(withValues(t, c.file, c.m).directions()); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}
