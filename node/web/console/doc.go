// Package console is the web console of a node: pages for its operators, election officers and treasurers, and the JSON
// API for their programs. Package web serves it.
//
// This package is internal to pyvnode, and can change with every release.
//
// Pages decide nothing. They call the same packages as the command line does, and show the same words.
//
// # Add a page
//
// A page called "records" is three files and two lines:
//
//	records.go               recordsData, and showRecords, which fills it and calls x.ShowPage("records", data)
//	templates/records.html   the HTML; the doc of package web lists the functions
//	texts/records.en.json    the texts: {"records": {"title": "Records", …}}
//	console.go               in menu: {Page: "records", Path: "/records"}
//	                         in routes: {Pattern: "GET /records", Handle: c.showRecords}
//
// Without Needs in its route, every user may open it. A page that is not in the menu has a line in sections instead.
// Two tests need a line for it: scripts/browser.d/narrow.test.mjs opens every page on a small screen, and fails if one is
// missing. TestGarbled finds new routes itself and calls them on a ledger full of nonsense.
//
// # Add a form
//
// A form posts to a route of its own. The handler reads x.PostFormValue, does the work inside c.withJournal, which writes it to the
// journal, and ends with x.Redirect, so that reloading the page does not repeat it.
//
//   - If something cannot be undone, ask first: return c.showStep(x, stepData{…}) until c.isConfirmed(x).
//   - If it takes long, start a job with c.startJob. It goes on when the user leaves the page.
//   - Records are written with c.writer(x), which knows the user's roles.
//   - Who the voters and donors are is in the vault. Read it inside c.vault.Use, or c.withRegistry for voters.
//
// # Add an API route
//
// Add a line to apiRoutes in api.go with the names of its query parameters, and describe it in openapi_test.go. Then run
// make docs, which writes openapi.json. Answer with x.SendJSON. A list takes x.ReadPaging and answers with [web.Rows].
//
// # Update a page live
//
// Scripts keep parts of a page up to date. An element with data-live names the stream, and an element with data-topic inside
// it shows one topic. The page defines a template for each topic, which draws the first view and every update:
//
//	<div data-live="{{href "/api/v1/events"}}?page=live&topics=records,status&after={{.Now}}">
//	<button data-pause aria-pressed="false">…</button>
//	<table><tbody data-topic="records">{{template "records" .Records}}</tbody></table>
//	<div data-topic="status">{{template "status" .Status}}</div>
//	</div>
//
// Now is c.feed.currentID(), taken before anything else is read, so that no update is missed. The topics, and the dot of each
// template:
//
//	records      *newRows[records.Listed]: new records
//	log          *newRows[LogLine]: new lines of the node's log, for administrators
//	replication  *replication: how far other nodes are
//	status       *health.Status
//	search       *searchProgress
//	standings    *newRows[records.Listed]: the newest records again, as others vouch for them now
//
// New records and log lines are added at the top; the other topics replace what was there. A page about one ballot or book uses
// c.followParts in place of topics. Without JavaScript, users reload the page to see what is new.
//
// # Files
//
//	console.go         the menu, the routes, and what the console needs of the node
//	api.go             the API; openapi.json describes it
//	overview.go        how the node is, and the first steps
//	live.go            both logs and new records as they happen
//	replicator.go      what the replicator's log tells
//	pace.go            how many records come in
//	setup.go           a network for a new node
//	backup.go          backups to take away or on another disk, and restoring one
//	waiting.go         what waits for the user
//	find.go            finds ballots, books, voters and gifts from anywhere
//	records.go         lists of records; record.go shows one, search.go searches all
//	network.go         neighbours, evidence and original servers; invite.go
//	audit.go           checks the whole ledger; recount.go checks and counts a copy
//	administration.go  users, sessions, journal and settings; enrolment.go, userfiles.go
//	elections.go       the list of ballots
//	define.go          a new or amended ballot; defineform.go reads its form
//	ballot.go          how far a ballot is, and what to do next
//	step.go            asks before something that cannot be undone
//	keypart.go         what this party has of the key of a secret ballot
//	count.go           the count of a ballot, and its files
//	checks.go          voters who may be in a ballot twice
//	desk.go            voting at a desk
//	roll.go            the voters of a ballot; voter.go shows one
//	list.go            registers a list of voters from a file; moving.go moves voters to another desk, or to cards
//	cards.go           voting cards to be printed
//	voters.go          people in the vault; person.go shows one
//	vault.go           makes, opens and locks the vault
//	books.go           the list of books
//	book.go            what a book holds
//	entry.go           the handlers of the forms that write to a book
//	entryforms.go      the table of those forms
//	entryfields.go     their kinds of fields, and the options of each
//	entryact.go        converting a submitted form into a request
//	entryparts.go      a table of amounts in them
//	inbox.go           what waits for the treasurer
//	report.go          reports; flow.go draws where money went
//	donors.go          letters to donors, their names, and lists for tax offices
//	bank.go            imports a bank's statement
//	earlier.go         what is taken over from the network before this one
//	tasks.go           the pages to which hints lead
//	jobs.go            work that goes on after its request
//	events.go          the stream of news
//	feed.go            finds out what is new, once for all who follow
//	tail.go            the newest lines of the log
//	pageparts.go       updates of a page about one ballot or book
//	limits.go          limits of uploads and of the stream
package console
