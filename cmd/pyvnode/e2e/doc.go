// Package e2e has the end-to-end tests, which run pyvnode as a user does. The test binary doubles as
// the program: see TestMain.
//
// This package is internal to pyvnode, and can change with every release.
//
// Most tests are command scripts in testdata/script, which TestScripts runs. The others follow the
// guides, kill nodes, or compare the program with earlier releases.
package e2e
