package election

import (
	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/record"
)

// Place identifies an entry by its position and hash.
type Place struct {
	Origin ledger.Origin
	Seq    uint64
	Hash   ledger.Hash
}

// Phase is a stage in a ballot's life cycle.
type Phase string

// The phases of a ballot.
const (
	PhaseDefined Phase = "defined" // not opened
	PhaseOpen    Phase = "open"
	PhaseClosing Phase = "closing" // the end was announced, but there is no valid close
	PhaseClosed  Phase = "closed"  // a valid close was found
)

// Result is the result of counting the causal past of an entry. It depends on nothing else, so
// every node with that entry computes the same one.
type Result struct {
	Definition *Definition
	Phase      Phase
	Opened     *Place // nil if not opened
	Closing    *Place // nil if not announced
	Close      *Place // nil without a valid close
	Domain     Place  // the entry whose past was counted, which is the close if there is one; zero for a live count
	K          int    // cosigners needed per event; 0 without cosigners, when the result is one party's word

	Verdicts      count.Verdicts // sorted
	Registrations []RegState     // accepted registrations, in the order of the registrar's log
	Questions     []QuestionTotals
	Doubtful      Amount // all late, replaced and contested voters, whether or not they voted
	Proxies       Amount // voters represented by a proxy
	Flags         []Flag
	Missing       Missing
	Alarms        []Alarm
	Sealed        *SealedVotes // only for a sealed ballot; nil before it is opened
	Beside

	tellers *TellersCount // see [Result.Attested]
}

// Beside holds a ballot's challenges and stated results. They do not affect the count.
type Beside struct {
	Challenges []Challenge
	Results    []StatedResult
}

// VoterClass classifies a voter by the newest registration.
type VoterClass string

// The classes of voters.
const (
	OnRoll       VoterClass = "roll"
	LateVoter    VoterClass = "late"
	ReplacedCard VoterClass = "replaced"              // given another card or desk after the opening
	OffRoll      VoterClass = "withdrawn-before-open" // withdrawn or replaced before the opening
)

// RegState is the state of a registration.
type RegState struct {
	*Registration
	At        Place
	Class     VoterClass
	Contested bool
	Replaced  *record.ContentID // the registration that replaced it, or nil
	Holding   ledger.Hash       // the winning cast, uncast or withdrawal; zero if none
	Annulled  bool              // two different votes share the highest number
	Stands    Action            // the action of Holding; "" if none
	Decides   bool              // this registration determines its voter's vote
	Used      int               // casts and uncasts counted toward the overwrite limit, including the first and any with bad proofs
}

// Flag is an anomaly that deserves a human's attention. It does not affect the count.
type Flag struct {
	Kind FlagKind `json:"kind"`
	ID   string   `json:"id"` // a voter ID or an electronic ID
}

// FlagKind is the kind of anomaly in a Flag.
type FlagKind string

// The kinds of flags.
const (
	FlagVoterID      FlagKind = "voter-id"      // one voter ID with several electronic IDs
	FlagElectronicID FlagKind = "electronic-id" // one electronic ID with several voter IDs
)

// Missing lists the parties that did not respond to the closing.
type Missing struct {
	Desks     []ledger.Origin `json:"desks"`     // serving desks without a shut
	Cosigners []ledger.Origin `json:"cosigners"` // cosigners without a view
}

// Alarm reports that two branches of one log are both backed, which means that more cosigners are
// Byzantine than the network tolerates.
type Alarm struct {
	Origin    ledger.Origin   `json:"origin"`
	A         AlarmEntry      `json:"a"` // the newest backed entries of the two branches
	B         AlarmEntry      `json:"b"`
	Cosigners []ledger.Origin `json:"cosigners"` // cosigners that vouched for both
}

// AlarmEntry identifies an entry in a forked log.
type AlarmEntry struct {
	Seq uint64 `json:"seq"`
	Key string `json:"key"` // the first half of its hash, 32 hex digits
}

// Challenge is a voter's objection that the ledger misrepresents what they did.
type Challenge struct {
	Event ledger.Hash      `json:"event"`
	Reg   record.ContentID `json:"reg"`
	Text  string           `json:"text"`
}

// StatedResult is an officer's claim in a result entry.
type StatedResult struct {
	Entry Place
	ResultClaim
}
