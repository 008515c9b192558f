package public

import (
	"slices"
	"time"

	"pyvnode/ledger"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/apps/books"
	"pyvnode/node/core/health"
	"pyvnode/node/frontend/web"
)

// homeData is what the page "home" shows.
type homeData struct {
	Ballots []ballots.ListedBallot // official ones, the newest first
	Secret  bool                   // some ballot is secret, or may have secret items
	Books   []books.ListedBook     // official ones, the newest first
	Partial bool                   // the visitor sees only a part of a private network
	Parties []health.Party
	Agree   int  // connected parties that have the same records
	Heard   int  // connected parties
	Doubt   bool // the comparison with some party proves too little; see [health.Doubt]
	Digest  ledger.Hash
	Before  []*networkLink // earlier networks
	After   *networkLink   // the successor network; nil for the current one
}

// DateOf returns a ballot's date, which tells apart the votes that have the same title each year.
func (homeData) DateOf(b ballots.ListedBallot) string {
	return b.Date().Local().Format(time.DateOnly)
}

func (s *server) showHome(x *web.Exchange) error {
	all, err := s.node.Elections().List(x.Context(), ballots.ListBallots{Earlier: s.after == nil}, nil)
	if err != nil {
		return err
	}
	status := s.status()
	data := homeData{Partial: !s.readsAll(x), Parties: status.Named, Digest: status.Digest, After: s.after.linkTo(x.Language)}
	for _, before := range s.before {
		data.Before = append(data.Before, before.linkTo(x.Language))
	}
	for _, b := range slices.Backward(all) {
		if b.Official && !b.Test && s.reads(x, s.gate.Ballot, b.ID) {
			data.Ballots = append(data.Ballots, b)
			data.Secret = data.Secret || b.IsMeeting || !b.Election.IsZero()
		}
	}
	books, err := s.node.Books().List(x.Context(), books.ListBooks{}, nil)
	if err != nil {
		return err
	}
	for _, b := range slices.Backward(books) {
		if b.Official && s.reads(x, s.gate.Book, b.ID) {
			data.Books = append(data.Books, b)
		}
	}
	for _, p := range status.Named {
		if p.Peer != nil {
			data.Heard++
			data.Doubt = data.Doubt || p.Doubt != ""
			if p.Peer.HasSameRecords() {
				data.Agree++
			}
		}
	}
	return x.ShowPage("home", data)
}
