package election

import (
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/book"
	"pyvnode/ledger/election/ranked"
	"pyvnode/ledger/record"
)

// Limits on a ballot. Records that exceed them are malformed. Lengths are in bytes.
const (
	MaxQuestions = 64
	MaxOptions   = 256 // options per question
	MaxID        = 64  // length of a question or option ID
	MaxDesks     = 256
	MaxLabel     = 500     // length of an option label, title or contact
	MaxText      = 4000    // length of a question's text
	MaxName      = 128     // length of a voter ID, electronic ID, ballot uuid, commitment or time
	MaxWeight    = 1e6     // weight of a registration
	MaxClosings  = 64      // closings per shut or view
	MaxShare     = 1e9     // numerator and denominator of a threshold
	MaxOverwrite = 1 << 31 // highest limit on vote replacements
	MaxProxies   = 1e6     // proxy votes per holder
	MaxAmends    = 32      // ballots that one ballot amends

	MaxSealedOverwrite = 100 // like MaxOverwrite for a sealed ballot, where verifying a vote takes milliseconds
)

// The supported versions of the counting rules. Each definition specifies one. A program refuses to
// count a ballot with an unknown version rather than miscount it.
const (
	RulesVersion       = 1
	SealedRulesVersion = 2 // adds secret votes
	// StatutesRulesVersion covers both open and secret ballots, and adds features that bylaws
	// require: motions, arbitrary majorities, a minimum turnout, ranked voting and proxies.
	StatutesRulesVersion = 3
	// MeetingRulesVersion adds secret ballots with a sole trustee, and the fields of [Meeting]. Only
	// ballots that need it use it, because release 0.1.0 cannot count them.
	MeetingRulesVersion = 4
	// ProofRulesVersion counts only partial decryptions that have a share proof, and adds a
	// [Method] and the checks of [Proceedings] to meetings. Only secret ballots and meetings with
	// trustees or tellers use it, because release 0.2.0 cannot count them.
	ProofRulesVersion = 5
)

// Voters specifies how a ballot's voters vote: by card, at a desk, or either way.
type Voters string

// The ways of voting.
const (
	ByCard Voters = "card"
	ByDesk Voters = "desk"
	ByBoth Voters = "both"
)

// Definition describes a ballot.
type Definition struct {
	ID        record.ContentID // content ID of the defining record, which identifies the ballot
	Registrar ledger.Origin
	Title     string
	UUID      string // the buuid field of events
	Questions []Question
	Voters    Voters
	Desks     []ledger.Origin
	Opens     string // RFC 3339; informational
	Closes    string // RFC 3339; informational
	Zone      string // time zone name for Opens and Closes
	Weights   bool   // votes count by weight
	Late      bool   // registration is allowed after the opening
	Original  bool   // original clients may vote at its desks
	// Personal allows original clients to publish birth dates and parts of names. It does not
	// affect the count.
	Personal  bool
	Autoclose bool // the registrar's node closes the ballot automatically at the closing time
	Test      bool
	Overwrite int // how often a vote may be replaced; -1 means unlimited
	Contact   string
	Language  string  // default language tag, such as de, for letters, papers and pages; empty if unspecified
	Sealed    *Sealed // nil unless votes are secret
	Proxies   int     // maximum number of proxy votes per holder; 0 disables proxies
	// Amends lists the ballots that this one replaces, oldest first; see [Definition.Replaces]. It
	// does not affect the count.
	Amends []record.ContentID
	// NeedsVote excludes options without a vote from the outcome. It does not affect the result
	// document; see [Result.Outcomes].
	NeedsVote bool
	Meeting   *Meeting          // set if the ballot is the roll of a meeting
	Item      *record.ContentID // the meeting of which the ballot is an item, or nil
	Members   int64             // for an item: the number or weight of all members; see [OfMembers]
	Number    string            // for an item: its place on the agenda, such as 2a; informational
	Rewords   *Rewording        // for an item that is an amendment; it does not affect the count
	By        Method            // for an item that tellers count
	// Version is the version of the counting rules. Zero means the oldest version that supports all
	// of the ballot's features.
	Version int
}

