// Package frontend has the tests that use a whole node through its front ends: the console and its API,
// the public pages, email and the Go client. The code is in the folders below, and in services/mail.
//
// This package is internal to pyvnode, and can change with every release.
//
// The tests share one package because each test program that contains the node takes seconds to link.
// If they were placed beside a package's internal tests, they would also make Go compile everything
// above that package again. A file's name begins with its front end.
package frontend
