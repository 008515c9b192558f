package election

import (
	"pyvnode/ledger"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed/ceremony"
)

// The record kinds used in elections.
const (
	KindBallot = "ballot"
	KindVote   = "vote"
)

// Action is the operation that a ballot or vote record performs.
type Action string

// The actions of ballot records.
const (
	ActionDefine  Action = "define"
	ActionServe   Action = "serve"
	ActionOpen    Action = "open"
	ActionClosing Action = "closing"
	ActionShut    Action = "shut"
	ActionView    Action = "view"
	ActionClose   Action = "close"
	ActionResult  Action = "result"
	// ActionReschedule changes the planned closing time. It requires [StatutesRulesVersion] or
	// later.
	ActionReschedule Action = "reschedule"
	// ActionDecide settles a tie after the close. It is not an event of any count; see [Decision].
	ActionDecide Action = "decide"
	// ActionAttend and ActionConsent concern a meeting, and are not events of any count either; see
	// [Attend] and [ConsentPayload].
	ActionAttend  Action = "attend"
	ActionConsent Action = "consent"
	// ActionTellers and ActionSupersede are likewise; see [TellersReport] and [Supersession].
	ActionTellers   Action = "tellers"
	ActionSupersede Action = "supersede"
	// ActionCertify signs a [Summary]. It is not an event of any count either.
	ActionCertify Action = "certify"
	// ActionRestored announces a [Gap]. It is not an event of any count either.
	ActionRestored Action = "restored"
)

// The actions of a sealed ballot's trustees, also in ballot records; see package ceremony.
const (
	ActionKeyOffer     Action = "key-offer"
	ActionKeyDeal      Action = "key-deal"
	ActionKeyReady     Action = "key-ready"
	ActionKeyComplaint Action = "key-complaint"
	ActionCountSum     Action = "count-sum"
	ActionCountShare   Action = "count-share"
)

// The actions of vote records.
const (
	ActionRegister  Action = "register"
	ActionCast      Action = "cast"
	ActionUncast    Action = "uncast"
	ActionWithdraw  Action = "withdraw"
	ActionChallenge Action = "challenge"
)

// actionUnregister is the original clients' name for a withdrawal.
const actionUnregister = "unregister"

// hasSubject reports whether an action's record names its ballot in the field subject.
func (a Action) hasSubject() bool {
	switch a {
	case ActionDecide, ActionAttend, ActionConsent, ActionTellers, ActionSupersede, ActionCertify, ActionRestored:
		return true
	}
	return false
}

// kindOf returns the record kind that an action belongs to, or "" if the action is unknown.
func (a Action) kindOf() string {
	switch a {
	case ActionDefine, ActionServe, ActionOpen, ActionClosing, ActionShut, ActionView, ActionClose, ActionResult, ActionReschedule,
		ActionKeyOffer, ActionKeyDeal, ActionKeyReady, ActionKeyComplaint, ActionCountSum, ActionCountShare:
		return KindBallot
	case ActionRegister, ActionCast, ActionUncast, ActionWithdraw, ActionChallenge:
		return KindVote
	}
	return ""
}

// Event is a decoded ballot or vote record. Action determines which pointer field is set. At most
// one is, and none if the record is malformed.
type Event struct {
	Kind      string
	Action    Action // "" if the record has no election action
	Content   record.ContentID
	Malformed string // why the record itself is malformed; "" if it is well-formed

	Ballot      record.ContentID // the ballot it refers to
	NamesBallot bool
	BUUID       string // the ballot's uuid, which original clients use; "" if absent

	Definition    *Definition
	Open          *Open
	OpenKey       *OpenKey      // for an opening that refers to a key
	Closings      []ledger.Hash // for shut and view; also set if they are malformed, so that they can be listed
	Result        *ResultClaim
	Schedule      *Schedule
	Stop          bool // for a closing: it abandons an item; see [StopPayload]
	Decision      *Decision
	Note          *MeetingNote
	Attend        *Attend
	Consent       *record.ContentID // the meeting
	Tellers       *TellersReport
	Supersession  *Supersession
	Certification *Certification
	Gap           *Gap
	Trustee       ceremony.Statement // a trustee's statement in a sealed ballot, or nil
	Registration  *Registration
	Vote          *Vote       // by a desk, a registrar or an original client
	Statement     *Statement  // by a card; its Network is not part of the record
	statementID   ledger.Hash // set by Events.Prepare
	signature     signature   // whether the card's signature was verified
	Labels        Labels      // redundant labels of a Vote or Statement
}

// Signed reports whether the event is a card's statement with a verified signature.
func (e *Event) Signed() bool { return e.Statement != nil && e.signature == signatureValid }

// Checked reports whether the record passed its elliptic curve check: a registration's card key is
// a valid point, or a statement's signature is valid. This never changes, because registrations are
// content-addressed.
func (e *Event) Checked() bool {
	return e.Signed() || (e.Registration != nil && e.Registration.Card != CardKey{})
}

// Labels are the fields that a vote record carries for original clients. If the vote refers to a
// registration, they have no effect but must not contradict it.
type Labels struct {
	VoterID      string // nuuid; "" if absent
	ElectronicID string // uuid; "" if absent
	Prim         string // vprim: the label of the single chosen option
	HasPrim      bool
}

// Open is the registrar's statement when opening a ballot: the number of registrations and their
// total weight.
type Open struct{ Registered, Weight int64 }

// OpenKey identifies the trustees' joint key in the opening of a sealed ballot.
type OpenKey struct {
	Ready    []record.ContentID // records in which the trustees confirmed their key shares, in trustee order
	Election ledger.Hash        // hash of the election parameters used for encryption
}

// ResultClaim is an officer's statement of a result: the digest of the result document for the
// causal past of an entry.
type ResultClaim struct {
	Digest     ledger.Hash
	At         ledger.Hash
	Decryption Decryption // at the time of signing; releases up to 0.2.0 state none
}

// Schedule is the registrar's planned closing time. It does not affect the count: voting ends with
// the closing entry, regardless of the clock.
type Schedule struct {
	Closes    string // RFC 3339; informational
	Autoclose bool   // the registrar's node closes the ballot automatically at that time
}

// Vote is a vote event that is not signed by a card. It comes from a desk, a registrar, or a desk
// voter who files a challenge.
type Vote struct {
	Reg     record.ContentID
	HasReg  bool // false for original clients, which identify the voter by nuuid
	Choices Choices
	// HasChoices is false for original clients, which put the choice in vprim.
	HasChoices bool
	Slip       ledger.Hash // for a cast: hash of the code on the voter's slip; zero if absent
	Code       Code        // for a challenge: the code on the slip
	Text       string      // for a challenge
}
