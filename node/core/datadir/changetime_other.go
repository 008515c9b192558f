//go:build !unix

package datadir

import "os"

// changeTime returns 0, because this platform has no ctime that copying tools leave alone.
func changeTime(*os.File) int64 { return 0 }
