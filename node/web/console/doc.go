// Package console implements a node's web console: the pages for its operators, election officers
// and treasurers, and the JSON API. Package web serves it.
//
// This package is internal to pyvnode, and can change with every release.
//
// Pages contain no business rules. They call the same packages as the command line and show the
// same messages.
//
// # Adding a page
//
// A page called "records" needs three files and two lines:
//
//	records.go               recordsData, and showRecords, which fills it and calls x.ShowPage("records", data)
//	templates/records.html   the HTML; package web documents the functions
//	texts/records.en.json    the texts: {"records": {"title": "Records", …}}
//	console.go               in menu: {Page: "records", Path: "/records"}
//	                         in routes: {Pattern: "GET /records", Handle: c.showRecords}
//
// A route without Needs is open to every user. A page that is not in the menu is listed in sections
// instead. Add it to scripts/browser.d/narrow.test.mjs too, which opens every page on a small
// screen and fails if one is missing. TestGarbled discovers new routes and calls them on a ledger
// full of malformed records.
//
// # Adding a form
//
// A form posts to its own route. The handler reads x.PostFormValue, does the work inside
// c.withJournal, and ends with x.Redirect, so that reloading the page does not repeat it.
//
//   - For an irreversible action, return c.showStep(x, stepData{…}) until c.isConfirmed(x).
//   - For slow work, start a job with c.startJob. It continues if the user leaves the page.
//   - Write records with c.writer(x), which applies the user's roles.
//   - The identities of voters and donors are in the vault. Read it inside c.vault.Use, or
//     c.withRegistry for voters.
//
// # Adding an API route
//
// Add the route and its query parameters to apiRoutes in api.go, and describe it in
// openapi_test.go. Then run make docs, which writes openapi.json. Respond with x.SendJSON. A list
// uses x.ReadPaging and responds with [web.Rows].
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
// Now is c.feed.currentID(), taken before reading anything else so that no update is missed. The
// topics and their templates' data are:
//
//	records      *newRows[records.Listed]: new records
//	log          *newRows[LogLine]: new lines of the node's log, for administrators
//	replication  *replication: the replication state of other nodes
//	status       *health.Status
//	search       *searchProgress
//	standings    *newRows[records.Listed]: the newest records with their current confirmation states
//
// New records and log lines are prepended; other topics replace their content. A page about one
// ballot or book uses c.followParts instead of topics. Without JavaScript, users reload the page.
//
// # Files
//
//	console.go         the routes, and the interface to the node
//	menu.go            the navigation; redirects.go has the former paths of pages
//	api.go             the API; openapi.json describes it
//	apioperations.go   the routes that it shares with the local socket
//	overview.go        the home page
//	live.go            live view of both logs and new records
//	replicator.go      the replicator's log
//	pace.go            the rate of new records
//	start.go           the first start
//	parties.go         changing the network's parties, and their history
//	setup.go           founding or joining a network
//	addresses.go       the node's addresses and relay
//	publicaddress.go   choosing and testing the public address; addressapi.go is its API
//	printcards.go      printing voting cards
//	backup.go          downloading, scheduling and restoring backups
//	pending.go         the user's pending tasks
//	find.go            the search for ballots, books, voters and gifts
//	records.go         lists of records; record.go shows one, search.go searches all
//	network.go         peers, evidence and original servers; invite.go
//	audit.go           auditing the ledger; recount.go audits and counts a copy
//	administration.go  users, sessions, journal and settings; enrolment.go, userfiles.go, logo.go
//	account.go         the user's own password and second factor
//	unlock.go          creating and unlocking the vault where it is needed
//	elections.go       the list of ballots
//	define.go          a new or amended ballot; defineform.go reads its form
//	ballot.go          a ballot's status and next steps
//	step.go            confirmation of irreversible actions
//	keypart.go         this party's key share of a secret ballot
//	defineread.go      converts the form into a draft
//	votetasks.go       the task list of a vote
//	meetings.go        the routes of meetings; meetingform.go creates or amends one
//	meetingtasks.go    the task list of a meeting
//	agenda.go          a meeting's agenda, and the form for an item
//	chair.go           opening, closing and amending items
//	attendance.go      checking members in and out
//	minutes.go         a meeting's results, minutes and certificate
//	count.go           a ballot's tally and its files
//	checks.go          possible duplicates in a ballot
//	desk.go            voting at a desk
//	roll.go            the voters of a ballot; voter.go shows one
//	members.go         the member list; memberimport.go updates it from a file
//	peoplefile.go      uploading and previewing a spreadsheet of people
//	list.go            adding members to a ballot; move.go moves voters to another desk or to cards
//	cards.go           printing voting cards
//	voters.go          people in the vault; person.go shows one
//	vault.go           creating, unlocking and locking the vault
//	books.go           the list of books
//	newbook.go         starting a book
//	book.go            what the pages about a book share, and its accounts
//	entries.go         a book's entries, and their search
//	transaction.go     one entry, and correcting it
//	receipts.go        attaching and sending receipts
//	bookexport.go      exports and the audit pack
//	entry.go           the handlers of the forms that write to a book
//	entryforms.go      the table of those forms
//	entryfields.go     their kinds of fields, and the options of each
//	entryact.go        converting a submitted form into a request
//	entryparts.go      their table of amounts
//	inbox.go           the treasurer's inbox
//	report.go          reports; flow.go draws the flow of money
//	donors.go          donors' letters and names, and tax claims
//	bank.go            importing a bank statement; bankpage.go prepares its page
//	earlier.go         carrying data over from the predecessor network
//	unconfirmed.go     resubmitting records that missed a change of parties
//	stolenkey.go       the alarm about the node's key, and revoking it
//	mailbox.go         email settings and notices; mailapi.go has the API for email
//	mailing.go         emailing voters and donors; mailtasks.go adds that to a vote's tasks
//	tasks.go           the pages that hints link to
//	jobs.go            background jobs
//	events.go          the event stream
//	feed.go            collecting updates for all clients
//	tail.go            the newest lines of the log
//	pageparts.go       updates of a page about one ballot or book
//	limits.go          limits of uploads and of the stream
package console
