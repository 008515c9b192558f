package published

import (
	"cmp"
	"maps"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books"
)

// BookMonth is one month's income and spending.
type BookMonth struct {
	Month           string // such as 2026-12
	Received, Spent string
}

// BookMonths are the months of one asset, from the first with income or spending to the last.
type BookMonths struct {
	Asset  book.Asset
	Months []BookMonth
}

// publishedMonths is the number of recent months that a page shows.
const publishedMonths = 36

// monthSums adds up income and spending by month, from a book's transactions.
type monthSums struct {
	class map[string]book.Class // by account label
	sums  map[book.Asset]map[books.Month][2]int64
}

func newMonthSums(accounts []books.BookAccount) *monthSums {
	s := &monthSums{class: map[string]book.Class{}, sums: map[book.Asset]map[books.Month][2]int64{}}
	for _, a := range accounts {
		s.class[a.Label] = a.Class
	}
	return s
}

// add adds a transaction. Refunds reduce income or spending.
func (s *monthSums) add(t *books.BookTransaction) {
	if t.Reversed {
		return
	}
	month := books.MonthOf(t.Date)
	for _, m := range t.Moves {
		from, to := s.class[m.From], s.class[m.To]
		if (from == book.Income) == (to == book.Income) && (from == book.Spending) == (to == book.Spending) {
			continue
		}
		if s.sums[m.Asset] == nil {
			s.sums[m.Asset] = map[books.Month][2]int64{}
		}
		of := s.sums[m.Asset][month]
		if from == book.Income {
			of[0] += m.Units
		}
		if to == book.Income {
			of[0] -= m.Units
		}
		if to == book.Spending {
			of[1] += m.Units
		}
		if from == book.Spending {
			of[1] -= m.Units
		}
		s.sums[m.Asset][month] = of
	}
}

// months returns the assets that have income or spending in more than one month.
func (s *monthSums) months() (all []BookMonths) {
	for asset, sums := range s.sums {
		of, months := BookMonths{Asset: asset}, slices.Sorted(maps.Keys(sums))
		since, until := months[0], months[len(months)-1]
		if since == until {
			continue
		}
		for month := max(since, until-publishedMonths+1); month <= until; month++ {
			of.Months = append(of.Months, BookMonth{month.String(), asset.Text(sums[month][0]), asset.Text(sums[month][1])})
		}
		all = append(all, of)
	}
	slices.SortFunc(all, func(a, b BookMonths) int { return cmp.Compare(a.Asset, b.Asset) })
	return first(all)
}
