// Package peoplefile reads an uploaded spreadsheet of people for the console, and previews its
// errors.
//
// This package is internal to pyvnode, and can change with every release.
package peoplefile
