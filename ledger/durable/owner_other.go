//go:build !linux

package durable

// Give changes the owner of a root-owned file on Linux. On this platform it does nothing.
func Give(path, like string) error { return nil }

// GiveAll calls [Give] on everything under dir on Linux. On this platform it does nothing.
func GiveAll(dir string) error { return nil }

// IsLeftToRoot compares the owners of two directories on Linux. On this platform it reports false.
func IsLeftToRoot(_, _ string) bool { return false }
