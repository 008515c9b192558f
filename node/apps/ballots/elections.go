package ballots

import (
	"context"
	"encoding/json"
	"time"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/core/records"
)

// Reader answers queries about a ledger's ballots. A ballot is identified by its title or a prefix
// of its content ID, and is also looked up in earlier networks. Refusals are of type [*problem.RefusedError]. Slow calls report their
// progress.
type Reader interface {
	// List returns the stored ballots: the official ones in order of definition, then the
	// unofficial ones. It leaves out the items of meetings, unless they await a decision.
	List(ctx context.Context, _ ListBallots, p problem.Progress) ([]ListedBallot, error)
	// Status returns a ballot's progress and the parties it is waiting for.
	Status(ctx context.Context, q BallotQuestion, p problem.Progress) (*BallotStatus, error)
	// Tally counts a ballot.
	Tally(ctx context.Context, q TallyQuestion, p problem.Progress) (*Tally, error)
	// Explain returns the full history of one voter, registration or event.
	Explain(ctx context.Context, q ExplainQuestion, p problem.Progress) (*Story, error)
	// Events calls each for every event and its verdict, in order of event ID.
	Events(ctx context.Context, q EventsQuestion, p problem.Progress, each func(*ToldEvent) error) error
	// Strays returns the votes that belong to no ballot, with the reasons.
	Strays(ctx context.Context, _ ListBallots, p problem.Progress) ([]Stray, error)
	// Certificate returns the result document with the signed results of cosigners.
	Certificate(ctx context.Context, q BallotQuestion, p problem.Progress) (*Certificate, error)
	// Voters calls each for every voter, in order of registration. The Voter is reused between
	// calls.
	Voters(ctx context.Context, q VotersQuestion, p problem.Progress, each func(*Voter) error) error
}

// Elections adds write operations to [Reader]. A refused operation writes nothing.
type Elections interface {
	Reader
	// Act writes one record of an officer or a desk.
	Act(ctx context.Context, a Act, p problem.Progress) (*Acted, error)
	// Enroll registers voters or replaces their registrations. It validates all of them before
	// writing any. Identical existing registrations are skipped, so an interrupted call can be
	// repeated.
	Enroll(ctx context.Context, e Enrolling, p problem.Progress) (*Enrolled, error)
}

// ListBallots asks for all ballots.
type ListBallots struct {
	// Deciding limits the list to ballots that may need a decision from this node's officer as a
	// trustee. It is much faster.
	Deciding bool `json:"deciding,omitempty"`
	// Earlier starts the list with the ballots from before the parties last changed.
	Earlier bool `json:"earlier,omitempty"`
}

// BallotName names a ballot.
type BallotName struct {
	ID    record.ContentID `json:"ballot"`
	Title string           `json:"title"`
	UUID  string           `json:"uuid"`
	Test  bool             `json:"test,omitempty"`
	// Language is the language tag of the ballot's texts, or empty if unspecified.
	Language string `json:"language,omitempty"`
	// Amends lists the ballots that this one superseded before it opened, oldest first. Their cards
	// remain valid.
	Amends []record.ContentID `json:"amends,omitempty"`
	// IsMeeting is set for a meeting, and ItemOf for an item of one.
	IsMeeting bool              `json:"is_meeting,omitempty"`
	ItemOf    *record.ContentID `json:"item_of,omitempty"`
}

