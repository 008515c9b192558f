package public

import (
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/published"
)

// giftsData is what the page "gifts" shows: some gifts, or the parts of a long list.
type giftsData struct {
	*published.PublishedBook
	Parts []giftsPart
	Some  []*published.PublishedGift
}

// giftsPart is a range of the list of gifts, with its first and last gift.
type giftsPart struct {
	From, To    int
	First, Last *published.PublishedGift
}

// showGifts shows the range FROM-TO of the list of gifts, with each gift's history. It lets donors
// without JavaScript find their gift without revealing which it is.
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
