package public

import (
	"net/http"
	"strings"

	"pyvnode/ledger/book"
	"pyvnode/node/records"
	"pyvnode/node/web"
	"pyvnode/node/web/published"
)

// showMyGift shows the page on which donors find their gift. gift.js does it in the browser.
func (s *server) showMyGift(x *web.Exchange) error {
	b, err := s.bookOf(x)
	if err != nil {
		return err
	}
	return x.ShowPage("mygift", myGiftData{b})
}

// myGiftData is what the page "mygift" shows.
type myGiftData struct{ *published.PublishedBook }

// Types returns all types of entries.
func (myGiftData) Types() []book.Type { return book.Types }

// sendGiftBucket answers with a bucket of gifts, one of which is the wanted one: see [published.PublishedBook].
func (s *server) sendGiftBucket(x *web.Exchange) error {
	b, err := s.bookOf(x)
	if err != nil {
		return err
	}
	prefix, ok := strings.CutPrefix(x.PathValue("bucket"), "b")
	found, fits := b.Bucket(prefix)
	if !ok || !fits {
		return &web.Refusal{Status: http.StatusNotFound, Reason: "no-such-bucket", Text: "error.page"}
	}
	places := make([]records.Place, len(found))
	for i := range found {
		places[i] = found[i].Place
	}
	standings, err := s.standings(x, places)
	if err != nil {
		return err
	}
	for i := range standings {
		if standings[i].Cosigners > 0 {
			found[i].Standing = &standings[i]
		}
	}
	return x.SendJSON(web.Rows[published.PublishedGift]{Rows: found})
}
