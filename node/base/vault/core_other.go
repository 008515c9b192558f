//go:build !unix

package vault

// disableCoreDumps does nothing, since these platforms do not write core files to the process's
// directory.
func disableCoreDumps() {}