// ListedBallot is an item in a list of ballots.
type ListedBallot struct {
	BallotName
	Registrar ledger.Origin `json:"registrar"`
	// Official is set if the ballot is in its registrar's log, and the genesis document names that
	// registrar.
	Official bool `json:"official"`
	// Why says why the ballot is not official.
	Why        string         `json:"why,omitempty"`
	At         records.Place  `json:"at"`
	Phase      election.Phase `json:"status,omitempty"` // set for official ballots only
	Registered int64          `json:"registered"`
	Voted      int64          `json:"voted"`
	// Election is the hash of the document that a secret ballot's votes are encrypted to. It is
	// zero until the key is generated.
	Election ledger.Hash `json:"election,omitzero"`
	Hidden   bool        `json:"hidden,omitempty"` // the votes are secret and the tally is not decrypted yet
	// Decides is the decision pending for this node's officer as a trustee: key-offer, count-sum or consent.
	Decides election.Action `json:"decides,omitempty"`
	// Ended is the ID of the ballot's network if the parties have changed since, and otherwise zero.
	Ended ledger.Hash `json:"ended,omitzero"`
	// EndedAs is "cancelled" if the parties changed before the ballot opened, and "interrupted" if they
	// changed later, but before it was counted.
	EndedAs string `json:"ended_as,omitempty"`
	// Decryption says whether the totals of a secret ballot are proved, unproved or contradicted.
	Decryption election.Decryption `json:"decryption,omitempty"`
	// Gaps lists the restores in which votes may have been lost.
	Gaps []Caveat `json:"gaps,omitempty"`

	pastDeadline bool      // see AwaitsClosing
	date         time.Time // see Date
}

// Date returns the time at which an official ballot was opened or, until then, published.
func (b *ListedBallot) Date() time.Time { return b.date }

// BallotQuestion identifies a ballot and, optionally, the entry as of which to count it.
type BallotQuestion struct {
	Ballot string `json:"ballot"`
	At     string `json:"at,omitempty"` // an entry's hash or position
}

// TallyQuestion asks for the count of a ballot.
type TallyQuestion struct {
	BallotQuestion
	// Sums requests only the totals while voting is in progress. Totals are maintained
	// incrementally, unlike verdicts. The document then holds only the questions, and Bytes and
	// Digest are empty.
	Sums bool `json:"sums,omitempty"`
	// Rankings requests the counted votes of ranked questions; see [Tally.Rankings].
	Rankings bool `json:"rankings,omitempty"`
	// Proofs requests [Tally.Proofs].
	Proofs bool `json:"proofs,omitempty"`
}

// ExplainQuestion identifies the subject to explain: a voter ID, an entry's position, or a prefix
// of a registration's content ID, an event ID or an entry hash.
type ExplainQuestion struct {
	BallotQuestion
	What string `json:"what"`
	// NoProofs omits the root, digest and proofs, which require computing every verdict.
	NoProofs bool `json:"no_proofs,omitempty"`
}

// EventsQuestion requests a ballot's events, optionally filtered by class or reason.
type EventsQuestion struct {
	BallotQuestion
	Class  count.Class  `json:"class,omitempty"`
	Reason count.Reason `json:"reason,omitempty"`
	After  ledger.Hash  `json:"after,omitzero"` // start after this event
	Rows   int          `json:"rows,omitempty"` // maximum number of events; 0 means all
}

// Act is one record to be written.
type Act struct {
	Action election.Action `json:"action"`
	Ballot string          `json:"ballot,omitempty"`
	DryRun bool            `json:"dry_run,omitempty"` // nothing is written
	// Header is the record's header (see [record.Make]) and serves as an idempotency key: a request
	// repeated with the same header writes nothing. If nil, one is generated.
	Header *uuid.UUID `json:"header,omitempty"`

	// Draft is for define and amend. An amend without a draft resumes an interrupted one.
	Draft *BallotDraft `json:"draft,omitempty"`
	// Register is the voter for the action register.
	Register *Registering `json:"register,omitempty"`
	// Decide is the decision on a tie for the action decide.
	Decide *TieBreak `json:"decide,omitempty"`
	// Voter is for cast, uncast and withdraw. It is a voter ID, or a prefix of a registration's
	// content ID.
	Voter string `json:"voter,omitempty"`
	// Chosen holds the choices of a cast, each as [QUESTION=]OPTION[,OPTION …]. Without any, the
	// vote is blank.
	Chosen []string `json:"chosen,omitempty"`
	// Code is the code on the voter's slip, for a challenge.
	Code string `json:"code,omitempty"`
	// Text is the voter's objection, for a challenge.
	Text string `json:"text,omitempty"`
	// At names the entry as of which to count. It is for certify and, if the ballot has no close,
	// for result and count-sum.
	At string `json:"at,omitempty"`
	// NoWait makes a close go ahead without the cosigners' views.
	NoWait bool `json:"no_wait,omitempty"`

	// RegistrarLost lets count-sum name an entry although the end was never announced. Once enough
	// trustees do so, voting is over.
	RegistrarLost bool `json:"registrar_lost,omitempty"`
	// WithoutVoters opens a ballot with an empty roll, so that every voter is registered late.
	WithoutVoters bool `json:"without_voters,omitempty"`
	// AcceptRisk lets open and count-sum go ahead despite a permanent harm, which a dry run describes.
	AcceptRisk bool `json:"accept_risk,omitempty"`

	// For reschedule: the new end in the format of drafts, its time zone if that differs from the
	// ballot's, and whether this node then ends the ballot automatically. Omitted fields are
	// unchanged.
	Closes    string `json:"closes,omitempty"`
	Zone      string `json:"zone,omitempty"`
	Autoclose *bool  `json:"autoclose,omitempty"`
}

