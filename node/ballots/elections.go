package ballots

import (
	"context"
	"encoding/json"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/livetally"
	"pyvnode/ledger/record"
	"pyvnode/node/problem"
	"pyvnode/node/records"
)

// Reader answers what can be asked of a ledger about its ballots. Ballots are named as people name them: by a prefix of
// their content ID, or by their title. Refusals are [*problem.RefusedError]. What takes long says how far it is.
type Reader interface {
	// List returns the ballots that are held: the official ones in the order in which they were
	// defined, then what claims to be one.
	List(ctx context.Context, _ ListBallots, p problem.Progress) ([]ListedBallot, error)
	// Status says how far a ballot is, and what is awaited from whom.
	Status(ctx context.Context, q BallotQuestion, p problem.Progress) (*BallotStatus, error)
	// Tally counts a ballot.
	Tally(ctx context.Context, q TallyQuestion, p problem.Progress) (*Tally, error)
	// Explain tells the whole story of one voter, registration or event.
	Explain(ctx context.Context, q ExplainQuestion, p problem.Progress) (*Story, error)
	// Events calls each with what is said of every event, in the order of their IDs.
	Events(ctx context.Context, q EventsQuestion, p problem.Progress, each func(*ToldEvent) error) error
	// Strays says which votes belong to no ballot, and why.
	Strays(ctx context.Context, _ ListBallots, p problem.Progress) ([]Stray, error)
	// Certificate returns the result document with the signed results of cosigners.
	Certificate(ctx context.Context, q BallotQuestion, p problem.Progress) (*Certificate, error)
	// Voters calls each with every voter, in the order in which they were registered. They come one after
	// the other in the same memory.
	Voters(ctx context.Context, q VotersQuestion, p problem.Progress, each func(*Voter) error) error
}

// Elections answers about ballots, and acts in them. If something is refused, nothing is written.
type Elections interface {
	Reader
	// Act writes one record of an officer or a desk.
	Act(ctx context.Context, a Act, p problem.Progress) (*Acted, error)
	// Enroll registers voters, or replaces their registrations. All are checked before the first is written. Those who are
	// registered so already are left as they are, so what was interrupted can be done again.
	Enroll(ctx context.Context, e Enrolling, p problem.Progress) (*Enrolled, error)
}

// ListBallots asks for all ballots.
type ListBallots struct {
	// Deciding leaves out those in which this node's officer has nothing to decide as a trustee. That is quick.
	Deciding bool `json:"deciding,omitempty"`
}

// BallotName names a ballot.
type BallotName struct {
	ID    record.ContentID `json:"ballot"`
	Title string           `json:"title"`
	UUID  string           `json:"uuid"`
	Test  bool             `json:"test,omitempty"`
	// Language is that of its texts, as a tag; empty if the ballot does not say it.
	Language string `json:"language,omitempty"`
	// Amends are the ballots of which this one took the place before it was opened, the first one first. Cards for them are good here.
	Amends []record.ContentID `json:"amends,omitempty"`
}

// ListedBallot is a ballot as a list has it.
type ListedBallot struct {
	BallotName
	Registrar  ledger.Origin  `json:"registrar"`
	Official   bool           `json:"official"`      // it stands in the log of its registrar, which is named
	Why        string         `json:"why,omitempty"` // it is not
	At         records.Place  `json:"at"`
	Phase      election.Phase `json:"status,omitempty"` // of an official one
	Registered int64          `json:"registered"`
	Voted      int64          `json:"voted"`
	// Election is the hash of what the votes of a secret ballot are encrypted to; zero before its key is made.
	Election ledger.Hash `json:"election,omitzero"`
	Hidden   bool        `json:"hidden,omitempty"` // the votes are secret, and their count is not open yet
	// Decides is what this node's officer has to decide as a trustee of the ballot: key-offer or count-sum.
	Decides election.Action `json:"decides,omitempty"`
}

// BallotQuestion names a ballot, and perhaps the entry whose past is to be counted.
type BallotQuestion struct {
	Ballot string `json:"ballot"`
	At     string `json:"at,omitempty"` // an entry: its hash, or its place
}

// TallyQuestion asks for the count of a ballot.
type TallyQuestion struct {
	BallotQuestion
	// Sums asks for no more than the sums while votes still come in, because they are kept up to date and
	// verdicts are not: the document has the questions only, and there are neither bytes nor a digest.
	Sums bool `json:"sums,omitempty"`
}

