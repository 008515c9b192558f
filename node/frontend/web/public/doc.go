// Package public implements the pages that need no account: elections, books and how to verify
// them, and the casting page on which voters vote with a card. Package web serves them.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with public.go, which has the routes, and cast.go for the casting page.
//
// These pages cannot write. [Node] and [Ledger] are read-only, and TestLayers checks that the
// package imports neither the vault nor anything that writes records. The only exception is
// [BallotBox], which accepts votes signed by a voter's browser.
//
// # Adding a page
//
// A page called "check" needs three files and one route:
//
//	check.go                 checkData, and showCheck, which fills it and calls x.ShowPage("check", data)
//	templates/check.html     the HTML; package web documents the functions
//	texts/check.en.json      the texts, with a file for each language
//	public.go                in routes: {Pattern: "GET /check", Open: true, Audience: web.Anybody, Localized: true, Shared: true, Handle: s.showCheck}
//
// A localized page has a path for each language, such as /ar/check. Link to it with {{href (print
// "/" (t "layout.tag") "/check")}}. A shared page is the same for everyone and is rendered at most
// once every two seconds.
//
// A script gets its texts from the template's data-text attributes (assets/words.js).
// assets/poll.js refreshes elements that have data-poll.
//
// # Anonymous lookup
//
// To find a vote or gift, the visitor's browser requests a bucket of many entries and picks the
// right one locally (k-anonymity). The node therefore does not learn which one was wanted. Package
// published builds the buckets.
//
// # The receipt verifier
//
// verify.html is a file to save and open offline. verifier.go assembles it from verify/ and some
// modules of assets/. They are joined into one script, so their top-level names must be distinct.
// Any change alters the file's hash.
package public
