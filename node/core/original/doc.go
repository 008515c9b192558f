// Package original serves clients of the original server, PyvServer, from a node's ledger, and
// migrates an original server's data into and out of a node.
//
// This package is internal to pyvnode, and can change with every release.
//
// Start with server.go, or import.go for the migration.
//
// [Start] serves the original protocol (package legacy) from a node's ledger and users, and
// replicates records to the original servers that administrators have configured (package
// replicate). Records from clients pass the same admission checks as all others, and those that
// speak for the node's party require the matching role. Changes by administrators are recorded in
// the journal.
//
// [Import] imports an original server's data directory (package dataroot): records, users, keys and
// files. Records of private kinds are set aside and never published. [Export] writes such a
// directory.
package original
