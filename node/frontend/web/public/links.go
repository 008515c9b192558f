package public

import (
	"slices"

	"pyvnode/node/frontend/web"
)

// siteLinks are the URLs of other sites, as this visitor can reach them. Each may be empty.
type siteLinks struct {
	public, cast string
	partners     []string // the public pages of the other parties
}

func linksFor(x *web.Exchange, n Node) siteLinks {
	l := siteLinks{public: x.LinkTo(n.PublicPages()), cast: x.LinkTo(n.CastingPage())}
	l.partners = slices.DeleteFunc(n.Partners(web.HostName(x.Host)), func(url string) bool { return url == l.public })
	return l
}
