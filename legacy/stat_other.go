//go:build !linux

package legacy

import "io/fs"

// statNumbers returns the mode, inode, device, link count, user, group and size, and the access,
// modification and change times in Unix seconds, as far as they are portable.
func statNumbers(info fs.FileInfo) [10]uint64 { return portableStat(info) }
