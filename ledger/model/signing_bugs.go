package model

// SigningBug is a fault that a test plants in the rule.
type SigningBug uint8

// The faults. The search must find each of them.
const (
	NoBug               SigningBug = iota
	AnswersNeverLapse              // a party's rollback leaves the other answers valid
	LateAnswersCount               // the same, but only for answers that are on their way
	ProofDoesNotPause              // the node's own entries come back, and one vote still suffices
	ObserversAreAwaited            // the answers of all parties are not enough without a majority
	FloorIsPermanent               // an entry that a peer has shown cannot be given up
	NothingIsWithheld              // a restored node serves its whole log at once
	OneVoteEndsPause
	PauseIsNotStored
)

// PlantedBug is a small configuration of [Signing] with a fault, and the claim that the fault breaks.
type PlantedBug struct {
	Name   string
	Model  Signing
	Breaks Claim
}

// PlantedSigningBugs has a configuration for each [SigningBug].
var PlantedSigningBugs = []PlantedBug{
	{
		Name:   "answers never lapse",
		Model:  Signing{Bug: AnswersNeverLapse, Parties: 2, Writes: 2, Accidents: 2},
		Breaks: NoForkStale,
	},
	{
		Name:   "late answers count",
		Model:  Signing{Bug: LateAnswersCount, Parties: 2, Writes: 2, Accidents: 2, LateAnswers: true},
		Breaks: NoForkStale,
	},
	{
		Name:   "proof does not pause",
		Model:  Signing{Bug: ProofDoesNotPause, Parties: 2, Writes: 4, Images: 1, Accidents: 1, Careless: true},
		Breaks: NoForkProven,
	},
	{
		Name:   "observers are awaited",
		Model:  Signing{Bug: ObserversAreAwaited, Parties: 1, Observer: true, Listed: true, Writes: 1},
		Breaks: NoEndlessWait,
	},
	{
		Name:   "the floor is permanent",
		Model:  Signing{Bug: FloorIsPermanent, Parties: 1, Writes: 1, Accidents: 2},
		Breaks: NoEndlessWait,
	},
	{
		Name:   "nothing is withheld",
		Model:  Signing{Bug: NothingIsWithheld, Parties: 1, Writes: 2, Images: 1, Accidents: 2},
		Breaks: NoForkSecondRestore,
	},
	{
		Name:   "one vote ends a pause",
		Model:  Signing{Bug: OneVoteEndsPause, Parties: 2, Writes: 2, Accidents: 1},
		Breaks: NoForkStale,
	},
	{
		Name:   "the pause is not stored",
		Model:  Signing{Bug: PauseIsNotStored, Parties: 2, Writes: 2, Accidents: 1},
		Breaks: PauseIsStored,
	},
}
