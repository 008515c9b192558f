package console

import (
	"net/url"
	"strings"

	"pyvnode/node/frontend/web"
)

// redirects lists the former paths of pages, for bookmarks. The old path is an [http.ServeMux]
// pattern, and the new one may use its wildcards.
var redirects = []struct{ old, now string }{
	{"/books/{book}/do/correct", "/books/{book}"},
	{"/elections", "/votes"},
	{"/elections/new", "/votes/new"},
	{"/settings", "/administration"},
}

func redirectRoutes() (routes []web.Route) {
	for _, r := range redirects {
		routes = append(routes, web.Route{Pattern: "GET " + r.old, Handle: func(x *web.Exchange) error {
			segments := strings.Split(r.now, "/")
			for i, segment := range segments {
				if strings.HasPrefix(segment, "{") {
					segments[i] = x.PathValue(strings.Trim(segment, "{.}"))
				}
			}
			return x.Redirect((&url.URL{Path: strings.Join(segments, "/"), RawQuery: x.URL.RawQuery}).String())
		}})
	}
	return routes
}
