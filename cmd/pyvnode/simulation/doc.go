// Package simulation tests the whole product. It applies sequences of events to one to three real
// nodes, a relay, a certificate authority and a mail server on loopback, and compares the nodes with
// a model after each event. Nodes and commands are child processes, so crashes are real.
//
// There are two kinds of check. An invariant is a condition on the nodes' stored data, and is
// checked once the nodes have caught up with each other. An assurance is a statement to a user,
// such as "your vote is safe", from a node, an auditor's check or a member's phone. Assurances are
// checked immediately, because they must never contradict the model, even briefly.
//
// Every sequence is valid: an event first brings about what it needs, such as a running node. So
// sequences can be generated, shortened and replayed as plain text. Keys and timing differ between
// runs. CONTRIBUTING.md explains how to add an event, an assurance or an invariant.
//
// Start with sequences_test.go, and then read events_test.go, assurances_test.go and
// invariants_test.go.
//
// This package is internal to pyvnode, and can change with every release.
package simulation
