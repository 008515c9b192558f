package sealed

// Limits of a sealed ballot. They are validity rules.
const (
	MinTrustees = 2 // of a shared key; a [Ceremony] also works with a sole trustee
	MaxTrustees = 32

	MaxOptions = 64   // per question
	MaxText    = 4000 // bytes of a question, an option or a title

	MaxVote   = 32 << 10 // bytes of a sealed vote, which limits the questions; see [Election.VoteSize]
	MaxWeight = 1e9      // total weight of all votes; bounds the discrete logarithm search
)

// Limits on parsed input.
const (
	maxMessage  = 16 << 10 // bytes of a trustee's message, which has at most one point per trustee
	maxDocument = 8 << 20  // bytes of an election's or a key's document
)
