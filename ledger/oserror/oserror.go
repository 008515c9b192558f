// Package oserror classifies errors of the operating system.
//
// This package is internal to pyvnode, and can change with every release.
//
// On Windows, package syscall defines POSIX names such as ENOSPC, but the system never returns
// their values. A comparison with one compiles and is always false, so "make lint" allows those
// names only here.
package oserror

import (
	"errors"
	"slices"
	"strings"
)

// IsAddressInUse reports whether err says that another socket has an address.
func IsAddressInUse(err error) bool {
	return err != nil && slices.ContainsFunc(addressInUse, func(code error) bool {
		return errors.Is(err, code) || strings.Contains(err.Error(), code.Error()) // libp2p keeps only the text
	})
}

// IsDiskFull reports whether err says that a disk or the user's quota is full.
func IsDiskFull(err error) bool {
	return slices.ContainsFunc(diskFull, func(code error) bool { return errors.Is(err, code) })
}

// IsExhausted reports whether err says that the process has run out of memory or file descriptors.
func IsExhausted(err error) bool {
	return slices.ContainsFunc(exhausted, func(code error) bool { return errors.Is(err, code) })
}

// IsReadOnly reports whether err says that a file system is read-only.
func IsReadOnly(err error) bool { return errors.Is(err, readOnly) }

// IsFamilyUnsupported reports whether err says that sockets of an address family cannot be made.
func IsFamilyUnsupported(err error) bool { return errors.Is(err, familyUnsupported) }

// IsFileInUse reports whether err may mean that another program has a file open. Only Windows refuses
// to rename such a file.
func IsFileInUse(err error) bool {
	return slices.ContainsFunc(fileInUse, func(code error) bool { return errors.Is(err, code) })
}

// IsDeviceFault reports whether err says that a disk failed to read or write.
func IsDeviceFault(err error) bool {
	return slices.ContainsFunc(deviceFault, func(code error) bool { return errors.Is(err, code) })
}

// CannotOpen returns the errors that keep a process from opening a file, but say nothing about the
// file's content.
func CannotOpen() []error { return slices.Clone(cannotOpen) }
