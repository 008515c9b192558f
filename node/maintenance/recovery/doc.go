// Package recovery backs up and restores a whole node. Package backup implements the format, and package
// stores says what a data directory contains.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with backup.go or restore.go.
package recovery
