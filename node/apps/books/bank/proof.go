package bank

import "slices"

const (
	// maxMoney limits the numeric columns that are tried against each other.
	maxMoney = 8
	// minBalanceMatches is the number of balances that must add up to rule out a coincidence.
	minBalanceMatches = 2
)

// proveByBalance looks for amount and balance columns that add up. If it finds them, it gives them
// their meanings and reports true. For each possible balance column, it tries these layouts:
//
//	an amount and the balance after it    5,15    -2,13   4,17
//	an amount and the balance before it   5,10    -2,15   4,13
//	money in, money out and the balance   5,,15   ,2,13   4,,17
func (r *parser) proveByBalance(sample []*row, columns []int) bool {
	if len(columns) < 2 || len(columns) > maxMoney {
		return false
	}

	proof := r.newBalanceProof(sample, columns)
	for _, balance := range proof.candidates(Balance) {
		if proof.takeOneColumn(balance) || proof.takeTwoColumns(balance) {
			return true
		}
	}
	return false
}

// balanceProof holds the numeric columns of a sample while they are tried against each other.
type balanceProof struct {
	parser  *parser
	sample  []*row
	columns []int
	// units holds each column's amounts. It omits the cells that cannot be parsed.
	units map[int][]int64
}

func (r *parser) newBalanceProof(sample []*row, columns []int) *balanceProof {
	trial := &parser{Mapping: Mapping{Decimal: r.decimalMark(columns...)}, asset: r.asset, sheet: r.sheet}
	units := map[int][]int64{}
	for _, i := range columns {
		for _, of := range sample {
			if n, why := trial.units(r.value(of, i)); why == "" {
				units[i] = append(units[i], n)
			}
		}
	}
	return &balanceProof{parser: r, sample: sample, columns: columns, units: units}
}

// candidates returns the columns that can have a meaning: those that have it already, or the unread
// ones if no column has it. All their cells must be amounts.
func (p *balanceProof) candidates(c Column) (columns []int) {
	r := p.parser
	for _, i := range p.columns {
		if len(p.units[i]) < len(p.sample) {
			continue
		}
		if isFree := r.columns[i] == "" && !r.has(c); r.columns[i] == c || isFree {
			columns = append(columns, i)
		}
	}
	return columns
}

// fits reports whether a column is the running balance if row n of the sample moves move(n).
func (p *balanceProof) fits(balance int, move func(n int) int64) bool {
	entries := make([]entry, len(p.sample))
	matches := 0
	for n, of := range p.sample {
		entries[n] = entry{
			Line:       n + 1,
			Units:      move(n),
			balance:    p.units[balance][n],
			hasBalance: p.parser.value(of, balance) != "",
		}
		if entries[n].Units != 0 && entries[n].hasBalance {
			matches++
		}
	}
	return matches >= minBalanceMatches && !heldAll(entries) && findContradiction(nil, entries, nil, false) == 0
}

// takeOneColumn looks for a column of signed amounts that fits a balance column, and reports whether
// it found one.
func (p *balanceProof) takeOneColumn(balance int) bool {
	r := p.parser
	for _, amount := range p.candidates(Amount) {
		if amount == balance {
			continue
		}

		units := p.units[amount]
		if p.fits(balance, func(n int) int64 { return units[n] }) {
			r.take(amount, Amount)
			r.take(balance, Balance)
			return true
		}

		// A balance before each line proves the amounts, but is not read as the running balance.
		mayBeBefore := slices.Min(units) < 0 && r.columns[balance] == ""
		if mayBeBefore && p.fits(balance, func(n int) int64 { return units[max(0, n-1)] }) {
			r.take(amount, Amount)
			r.take(balance, Ignore)
			return true
		}
	}
	return false
}

// takeTwoColumns looks for columns of money in and money out that fit a balance column, and reports
// whether it found them.
func (p *balanceProof) takeTwoColumns(balance int) bool {
	r := p.parser
	for _, in := range p.candidates(In) {
		for _, out := range p.candidates(Out) {
			if in == out || in == balance || out == balance {
				continue
			}
			if p.fits(balance, func(n int) int64 { return abs(p.units[in][n]) - abs(p.units[out][n]) }) {
				r.take(in, In)
				r.take(out, Out)
				r.take(balance, Balance)
				return true
			}
		}
	}
	return false
}
