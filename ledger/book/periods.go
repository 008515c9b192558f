package book

import (
	"fmt"
	"iter"
	"math"
	"slices"
	"sort"
	"time"

	"pyvnode/ledger/record"
)

// YearStart is the day on which a financial year begins, as the number MMDD. Zero means 1 January.
type YearStart int32

// ParseYearStart parses a day in the form MM-DD. It rejects 29 February.
func ParseYearStart(text string) (YearStart, error) {
	t, err := time.Parse(dateLayout, "2001-"+text)
	if err != nil {
		return 0, fmt.Errorf("%q is not a day of every year: want MM-DD, such as 04-06 for 6 April", record.Shorten(text))
	}
	return YearStart(DateOf(t) % 10000), nil
}

// In returns the first day of the financial year that begins in a calendar year.
func (y YearStart) In(year int) Date { return Date(year*10000) + Date(max(y, 101)) }

// Around returns the first and the last day of the financial year that contains d.
func (y YearStart) Around(d Date) (first, last Date) {
	year := int(d / 10000)
	if d < y.In(year) {
		year--
	}
	return y.In(year), y.In(year + 1).AddDays(-1)
}

func (y YearStart) String() string { return y.In(1).String()[len("0001-"):] }

// MarshalText returns the day as MM-DD.
func (y YearStart) MarshalText() ([]byte, error) { return []byte(y.String()), nil }

// UnmarshalText parses the output of MarshalText.
func (y *YearStart) UnmarshalText(text []byte) (err error) {
	*y, err = ParseYearStart(string(text))
	return err
}

// YearStart returns the day on which the book's financial year begins. The newest note applies.
func (v *Book) YearStart() (start YearStart) {
	for _, note := range v.Notes() {
		if y, ok := note.(*YearStart); ok {
			start = *y
		}
	}
	return start
}

// seal is a [Close] that also binds notes, with the last day that is sealed from then on.
type seal struct {
	event uint32
	until Date
}

// sealedBefore returns the last day that was sealed before an event, or 0.
func (s *state) sealedBefore(event uint32) Date {
	if n := sort.Search(len(s.seals), func(i int) bool { return s.seals[i].event >= event }); n > 0 {
		return s.seals[n-1].until
	}
	return 0
}

// Sealed returns the last day of the period whose close also binds notes, or 0. See [Close.Seals].
func (v *Book) Sealed() Date { return v.sealedBefore(math.MaxUint32) }

// NotesAfterClose is like [Book.Notes], but yields each note with the last day that was sealed when
// it was written. Reports on that day or earlier ones keep the rates and plans that they had.
func (v *Book) NotesAfterClose() iter.Seq2[any, Date] {
	return func(yield func(any, Date) bool) {
		for position, note := range v.placedNotes() {
			if !yield(note, v.sealedBefore(position)) {
				return
			}
		}
	}
}

// afterTakeover is the position of a former writer's note that the successor keeps although it follows
// the entry at which the book was taken over. Such a note has no order relative to the successor's
// events, so it is placed after all of them.
const afterTakeover = math.MaxUint32

// placedNotes is like [Book.Notes], but yields each note with its position among the book's events.
func (v *Book) placedNotes() iter.Seq2[uint32, any] {
	return func(yield func(uint32, any) bool) {
		for n := range v.allNotes() {
			if !yield(n.position, n.body) {
				return
			}
		}
	}
}

// allNotes yields the notes from earlier networks, from the book's predecessors and from the book.
// It omits the notes that a former writer added after the entry at which their book was taken over,
// except those that [Books.lateNotes] returns.
func (v *Book) allNotes() iter.Seq[placedNote] {
	b := v.books
	return func(yield func(placedNote) bool) {
		for n := range v.earlierNotes() {
			if !yield(n) {
				return
			}
		}
		lineage := v.lineage()
		for n, id := range lineage {
			for i := range v.notesOf(id) {
				e, position := &b.events[i], i+v.offset()
				if n+1 < len(lineage) {
					switch cut := b.heirs[b.books[lineage[n+1]].creates[0]]; {
					case b.g.Precedes(e.id, cut.at):
					case slices.Contains(cut.lateNotes, i):
						position = afterTakeover
					default:
						continue
					}
				}
				if !yield(placedNote{position, e.content, e.body}) {
					return
				}
			}
		}
		for _, i := range v.rehearsedNotes {
			if e := &b.events[i]; !yield(placedNote{i + v.offset(), e.content, e.body}) {
				return
			}
		}
	}
}