// Registering is a voter to be registered.
type Registering struct {
	VoterID string `json:"nuuid,omitempty"`  // default: random
	Weight  int64  `json:"weight,omitempty"` // default: 1
	Commit  string `json:"commit"`
	Card    string `json:"card,omitempty"`     // a public key
	NewCard bool   `json:"new_card,omitempty"` // generate a card and return its code
	Desk    string `json:"desk,omitempty"`     // a peer ID, or "this"
	// Replaces is a voter ID or a prefix of a registration's content ID. Omitted fields are copied
	// from that registration.
	Replaces string `json:"replaces,omitempty"`
	Proxy    string `json:"proxy,omitempty"`     // voter ID of the proxy holder
	InPerson bool   `json:"in_person,omitempty"` // revoke the proxy
}

// Acted describes the record that was written or, in a dry run, would be.
type Acted struct {
	Action   election.Action `json:"action"`
	DryRun   bool            `json:"dry_run,omitempty"`
	Ballot   BallotName      `json:"ballot"`
	Kind     string          `json:"kind"`
	Payload  json.RawMessage `json:"payload"`
	MustCite []records.Place `json:"must_cite"`          // entries of other logs that must be in the entry's causal past
	Changes  []string        `json:"changes"`            // descriptions of the record's effects
	Warnings []string        `json:"warnings,omitempty"` // reasons not to do this now
	Voter    string          `json:"voter,omitempty"`
	Proxy    string          `json:"proxy,omitempty"`  // voter ID of the proxy holder
	Stood    election.Action `json:"stood,omitempty"`  // the voter's previous effective action: cast, uncast or withdraw
	Reg      string          `json:"reg,omitempty"`    // content ID of the registration
	Commit   string          `json:"commit,omitempty"` // the commitment that the registration published
	Slip     string          `json:"slip,omitempty"`   // the slip's code; only the voter may see it
	Code     string          `json:"code,omitempty"`   // the new card's code; only the voter may see it
	// CardText is the new card as text; see [election.Card]. Only the voter may see it.
	CardText   string             `json:"card_text,omitempty"`
	Put        *records.PutResult `json:"put,omitempty"`        // nil if nothing was written
	Definition *BallotDraft       `json:"definition,omitempty"` // the ballot as defined
	Motions    []MotionAnswers    `json:"motions,omitempty"`    // how the options of its motions are counted
	Amended    []Change           `json:"amended,omitempty"`    // differences from the superseded ballot
	TakenOver  *Enrolled          `json:"taken_over,omitempty"` // voters carried over from the superseded ballot
	// Drawn names the fields of the payload that are random.
	Drawn []string        `json:"drawn,omitempty"`
	Safe  []records.Place `json:"safe,omitempty"`  // the entries that must be confirmed before a vote can be safe
	Next  string          `json:"next,omitempty"`  // the suggested next step
	ToDo  *problem.ToDo   `json:"to_do,omitempty"` // Next in machine-readable form; see [Acted.With]

	// NeedsApproval is set for a closing or close after which this node, the sole trustee, decrypts
	// the totals only on a count-sum, because they could reveal votes.
	NeedsApproval bool `json:"needs_approval,omitempty"`
	// Contests is set for the registrar's withdrawal after the opening. It removes nobody: the voter
	// is marked as contested, and their vote still counts. It is available only inside the node.
	Contests bool `json:"-"`

	risks []Risk // see Risks
}

