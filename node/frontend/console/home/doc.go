// Package home serves the console's home page, with the user's pending tasks, and the search for
// ballots, books, voters and gifts.
//
// This package is internal to pyvnode, and can change with every release.
package home
