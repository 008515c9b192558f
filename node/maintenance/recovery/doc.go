// Package recovery backs up and restores a whole node. Package backup implements the format, and package
// stores says what a data directory contains.
//
// This package is internal to pyvnode, and can change with every release.
//
// # Files
//
//	backup.go     backing up the stores, and recording the outcome
//	scheduler.go  the backups of a running node
//	check.go      gathering the facts for the check of the last backup
//	restore.go    restoring a node or one store, and testing a backup
//	report.go     listing what a restore lost
package recovery
