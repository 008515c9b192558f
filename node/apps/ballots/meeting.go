package ballots

import (
	"context"
	"errors"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
)

// Meetings holds general meetings. A meeting is a ballot whose roll is the membership, so it is
// defined, amended, given its members and opened through [Elections]. Its items are ballots too, which
// the office's node defines, fills with the members present, opens and closes.
//
// It is separate from [Elections] so that existing implementations of that remain valid.
type Meetings interface {
	// State returns the document that phones and projectors follow. The caller must not modify it.
	State(ctx context.Context, q MeetingQuestion, p problem.Progress) (*MeetingState, error)
	// Meeting returns the state together with the agenda.
	Meeting(ctx context.Context, q MeetingQuestion, p problem.Progress) (*MeetingStatus, error)
	// Attendees returns the members in the order of their registration.
	Attendees(ctx context.Context, q AttendeesQuestion, p problem.Progress) ([]Attendee, error)
	// Attend checks members in and out.
	Attend(ctx context.Context, a Attending, p problem.Progress) (*MeetingStatus, error)
	// Chair performs one of the chair's actions. An interrupted call can be repeated.
	Chair(ctx context.Context, c Chairing, p problem.Progress) (*MeetingStatus, error)
}

// MeetingsOf returns the meetings of a ledger. Calls that r does not implement fail with
// [errors.ErrUnsupported]. For an [OfficeReader], those are Attend and Chair.
func MeetingsOf(r Reader) Meetings {
	switch r := r.(type) {
	case Meetings:
		return r
	case *OfficeReader:
		return readOnlyMeetings{r}
	}
	return noMeetings{}
}

// readOnlyMeetings answers the queries of [Meetings], and refuses its actions.
type readOnlyMeetings struct{ *OfficeReader }

func (readOnlyMeetings) Attend(context.Context, Attending, problem.Progress) (*MeetingStatus, error) {
	return nil, errors.ErrUnsupported
}

func (readOnlyMeetings) Chair(context.Context, Chairing, problem.Progress) (*MeetingStatus, error) {
	return nil, errors.ErrUnsupported
}

type noMeetings struct{}

func (noMeetings) State(context.Context, MeetingQuestion, problem.Progress) (*MeetingState, error) {
	return nil, errors.ErrUnsupported
}

func (noMeetings) Meeting(context.Context, MeetingQuestion, problem.Progress) (*MeetingStatus, error) {
	return nil, errors.ErrUnsupported
}

func (noMeetings) Attendees(context.Context, AttendeesQuestion, problem.Progress) ([]Attendee, error) {
	return nil, errors.ErrUnsupported
}

func (noMeetings) Attend(context.Context, Attending, problem.Progress) (*MeetingStatus, error) {
	return nil, errors.ErrUnsupported
}

func (noMeetings) Chair(context.Context, Chairing, problem.Progress) (*MeetingStatus, error) {
	return nil, errors.ErrUnsupported
}

// MeetingQuestion names a meeting like a ballot.
type MeetingQuestion struct {
	Meeting string `json:"meeting"`
	// After is the Version or the Step of an earlier state. State then waits until that changes, for
	// at most [StateWait].
	After string `json:"after,omitempty"`
}

// Attendance says how many members are present.
type Attendance = election.Attendance

// MeetingState is the public state of a meeting. It has no running totals.
type MeetingState struct {
	BallotName
	Phase election.Phase `json:"status"`
	// Version changes with every field. Step changes with all but the attendance and the number of
	// votes, so that a hall full of phones is not woken by each vote.
	Version    string     `json:"version"`
	Step       string     `json:"step"`
	Attendance Attendance `json:"attendance"`
	// Door is set if only staff check members in. Only the office's node knows it.
	Door bool `json:"door"`
	// Next is the next item on the agenda. Only the office's node knows it.
	Next *UpcomingItem `json:"next"`
	// Item is the latest valid item whose opening the cosigners back.
	Item *ItemState `json:"item"`
	// Result is the tally of the latest counted item, without its Bytes.
	Result *Tally `json:"result"`
	// Stopped lists the ballots of the items that were abandoned without a count. An item that is
	// opened again has a new ballot.
	Stopped []record.ContentID `json:"stopped,omitempty"`

	arrivals [256]byte // see Arrivals
	proxies  string    // see ProxiesTag
}

