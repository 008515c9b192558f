// Package csvtable reads a table that pyvnode wrote and a person edited in a spreadsheet: the donors,
// the rules or a plan.
//
// This package is internal to pyvnode, and can change with every release.
//
// It reads only the stream that it is given, and touches no store or file.
package csvtable
