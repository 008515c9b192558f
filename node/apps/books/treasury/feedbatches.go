package treasury

import (
	"cmp"
	"slices"

	"pyvnode/ledger/book"
	"pyvnode/node/apps/books/treasury/bankfeed"
	"pyvnode/node/apps/books/treasury/model"
)

// One export can list a batch of payments as a total, and another as its parts. The form that is imported
// second waits, and a person matches it with the entries of the first.

// maxBatchRefs bounds [model.LineState.Batch], which must fit into a vault entry.
const maxBatchRefs = 20

// dayAmount is a key for the lines of one day and amount.
type dayAmount struct {
	date  book.Date
	units int64
}

// batchSide holds the lines of one day and direction that either the file or the feed has, but not both.
type batchSide struct {
	rows []*model.Line
	feed []*bankfeed.Line
}

// findBatches marks new rows that may be another form of feed lines that the file lacks: either the
// parts of one such line, or the total of several.
func (w *writer) findBatches(file *bankfeed.Import, feed []*bankfeed.Line, pairs []bankfeed.Pairing) {
	if len(feed) == 0 || w.options.Alike {
		return
	}
	keyOf := func(date book.Date, units int64) dayAmount {
		return dayAmount{date, int64(cmp.Compare(units, 0))}
	}
	sides := map[dayAmount]*batchSide{}
	paired := map[*bankfeed.Line]bool{}
	overlaps := map[*bankfeed.Import]bool{}
	for i, l := range w.Lines {
		if p := pairs[i]; p.Line != nil {
			paired[p.Line] = true
			for _, in := range p.Line.Listings {
				overlaps[in.File] = overlaps[in.File] || p.Doubt == bankfeed.NoDoubt
			}
			continue
		}
		key := keyOf(l.Date, l.Units)
		sides[key] = cmp.Or(sides[key], new(batchSide))
		sides[key].rows = append(sides[key].rows, l)
	}
	for _, f := range feed {
		if side := sides[keyOf(f.Listings[0].Date, f.Units)]; side != nil && !paired[f] && !f.ListedBy(file) {
			side.feed = append(side.feed, f)
		}
	}

	itemised := map[*bankfeed.Import]bool{}
	for _, other := range w.Account.Imports {
		itemised[other] = file.Itemises(other) || other.Itemises(file)
	}

	// Amounts can add up by chance, so consider only lines that the file should have listed.
	shouldList := func(f *bankfeed.Line, isOneRow bool) bool {
		return slices.ContainsFunc(f.Listings, func(in bankfeed.Listing) bool {
			balances := file.HasBalances() && in.File.HasBalances()
			switch {
			case file.Continues(in.File), in.File.Continues(file):
				return false
			case itemised[in.File]:
				return true
			case !file.Divides(in.File, in.Date):
				return isOneRow || balances || overlaps[in.File]
			}
			return isOneRow || (balances && file.CanShare(in.File, f.Units))
		})
	}
	for _, side := range sides {
		side.pair(shouldList)
	}
}

// pair marks the batches of one day and direction.
func (b *batchSide) pair(shouldList func(f *bankfeed.Line, isOneRow bool) bool) {
	sizeOf := func(f *bankfeed.Line) int64 { return max(f.Units, -f.Units) }

	var rest []*bankfeed.Line
	for _, total := range b.feed {
		from, to := runWithSum(b.rows, (*model.Line).Size, sizeOf(total))
		if from < to && shouldList(total, b.rows[from].Line.Line == b.rows[to-1].Line.Line) {
			for _, part := range b.rows[from:to] {
				part.Batch = []string{total.Ref}
			}
			b.rows = slices.Delete(b.rows, from, to)
		} else if shouldList(total, false) {
			rest = append(rest, total)
		}
	}

	for _, total := range b.rows {
		from, to := runWithSum(rest, sizeOf, total.Size())
		for _, part := range rest[from:min(to, from+maxBatchRefs)] {
			total.Batch = append(total.Batch, part.Ref)
		}
		rest = slices.Delete(rest, from, to)
	}
}

// runWithSum returns the bounds of the first run of two or more items whose sizes add up to total. The
// bounds are equal if there is none.
func runWithSum[T any](items []T, size func(T) int64, total int64) (from, to int) {
	for i, item := range items {
		for total -= size(item); total < 0; from++ {
			total += size(items[from])
		}
		if total == 0 && i > from {
			return from, i + 1
		}
	}
	return 0, 0
}
