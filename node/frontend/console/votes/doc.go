// Package votes serves the console's pages about a ballot: its steps, voters, cards, desk, key
// share and result. A meeting is a ballot too, and uses these pages for its members and cards.
//
// This package is internal to pyvnode, and can change with every release.
package votes
