// Package api is the stable Go interface to a node and its ledger. Its names stay compatible when
// the internal packages behind them change. Types are aliases: their fields and methods are
// documented in the package that each group names.
//
// To read a ledger, open it with [OpenForReading] or [OpenEntries], and use the [Reader]. To write,
// use [OpenForWriting]. [Elections] and [Books] work with ballots and books. [Explain] turns any
// error into a message and a hint.
//
// This package does not grow, and cannot write while a node runs. An application that stores its own
// records should use package [pyvnode/node/client].
package api
