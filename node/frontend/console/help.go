package console

import (
	"cmp"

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

	site, err := manual.Site()
	if err != nil {
		return err
	}
	content, ok := site[name]
	if !ok {
		return web.ErrNoPage
	}

	x.Answer.Header().Set("Content-Type", web.MediaType(name))
	_, _ = x.Answer.Write(content) // the client may be gone
	return nil
}