// ExplainQuestion names what is to be explained: a voter ID, or a prefix of the content ID of a
// registration, of an event's ID or of an entry's hash; or a place.
type ExplainQuestion struct {
	BallotQuestion
	What string `json:"what"`
	// NoProofs leaves out root, digest and proofs, because it takes a look at all verdicts to make them.
	NoProofs bool `json:"no_proofs,omitempty"`
}

// EventsQuestion asks for the events of a ballot, of one class or reason unless these are empty.
type EventsQuestion struct {
	BallotQuestion
	Class  count.Class  `json:"class,omitempty"`
	Reason count.Reason `json:"reason,omitempty"`
	After  ledger.Hash  `json:"after,omitzero"` // only those that come after this one
	Rows   int          `json:"rows,omitempty"` // only so many; 0 is all
}

// Act is one record to be written.
type Act struct {
	Action election.Action `json:"action"`
	Ballot string          `json:"ballot,omitempty"`
	DryRun bool            `json:"dry_run,omitempty"` // nothing is written
	// Header is that of the record to be written, see [record.Make]; nil makes one. What is asked for
	// again with the same one is not done again.
	Header *uuid.UUID `json:"header,omitempty"`

	Draft    *BallotDraft `json:"draft,omitempty"`    // define, and amend; without one amend goes on with what was interrupted
	Register *Registering `json:"register,omitempty"` // register
	Voter    string       `json:"voter,omitempty"`    // cast, uncast, withdraw: a voter ID, or a prefix of a registration's content ID
	Chosen   []string     `json:"chosen,omitempty"`   // cast: [QUESTION=]OPTION[,OPTION …]; none is blank
	Code     string       `json:"code,omitempty"`     // challenge: of the slip
	Text     string       `json:"text,omitempty"`     // challenge
	At       string       `json:"at,omitempty"`       // result and count-sum, of a ballot without a close
	NoWait   bool         `json:"no_wait,omitempty"`  // close: do not wait for views

	// RegistrarLost lets count-sum name an entry although the end was never announced. Once enough
	// trustees do so, voting is over.
	RegistrarLost bool `json:"registrar_lost,omitempty"`

	// reschedule: a time as drafts have it, and its time zone unless it is that of the ballot; and whether this node ends the
	// ballot by itself then. What is left out stays.
	Closes    string `json:"closes,omitempty"`
	Zone      string `json:"zone,omitempty"`
	Autoclose *bool  `json:"autoclose,omitempty"`
}

// Registering is a voter to be registered.
type Registering struct {
	VoterID string `json:"nuuid,omitempty"`  // random
	Weight  int64  `json:"weight,omitempty"` // 1
	Commit  string `json:"commit"`
	Card    string `json:"card,omitempty"`     // a public key
	NewCard bool   `json:"new_card,omitempty"` // a card is made, and its code returned
	Desk    string `json:"desk,omitempty"`     // a peer ID, or "this"
	// Replaces is a voter ID, or a prefix of a registration's content ID. What else is left out stays as it was there.
	Replaces string `json:"replaces,omitempty"`
	Proxy    string `json:"proxy,omitempty"`     // voter ID of who holds the vote
	InPerson bool   `json:"in_person,omitempty"` // nobody holds it any more
}

// Acted is what was written, or would be.
type Acted struct {
	Action     election.Action    `json:"action"`
	DryRun     bool               `json:"dry_run,omitempty"`
	Ballot     BallotName         `json:"ballot"`
	Kind       string             `json:"kind"`
	Payload    json.RawMessage    `json:"payload"`
	MustCite   []records.Place    `json:"must_cite"`          // what the entry has in its past, in other logs
	Changes    []string           `json:"changes"`            // what it changes, in words
	Warnings   []string           `json:"warnings,omitempty"` // what speaks against doing it now, in words
	Voter      string             `json:"voter,omitempty"`
	Proxy      string             `json:"proxy,omitempty"`      // voter ID of who holds the voter's vote
	Stood      election.Action    `json:"stood,omitempty"`      // what counted for the voter before: a cast, an uncast or a withdrawal
	Reg        string             `json:"reg,omitempty"`        // content ID of the registration
	Commit     string             `json:"commit,omitempty"`     // that the registration published
	Slip       string             `json:"slip,omitempty"`       // code, for the voter alone
	Code       string             `json:"code,omitempty"`       // of the voter's new card, likewise
	CardText   string             `json:"card_text,omitempty"`  // likewise, see [election.Card]
	Put        *records.PutResult `json:"put,omitempty"`        // nil if nothing was written
	Definition *BallotDraft       `json:"definition,omitempty"` // what was defined
	Motions    []MotionAnswers    `json:"motions,omitempty"`    // how the options of its motions are counted
	Amended    []Change           `json:"amended,omitempty"`    // what is different from the ballot before
	TakenOver  *Enrolled          `json:"taken_over,omitempty"` // of the roll of the ballot before
	Drawn      []string           `json:"drawn,omitempty"`      // fields of the payload that are random
	Safe       []records.Place    `json:"safe,omitempty"`       // a vote is safe when these are confirmed
	Next       string             `json:"next,omitempty"`       // what to do now
	ToDo       *problem.ToDo      `json:"to_do,omitempty"`      // the same for programs and pages; see [Acted.With]
}

