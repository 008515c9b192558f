package cards

import (
	"encoding/base64"
	"strings"

	"golang.org/x/text/language"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
)

// Link returns the short link with which a voter votes. ballot is the one that the card was issued
// for. The card is in the fragment, which browsers do not send to the server. If lang is undetermined,
// the page follows the browser.
func Link(page string, lang language.Tag, code election.Code, network ledger.Hash, ballot record.ContentID) string {
	return localized(page, lang) + "#" + (&election.Card{Code: code, Network: network, Ballot: ballot}).Compact()
}

// maxLinkName limits the bytes of a name in a link, so that a small QR code stays easy to scan.
// It allows 48 Cyrillic or Arabic letters, which take two bytes each.
const maxLinkName = 96

// WithName adds the voter's name to a short link, so that the voting page can say whose card it is.
// The name is in the fragment too, so the node never receives it.
func WithName(link, name string) string {
	if name == "" {
		return link
	}
	if len(name) > maxLinkName {
		const ellipsis = "…"
		name = strings.ToValidUTF8(name[:maxLinkName-len(ellipsis)], "") + ellipsis
	}
	return link + "." + base64.RawURLEncoding.EncodeToString([]byte(name))
}

// Link returns the link in a voter's QR code. It is the card's full text if the page might not read
// short links, or if there is no page or no code.
func (a *About) Link(v *Voter) string {
	link := a.shortLink(v)
	if link == "" {
		return a.Text(v)
	}
	return WithName(link, v.Person.Name)
}

// shortLink returns a voter's short link, or "" if they have none.
func (a *About) shortLink(v *Voter) string {
	if !a.ShortLinks || a.Page == "" || v.Code.IsZero() {
		return ""
	}
	return Link(a.Page, a.spokenBy(v), v.Code, a.Network, a.ballotOf(v))
}

// localized returns the URL of a page in a language, or "" if there is no page.
func localized(page string, lang language.Tag) string {
	if page == "" || lang == language.Und {
		return page
	}
	return strings.TrimSuffix(page, "/") + "/" + lang.String()
}
