// Package services is the layer for work that spans both applications, such as email, erasure and
// recounts. It has no code of its own.
//
// Start with package operations, the table of every action that changes state or exports personal
// data. Commands, pages and the API all run its entries, so roles are checked and actions are
// journalled in one place.
//
// This package is internal to pyvnode, and can change with every release.
package services
