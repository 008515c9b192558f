// Package pyvnode embeds the changelog for the manual, because package docs cannot embed a file from
// outside its directory.
//
// This package is internal to pyvnode, and can change with every release.
package pyvnode

import "embed"

// Changelog holds the file CHANGELOG.md.
//
//go:embed CHANGELOG.md
var Changelog embed.FS
