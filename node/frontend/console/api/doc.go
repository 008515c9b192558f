// Package api serves the console's JSON API, which openapi.json describes. Routes for ballots,
// meetings and books are derived from the tables of package operations.
//
// This package is internal to pyvnode, and can change with every release.
package api
