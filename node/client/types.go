package client

import (
	"encoding/json"
	"time"
)

// MaxBatch is the maximum number of records in one call of [Client.Put].
const MaxBatch = 256

// Record is a JSON document to store.
type Record struct {
	// Kind is the application's name for the type of record, such as "delivery".
	Kind string `json:"kind"`
	// JSON is any value that encoding/json can marshal into about 59 KiB. That package replaces
	// invalid UTF-8 in a string, so give binary data as a []byte.
	JSON any `json:"json"`
	// Key makes retries safe: records with the same Kind, Key and Time are the same record, for all
	// parties. Its hash is published, so it must not contain a secret. It must be valid UTF-8.
	Key string `json:"key,omitempty"`
	// Time is the event's own time. With a Key but no Replaces it is required, and must be identical on
	// every retry. Otherwise it defaults to the node's clock.
	Time time.Time `json:"time,omitzero"`

	// IfAbsent stores the record only if the node's party has none with this Kind and Key yet. Otherwise
	// the error's reason is "condition-failed". A retry still succeeds. Other parties' records do not count.
	IfAbsent bool `json:"if_absent,omitempty"`
	// IfNewest, unless it is empty, is like IfAbsent, but requires that the party's newest such record has
	// this ID or Ref. The newest is the one that it stored last, whatever its Time. Prefer the ID: after a
	// restore, a Ref can name another record.
	IfNewest string `json:"if_newest,omitempty"`

	// Replaces publishes the Key, and stores the record only if it names the key's current records, whichever
	// parties wrote them. Otherwise the error's reason is "condition-failed". A retry needs no Time. Get the
	// value from [Row.Replaced] or [Replacing].
	Replaces *Replaced `json:"replaces,omitempty"`
	// Public allows a record of [Client.Put] to replace a private one. Every reader of the ledger gets its document.
	Public bool `json:"public,omitempty"`
}

// State says how safe a stored record is.
type State string

// The states, in increasing order.
const (
	// Recorded means that the record is durable on one node.
	Recorded State = "recorded"
	// Confirmed means that a quorum vouches for the record, so that its writer cannot take it back. In a
	// network without cosigners, every recorded entry counts as confirmed.
	Confirmed State = "confirmed"
	// Provable means that the record is confirmed, and that the signatures for its receipt exist.
	Provable State = "receipt"
	// Received means that a private record is confirmed, and that each recipient says that it has the document.
	Received State = "received"
)

// Result is the outcome of storing one record.
type Result struct {
	Ref    string `json:"ref,omitempty"` // the record's place, as NETWORK/ORIGIN/SEQ
	ID     string `json:"content_id,omitempty"`
	Header string `json:"header,omitempty"`
	State  State  `json:"state,omitempty"` // empty if the record was not stored
	// Duplicate means that the record was already stored.
	Duplicate bool `json:"duplicate,omitempty"`
	// Error says why the record was not stored, or did not reach the wanted state.
	Error *Error `json:"error,omitempty"`
	// Newest is set if a condition has failed. It names the party's newest record with the key, if any.
	Newest string `json:"newest,omitempty"`
	// Current is set if Replaces was out of date. It lists the content IDs of the key's current records.
	Current *Replaced `json:"current,omitempty"`
	// Warning names the parties that a private record does not reach, because they are frozen or must upgrade.
	Warning string `json:"warning,omitempty"`
}

// Entry is a record in the ledger.
type Entry struct {
	Ref    string `json:"ref,omitempty"`    // the record's place, as NETWORK/ORIGIN/SEQ
	Origin string `json:"origin,omitempty"` // the peer ID of the node that wrote it
	Seq    uint64 `json:"seq"`              // its position in that node's log, from 0
	// Party is the name under which the writer's party first appeared. It survives a new name and a new key,
	// and is never another party's. It is empty if the writer is no party, or if the node lacks an earlier ledger.
	Party string `json:"party,omitempty"`

	Kind   string `json:"kind,omitempty"`
	ID     string `json:"content_id,omitempty"` // the same for all copies of a record
	Header string `json:"header,omitempty"`     // a UUID
	// Time is the time that the record's author claims.
	Time time.Time `json:"time,omitzero"`

	// Key and Replaces are set if the record was put with [Record.Replaces].
	Key      string   `json:"key,omitempty"`
	Replaces []string `json:"replaces,omitzero"` // content IDs

	JSON json.RawMessage `json:"json,omitempty"` // the document, if the record has one
	// Payload holds the fields of a record that has no JSON document.
	Payload json.RawMessage `json:"payload,omitempty"`

	// To has the recipients that the writer of a private record has named: their Party, or else their peer ID.
	To []string `json:"to,omitzero"`
	// Private is set only for a private record. It is [Hidden], or the [File.State] of its document. JSON is empty
	// unless the node has the document and the caller may read it.
	Private string `json:"private,omitempty"`

	State    State `json:"state,omitempty"`
	Disputed bool  `json:"disputed,omitempty"` // its writer has forked the log at or before this entry
	Counting bool  `json:"counting,omitempty"` // the node has just started, and the state may be higher than State
}