// UpcomingItem is the next item on the agenda.
type UpcomingItem struct {
	Number   string `json:"number"`
	Title    string `json:"title"`
	Position int    `json:"position"` // from 1
	Of       int    `json:"of"`
}

// ItemPhase is a stage in an item's life cycle.
type ItemPhase string

// The phases of an item.
const (
	ItemWaiting   ItemPhase = "waiting"
	ItemOpen      ItemPhase = "open"
	ItemCounting  ItemPhase = "counting" // voting has ended; the close is not confirmed, or the totals are encrypted
	ItemCounted   ItemPhase = "counted"
	ItemStopped   ItemPhase = "stopped" // abandoned without a count; it can be opened again
	ItemWithdrawn ItemPhase = "withdrawn"
	ItemInvalid   ItemPhase = "invalid"
	ItemNoVote    ItemPhase = "no-vote" // a topic, such as a report; its draft has only a title
)

// ItemState is the public state of an opened item.
type ItemState struct {
	Ballot     record.ContentID `json:"ballot"`
	Number     string           `json:"number"`
	Title      string           `json:"title"`
	Definition *BallotDraft     `json:"definition"`
	Secret     bool             `json:"secret"`
	Phase      ItemPhase        `json:"status"`
	Opened     problem.Moment   `json:"opened"`
	Registered int64            `json:"registered"`
	Voted      int64            `json:"voted"`
	// Attendance is as of the item's opening.
	Attendance Attendance `json:"attendance"`
	// NeedsApproval is set if the totals could reveal votes, so the trustees' officers decide on the decryption.
	NeedsApproval bool `json:"needs_approval,omitempty"`
}

// ItemFacts holds the extra status and tally fields of a meeting item.
type ItemFacts struct {
	Meeting record.ContentID `json:"meeting"`
	Number  string           `json:"number,omitempty"`
	// Attendance is as of the item's opening, and zero before that.
	Attendance Attendance `json:"attendance,omitzero"`
	Stopped    bool       `json:"stopped,omitempty"`
	// Invalid says why the item is invalid, if it is.
	Invalid string `json:"invalid,omitempty"`
	// Tellers is the result of a closed item that was voted on by hands or on paper.
	Tellers *election.TellersCount `json:"tellers,omitempty"`
	// Zone is the name of the meeting's time zone, if it has one.
	Zone string `json:"zone,omitempty"`
}

// MeetingStatus is the state of a meeting for its officers.
type MeetingStatus struct {
	MeetingState
	Office     bool         `json:"office"` // this node is the office
	Definition *BallotDraft `json:"definition"`
	// Agenda lists the items. Nodes other than the office know only those that were opened.
	Agenda   []AgendaItem     `json:"agenda"`
	Trustees []MeetingTrustee `json:"trustees"`
	// Unassisted counts the voters of the open item who have not voted and may need a device, because
	// they or their proxy holder checked in with staff or at a shared device.
	Unassisted int `json:"unassisted"`
	// Awaited counts all members present who have yet to vote in the open item.
	Awaited  int      `json:"awaited"`
	Notes    []string `json:"notes"`
	Warnings []string `json:"warnings"`
	// EndedAs has the same meaning as in a [ListedBallot].
	EndedAs string `json:"ended_as,omitempty"`
	// RevealingWeights is set while a secret item opens only if the chair accepts the risk.
	RevealingWeights bool `json:"revealing_weights,omitempty"`

	open *election.Item // see CheckCount
}

