// Package web serves pages and an API over HTTP. It knows no page itself: package console has those of a node's
// operators and officers, and package public those that everybody sees.
//
// This package is internal to pyvnode, and can change with every release.
//
// # The life of a request
//
// A [Site] lists its routes, and [Listen] makes a [Server] of it. Each request passes these steps in order, all in
// gates.go:
//
//  1. headers that browsers obey, such as the Content-Security-Policy
//  2. the Host header, against DNS rebinding
//  3. the origin, against forms that other sites send
//  4. the route
//  5. the user, by session or token, and his roles
//  6. the body, which is read whole and has a limit
//
// Then the route's handler gets an [Exchange]: the request with its user, and methods that answer. If it returns an error,
// the client gets a page or JSON that says what went wrong and what to do (errors.go).
//
// # Templates
//
// A page is templates/PAGE.html of its site. It defines "title" and "main"; the dot is the data that the handler gave to
// [Exchange.ShowPage]. Besides Go's own functions, templates have:
//
//	{{t "records.title"}}                 a text; {{t "records.found" "Count" .N "Kind" .Kind}} fills in values
//	{{text .Payload}}, {{short .Kind}}    text that somebody else wrote: all of it, or its beginning for a table
//	{{whole .Text}}                       all of it, for paper
//	{{plain .Title}}                      the same inside an attribute or an <option>
//	{{id .Digest}}, {{digest .Digest}}    an ID; a digest in groups that can be read aloud
//	{{printed .Digest}}                   a digest on paper
//	{{clock .Made}}, {{ago .Heard}}       a time in a table, and how long ago it was
//	{{moment .At}}, {{day .Date}}, {{amount .Balance .Asset.Name}}    a time, a date and an amount as readers of the language write them
//	{{date .Date}}                        a date in a table
//	{{when .Opens .Zone}}                 a time of RFC 3339 with the name of its zone
//	{{in "Europe/Madrid" .Time}}          a time in a zone, which is the same on every machine
//	{{n .Entries}}, {{share .Part .All}}  a number; a percentage
//	{{state "good" "records.sound"}}      a sign and a word: good, warn, bad, none or todo, and the key of the word
//	{{mood .Mood .State}}                 the same for words that come from other packages
//	{{phrase .Message}}                   a message as a sentence
//	{{hint .Hint .ToDo}}                  what to do about a problem, with a link to the page where it is done
//	{{party .Origin}}                     who runs a node: a name, or the end of a peer ID
//	{{qr .Link}}                          a QR code
//	{{href "/records"}}, {{asset "style.css"}}    paths that also work behind a proxy
//
// Never print what somebody else wrote without text, short or plain. Inline styles and scripts are forbidden: styles are in
// assets/style.css, and scripts are modules in assets/.
//
// # Texts
//
// texts/PAGE.LANGUAGE.json has the texts of a page, and each key begins with the page's name. TestTexts finds keys that
// are missing or unused. TestArabic checks that pages for everybody are complete in Arabic.
//
// # Rules
//
//   - What somebody else wrote is only sent as a file to be saved ([Exchange.SendFile]), never for a browser to show.
//   - Private data is only in the bodies of requests and answers: not in an address, the log or the journal.
//   - Forms need no token, because requests from other origins are refused.
//
// # Files
//
//	server.go         options, sites, listening and shutting down
//	mounting.go       a site below a path of another one
//	gates.go          what every request passes
//	body.go           request bodies and uploads
//	reauth.go         asks for a new code before users are changed
//	exchange.go       routes; a request and its answer
//	errors.go         errors as pages and as JSON
//	login.go          the login pages, and one-time codes
//	welcome.go        the page that makes the first administrator
//	sessions.go       who is logged in
//	paper.go          pages as files that stand alone, to be printed
//	templates.go      pages and their layout
//	format.go         how texts, times and states look
//	formatledger.go   how parties, digests and QR codes look
//	chart.go          columns over time
//	texts.go          texts in several languages
//	assets.go         stylesheet and scripts
//	stream.go         server-sent events
//	shared.go         answers that are the same for everybody
//	kept.go           what outlives a server when its node starts again
//	connections.go    limits the connections
//	hosts.go          names that the server answers to
//	tls.go            the certificate, which is renewed while the server runs
//	limits.go         all limits and timeouts
package web