// Hidden is the [Entry.Private] of a record that is not for this party, or if the caller lacks the role "files".
const Hidden = "hidden"

// FromNow is a cursor that skips the records that the node could deliver already.
const FromNow = "now"

// Filter selects the records to follow. A cursor works only with the filter that produced it.
type Filter struct {
	Kinds       []string // empty means all
	Unconfirmed bool     // deliver records at once; the follower must then handle [EventRetract]
	// SkipWaiting delivers a private record without its document, instead of waiting for that. It can change
	// between requests.
	SkipWaiting bool
}

// Page is a batch of events.
type Page struct {
	Events []Event `json:"events"`
	Cursor string  `json:"cursor"` // resumes after these events; save it once they are processed
	More   bool    `json:"more"`   // the page is full, so the next one may follow at once
	Behind bool    `json:"behind"` // the node lacks entries that the cursor has passed, so some logs wait

	// Waiting has the content IDs of private records whose documents have not arrived. Their writers' logs
	// are paused.
	Waiting []string `json:"waiting,omitempty"`

	// OutOfTouch means that other nodes may have newer records, or have confirmed more, because this one
	// is cut off or catching up. If that lasts, continue at another node.
	OutOfTouch bool   `json:"out_of_touch,omitempty"`
	Warning    string `json:"warning,omitempty"` // why it is out of touch, for people
}

// Event is a record, or news about the ledger. Ignore types that you do not know.
type Event struct {
	Type    EventType `json:"type"`
	Network string    `json:"network"` // the ID of the network that it concerns
	Entry

	// Only [EventStatement] has these fields.
	Action string   `json:"action,omitempty"` // received, share, erased or kept
	IDs    []string `json:"ids,omitempty"`    // of private records or files

	// These fields say how a record first reached the node that answers, so they differ between nodes.
	Hops      uint32 `json:"hops"` // transfers between nodes; 0 unless HopsKnown
	HopsKnown bool   `json:"hops_known"`
	Arrival   string `json:"arrival,omitempty"` // local, link, original-server, gossip, sync, import or unknown
}

// EventType says what an [Event] means, and which of its fields are set.
type EventType string

// The types of events.
const (
	// EventRecord delivers a record, and sets all fields.
	EventRecord EventType = "record"
	// EventNetwork says that the parties have changed. Network is the new ID, and all logs restart at 0.
	EventNetwork EventType = "network"
	// EventFork says that the log of Origin is disputed from Seq on. Its confirmed records stay valid.
	EventFork EventType = "fork"
	// EventRetract withdraws the records of Origin from Seq on. Those that remain valid are then
	// delivered again. It occurs only with [Filter.Unconfirmed].
	EventRetract EventType = "retract"
	// EventStatement says that Party has received, erased or kept some documents or files, or shared them with To.
	EventStatement EventType = "statement"
)

// Receipt proves that a record is in the ledger. Store or send it as JSON, and check it with [Verify].
type Receipt struct {
	Text      string          `json:"receipt"`   // the record and its proof, as the text of a ledger receipt
	Handovers json.RawMessage `json:"handovers"` // the first genesis document, and each signed change of parties

	// Seen has the cosigners' signed sightings of the record, if they were asked for. It is a
	// list of objects with citing, cited and path, in base64.
	Seen json.RawMessage `json:"seen,omitempty"`

	// File is the header line of a notarised file, with its salt and name; see [VerifyFile].
	File string `json:"file,omitempty"`
	// Content is the document of a private record, in base64. [Verify] checks it, and returns it as [Entry.JSON].
	Content string `json:"content,omitempty"`
}
