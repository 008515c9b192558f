// Package ballotform implements the console's forms that define a ballot, a meeting or an agenda
// item, and converts between their fields and a draft. It also serves the review of a draft,
// from which an officer publishes it, or opens it and sends the cards.
//
// This package is internal to pyvnode, and can change with every release.
package ballotform
