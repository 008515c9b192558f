// Package frontend is the layer through which people and programs reach a node: the console and its
// API, the public and voting pages (web), the socket for commands (localapi), and the public address
// (reach). It has no code of its own.
//
// A front end parses its input, runs an operation or calls an application, and renders the
// result. It has no rules of its own.
//
// The tests in this directory start a whole node. They share one test program, because linking a node
// takes seconds. Each file's name begins with the front end that it uses.
//
// This package is internal to pyvnode, and can change with every release.
package frontend
