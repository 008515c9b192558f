// Package site provides what all pages of the console share: acting as the logged-in user,
// unlocking the vault, background jobs and confirmation steps.
//
// This package is internal to pyvnode, and can change with every release.
package site
