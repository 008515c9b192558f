//go:build !linux && !darwin && !windows

package datadir

import "os"

// fileIDOf knows no file system with stable IDs on this platform.
func fileIDOf(*os.File) fileID { return fileID{} }
