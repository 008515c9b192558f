package founding

import "time"

const (
	// MaxParties is how many parties can be invited to a new network.
	MaxParties = 64
	// MaxInvitation is how many bytes a pasted text may have in which an invitation is looked for.
	MaxInvitation = 16 << 10

	maxTries   = 16        // answers that are begun to one invitation
	maxAddrs   = 16        // of one node
	maxAddr    = 256       // bytes of an address
	maxMessage = 512 << 10 // bytes of a message, which can bring a genesis document in base64
	maxRequest = 8 << 10   // bytes of a message from somebody who answers
	maxStreams = 16        // served at once

	exchangeTime = 20 * time.Second // for a whole exchange
	askSoon      = 2 * time.Second  // between two questions whether the network is founded
	askLater     = time.Minute      // the same when the founder has not answered for a while
)
