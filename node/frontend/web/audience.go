package web

import (
	"net/http"

	"pyvnode/node/base/access/users"
)

// Audience says who may use a route in a private network. A public site refuses the routes that
// declare none, and the console requires one of [readers] for them.
type Audience int

const (
	// Anybody marks routes that show nothing of a subject, or filter it for the visitor.
	Anybody Audience = iota + 1
	// OfBallot admits the audience of the path's {ballot}.
	OfBallot
	// OfBook admits the audience of the path's {book}.
	OfBook
	// Members admits the holders of a member link.
	Members
)

// readers are the roles that may read a private network in the console.
const readers = users.Admin | users.Officer | users.Desk | users.Treasurer | users.Records | users.Files

var errNoReader = &Refusal{Status: http.StatusForbidden, Reason: RoleNeeded, Text: "error.role", On: readers.String()}

// lacksReadingRole reports whether the console of a private network refuses the user.
func (x *Exchange) lacksReadingRole() bool {
	return x.server.o.Private && !x.server.site.Public && x.route.Audience != Anybody && !x.HasRole(readers)
}

// admit enforces the route's audience on a public site. If it returns false and no error, the
// request is answered.
func (x *Exchange) admit() (ok bool, err error) {
	site := &x.server.site
	switch {
	case !x.server.o.Private || !site.Public:
		return true, nil
	case x.route.Audience == 0 || site.Admit == nil:
		return false, ErrNoPage
	}
	return site.Admit(x, x.route.Audience)
}

// SetCacheControl sets the response's caching policy. In a private network, proxies may store
// nothing, and browsers must ask again.
func (x *Exchange) SetCacheControl(policy string) {
	if x.server.o.Private {
		policy = "private, no-cache"
	}
	x.Answer.Header().Set("Cache-Control", policy)
}
