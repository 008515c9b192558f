package public

import (
	"net/http"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/node/core/records"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/published"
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
type myGiftData struct {
	*published.PublishedBook
}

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
	for i := range found {
		// The gifts of a book that spans a change of parties are in several networks.
		standings, err := s.siteOf(found[i].Ended).standings(x, []records.Place{found[i].Place})
		if err != nil {
			return err
		}
		if standings[0].Cosigners > 0 {
			found[i].Standing = &standings[0]
		}
	}
	return x.SendJSON(web.Rows[published.PublishedGift]{Rows: found})
}

// sendGiftReceipt answers with the receipt of a gift, which the path names by its entry's hash. Unlike
// other receipts it needs no member link, because the book's page shows all that the record says.
func (s *server) sendGiftReceipt(x *web.Exchange) error {
	b, err := s.bookOf(x)
	if err != nil {
		return err
	}
	hash, err := ledger.ParseHash(x.PathValue("entry"))
	if err != nil {
		return web.ErrNoPage
	}
	gift := b.GiftIn(hash)
	if gift == nil {
		return web.ErrNoPage
	}

	raw, err := s.node.Tiles().ReceiptOf(x.Context(), gift.Ended, gift.Place)
	if err != nil {
		return err
	}
	return x.SendFile("donation.receipt", "text/plain; charset=utf-8", raw)
}
