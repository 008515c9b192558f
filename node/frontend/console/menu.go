package console

import (
	"slices"

	"pyvnode/node/base/access/users"
	"pyvnode/node/frontend/web"
)

// menu returns the navigation: first what people come to do, then the pages about the node.
func menu(private bool) []web.MenuEntry {
	all := []web.MenuEntry{
		{Page: "overview", Path: "/", Text: "menu.home", Icon: "home"},
		{Page: "votes", Path: "/votes", Owns: "/elections", Text: "menu.votes", Icon: "vote", Needs: users.Officer | users.Desk},
		{Page: "books", Path: "/books", Text: "menu.books", Icon: "book", Needs: users.Treasurer},
		{Page: "members", Path: "/members", Text: "menu.members", Icon: "people", Needs: users.Officer},
		{Page: "files", Path: "/files", Icon: "file", Needs: users.Files},
		{Text: "menu.node", Icon: "node", Entries: []web.MenuEntry{
			{Page: "network", Path: "/network"},
			{Page: "records", Path: "/records"},
			{Page: "live", Path: "/live"},
			{Page: "audit", Path: "/audit"},
			{Page: "administration", Path: "/administration", Needs: users.Admin},
		}},
	}
	if private {
		all = slices.Insert(all, len(all)-1, web.MenuEntry{Page: "readers", Path: "/readers", Icon: "eye", Needs: users.Officer | users.Treasurer})
	}
	return all
}

// sections maps a page to its menu entry, if its path does not begin with that of the entry.
var sections = map[string]string{
	"address": "votes", "newmeeting": "votes",
	"record": "records", "setup": "network", "invited": "network", "invitation": "network",
	"backup": "administration", "recount": "audit", "earlier": "network", "parties": "network",
}