// With returns a copy of a whose Next includes the command to run.
func (a Acted) With(c problem.Commands) *Acted {
	if c != nil {
		a.Next, a.ToDo = c.Hint(a.Next, a.ToDo), nil
	}
	return &a
}

// BallotStatus describes a ballot's progress.
type BallotStatus struct {
	BallotName
	Parties    ledger.Parties `json:"parties,omitempty"`
	Registrar  ledger.Origin  `json:"registrar"`
	Definition *BallotDraft   `json:"definition"` // the questions and rules
	Roles      []string       `json:"roles"`      // this node's roles: registrar, desk, cosigner, trustee
	Phase      election.Phase `json:"status"`
	Final      Finality       `json:"final"`
	Amended    []Amendment    `json:"amended,omitempty"` // amendments made before the opening
	Moved      []MovedEnd     `json:"moved,omitempty"`   // changes to the planned end; Definition has the current one
	Defined    Step           `json:"defined"`
	Opened     *Step          `json:"opened"`
	Closing    *Step          `json:"closing"`
	Close      *Step          `json:"close"`
	Roll       Roll           `json:"roll"`
	// Held is like Roll, but includes entries that cosigners have not vouched for yet.
	Held       Roll           `json:"held"`
	Turnout    Turnout        `json:"turnout"` // computed from Roll, by weight if votes are weighted
	Desks      []DeskStatus   `json:"desks"`
	Views      []ViewStatus   `json:"views"` // one per cosigner, once the end is announced
	Quorum     int            `json:"quorum"`
	Results    []StatedResult `json:"results"`
	Awaited    []Awaited      `json:"awaited"`
	Challenges int            `json:"challenges"`
	Warnings   []string       `json:"warnings"` // problems that need attention
	// Caveats repeats the warnings that are reasons to doubt the result, with their kinds.
	Caveats []Caveat `json:"caveats,omitempty"`
	// Sealed is the progress of a secret ballot's trustees. It is nil for an open ballot.
	Sealed *SealedStatus `json:"sealed,omitempty"`
	Item   *ItemFacts    `json:"item,omitempty"` // set for an item of a meeting
	// Ended has the same meaning as in a [ListedBallot].
	Ended ledger.Hash `json:"ended,omitzero"`
	// EndedAs has the same meaning as in a [ListedBallot].
	EndedAs string `json:"ended_as,omitempty"`
	// PendingChange is the one of the Warnings that says what a waiting change of parties would cancel.
	PendingChange string `json:"pending_change,omitempty"`
	// Decryption says whether the totals of a secret ballot are proved, unproved or contradicted.
	Decryption election.Decryption `json:"decryption,omitempty"`
	// ClosingHeld is set on the registrar's node if the deadline has passed after an outage. Votes are
	// refused, and the ballot waits for its officer to extend the deadline or to end the voting.
	ClosingHeld bool `json:"closing_held,omitempty"`
}

// Finality says how far a count can be relied on.
type Finality = livetally.Certainty

// The levels of finality.
const (
	Provisional   = livetally.Provisional
	Final         = livetally.Final
	OnePartysWord = livetally.OnePartysWord
)

// Step is an officer's record and its confirmation state.
type Step struct {
	records.Place
	// Time is when the record was written, by its author's clock.
	Time     problem.Moment    `json:"time,omitzero"`
	Standing *records.Standing `json:"standing,omitempty"` // omitted if the network has no cosigners
}

// Roll says how many voters there are, and how many voted.
type Roll struct {
	// Registered excludes voters who were removed before the opening.
	Registered election.Amount `json:"registered"`
	Late       election.Amount `json:"late"`
	Replaced   election.Amount `json:"replaced"`
	Contested  election.Amount `json:"contested"`
	Withdrawn  election.Amount `json:"withdrawn"`
	Voted      election.Amount `json:"voted"`            // blank votes included
	Proxies    election.Amount `json:"proxies,omitzero"` // voters represented by a proxy
}

