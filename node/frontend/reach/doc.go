// Package reach serves a node's public address, at which voters vote and everybody sees results.
//
// This package is internal to pyvnode, and can change with every release.
//
// The address is this machine's on the local network, a name with a certificate obtained by ACME,
// that of a tunnel on this machine, or that of another party or relay.
//
// A [Service] changes between them while the node runs, tests the
// address, and exchanges addresses with other nodes. A [Gateway] gives a standalone relay an address,
// and forwards its requests to one node.
//
// # Files
//
//	service.go      the address of a node, and changing it
//	config.go       settings
//	endpoint.go     the listener of an address
//	proxy.go        visitors who come through a tunnel or reverse proxy
//	outages.go      the times at which voters could not vote
//	awake.go        keeping the machine awake during a vote, with awake_other.go and awake_windows.go
//	redirect.go     redirecting plain HTTP
//	lan.go          finding this machine's address on the local network
//	certificate.go  obtaining and renewing certificates; certificatecheck.go finds damaged ones
//	problems.go     explanations of failures
//	test.go         testing and watching the address
//	polls.go        long polls through a relay
//	visitors.go     each visitor's share of a relay
//	probe.go        the HTTP request of a test, and where it may go
//	peers.go        the protocol for exchanging and testing addresses
//	gateway.go      both ends of forwarding through a relay
package reach
