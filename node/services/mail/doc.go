// Package mail sends email through the organisation's own mailbox: voting cards, reminders and
// results to voters, acknowledgements and statements to donors, and notices to officers.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with mailing.go, which queues the messages, and sender.go, which sends them.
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
package mail
