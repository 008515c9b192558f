// Package console implements a node's web console: the pages for its operators, election officers
// and treasurers, and the JSON API. Package web serves it.
//
// This package is internal to pyvnode, and can change with every release.
//
// Pages contain no business rules. They call the same packages as the command line and show the
// same messages.
//
// # Packages
//
// This package has the menu, and assembles the others. Each subject owns its routes, templates and
// texts, and lists its dependencies in its Handlers and Node types. Subjects do not import each
// other, which TestLayers enforces.
//
//	home        the home page and the search
//	votes       ballots, their voters and cards
//	meetings    agenda, attendance, chairing and minutes
//	members     the member list and the vault
//	books       bookkeeping
//	statements  bank imports, registers and reconciliation
//	files       notarised and shared files
//	mail        email
//	network     set-up, parties, peers and addresses
//	readers     audiences and the member link
//	explorer    records, live view and audits
//	admin       users, settings and backups
//	api         the JSON API
//
// Code that several subjects need is in these packages:
//
//	site        unlocking, jobs and confirmation steps
//	feed        live updates
//	ballotpage  loading and displaying a ballot
//	ballotform  the forms that define a ballot
//	tasklist    the tasks of a vote or meeting
//	bookpage    loading a book, its warnings and its private names
//	peoplefile  uploaded spreadsheets of people
//
// Page names, text keys and the parts in templates/parts*.html are shared by the whole console.
// Tests that need a running node are in this package, so that the node is linked only once.
//
// # Adding a page
//
// The page "records" consists of three files and three lines:
//
//	explorer/records.go              showRecords, which calls x.ShowPage("records", data)
//	explorer/templates/records.html  the HTML; package web documents the functions
//	explorer/texts/records.en.json   the texts: {"records": {"title": "Records", …}}
//	explorer/explorer.go             in Routes: {Pattern: "GET /records", Handle: h.showRecords}
//	menu.go                          in menu: {Page: "records", Path: "/records"}
//	helpsections.go                  the section of the manual that its Help link opens
//
// A route without Needs is open to every user. If a page's path does not begin with that of a menu
// entry, list it in sections. Add it to scripts/browser.d/narrow.test.mjs too, which opens every
// page on a small screen. TestGarbled discovers new routes and calls them on a ledger full of
// malformed records.
//
// # Adding a form
//
// A form posts to its own route. The handler reads x.PostFormValue, runs an entry of package
// operations as h.Caller(x), and ends with x.Redirect, so that a reload does not repeat it.
// If it returns an error, the user gets the form back with the error and their input. TestFormMistakes
// tries that for every form, and fails for a new one that none of its states shows.
//
//   - A page that answers a form cannot be loaded again. If it has a form that takes input, the handler
//     must show that page again itself, as with [web.Form].
//   - For an irreversible action, return site.ShowStep(x, site.Step{…}) until site.IsConfirmed(x).
//     Warnings are its Notes. Only an unusual harm is its Risk, which the user has to tick.
//   - For slow work, start a job with h.StartJob. It continues if the user leaves the page.
//   - Write records with h.Writer(x), which applies the user's roles.
//   - The identities of voters and donors are in the vault. Read it inside h.Vault.Use, or
//     h.Ballots.WithRegistry for voters.
//
// # Adding an API route
//
// An entry in package operations is served if it has a Route. Add any other route to
// its subject's APIRoutes or to api/api.go, and describe it in api/openapi_test.go. Then run make
// docs, which writes openapi.json. Respond with x.SendJSON. A list uses x.ReadPaging and responds
// with [web.Rows].
//
// # Live updates
//
// Scripts keep parts of a page up to date. An element with data-live names the stream, and each
// element with data-topic inside it shows one topic. The page defines a template for each topic,
// which renders the initial view and every update:
//
//	<div data-live="{{href "/api/v1/events"}}?page=live&topics=records,status&after={{.Now}}">
//	<button data-pause aria-pressed="false">…</button>
//	<table><tbody data-topic="records">{{template "records" .Records}}</tbody></table>
//	<div data-topic="status">{{template "status" .Status}}</div>
//	</div>
//
// A form in which the user has typed survives updates, as long as its fields, buttons and hidden
// values stay the same. Give a refused form the attribute data-filled, so that it survives too.
//
// Now is h.Feed.CurrentID(), taken before reading anything else so that no update is missed. The
// topics and their templates' data are:
//
//	records      *feed.Rows[records.Listed]: new records
//	log          *feed.Rows[feed.LogLine]: new lines of the node's log, for administrators
//	replication  *feed.Replication: the replication state of other nodes
//	replicator   *feed.Rows[feed.ReplicatorLine]: new lines of the replicator's log
//	pace         []feed.PaceColumn: the rate of new records
//	status       *health.Status
//	search       *feed.SearchProgress
//	standings    *feed.Rows[records.Listed]: the newest records with their current confirmation states
//
// New records and log lines are prepended; other topics replace their content. A page about one
// ballot or book uses h.FollowParts instead of topics. Without JavaScript, users reload the page.
package console
