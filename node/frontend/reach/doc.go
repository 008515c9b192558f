// Package reach serves a node's public address, at which voters vote and everybody sees results.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with service.go, and then test.go, which watches the address.
//
// The address is this machine's on the local network, a name with a certificate obtained by ACME,
// that of a tunnel on this machine, or that of another party or relay.
//
// A [Service] changes between them while the node runs, tests the
// address, and exchanges addresses with other nodes. A [Gateway] gives a standalone relay an address,
// and forwards its requests to one node.
package reach
