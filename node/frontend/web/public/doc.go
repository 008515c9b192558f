// Package public implements the pages that need no account: elections, books and how to verify
// them, and the casting page on which voters vote with a card. Package web serves them.
//
// This package is internal to pyvnode, and can change with every release.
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
//
// # Files
//
//	public.go     the routes, and the interface to the node
//	guard.go      who may read what in a private network
//	links.go      links to the voting page and to other parties
//	home.go       the home page: all elections and books
//	earlier.go    the sites of predecessor networks
//	check.go      how to verify the ledger yourself
//	election.go   an election's result
//	meeting.go    a meeting's results
//	explanation.go the wording of a motion, and candidates' statements
//	papers.go     an election's printable minutes and certificate; meetingminutes.go has a meeting's
//	myvote.go     looking up one's own vote
//	votes.go      the list of voters
//	openbook.go   a book's overview
//	mygift.go     looking up one's own gift
//	gifts.go      the list of gifts
//	cast.go       the casting page
//	mycard.go     whether a card's vote is confirmed, and whether it was counted
//	hall.go       the long poll that phones follow in a meeting, and the projector page
//	owncard.go    generating a card in the voter's browser
//	device.go     auditing a device that encrypts votes
//	files.go      downloads of elections, books and the whole ledger
//	tiles.go      receipts, and the logs in transparency log format
//	verifier.go   verify.html, which checks receipts
//	countcache.go the cache of counted ballots and books
//	download.go   the cache of large generated files
//	limits.go     limits on recounts and downloads
package public
