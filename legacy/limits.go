package legacy

import (
	"time"

	"pyvnode/legacy/wire"
)

// Limits bound the resources that clients can consume. A zero field selects the default.
type Limits struct {
	// Connections and PerAddress limit concurrent connections, in total and per address.
	Connections int // 4096
	PerAddress  int // 1024
	// Delayed limits the connections whose greeting the throttle is delaying. Further ones are
	// refused.
	Delayed int // 256
	// Transfers and UserTransfers limit concurrent uploads and downloads, in total and per user.
	Transfers     int // 64
	UserTransfers int // 8
	// FileSize is the maximum size of a file in bytes. Quota is the maximum total size of a user's
	// files, including uploads in progress. Files is the maximum number of files and directories
	// per user.
	FileSize int64 // 1 GiB
	Quota    int64 // 4 GiB
	Files    int   // 10,000
}

func (l Limits) withDefaults() Limits {
	setDefault(&l.Connections, 4096)
	setDefault(&l.PerAddress, 1024)
	setDefault(&l.Delayed, 256)
	setDefault(&l.Transfers, 64)
	setDefault(&l.UserTransfers, 8)
	setDefault(&l.FileSize, 1<<30)
	setDefault(&l.Quota, 4<<30)
	setDefault(&l.Files, 10_000)
	return l
}

func setDefault[T comparable](field *T, value T) {
	var zero T
	if *field == zero {
		*field = value
	}
}

// Fixed limits.
const (
	// maxTimeout is the longest idle timeout that `tout` can set.
	maxTimeout = time.Hour
	// frameTimeout limits the time to receive the rest of a frame after its first byte.
	// writeTimeout limits each write: one frame, or 32 KiB of a download.
	frameTimeout = 20 * time.Second
	writeTimeout = 20 * time.Second
	// lingerTimeout and lingerBytes limit the wait for the client to read the last reply before the
	// connection is closed.
	lingerTimeout = time.Second
	lingerBytes   = 64 << 10

	// After throttleBurst connections from one address within throttleWindow, the greeting is
	// delayed by throttleDelay (docs/design/original-protocol.md §5).
	throttleBurst  = 6
	throttleWindow = 5 * time.Second
	throttleDelay  = 3 * time.Second
	// throttleAddresses is the maximum number of addresses that the throttle tracks.
	throttleAddresses = 4096

	// maxFailures is the number of wrong passwords or codes after which the connection is closed.
	maxFailures = 3
	// maxName is the maximum length in bytes of a user name sent by a client.
	maxName = 256

	// smallFrame is the size in bytes of an idle connection's buffer.
	smallFrame = 512
	// maxCoding limits concurrent message encoding and decoding, which can take a few MiB each.
	maxCoding = 16

	// MaxListed is the maximum number of headers that `rlist` returns.
	MaxListed = 100
	// maxReplyRecords limits the packed records in one reply, in bytes before compression.
	maxReplyRecords = wire.MaxText * 3 / 4 // base64 adds a third
	// maxFailedPositions is the maximum number of bad records that `rcheck` lists.
	maxFailedPositions = 1000

	// maxHosts is the maximum number of replication hosts.
	maxHosts = 64
	// maxImage is the maximum size in bytes of the site's QR image, whose reply must fit in a
	// frame.
	maxImage = 20 << 10
	// maxSiteFile is the maximum size in bytes of the server's own state files.
	maxSiteFile = 64 << 10

	// defaultChunk is the default frame size of a download, and maxChunk the largest that `buff`
	// accepts.
	defaultChunk = 4096
	maxChunk     = 61440
	// maxDiscarded is how many bytes of a failed upload are drained so that the client can read the
	// reply.
	maxDiscarded = 64 << 20

	// maxPath and maxPathPart are the maximum lengths in bytes of a path and of a path element.
	maxPath     = 1024
	maxPathPart = 200
)