// MeetingTrustee is a trustee of a meeting's secret items.
type MeetingTrustee struct {
	Origin    ledger.Origin `json:"origin"`
	Name      string        `json:"name"`
	Own       bool          `json:"own,omitempty"`
	Consented bool          `json:"consented"`
	Reachable bool          `json:"reachable"`
}

// AgendaItem is an item of the agenda, and its progress.
type AgendaItem struct {
	// ID is the UUID that all ballots of the item share.
	ID     string `json:"id"`
	Number string `json:"number"`
	// Draft includes the wording of any amendment that was carried.
	Draft    *BallotDraft `json:"draft"`
	Secret   bool         `json:"secret"`
	Phase    ItemPhase    `json:"status"`
	Next     bool         `json:"next,omitempty"`
	Amends   string       `json:"amends,omitempty"`     // ID of the motion that it amends
	RunOffOf string       `json:"run_off_of,omitempty"` // ID of the item whose tie it settles
	// Ballot is the ballot of the item's latest opening.
	Ballot *record.ContentID `json:"ballot,omitempty"`
	// Result is set once the item is counted. It has no Bytes.
	Result *Tally `json:"result,omitempty"`
	// NeedsApproval is set if the totals could reveal votes, so the trustees' officers decide on the decryption.
	NeedsApproval bool `json:"needs_approval,omitempty"`
	// Announced is set if the item is waiting, and a version of it is published.
	Announced bool `json:"announced,omitempty"`
	// Outdated marks an amendment whose motion has changed. It must be restated before it can open.
	Outdated bool `json:"outdated,omitempty"`
	// Lapses is the number of a tied amendment that is lost if this item opens before a casting vote.
	Lapses string `json:"lapses,omitempty"`
	// Awaits is the number of an amendment that is being counted, and may change or outdate this item's
	// wording. The item cannot open until that count has ended.
	Awaits string `json:"awaits,omitempty"`
}

// AttendeesQuestion requests the members of a meeting.
type AttendeesQuestion struct {
	Meeting string `json:"meeting"`
	// Card, if set, selects only the member whose current card it is.
	Card *election.CardKey `json:"card,omitempty"`
}

// Attendee is a member of a meeting.
type Attendee struct {
	VoterID string `json:"nuuid"`
	Commit  string `json:"commit"`
	Weight  int64  `json:"weight"`
	Proxy   string `json:"proxy,omitempty"` // voter ID of the proxy holder
	Holds   int    `json:"holds,omitempty"` // the number of proxies that the member holds
	Present bool   `json:"present"`
	// Queued is set if the member is present by a check-in that is not published yet, and can be undone.
	Queued bool `json:"queued,omitempty"`
	// Signed is set if a check-in signed by the member's own card is in effect.
	Signed bool `json:"signed"`
	// SharedDevice is set if the check-in was made at a shared device.
	SharedDevice bool `json:"shared_device,omitempty"`
	// OnRoll is set if the member is on the roll of the open item.
	OnRoll bool `json:"on_roll"`
	// Voted is set if the member has voted in the open item.
	Voted bool `json:"voted"`
	// Came reports whether the member was ever checked in. RepresentedBy is the voter ID of the last
	// proxy holder who was present for them.
	Came          bool   `json:"came,omitempty"`
	RepresentedBy string `json:"represented_by,omitempty"`
	// Holders lists the voter IDs of all proxy holders who were present for the member, in turn.
	Holders []string `json:"holders,omitempty"`
}

// Attending lists the members who arrive and leave, by voter ID or by their registration's short ID.
type Attending struct {
	Meeting string   `json:"meeting"`
	In      []string `json:"in,omitempty"`
	Out     []string `json:"out,omitempty"`
	// Undo lists members who were checked in by mistake. Their check-ins must still be queued, and are
	// dropped, so that the minutes do not count them.
	Undo []string `json:"undo,omitempty"`
	// Queue spells out the default: between items, arrivals stay at the office until the next item
	// opens, so that the ledger does not show their order.
	Queue bool `json:"queue,omitempty"`
}

