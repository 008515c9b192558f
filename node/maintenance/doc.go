// Package maintenance is the layer that works on a whole data directory: backing up, restoring,
// founding a network, catching up from a file, and installing the service. It has no code of its own.
//
// It is the highest layer, because that work involves the files of all the others. Start with package
// stores, the table of everything in a data directory.
//
// This package is internal to pyvnode, and can change with every release.
package maintenance
