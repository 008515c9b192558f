// Package simulation tests the whole product. It applies sequences of events to one to three real
// nodes, a relay, a certificate authority and a mail server on loopback, and compares the nodes with
// a model after each event. Nodes and commands are child processes, so crashes are real.
//
// Every sequence is valid: an event first brings about what it needs, such as a running node. So
// sequences can be generated, shortened and replayed as plain text. Keys and timing differ between
// runs. CONTRIBUTING.md explains how to add an event or an invariant.
//
//	simulation_test.go   the tests, their flags, and the fixed sequences
//	events_test.go       the table of events; parsing and generating sequences
//	invariants_test.go   the checks that follow each event
//	model_test.go        the model, and reading the same facts from a node
//	world_test.go        the servers and the initial state
//	process_test.go      running the program
//	careless_test.go     late and misplaced backups, badly timed restores, and forks
//	the other files      the events, by subject
//
// This package is internal to pyvnode, and can change with every release.
package simulation
