// Package banktext compares the words with which banks and people describe a payment or name a payee.
//
// This package is internal to pyvnode, and can change with every release.
//
// It works on values only, and touches no store or file.
package banktext
