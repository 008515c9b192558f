// Package network serves the console's pages for founding, joining or restoring a network, changing
// its parties, and managing the node's peers and addresses.
//
// This package is internal to pyvnode, and can change with every release.
package network
