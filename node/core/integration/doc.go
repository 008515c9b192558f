// Package integration tests the core's packages records, compare, tiles and health, and the role
// checks of authority, on real ledgers.
//
// This package is internal to pyvnode, and can change with every release.
//
// The tests share one package because each test program that contains the ledger's database and
// libp2p takes seconds to link. They cannot be in package core, whose tests must not import the
// applications. A file's name begins with the package that it tests.
package integration
