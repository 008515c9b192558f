// Package change carries out a handover on a running node: it proposes, approves, seals, assembles
// and checks the cut, signs, and learns of certified successors. Package handover defines the
// records, and docs/design/handover.md the rules R1 to R7 that comments here refer to.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with actions.go for the administrator's part, and steps.go for the automatic one.
//
// A [Party] keeps no progress in memory. Each step reads the ledger and the data directory and makes
// at most one durable change, so a node that is killed resumes where it stopped.
package change
