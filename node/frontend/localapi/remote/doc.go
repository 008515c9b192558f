// Package remote implements the applications' interfaces by calling a running node through its socket,
// so that a command works alike whether or not a node is running.
//
// This package is internal to pyvnode, and can change with every release.
package remote
