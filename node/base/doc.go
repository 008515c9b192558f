// Package base is the lowest layer of a node: errors with hints, settings, users and roles, text
// formats, and the vault for personal data. It has no code of its own.
//
// Every other layer may import these packages. They import nothing else below node/, except for the
// types of node/client.
//
// This package is internal to pyvnode, and can change with every release.
package base
