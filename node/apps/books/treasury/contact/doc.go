// Package contact parses and compares the names and postal addresses of donors and payees.
//
// This package is internal to pyvnode, and can change with every release.
//
// It works on values only, and touches no store or file.
package contact
