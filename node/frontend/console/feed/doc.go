// Package feed collects live updates about the node once, and streams them to all clients of the
// console.
//
// This package is internal to pyvnode, and can change with every release.
package feed
