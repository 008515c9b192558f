package public

import (
	"pyvnode/node/web"
	"pyvnode/node/web/published"
)

// giftsData is what the page "gifts" shows: some gifts, or the parts of a long list.
type giftsData struct {
	*published.PublishedBook
	Parts []giftsPart
	Some  []*published.PublishedGift
}

// giftsPart is a part of the list of gifts, with the numbers of the first and the last in it, and their days.
type giftsPart struct {
	From, To    int
	First, Last *published.PublishedGift
}

// showGifts shows a part of the list of gifts, FROM-TO, with what happened to each. So donors without JavaScript do not
// reveal their gift either.
func (s *server) showGifts(x *web.Exchange) error {
	b, err := s.bookOf(x)
	if err != nil {
		return err
	}
	from, to, err := s.readRange(x, b.Gifts())
	if err != nil {
		return err
	}
	data := giftsData{PublishedBook: b}
	if to-from <= web.MaxRows {
		for n := from; n < to; n++ {
			data.Some = append(data.Some, b.Gift(n+1))
		}
		return x.ShowPage("gifts", data)
	}
	for at, end := range splitRange(from, to) {
		data.Parts = append(data.Parts, giftsPart{at, end, b.Gift(at + 1), b.Gift(end)})
	}
	return x.ShowPage("gifts", data)
}