// DeskStatus is the state of one of a ballot's desks.
type DeskStatus struct {
	Origin ledger.Origin `json:"origin"`
	Own    bool          `json:"own,omitempty"`
	Serves bool          `json:"serves"`
	Shut   bool          `json:"shut"` // the desk has shut in response to the closing
	Frozen bool          `json:"frozen,omitempty"`
}

// ViewStatus says whether a cosigner has published its view: the entries it had seen when the
// closing arrived.
type ViewStatus struct {
	Origin ledger.Origin `json:"origin"`
	Own    bool          `json:"own,omitempty"`
	Viewed bool          `json:"viewed"`
}

// StatedResult is a result stated by a cosigner's officer.
type StatedResult struct {
	Origin ledger.Origin `json:"origin"`
	At     records.Place `json:"at"`
	Of     ledger.Hash   `json:"of"` // the entry as of which the ballot was counted
	Digest ledger.Hash   `json:"digest"`
	// Agrees is set if the stated result matches this node's own count.
	Agrees bool `json:"agrees"`
	// Counts is set for the cosigner's first result record or, in a closed ballot, its first about
	// the close.
	Counts bool `json:"counts"`
}

// Awaited is an action that a party must take before a ballot can proceed.
type Awaited struct {
	What  string         `json:"what"` // a description for people
	From  ledger.Origin  `json:"from"`
	Since problem.Moment `json:"since,omitzero"`
}

// Tally is the count of a ballot.
type Tally struct {
	BallotName
	Parties    ledger.Parties     `json:"parties,omitempty"`
	Phase      election.Phase     `json:"status"`
	Final      Finality           `json:"final"`
	Weights    bool               `json:"weights,omitempty"`
	Definition *BallotDraft       `json:"definition"`
	At         *records.Place     `json:"at,omitempty"` // the entry as of which the ballot was counted, if one was given
	Document   *election.Document `json:"document"`
	// Digest is the hash of Bytes.
	Digest ledger.Hash `json:"digest"`
	// Bytes is the document in its canonical encoding.
	Bytes []byte `json:"bytes"`
	// LeftOut is the number of voters whose confirmed vote is missing from a count as of an entry. It is
	// set only for such a count without a close, in a network with cosigners.
	LeftOut *int `json:"left_out,omitempty"`
	// Outcomes says who is elected and what is carried, by question. It can differ from the document,
	// which knows nothing of decisions. It is empty while a secret ballot's totals are encrypted.
	Outcomes []election.QuestionOutcome `json:"outcome,omitempty"`
	// Attested replaces the empty totals of the document if tellers counted the item.
	Attested []election.QuestionResult `json:"attested,omitempty"`
	// Decisions lists the registrar's decisions on ties, in the order in which they were recorded.
	Decisions []RecordedDecision `json:"decisions,omitempty"`
	// Rankings holds the counted votes of each ranked question by its ID, if they were requested.
	Rankings map[string][]Ranking `json:"rankings,omitempty"`
	Figures  []Figures            `json:"figures"`            // the deciding figures of each question
	Warnings []string             `json:"warnings,omitempty"` // reasons to doubt the result
	Beside   []string             `json:"beside"`             // later findings that do not affect the result
	Caveats  []Caveat             `json:"caveats,omitempty"`  // the warnings, with their kinds
	// Sealed is the progress of a secret ballot's trustees, and nil for an open ballot. Until the
	// tally is decrypted, the document holds only the turnout.
	Sealed *SealedStatus `json:"sealed,omitempty"`
	Item   *ItemFacts    `json:"item,omitempty"` // set for an item of a meeting
	// Decryption says whether the totals of a secret ballot are proved, unproved or contradicted.
	Decryption election.Decryption `json:"decryption,omitempty"`
	// EndedAs has the same meaning as in a [ListedBallot].
	EndedAs string `json:"ended_as,omitempty"`
	// ProvedTotals holds the true totals if those of the document are contradicted: for each question,
	// the blank votes and then each option.
	ProvedTotals [][]int64 `json:"proved_totals,omitempty"`
	// Proofs is the file of share proofs that accompanies the archive, if it was requested.
	Proofs []byte `json:"proofs,omitempty"`
}

