//go:build !linux && !darwin && !windows

package datadir

import "os"

// fileIDOf returns the zero ID, because no file system on this platform is known to have stable IDs.
func fileIDOf(*os.File) fileID { return fileID{} }
