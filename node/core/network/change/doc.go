// Package change carries out a handover on a running node: it proposes, approves, seals, assembles
// and checks the cut, signs, and learns of certified successors. Package handover defines the
// records, and docs/operating/parties.md the rules R1 to R7 that comments here refer to.
//
// This package is internal to pyvnode, and can change with every release.
//
// A [Party] keeps no progress in memory. Each step reads the ledger and the data directory and makes
// at most one durable change, so a node that is killed resumes where it stopped.
//
// # Files
//
//	party.go     the Party type and its local decisions
//	plan.go      turning an administrator's request into terms
//	actions.go   the administrator's actions: propose, approve, withdraw, finish
//	steps.go     the automatic steps: seal, assemble, sign, collect signatures
//	work.go      the unfinished work of applications, which can delay a change
//	gate.go      refusing writes after a seal
//	cuts.go      storing, checking and serving cuts
//	follow.go    adopting chains, and alarms about them
//	exchange.go  the protocol that transfers chains
//	status.go    the progress of a change, for commands and pages
//	warnings.go  the warnings in a node's status
package change
