// Package localapi gives other processes of the same user access to a running node, using HTTP over
// a Unix socket in its data directory. It is a private interface between processes of the same
// version on one machine.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with server.go and client.go. Commands enter through open.go, which works whether or not a
// node is running.
//
// The [Server] receives its dependencies as options and does not know how a node is assembled. A
// [Client] connects to the node on a data directory ([Dial]) and offers what packages such as
// records do on an open ledger: [Client.Writer] stores records, [Client.ImportEntries] imports
// other nodes' entries, and [Client.Snapshot] returns a consistent snapshot to read with package
// store.
//
// # Requests
//
//	GET  /v1/status                   health.Status
//	GET  /v1/holdings                 health.Holdings
//	GET  /v1/peers, /v1/links         []health.Peer, []netstatus.LinkInfo
//	GET  /v1/replication              []replicate.HostInfo
//	GET  /v1/levels, PUT              log levels, by part
//	POST /v1/only-copy                ends the wait for peers after a start
//	GET  /v1/web/welcome              the setup link for the first administrator, or ""
//	POST /v1/web/login                user name in, health.WebLogin out
//	POST /v1/records                  records in (see appendDraft); one outcomeLine out for each, as
//	                                  soon as it is durable
//	POST /v1/conditional-records      the same, with a condition after each record (see appendCondition)
//	POST /v1/standings, /v1/await     standingRequest in, []records.Standing out; await returns one, once
//	                                  it reaches the wanted state
//	POST /v1/receipts                 entry position in, receipt out
//	POST /v1/entries                  entry file in, importLine lines out
//	POST /v1/snapshots                one line with an ID; the snapshot lives as long as the request
//	GET  /v1/snapshots/{id}/value     ?key; status 204 if the key does not exist
//	POST /v1/snapshots/{id}/values    keys in (see appendText); one page of values out (see appendValue)
//	GET  /v1/snapshots/{id}/pairs     ?lower&upper&bytes; about that many bytes of pairs (see appendPair)
//	POST, an operation's Socket path  its input in; responseLine lines out; see [Call]
//
// Keys in queries are hex-encoded. An error is sent as a wireError, either as the body of a non-200
// response or at the end of a stream. Errors that callers inspect keep their type.
package localapi
