package backup

import (
	"fmt"
	"strings"
	"time"

	"pyvnode/node/core/health"
)

// ConsoleDirs matches the subdirectories of a data directory in which the console keeps a backup that is
// to be downloaded or restored. Every erasure must remove them.
const ConsoleDirs = "backup-to-*"

// ErasureNotice says where and for how long data that is erased now stays in the backups of a data
// directory. It returns "" if no backup directory is known.
func ErasureNotice(data string) string {
	log, _ := health.ReadBackupLog(data) // the node's status reports damage
	if len(log.Destinations) == 0 {
		return ""
	}
	return fmt.Sprintf("Unless you purge them, the backups in %s keep the old data until %s, or longer if backups stop or fail.",
		strings.Join(log.Dirs(), ", "), Expiry(time.Now()).Format("2 January 2006"))
}
