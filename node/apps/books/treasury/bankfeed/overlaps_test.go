package bankfeed

import (
	"testing"

	"pyvnode/ledger/book"
)

func nthDay(n int) book.Date { return book.Date(20260301).AddDays(n) }

// testAligner returns the state after pairing a file of the days 10 to 40 with an earlier import of
// the days 1 to 35. Each of the file's rows is 500 on day 20, and has one of the pairs.
func testAligner(pairs ...Pairing) (a *aligner, earlier *Import) {
	earlier = &Import{Source: Source{Import: "earlier"}, First: nthDay(1), Last: nthDay(35)}
	a = &aligner{
		file:     &Import{Source: Source{Import: "new"}, First: nthDay(10), Last: nthDay(40)},
		pairs:    pairs,
		taken:    map[*Line]bool{},
		overlaps: map[*Import]*overlap{earlier: {agreeingOn: map[book.Date]int{}}},
	}
	for i := range pairs {
		a.file.Rows = append(a.file.Rows, Row{Date: nthDay(20), Units: 500})
		pairs[i].Line = &Line{Units: 500, Listings: []Listing{{File: earlier, Date: nthDay(20)}}}
		a.taken[pairs[i].Line] = true
	}
	return a, earlier
}

func TestMeasureOverlapsCountsRows(t *testing.T) {
	t.Parallel()
	type counts struct {
		agreeing, others, onlyFile int
		shared                     int64
	}
	for name, test := range map[string]struct {
		pair  Pairing
		setUp func(*aligner)
		want  counts
	}{
		"a pair with the same name agrees":  {pair: Pairing{likeness: sameName}, want: counts{agreeing: 1, shared: 500}},
		"a pair with the same ID agrees":    {pair: Pairing{SameID: true}, want: counts{agreeing: 1, shared: 500}},
		"a pair without a name does not":    {pair: Pairing{likeness: nameless}, want: counts{others: 1, shared: 500}},
		"a pair on two days is not counted": {pair: Pairing{Nearby: true, likeness: sameName}},
		"an ID makes such a pair shared":    {pair: Pairing{Nearby: true, SameID: true}, want: counts{shared: 500}},
		"a pending row is not shared": {
			setUp: func(a *aligner) { a.file.Rows[0].Pending = true },
			want:  counts{others: 1},
		},
		"a pending line is not shared": {
			setUp: func(a *aligner) { a.pairs[0].Line.Listings[0].Pending = true },
			want:  counts{others: 1},
		},
		"a new row on a day that the import covers is a gap": {
			setUp: func(a *aligner) { a.pairs[0].Line = nil },
			want:  counts{onlyFile: 1},
		},
		"a new row on the import's last day is no gap": {
			setUp: func(a *aligner) {
				a.pairs[0].Line = nil
				a.file.Rows[0].Date = nthDay(35)
			},
		},
	} {
		a, earlier := testAligner(test.pair)
		if test.setUp != nil {
			test.setUp(a)
		}
		a.measureOverlaps(nil)
		o := a.overlaps[earlier]
		if got := (counts{o.agreeing, o.others, o.onlyFile, o.shared}); got != test.want || o.agreeingOn[nthDay(20)] != o.agreeing {
			t.Errorf("%s: got %+v with %d on the day, want %+v", name, got, o.agreeingOn[nthDay(20)], test.want)
		}
	}
}

func TestMeasureOverlapsFindsMissingLines(t *testing.T) {
	t.Parallel()
	withoutBalance := func(a *aligner, _ *Line) { a.file.Closing = nil }

	// The earlier import has a payment on day 33 that the file lacks.
	for name, test := range map[string]struct {
		pairs   int
		setUp   func(*aligner, *Line)
		gaps    int
		missing bool
	}{
		"a file with a balance should list the line":             {gaps: 1, missing: true},
		"a file without a balance may be filtered":               {pairs: 2, setUp: withoutBalance, gaps: 1},
		"a file that has nearly all other lines is not filtered": {pairs: 3, setUp: withoutBalance, gaps: 1, missing: true},

		"a paired line is not missing":    {setUp: func(a *aligner, f *Line) { a.taken[f] = true }},
		"a pending line may be withdrawn": {setUp: func(_ *aligner, f *Line) { f.Listings[0].Pending = true }, gaps: 1},
		"the file's last day may be cut":  {setUp: func(a *aligner, _ *Line) { a.file.Last = nthDay(33) }},
		"the file may begin after its first rows, which may be late": {
			setUp: func(_ *aligner, f *Line) { f.Listings[0].Date = nthDay(20) }, gaps: 1,
		},
		"a recent payment of a newer import may have been posted late": {
			setUp: func(_ *aligner, f *Line) { f.Listings[0].File.Last = nthDay(50) }, gaps: 1,
		},
		"another reading of the same file does not count": {
			setUp: func(a *aligner, f *Line) { f.Listings[0].File.Source = a.file.Source }, gaps: 1,
		},
	} {
		a, earlier := testAligner(make([]Pairing, test.pairs)...)
		a.file.Closing = new(ClosingBalance)
		f := &Line{Units: -100, Listings: []Listing{{File: earlier, Date: nthDay(33)}}}
		if test.setUp != nil {
			test.setUp(a, f)
		}

		missing := len(a.measureOverlaps([]*Line{f})) > 0
		if gaps := a.overlaps[earlier].onlyImport; missing != test.missing || gaps != test.gaps {
			t.Errorf("%s: missing is %v with %d gaps, want %v with %d", name, missing, gaps, test.missing, test.gaps)
		}
	}
}
