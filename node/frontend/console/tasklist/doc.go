// Package tasklist derives an officer's task list from the state of a vote or meeting.
//
// This package is internal to pyvnode, and can change with every release.
package tasklist
