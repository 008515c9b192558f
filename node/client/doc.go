// Package client lets an application put, get, follow and prove records, and read the history of a
// key, through a node's HTTP API. It stays compatible from release to release.
//
// The node's operator creates an account and a token for the application:
//
//	pyvnode user add shipping --program --role records
//
// docs/guides/build-on-the-ledger.md has a complete example.
//
// # Trust
//
// [Client.Put], [Client.Get], [Client.History] and [Client.Follow] trust the node. [Client.Receipt] and
// [Verify] do not: they check all signatures, starting from a network ID that the caller supplies.
//
// # References
//
// A reference names a record in one of three ways: by its place ([Entry.Ref]), its content ID
// ([Entry.ID]) or its header ([Entry.Header]). Any writer can reuse a header with other content, or copy
// content under another kind. A confirmed record's place is unambiguous.
//
// # Nodes
//
// References and cursors work on every node of a network, but tokens belong to one node. Observers
// serve everything except Put.
//
// If a response has a Retry-After header, the call waits that long, up to two minutes, before it returns
// the error. If the node was only busy, the call is repeated instead, for up to two minutes.
package client