// With returns what was written with the command to run next.
func (a Acted) With(c problem.Commands) *Acted {
	if c != nil {
		a.Next, a.ToDo = c.Hint(a.Next, a.ToDo), nil
	}
	return &a
}

// BallotStatus says how far a ballot is.
type BallotStatus struct {
	BallotName
	Parties    ledger.Parties `json:"parties,omitempty"`
	Registrar  ledger.Origin  `json:"registrar"`
	Definition *BallotDraft   `json:"definition"` // what is asked, and by which rules
	Roles      []string       `json:"roles"`      // of this node: registrar, desk, cosigner, trustee
	Phase      election.Phase `json:"status"`
	Final      Finality       `json:"final"`
	Amended    []Amendment    `json:"amended,omitempty"` // how it was changed before it was opened
	Moved      []MovedEnd     `json:"moved,omitempty"`   // how the planned end was moved; the definition has it as it is now
	Defined    Step           `json:"defined"`
	Opened     *Step          `json:"opened"`
	Closing    *Step          `json:"closing"`
	Close      *Step          `json:"close"`
	Roll       Roll           `json:"roll"`
	Held       Roll           `json:"held"`    // the same if all that is held were vouched for
	Turnout    Turnout        `json:"turnout"` // of Roll, in the unit that decides
	Desks      []DeskStatus   `json:"desks"`
	Views      []ViewStatus   `json:"views"` // of cosigners, once the end is announced
	Quorum     int            `json:"quorum"`
	Results    []StatedResult `json:"results"`
	Awaited    []Awaited      `json:"awaited"`
	Challenges int            `json:"challenges"`
	Warnings   []string       `json:"warnings"` // what people should look at, in words
	// Sealed says how far the trustees of a secret ballot are; nil of an open one.
	Sealed *SealedStatus `json:"sealed,omitempty"`
}

// Finality says what a count is worth.
type Finality = livetally.Certainty

// What a count is worth.
const (
	Provisional   = livetally.Provisional
	Final         = livetally.Final
	OnePartysWord = livetally.OnePartysWord
)

// Step is a record of an officer, and how it stands.
type Step struct {
	records.Place
	Time     problem.Moment    `json:"time,omitzero"`      // as its node's clock said
	Standing *records.Standing `json:"standing,omitempty"` // left out if nobody cosigns
}

// Roll says how many voters there are, and how many voted.
type Roll struct {
	Registered election.Amount `json:"registered"` // less those who were taken off before the opening
	Late       election.Amount `json:"late"`
	Replaced   election.Amount `json:"replaced"`
	Contested  election.Amount `json:"contested"`
	Withdrawn  election.Amount `json:"withdrawn"`
	Voted      election.Amount `json:"voted"`            // blank votes included
	Proxies    election.Amount `json:"proxies,omitzero"` // voters whose vote another one holds
}

// DeskStatus says how far a desk of a ballot is.
type DeskStatus struct {
	Origin ledger.Origin `json:"origin"`
	Own    bool          `json:"own,omitempty"`
	Serves bool          `json:"serves"`
	Shut   bool          `json:"shut"` // for the closing
	Frozen bool          `json:"frozen,omitempty"`
}

// ViewStatus says whether a cosigner has said what it had seen when the closing came.
type ViewStatus struct {
	Origin ledger.Origin `json:"origin"`
	Own    bool          `json:"own,omitempty"`
	Viewed bool          `json:"viewed"`
}

// StatedResult is what an officer of a cosigner stated.
type StatedResult struct {
	Origin ledger.Origin `json:"origin"`
	At     records.Place `json:"at"`
	Of     ledger.Hash   `json:"of"` // the entry whose past was counted
	Digest ledger.Hash   `json:"digest"`
	Agrees bool          `json:"agrees"` // with what was computed here
	Counts bool          `json:"counts"` // it is the first one of a cosigner; of a closed ballot, the first about its close
}

