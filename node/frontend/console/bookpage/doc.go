// Package bookpage lets the console's pages link to books, and read them with the private names
// from the vault.
//
// This package is internal to pyvnode, and can change with every release.
package bookpage