// Certificate is a result document with the signed results of cosigners.
type Certificate struct {
	BallotName
	Signed int    `json:"signed"` // the number of cosigners that signed
	Bytes  []byte `json:"bytes"`
}

// ToldEvent is an event's verdict together with its content, if this node stores it.
type ToldEvent struct {
	count.Verdict
	Words  string          `json:"words"` // an explanation of the verdict
	Action election.Action `json:"action,omitempty"`
	// At is the event's entry. For a card statement, it is the first entry carrying it that arrived
	// here.
	At     *records.Place    `json:"at,omitempty"`
	Time   problem.Moment    `json:"time,omitzero"` // the time of the entry at At
	Voter  string            `json:"voter,omitempty"`
	Reg    *record.ContentID `json:"reg,omitempty"`
	N      uint64            `json:"n,omitempty"`      // a card statement's sequence number
	Chosen string            `json:"chosen,omitempty"` // a cast's choices as text
	// Choices holds the same choices by ID. It is empty if the vote matches no option.
	Choices election.Choices `json:"choices,omitempty"`
	// Tracker replaces the choices of a secret vote. The voter's device showed the same tracker.
	Tracker string `json:"tracker,omitempty"`
	Text    string `json:"text,omitempty"` // the text of a challenge
	// Bad says why the event is malformed, if it is.
	Bad   string       `json:"malformed,omitempty"`
	Slip  *ledger.Hash `json:"slip,omitempty"`  // for a desk vote, the hash of the code on the voter's slip
	Proof *count.Proof `json:"proof,omitempty"` // set if the story has a root
	// Registers is the content of a registration event.
	Registers *Registers `json:"registers,omitempty"`
}

// Story is the full history of one voter, or of one event that belongs to no voter.
type Story struct {
	BallotName
	Parties       ledger.Parties     `json:"parties,omitempty"`
	Phase         election.Phase     `json:"status"`
	Final         Finality           `json:"final"`
	Voter         string             `json:"voter,omitempty"`
	Registrations []ToldRegistration `json:"registrations"`
	Outcome       string             `json:"outcome,omitempty"` // a description of what finally counts
	Events        []ToldEvent        `json:"events"`            // in canonical order
	// Root is the Merkle root of the verdicts, which the proofs lead to. Before the close, it is
	// set only if the question names an entry.
	Root ledger.Hash `json:"root,omitzero"`
	// Digest is the digest of the result document that contains Root. Before the close, it is set
	// only if the question names an entry.
	Digest ledger.Hash `json:"digest,omitzero"`
}

// ToldRegistration is the state of a registration.
type ToldRegistration struct {
	ID        record.ContentID    `json:"reg"`
	At        records.Place       `json:"at"`
	Class     election.VoterClass `json:"class"`
	Weight    int64               `json:"weight"`
	Card      *election.CardKey   `json:"card,omitempty"`
	Desk      *ledger.Origin      `json:"desk,omitempty"`
	Contested bool                `json:"contested,omitempty"`
	Replaced  *record.ContentID   `json:"replaced_by,omitempty"`
	Proxy     string              `json:"proxy,omitempty"` // voter ID of the proxy holder
	Decides   bool                `json:"decides"`         // this registration determines its voter's vote
}

// DeskOf returns the desk with the given peer ID. An empty name or "this" means this node.
func (b *BallotStatus) DeskOf(name string) (ledger.Origin, error) {
	meansThisNode := name == "" || name == "this"
	for _, d := range b.Desks {
		if (d.Own && meansThisNode) || d.Origin.String() == name {
			return d.Origin, nil
		}
	}
	if meansThisNode {
		return ledger.Origin{}, problem.Refuse(problem.ClassUsage, "not-a-desk", "name one; see which there are", "this node is not a desk of the ballot").Try(problem.ShowBallot, b.Short())
	}
	return ledger.Origin{}, problem.Refuse(problem.ClassNotFound, "not-a-desk", "see which desks there are", "%q is not a desk of the ballot", record.Shorten(name)).Try(problem.ShowBallot, b.Short())
}