// Awaited is something that others have to do before a ballot goes on.
type Awaited struct {
	What  string         `json:"what"` // in words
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
	At         *records.Place     `json:"at,omitempty"` // the entry whose past was counted, if one was named
	Document   *election.Document `json:"document"`
	Digest     ledger.Hash        `json:"digest"`             // of the document
	Bytes      []byte             `json:"bytes"`              // the document
	Figures    []Figures          `json:"figures"`            // that decide each question
	Warnings   []string           `json:"warnings,omitempty"` // about motions that look reversed
	Beside     []string           `json:"beside"`             // what was found later, which changes no result
	// Sealed says how far the trustees of a secret ballot are; nil of another one. As long as it hides what was chosen, the
	// document has the turnout alone.
	Sealed *SealedStatus `json:"sealed,omitempty"`
}

// Certificate is a result document with the signed results of cosigners.
type Certificate struct {
	BallotName
	Signed int    `json:"signed"` // by how many cosigners
	Bytes  []byte `json:"bytes"`
}

// ToldEvent is what is said of an event, and what it says itself as far as it is held here.
type ToldEvent struct {
	count.Verdict
	Words  string            `json:"words"` // what the verdict means
	Action election.Action   `json:"action,omitempty"`
	At     *records.Place    `json:"at,omitempty"`  // of a statement: where the first carrier stands that came here
	Time   problem.Moment    `json:"time,omitzero"` // of that entry
	Voter  string            `json:"voter,omitempty"`
	Reg    *record.ContentID `json:"reg,omitempty"`
	N      uint64            `json:"n,omitempty"`      // of a statement
	Chosen string            `json:"chosen,omitempty"` // of a cast, in words
	// Choices are the same by their IDs; none if it is no option.
	Choices election.Choices `json:"choices,omitempty"`
	Tracker string           `json:"tracker,omitempty"`   // of a secret vote, in their place: what the voter's device showed
	Text    string           `json:"text,omitempty"`      // of a challenge
	Bad     string           `json:"malformed,omitempty"` // why it is malformed
	Slip    *ledger.Hash     `json:"slip,omitempty"`      // of a vote at a desk: the hash of the code on the voter's slip
	Proof   *count.Proof     `json:"proof,omitempty"`     // in a story with a root
	// Registers is what a registration says of the voter.
	Registers *Registers `json:"registers,omitempty"`
}

// Story is the whole story of one voter, or of one event that belongs to no voter.
type Story struct {
	BallotName
	Parties       ledger.Parties     `json:"parties,omitempty"`
	Phase         election.Phase     `json:"status"`
	Final         Finality           `json:"final"`
	Voter         string             `json:"voter,omitempty"`
	Registrations []ToldRegistration `json:"registrations"`
	Outcome       string             `json:"outcome,omitempty"` // what counts in the end, in words
	Events        []ToldEvent        `json:"events"`            // in canonical order
	Root          ledger.Hash        `json:"root,omitzero"`     // of the tree of verdicts, to which the proofs lead; before the close only with at
	Digest        ledger.Hash        `json:"digest,omitzero"`   // of the result document, which names that root; before the close only with at
}

// ToldRegistration is how a registration stands.
type ToldRegistration struct {
	ID        record.ContentID    `json:"reg"`
	At        records.Place       `json:"at"`
	Class     election.VoterClass `json:"class"`
	Weight    int64               `json:"weight"`
	Card      *election.CardKey   `json:"card,omitempty"`
	Desk      *ledger.Origin      `json:"desk,omitempty"`
	Contested bool                `json:"contested,omitempty"`
	Replaced  *record.ContentID   `json:"replaced_by,omitempty"`
	Proxy     string              `json:"proxy,omitempty"` // voter ID of who holds the vote
	Decides   bool                `json:"decides"`         // for its voter
}

// DeskOf finds the desk that somebody names.
func (b *BallotStatus) DeskOf(name string) (ledger.Origin, error) {
	for _, d := range b.Desks {
		if d.Own && (name == "" || name == "this") || d.Origin.String() == name {
			return d.Origin, nil
		}
	}
	if name == "" || name == "this" {
		return ledger.Origin{}, problem.Refuse(problem.ClassUsage, "not-a-desk", "name one; see which there are", "this node is not a desk of the ballot").Try(problem.ShowBallot, b.Short())
	}
	return ledger.Origin{}, problem.Refuse(problem.ClassNotFound, "not-a-desk", "see which desks there are", "%q is not a desk of the ballot", record.Shorten(name)).Try(problem.ShowBallot, b.Short())
}
