// Package meetings serves the console's pages that only meetings have: the agenda, attendance, the
// chair's page and the minutes.
//
// This package is internal to pyvnode, and can change with every release.
package meetings
