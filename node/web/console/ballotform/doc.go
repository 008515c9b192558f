// Package ballotform implements the console's forms that define a ballot, a meeting or an agenda
// item, and converts between their fields and a draft.
//
// This package is internal to pyvnode, and can change with every release.
package ballotform
