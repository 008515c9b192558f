package election

import (
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election/ranked"
	"pyvnode/ledger/record"
)

// Bounds of a ballot, which are part of what makes records well-formed. Lengths are in bytes.
const (
	MaxQuestions = 64
	MaxOptions   = 256 // of a question
	MaxID        = 64  // of a question or an option
	MaxDesks     = 256
	MaxLabel     = 500     // of an option, a title, a contact
	MaxText      = 4000    // of a question
	MaxName      = 128     // of a voter ID, an electronic ID, a ballot's uuid, a commitment, a time
	MaxWeight    = 1e6     // of a registration
	MaxClosings  = 64      // of a shut or view
	MaxShare     = 1e9     // of the numerator and denominator of a threshold
	MaxOverwrite = 1 << 31 // of the limit of replaced votes
	MaxProxies   = 1e6     // of the votes that one voter holds for others
	MaxAmends    = 32      // ballots that one takes the place of

	MaxSealedOverwrite = 100 // likewise in a sealed ballot, where each vote takes milliseconds to check
)

// Versions of the counting rules that this package knows, which definitions name. A program that does
// not know one counts no such ballot, rather than wrongly.
const (
	RulesVersion       = 1
	SealedRulesVersion = 2 // of ballots with secret votes
	// StatutesRulesVersion is that of open and secret ballots alike, with what statutes ask for: motions, any
	// majority, a minimum turnout, rankings, and proxies.
	StatutesRulesVersion = 3
)

// Voters says who may act for a ballot's voters.
type Voters string

// Who may act for voters.
const (
	ByCard Voters = "card"
	ByDesk Voters = "desk"
	ByBoth Voters = "both"
)

// Definition is what defines a ballot.
type Definition struct {
	ID        record.ContentID // of its record, which names the ballot
	Registrar ledger.Origin
	Title     string
	UUID      string // what events name as buuid
	Questions []Question
	Voters    Voters
	Desks     []ledger.Origin
	Opens     string // RFC 3339, for people
	Closes    string // likewise
	Zone      string // name of the time zone of both
	Weights   bool   // votes count by weight
	Late      bool   // registrations after the opening are allowed
	Original  bool   // programs of the original may vote at its desks
	// Personal says that those programs may publish birth dates and parts of names. No count asks.
	Personal  bool
	Autoclose bool // the registrar's node ends the ballot by itself when its time is over
	Test      bool
	Overwrite int // how often a vote may be replaced; -1 without limit
	Contact   string
	Language  string  // a tag such as de: of letters, papers and pages where nobody wishes another; empty if the ballot does not say
	Sealed    *Sealed // nil if votes are open
	Proxies   int     // how many votes one voter may hold for others; 0 if there are no proxies
	// Amends are the ballots of which this one takes the place, the first of them first: see [Definition.Replaces]. No count asks.
	Amends []record.ContentID
	// Version is that of the rules by which the ballot is counted. 0 stands for the oldest that know all it has.
	Version int
}

// Replaces reports whether the cards of an earlier ballot, which was never opened, are valid in
// this one: it is an amendment by the same registrar, and keeps the votes as secret.
// The earlier ballot must be the one from whose ID the card's key derives.
func (d *Definition) Replaces(old *Definition) bool {
	return d.Registrar == old.Registrar && slices.Contains(d.Amends, old.ID) && d.KeepsSecrecy(old)
}

// KeepsSecrecy reports whether votes in this ballot are at least as secret as in another one. If
// that one is secret, so is this one, with no new trustee and no lower threshold.
func (d *Definition) KeepsSecrecy(old *Definition) bool {
	if old.Sealed == nil {
		return true
	}
	isNew := func(trustee ledger.Origin) bool { return old.Trustee(trustee) == 0 }
	return d.Sealed != nil && d.Sealed.Threshold >= old.Sealed.Threshold &&
		!slices.ContainsFunc(d.Sealed.Trustees, isNew)
}

// Question is what voters are asked.
type Question struct {
	ID, Text  string
	Options   []Option
	Min, Max  int // how many options may be chosen; none at all is a blank vote whatever Min is
	Seats     int
	Threshold *Threshold
	// Motion says that the question is one: it is carried or rejected. Its options are, in this order, the votes for
	// it, those against it, and abstentions, if people can choose to abstain. Its threshold is for the first.
	Motion bool
	// Rule says that people rank the options, and how rankings are counted. Min and Max are then how many they rank.
	Rule    ranked.Rule
	Lot     []string   // all options, in an order drawn before the count, which decides ties that nothing else does; nil if none was
	Turnout *Threshold // what share of the registered has to vote, or nothing is carried and nobody elected; nil for any
}

// Option is what can be chosen.
type Option struct{ ID, Label string }

// Threshold is what share of some votes an option has to exceed, or to reach: one of More and Least is set, each a
// numerator and a denominator.
type Threshold struct {
	Of    ThresholdOf `json:"of"`
	More  [2]int64    `json:"more,omitzero"`
	Least [2]int64    `json:"least,omitzero"`
}

// ThresholdOf says of what a threshold is a share.
type ThresholdOf string

// Of what a threshold is a share.
const (
	OfRegistered ThresholdOf = "registered"
	OfCast       ThresholdOf = "cast" // valid and blank votes
	OfValid      ThresholdOf = "valid"
	// OfForAndAgainst leaves out abstentions. Only motions have it.
	OfForAndAgainst ThresholdOf = "for-and-against"
)

// Registration is what makes somebody a voter of a ballot.
type Registration struct {
	ID           record.ContentID // of its record, which events name as reg
	Ballot       record.ContentID
	BUUID        string
	VoterID      string // nuuid
	ElectronicID string // uuid
	Weight       int64
	Commit       string        // to the vault entry
	Card         CardKey       // zero if a desk acts for the voter
	Desk         ledger.Origin // zero if a card does
	Replaces     *record.ContentID
	Proxy        string // voter ID of who holds the voter's vote; see [Definition.Holder]
}
