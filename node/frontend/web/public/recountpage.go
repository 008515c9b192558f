package public

import (
	"cmp"
	"crypto/sha256"
	"net/http"
	"net/url"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/frontend/web"
	"pyvnode/node/frontend/web/published"
)

// RecountPageName is the file name of the page that recounts a ledger in a browser.
const RecountPageName = "recount.html"

// RecountPageHint says how to get a program that has the page.
const RecountPageHint = `build pyvnode with "make build" or "make install", or use a package`

const recountPath = "/files/" + RecountPageName

// RecountPage is the content of recount.html. It is empty unless the program was built with it: package
// main sets it during initialisation, so that no other package depends on a generated file.
var RecountPage string

// RecountPageHash returns the SHA-256 of [RecountPage], or zero if that is empty.
var RecountPageHash = sync.OnceValue(func() ledger.Hash {
	if RecountPage == "" {
		return ledger.Hash{}
	}
	return sha256.Sum256([]byte(RecountPage))
})

var recountFile = sync.OnceValue(func() *web.StaticFile {
	return web.NewStaticFile("text/html; charset=utf-8", RecountPage)
})

var errNoRecountPage = &web.Refusal{Status: http.StatusNotFound, Reason: "not-built", Text: "recount.not-built"}

// sendRecountPage serves the same bytes to everybody, so that a saved copy has the published hash.
func sendRecountPage(x *web.Exchange) error {
	if RecountPage == "" {
		return errNoRecountPage
	}

	x.Answer.Header().Set("Content-Security-Policy", "frame-ancestors 'none'") // the file has the rest of its policy
	x.SendStatic(recountFile())
	return nil
}

// recountLink holds the data for the "recount-link" template.
type recountLink struct {
	Locked bool   // the visitor may not read all records
	URL    string // empty if the program lacks the page
}

// linkToRecount returns the link that starts a recount. shown describes the result on the current
// page, in the parameters that recountpage/inputs.js reads.
func (s *server) linkToRecount(x *web.Exchange, shown url.Values) recountLink {
	switch {
	case !s.readsAll(x):
		return recountLink{Locked: true}
	case RecountPage == "":
		return recountLink{}
	}

	current := cmp.Or(s.after, s) // only its entry file has all networks
	page := current.Href(recountPath)

	// A voting site with its own origin has to pass on the proofs that it stored.
	if l := linksFor(x, current.node); l.cast != "" && hostOf(l.public) == x.Host && hostOf(l.cast) != x.Host {
		page = l.cast + "/" + x.Language + "/recount"
	}

	shown.Set("lang", x.Language)
	return recountLink{URL: page + "#download&" + shown.Encode()}
}

// hostOf returns a URL's host and port, or "" if it is invalid.
func hostOf(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return ""
	}
	return u.Host
}

// shownTallies describes the results on the page of a ballot or meeting.
func shownTallies(ballot record.ContentID, tallies ...*ballots.Tally) url.Values {
	shown := url.Values{"subject": {ballot.String()}}
	for _, t := range tallies {
		shown.Add("digest", t.Digest.String())
	}
	return shown
}

// shownBalances describes the totals on the page of a book.
func shownBalances(b *published.PublishedBook) url.Values {
	shown := url.Values{"subject": {b.ID.String()}, "up-to": {b.UpTo.Hash.String()}}
	for _, held := range b.Held {
		shown.Add("held", string(held.Asset)+" "+held.Balance)
	}
	return shown
}

// forwardToRecount shows the page that takes the browser's proofs to the recount page.
func (s *castingServer) forwardToRecount(x *web.Exchange) error {
	site := linksFor(x, s.node).public
	if site == "" {
		return web.ErrNoPage
	}
	return x.ShowPage("recount", site+recountPath)
}
