package records

// ShortBallot and ShortVoter are the numbers of hex digits shown for a ballot ID and a registration
// ID.
const (
	ShortBallot = 8
	ShortVoter  = 12
)

// MinPrefix is the minimum number of hex digits in an abbreviated ID.
const MinPrefix = 4
