package public

import "time"

const (
	// Recounting takes at most 1/countShare of the time, and regenerating a download
	// 1/downloadShare. A request waits up to countPatience and is then told to retry.
	countShare    = 20
	downloadShare = 1000
	countPatience = 3 * time.Second
	maxKept       = 64              // capacity of each cache of ballots, books and files
	maxCloses     = 4096            // capacity of a closeCache
	downloadLife  = 2 * time.Second // minimum time before a file is regenerated

	// maxExpiringBytes is the largest cached file that a visitor can have regenerated. The recount page
	// refuses larger entry files anyway.
	maxExpiringBytes = 64 << 20

	// Concurrent downloads, in total and per address.
	maxDownloads, addressDownloads = 16, 4
)
