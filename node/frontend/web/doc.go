// Package web is the HTTP framework for the node's pages and API. Package console has the pages for
// operators and officers, and package public those for everyone.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with exchange.go for routes, and middleware.go for the checks that every request passes. All
// limits are in limits.go.
//
// # Request handling
//
// A [Site] lists its routes, and [Listen] creates a [Server] for it. Each request passes through
// these steps, all in middleware.go:
//
//  1. security headers, such as Content-Security-Policy
//  2. the Host check, against DNS rebinding
//  3. the origin check, against cross-site request forgery (CSRF)
//  4. routing
//  5. authentication by session or token, and the role check
//  6. reading the whole body, up to a limit
//
// The route's handler then receives an [Exchange], which holds the request and its user and has
// methods to respond. If the handler returns an error, the client gets a page or JSON with a
// message and a hint (errors.go).
//
// # Templates
//
// A page is templates/PAGE.html in its site. It defines "title" and "main", and optionally
// "width" (the class of <main>), "frame" (that of <body> on a public site) and "dock"; dot is the data passed
// to [Exchange.ShowPage]. Besides Go's built-in functions, templates can call:
//
//	{{t "records.title"}}                 a translated text; {{t "records.found" "Count" .N "Kind" .Kind}} fills in values
//	{{text .Payload}}, {{short .Kind}}    untrusted text: in full, or truncated for a table
//	{{whole .Text}}                       untrusted text without folding, for print
//	{{plain .Title}}                      untrusted text inside an attribute or an <option>
//	{{id .Digest}}, {{digest .Digest}}    an ID; a digest in groups that can be read aloud
//	{{printed .Digest}}                   a digest for print
//	{{clock .Made}}, {{ago .Heard}}       a time in a table, and a relative time
//	{{moment .At}}, {{day .Date}}, {{amount .Balance .Asset.Name}}    a localized time, date and amount
//	{{date .Date}}                        a date in a table
//	{{when .Opens .Zone}}                 an RFC 3339 time with the name of its zone
//	{{say .Announced}}                    sentences of package announce; headline also marks their tones
//	{{in "Europe/Madrid" .Time}}          a time in a given zone, the same on every machine
//	{{n .Entries}}, {{share .Part .All}}  a number; a percentage
//	{{state "good" "records.sound"}}      a status symbol (good, warn, bad, none or todo) and the text for a key
//	{{mood .Mood .State}}                 the same for text from other packages
//	{{phrase .Message}}                   a message as a sentence
//	{{hint .Hint .ToDo}}                  a problem's hint, linked to the page that resolves it
//	{{party .Origin}}                     a party's name; public pages show an unnamed one by the end of its ID
//	{{named .Message}}                    the text, with names in place of the IDs of unnamed parties
//	{{t "key" "Word" (bold .Word)}}           a text with an emphasised value
//	{{icon "check"}}, {{tag "good" .Text}}    an icon; a state in a word or two
//	{{note "warn" .First .More}}          a message; {{template "problem" .Problem}} shows an error
//	{{back "/votes" .Text}}               the link to the parent page
//	{{template "input" .Form.Field "name" .Label}}    a field with its error; see [Form]
//	{{qr .Link}}                          a QR code
//	{{if private}}                                in a private network, where KEY-private replaces a text
//	{{href "/records"}}, {{asset "style.css"}}    paths that also work behind a proxy
//
// Always print untrusted text through text, short or plain. Inline styles and scripts are
// forbidden: styles go in assets/style.css, and scripts are modules in assets/.
//
// # Texts
//
// texts/PAGE.LANGUAGE.json holds a page's texts, and each key begins with the page's name.
// TestTexts finds missing and unused keys. TestLanguages checks that the public pages are fully
// translated into each language.
//
// # Rules
//
//   - Untrusted content is sent only as a download ([Exchange.SendFile]), never for the browser to
//     render.
//   - Private data appears only in request and response bodies, never in a URL, the log or the
//     journal.
//   - Forms need no CSRF token, because cross-origin requests are rejected.
package web