// ChairAction is something that the chair does.
type ChairAction string

// The chair's actions. The first seven change only the office's local agenda.
const (
	// ChairAdd adds Drafts to the agenda, ahead of the item Before.
	ChairAdd ChairAction = "add"
	// ChairTopic adds an item without a vote, with the title Text, ahead of the item Before.
	ChairTopic ChairAction = "topic"
	// ChairEdit replaces Item by the single element of Drafts.
	ChairEdit ChairAction = "edit"
	// ChairMove moves Item ahead of the item Before.
	ChairMove ChairAction = "move"
	// ChairRemove removes Item, which must never have been opened.
	ChairRemove ChairAction = "remove"
	// ChairDoor sets whether only staff check members in, according to Door.
	ChairDoor ChairAction = "door"
	// ChairRestate rewords Item, which is an amendment. It uses Text and Amount as ChairAmend does.
	ChairRestate ChairAction = "restate"
	// ChairAnnounce publishes and prepares Item, so that it opens quickly.
	ChairAnnounce ChairAction = "announce"
	// ChairWithdraw withdraws Item, and notes that in the minutes with Text.
	ChairWithdraw ChairAction = "withdraw"
	// ChairNote adds Text to the minutes, for the item About.
	ChairNote ChairAction = "note"
	// ChairOpen opens Item. It also uses By, WithoutQuorum and AcceptRisk.
	ChairOpen ChairAction = "open"
	// ChairClose closes the open item. It uses NoWait, and Figures or Declared.
	ChairClose ChairAction = "close"
	// ChairStop abandons the open item, or an Item that cannot be decrypted, even after the meeting.
	ChairStop ChairAction = "stop"
	// ChairAmend proposes to amend the motion Item. Text and Amount give the motion as it would
	// read.
	ChairAmend ChairAction = "amend"
	// ChairRunOff opens a run-off for the tie in Question of Item. It also uses By and
	// WithoutQuorum.
	ChairRunOff ChairAction = "run-off"
	// ChairEnd closes the meeting. It uses NoWait.
	ChairEnd ChairAction = "end"
)

// Chairing is one action of the chair. [ChairAction] says which fields each uses.
type Chairing struct {
	Meeting string      `json:"meeting"`
	Action  ChairAction `json:"action"`
	// Item is the ID or the number of an agenda item. It defaults to the item that is open or, if
	// there is none, to the next one. For a run-off it defaults to the item that was opened last.
	Item string `json:"item,omitempty"`
	// Before names the item ahead of which to insert. If it is empty, the item goes at the end.
	Before string `json:"before,omitempty"`
	// Drafts give each item's title, questions, sealed or recorded, and unopposed. The meeting sets the rest.
	Drafts []BallotDraft `json:"drafts,omitempty"`
	Text   string        `json:"text,omitempty"`
	About  string        `json:"about,omitempty"` // the item that a note belongs to
	// Question is a question's ID. It defaults to the only question with a tie.
	Question      string `json:"question,omitempty"`
	Door          bool   `json:"door,omitempty"`
	WithoutQuorum bool   `json:"without_quorum,omitempty"` // open although the quorum is missed
	// AcceptRisk opens an item although a tied amendment is lost, or weights could reveal secret votes.
	// For weights, it holds for the whole meeting.
	AcceptRisk bool `json:"accept_risk,omitempty"`
	// NoWait returns once the closing is written. A running node does the rest.
	NoWait bool `json:"no_wait,omitempty"`

	Amount string          `json:"amount,omitempty"` // such as 4000 GBP, or none; required if the motion has one
	By     election.Method `json:"by,omitempty"`     // hands or paper; default: cards
	// Figures holds the tellers' figures for each question.
	Figures []TellersFigures `json:"figures,omitempty"`
	// Declared replaces Figures for an unweighted motion that was voted on by hands.
	Declared election.MotionOutcome `json:"declared,omitempty"`
}