// Replaces reports whether the cards of an earlier ballot, which was never opened, are valid in
// this one: it is an amendment by the same registrar, and keeps the votes as secret.
// The earlier ballot must be the one from whose ID the card's key derives.
func (d *Definition) Replaces(old *Definition) bool {
	return d.Registrar == old.Registrar && slices.Contains(d.Amends, old.ID) && d.KeepsSecrecy(old)
}

// KeepsSecrecy reports whether votes in this ballot are at least as secret as in another one. If
// that one is secret, so is this one, with no new trustee and no lower threshold. If that one is a
// meeting, so is this one, with the same weights and items that are at least as secret. If that one
// requires share proofs, so does this one.
func (d *Definition) KeepsSecrecy(old *Definition) bool {
	if old.Rules() >= ProofRulesVersion && d.Rules() < ProofRulesVersion {
		return false
	}
	if old.Meeting != nil && !d.keepsMeeting(old) {
		return false
	}
	return keepsSealing(d.Sealed, old.Sealed)
}

// keepsSealing reports whether votes are sealed at least as well as they were. A nil argument
// stands for votes that are not sealed.
func keepsSealing(now, was *Sealed) bool {
	if was == nil {
		return true
	}
	return now != nil && now.within(was)
}

// hiddenFrom reports whether there is a release that can count the other ballot, but does not see
// this ballot at all. This ballot must then have no effect on the other's count, or the releases
// would disagree.
func (d *Definition) hiddenFrom(other *Definition) bool {
	return d.Rules() > max(other.Rules(), StatutesRulesVersion)
}

// Question is one question on a ballot.
type Question struct {
	ID, Text  string
	Options   []Option
	Min, Max  int // number of options that may be chosen; choosing none is a blank vote regardless of Min
	Seats     int
	Threshold *Threshold
	// Motion marks a question that is either carried or rejected. Its options are, in order: for,
	// against and, optionally, abstain. Its threshold applies to the first.
	Motion bool
	// Rule, if set, makes this a ranked question and selects the counting method. Min and Max then
	// limit how many options are ranked.
	Rule    ranked.Rule
	Lot     []string   // all options in an order drawn before the count, as the last tie-breaker; nil if no lot was drawn
	Turnout *Threshold // share of registered voters who must vote for anything to be carried or anyone elected; nil for no minimum
	// Details is the full text of a motion, or a note on an election. It does not affect the count.
	Details string
	// Amount is the total that a motion allows to be spent, or zero. See [LimitLine].
	Amount book.Amount
	// Shuffle asks voting pages to show the options in a random order. It does not affect the count.
	Shuffle bool
}

// Option is one possible answer to a question.
type Option struct {
	ID, Label string
	// Statement and Link present a candidate to the voters. They do not affect the count.
	Statement, Link string
}

// Threshold is the share of votes that an option must exceed (More) or reach (Least). Exactly one
// of the two is set, as a numerator and a denominator.
type Threshold struct {
	Of    ThresholdOf `json:"of"`
	More  [2]int64    `json:"more,omitzero"`
	Least [2]int64    `json:"least,omitzero"`
	// Members repeats [Definition.Members] if the base is [OfMembers].
	Members int64 `json:"members,omitempty"`
}

// ThresholdOf is the base that a threshold is measured against.
type ThresholdOf string

// The bases of a threshold.
const (
	OfRegistered ThresholdOf = "registered"
	OfCast       ThresholdOf = "cast" // valid and blank votes
	OfValid      ThresholdOf = "valid"
	// OfForAndAgainst excludes abstentions. It applies only to motions.
	OfForAndAgainst ThresholdOf = "for-and-against"
	// OfMembers includes absent members. It applies only to the items of a meeting.
	OfMembers ThresholdOf = "members"
)

// Registration entitles one voter to vote in a ballot.
type Registration struct {
	ID           record.ContentID // content ID of its record; the reg field of events
	Ballot       record.ContentID
	BUUID        string
	VoterID      string // the record's field nuuid
	ElectronicID string // the record's field uuid
	Weight       int64
	Commit       string        // commitment to the vault entry
	Card         CardKey       // zero if a desk acts for the voter
	Desk         ledger.Origin // zero if a card acts for the voter
	Replaces     *record.ContentID
	Proxy        string // voter ID of the proxy holder; see [Definition.Holder]
}
