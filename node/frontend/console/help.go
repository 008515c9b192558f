package console

import (
	"cmp"
	"fmt"
	"sync"

	"pyvnode/docs"
	"pyvnode/node/frontend/manual"
	"pyvnode/node/frontend/web"
)

// helpRoutes serve the manual. They need no login, because people also need help with logging in.
func helpRoutes() []web.Route {
	return []web.Route{
		{Pattern: "GET /help", Open: true, Audience: web.Anybody, Handle: sendHelp},
		{Pattern: "GET /help/{name...}", Open: true, Audience: web.Anybody, Handle: sendHelp},
	}
}

// sendHelp sends a file of the manual, or redirects from a topic to its page.
func sendHelp(x *web.Exchange) error {
	name := cmp.Or(x.PathValue("name"), docs.ContentsTopic)
	if page, ok := docs.Find(name); ok {
		return x.Redirect("/help/" + manual.SitePath(page))
	}

	all, err := helpFiles()
	if err != nil {
		return err
	}
	file, ok := all[name]
	if !ok {
		return web.ErrNoPage
	}

	x.SendStatic(file)
	return nil
}

// helpFiles returns the files of the manual by their paths. They are sent compressed and may be cached,
// because the search index is large.
var helpFiles = sync.OnceValues(func() (map[string]*web.StaticFile, error) {
	site, err := manual.Site()
	if err != nil {
		return nil, fmt.Errorf("render the manual: %w", err)
	}

	all := map[string]*web.StaticFile{}
	for name, content := range site {
		all[name] = web.NewStaticFile(web.MediaType(name), string(content))
	}
	return all, nil
})
