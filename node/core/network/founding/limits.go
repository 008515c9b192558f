package founding

import "time"

const (
	// MaxParties is the maximum number of parties invited to a new network.
	MaxParties = 64
	// MaxInvitation is the maximum size in bytes of a text passed to [Parse].
	MaxInvitation = 16 << 10

	answerAttempts = 3 // exchanges that a guest starts before it reports the founder as unreachable

	maxTries   = 16        // attempts per invitation
	maxAddrs   = 16        // addresses per node
	maxAddr    = 256       // bytes of an address
	maxMessage = 512 << 10 // bytes of a founder's message, which may contain a genesis document in base64
	maxRequest = 8 << 10   // bytes of a guest's message
	maxStreams = 16        // served concurrently

	exchangeTime = 20 * time.Second // timeout of a whole exchange
	askSoon      = 2 * time.Second  // interval for polling the founder
	askLater     = time.Minute      // maximum backoff while the founder is unreachable
)
