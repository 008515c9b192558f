// Package admin serves the console's pages for users, sessions, the journal, settings and backups,
// and for the user's own account.
//
// This package is internal to pyvnode, and can change with every release.
package admin
