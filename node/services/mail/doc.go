// Package mail sends email through the organisation's own mailbox: voting cards, reminders and
// results to voters, acknowledgements and statements to donors, and notices to officers.
//
// This package is internal to pyvnode, and can change with every release.
//
// # The queue
//
// [Sender.Send] appends one intention per recipient of a [Mailing] to the vault's outbox.
// [Service.Run] composes and sends them one at a time, and syncs each outcome to disk before it
// starts the next, so a crash loses nothing and repeats at most one message.
//
// The outbox is opened with the vault, and stays in memory only while messages wait. Sending
// therefore continues after the vault is locked, but after a restart it needs [Service.Resume].
//
// # Codes
//
// The outbox keeps the code of each emailed card, so that the same card can be sent or printed
// again. Whenever the outbox is opened, and periodically while it is sending, the codes of replaced
// cards and closed ballots are erased. A code that may have reached one address is never sent
// to another.
//
// Errors, warnings and the log never contain a password, a code or a recipient's address.
//
// # Files
//
//	service.go    the service and its status
//	mailbox.go    the mailbox settings and their encrypted file
//	address.go    validating addresses
//	mailing.go    deciding who gets a message, and queueing it
//	voters.go     the recipients and messages of a ballot; result.go has the result's
//	preview.go    checks and samples for a ballot that is not published yet
//	donors.go     the recipients and messages of a book
//	notices.go    notices to officers
//	correct.go    storing a corrected address in the vault
//	replace.go    replacing a card and emailing the new one
//	refresh.go    updating queued messages from the vault
//	compose.go    writing a queued message when it is sent
//	traces.go     where codes went, in a form that survives a restore
//	letter.go     rendering a message as text and HTML, from letter.html and texts/
//	outbox.go     the deliveries, in memory and on disk
//	sent.go       the vault's list of letters to donors, for the next treasurer
//	summary.go    counts that need no vault, and survive a restore
//	sweep.go      erasing codes and cancelling outdated messages
//	sender.go     pacing, sending and retrying
//	replies.go    whom an SMTP reply blames; streak.go decides the unclear ones
//	transport.go  failures; smtp.go and sendmail.go are the transports
package mail
