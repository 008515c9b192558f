package audience

import (
	"context"
	"crypto/ed25519"
	"net/url"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// LinkPath is the path of a member link below the public pages. Its code follows as the fragment,
// which browsers do not send.
const LinkPath = "/members"

// LinkKey returns the key of a member link's code. It is a card of no network and no ballot, so it
// survives a change of parties.
func LinkKey(code election.Code) ed25519.PrivateKey {
	return code.CardKey(ledger.Hash{}, record.ContentID{})
}

// linkCode derives a link's code from the salt in its record, so that the node need not store it.
func (g *Gate) linkCode(salt string) (code election.Code, err error) {
	const alphabet = "0123456789ABCDEFGHJKMNPQRSTVWXYZ"
	text := g.mac("member link\n" + salt)[:election.CodeLength-1]
	for i, b := range text {
		text[i] = alphabet[int(b)%len(alphabet)]
	}
	for _, check := range alphabet { // exactly one is the check character
		if code, err = election.ParseCode(string(text) + string(check)); err == nil {
			break
		}
	}
	return code, err
}

// CurrentLink returns the code of this party's member link, and reports whether it has one. A nil gate
// has none.
func (g *Gate) CurrentLink(ctx context.Context) (code election.Code, ok bool, err error) {
	if g == nil {
		return code, false, nil
	}
	state, err := g.Access.State(ctx)
	if err != nil {
		return code, false, err
	}
	if code, err = g.linkCode(state.Salts[g.Node]); err != nil {
		return code, false, err
	}
	return code, g.hasLink(ctx, election.CardKeyOf(LinkKey(code))), nil
}

// LinkURL returns the member link with a code, given the URL of the public pages.
func LinkURL(pages string, code election.Code) string { return pages + LinkPath + "#" + code.Print() }

// ParseLink returns the URL of the public pages in a member link, and its code.
func ParseLink(link string) (pages string, code election.Code, err error) {
	pages, fragment, _ := strings.Cut(strings.TrimSpace(link), LinkPath+"#")
	u, invalid := url.Parse(pages)
	isWebURL := invalid == nil && (u.Scheme == "http" || u.Scheme == "https")
	if code, err = election.ParseCode(fragment); err != nil || !isWebURL {
		return "", code, problem.Refuse(problem.ClassUsage, "bad-link", "copy all of it, including the code after the #", "this is not a member link")
	}
	return pages, code, nil
}
