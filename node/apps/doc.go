// Package apps is the layer of applications, which give some kinds of records a meaning. It has no
// code of its own.
//
// Folder ballots holds elections and meetings, and folder books holds the bookkeeping. They do not
// import each other, and reach the node only through [pyvnode/node/core.Host]. Their counting rules
// are in ledger/election and ledger/book. Code that needs both belongs in node/services.
//
// Start with ballots/electionapp or books/bookapp, which attach an application to the node.
//
// This package is internal to pyvnode, and can change with every release.
package apps
