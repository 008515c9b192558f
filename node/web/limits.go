package web

import "time"

// Bounds on what clients may send and hold.
const (
	maxHeader = 32 << 10 // bytes of a request's headers
	maxBody   = 64 << 10 // bytes of a request's body, unless its route says otherwise
	drained   = 4 << 20  // bytes beyond its limit that are read of one that is too long

	maxConnections = 512 // at once
	maxQueries     = 128 // at once on one connection of HTTP/2

	headerTimeout = 10 * time.Second
	readTimeout   = 30 * time.Second
	writeTimeout  = time.Minute
	uploadTimeout = 5 * time.Minute // for the body of an upload
	idleTimeout   = 2 * time.Minute
	countTimeout  = 5 * time.Minute  // for an answer about ballots and books, which may have to be counted first
	readerTimeout = 10 * time.Second // for a client that stops reading a stream or a long file

	// Sessions end after this time without a request, and after that time in any case.
	sessionIdle = 30 * time.Minute
	sessionLife = 12 * time.Hour
	// reauthLife is how long a reauthentication lasts.
	reauthLife = 5 * time.Minute
	// maxSessions is how many sessions a user has at most; one more ends the oldest.
	maxSessions = 16

	// Streams of events, for one session or token and in all.
	sessionStreams = 4
	maxStreams     = 64

	// One-time codes.
	codeLife = 5 * time.Minute
	maxCodes = 64 // that are not used yet

	// Links for the first administrator. Whoever reads the log or the file finds one that is valid for a while.
	welcomeLife  = 2 * time.Hour
	welcomeRenew = time.Hour
	welcomeCheck = time.Minute // whether somebody administers the node by now

	// Answers that everybody gets alike are made anew after this time, when somebody asks.
	sharedLife = 2 * time.Second
	maxShared  = 512 // that are remembered
)

const (
	// Heartbeat is how often a stream on which nothing happens shows that it lives.
	Heartbeat = 15 * time.Second

	// DefaultRows is how many rows of a list an answer has, and MaxRows how many can be asked for.
	DefaultRows = 50
	MaxRows     = 200

	// MaxUpload is the size limit of a form with a file that is held in memory, such as a list of
	// 100,000 voters with addresses. Commands take larger files.
	MaxUpload = 24 << 20
)
