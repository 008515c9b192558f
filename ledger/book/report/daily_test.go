package report

import (
	"math/rand/v2"
	"testing"

	"pyvnode/ledger/book"
)

func TestDailyBalancesMatchRunningSums(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	for size := 1; size < 20; size++ {
		changes := map[book.Date]int64{}
		for i := range size {
			changes[book.Date(20250101).AddDays(3*i)] = 0
		}
		b := balancesOf(changes)

		for range 50 {
			from, units := b.days[random.IntN(size)], random.Int64N(21)-10
			changes[from] += units
			b.add(from, units)

			var sum, lowest int64
			var lowestOn book.Date
			for _, day := range b.days {
				sum += changes[day]
				if b.on(day) != sum || b.on(day.AddDays(1)) != sum {
					t.Fatalf("%v: got %d on %v, want %d", changes, b.on(day), day, sum)
				}
				if day == from || (day > from && sum < lowest) {
					lowest, lowestOn = sum, day
				}
			}
			if got := b.since(from).lowestOn; got != lowestOn {
				t.Fatalf("%v: the lowest day from %v is %v, want %v", changes, from, got, lowestOn)
			}
		}
	}
}
