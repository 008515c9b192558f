//go:build unix

package simulation

import "fmt"

// scheme has no time limit, unlike Gift Aid.
const scheme = `{"name": "Test", "currency": "GBP", "date": "2006", "columns": [["Amount", "amount"]]}`

type taxClaim struct {
	Number   int
	Total    struct{ Balance string }
	Rows     [][]string
	Recorded []taxClaim
}

func (m *machine) taxClaim(flags ...string) taxClaim {
	return decode[taxClaim](m.unlocked(append([]string{"book", "tax-claim", book, "--scheme", m.w.write("scheme.json", scheme)}, flags...)...))
}

// claim books a gift with a declaration, and records a tax claim. That must have no earlier gift.
func (w *world) claim([]string) {
	id := w.newGiftID()
	w.office.run(donateArgs(id)...)
	w.completeGift(id)
	table := fmt.Sprintf("reference,name,email,declaration\nG%s,%s,%s,%s\n", id, donorOf(id), emailOf(id), giftDate)
	w.office.unlocked("book", "donors", book, "--read", w.write("donors.csv", table))

	c := w.office.taxClaim("--record")
	require(c.Total.Balance == id, "the claim has %q, want only %s", c.Rows, id)
	w.set(fact{kindClaim, fmt.Sprint(len(c.Recorded) + 1)}, id)
	w.claimed = true
}

func (m *machine) observeClaims(got facts) {
	if !m.w.claimed {
		return
	}
	for _, c := range m.taxClaim().Recorded {
		got.put(fact{kindClaim, fmt.Sprint(c.Number)}, c.Total.Balance)
	}
}
