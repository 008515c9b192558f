package web

import "time"

// Limits on clients' requests and resources.
const (
	maxHeader = 32 << 10 // bytes of a request's headers
	maxBody   = 64 << 10 // bytes of a request's body, unless its route says otherwise
	drained   = 4 << 20  // extra bytes discarded from an oversized body

	maxConnections = 512  // at once
	maxPolls       = 8192 // long polls, which do not count as connections
	maxWaits       = 1024 // writes that wait for confirmation, which do not count as connections
	maxQueries     = 128  // concurrent streams per HTTP/2 connection

	headerTimeout = 10 * time.Second
	readTimeout   = 30 * time.Second
	writeTimeout  = time.Minute
	uploadTimeout = 5 * time.Minute  // for the body of an upload
	turnTimeout   = 20 * time.Second // for a large request that waits to be processed
	idleTimeout   = 2 * time.Minute
	countTimeout  = 5 * time.Minute  // for responses that may need a ballot or book to be counted first
	readerTimeout = 10 * time.Second // for a client that stops reading a stream, or a file from the console

	// stallTimeout is how long one chunk of a public download may take. Proxies and kernels buffer
	// megabytes, and accept more only in bursts. At 0.1 Mbit/s, it allows for a burst of 3.75 MB.
	stallTimeout = 5 * time.Minute
	writeChunk   = 32 << 10  // bytes
	proxyBuffer  = 128 << 10 // bytes; see [Exchange.limitProxyBuffer]

	// The idle timeout and the maximum lifetime of a session.
	sessionIdle = 30 * time.Minute
	sessionLife = 12 * time.Hour
	// reauthLife is how long a reauthentication lasts.
	reauthLife = 5 * time.Minute
	// maxSessions limits the sessions per user. Starting another ends the oldest.
	maxSessions = 16

	// Limits on a form that is submitted after its session has ended. The login fields must be within
	// the first maxLoginFields bytes. The page "relogin" carries up to maxCarried bytes in
	// maxCarriedParts parts. At most maxCarrying large forms are read at once.
	maxLoginFields  = 8 << 10
	maxCarried      = 4 << 20
	maxCarriedParts = 10_000
	maxCarrying     = 4

	// Event streams per session or token, and in total.
	sessionStreams = 4
	maxStreams     = 64

	// One-time codes.
	codeLife = 5 * time.Minute
	maxCodes = 64 // unused codes

	// Links for the first administrator. They are renewed early, so that the one in the file is
	// always valid for a while.
	welcomeLife  = 2 * time.Hour
	welcomeRenew = time.Hour
	welcomeCheck = time.Minute // how often to check whether an administrator exists

	// sharedLife is how long a shared response is cached.
	sharedLife = 2 * time.Second
	maxShared  = 512 // cached responses
)

const (
	// Heartbeat is the keep-alive interval of an idle event stream.
	Heartbeat = 15 * time.Second

	// DefaultRows and MaxRows are the default and maximum page sizes of a list.
	DefaultRows = 50
	MaxRows     = 200

	// MaxUpload is the size limit of a form with a file that is held in memory, such as a list of
	// 100,000 voters with addresses. Commands take larger files.
	MaxUpload = 24 << 20
)
