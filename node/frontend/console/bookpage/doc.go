// Package bookpage holds the code that the console's pages about books share. [Treasuries] reads a book
// with the private names from the vault, and loads the [View] that each page embeds.
//
// This package is internal to pyvnode, and can change with every release.
package bookpage
