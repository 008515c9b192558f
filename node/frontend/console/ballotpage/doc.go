// Package ballotpage loads a ballot or meeting for the console's pages, and has the template parts
// that display it.
//
// This package is internal to pyvnode, and can change with every release.
package ballotpage
