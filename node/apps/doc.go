// Package apps has the tests that use the applications through their exported APIs. The code is in
// the folders below, and in services/motions.
//
// This package is internal to pyvnode, and can change with every release.
//
// The tests share one package because each test program that contains an application takes seconds to
// link. If they were placed beside a package's internal tests, they would also make Go compile
// everything above that package again. A file's name begins with the package that it tests.
package apps
