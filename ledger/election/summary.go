package election

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"

	"github.com/gowebpki/jcs"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// Summary is everything that the minutes of a meeting, or of a single ballot, report (rule M11). It
// is computed from the causal past of one entry of the office's log, so all nodes that have that
// entry produce identical bytes. Unlike a [Document], it includes the decisions on ties and the
// outcomes.
type Summary struct {
	Network ledger.Hash      `json:"network"`
	Ballot  record.ContentID `json:"ballot"` // the meeting, or the single ballot
	Title   string           `json:"title"`
	Office  ledger.Origin    `json:"office"`
	Test    bool             `json:"test"`
	At      ledger.Hash      `json:"at"`
	Meeting *MeetingSummary  `json:"meeting"` // null for a single ballot
	Items   []ItemSummary    `json:"items"`   // in the order of their openings
}

// MeetingSummary is the part of a [Summary] that concerns a meeting as a whole.
type MeetingSummary struct {
	Ended      bool        `json:"ended"`      // the meeting has a valid close
	Attendance Attendance  `json:"attendance"` // at the end
	Attended   Amount      `json:"attended"`   // members who were present at any time
	Challenges []Challenge `json:"challenges"`
	Notes      []string    `json:"notes"`
}

// ItemState says what became of an item. The first state that applies is reported.
type ItemState string

// The states of an item.
const (
	StateInvalid    ItemState = "invalid"
	StateStopped    ItemState = "stopped"
	StateUnfinished ItemState = "unfinished" // it has no valid close, or its totals are encrypted
	StateCounted    ItemState = "counted"
)

// ItemSummary describes an opened item.
type ItemSummary struct {
	Ballot     record.ContentID  `json:"ballot"`
	Number     string            `json:"number"`
	Title      string            `json:"title"`
	Secret     bool              `json:"secret"`
	Questions  []SummaryQuestion `json:"questions"`
	State      ItemState         `json:"state"`
	Attendance *Attendance       `json:"attendance"` // at the opening; null for a single ballot
	// Omitted lists the meeting's trustees that hold no share of a secret item's key.
	Omitted []ledger.Origin `json:"omitted"`
	Roll    *RollChecks     `json:"roll"` // null without a close or cards, and for a single ballot

	// These fields require [ProofRulesVersion].
	Rewords    *Rewording `json:"rewords,omitempty"`
	By         Method     `json:"by,omitempty"`
	Superseded bool       `json:"superseded,omitempty"` // stopped after its closing; see [Supersession]

	// The remaining fields are empty unless the item is counted.
	Document  *Document        `json:"document"`
	Tellers   *TellersCount    `json:"tellers,omitempty"` // replaces the empty totals of the document
	Decisions []Decision       `json:"decisions"`         // in log order, whether applied or not
	Outcome   []SummaryOutcome `json:"outcome"`           // by question
}

// SummaryQuestion holds the wording of a question.
type SummaryQuestion struct {
	ID      string   `json:"id"`
	Text    string   `json:"text"`
	Details string   `json:"details"`
	Labels  []string `json:"labels"` // of its options, in order
}

// SummaryOutcome is the part of a [QuestionOutcome] that officers sign.
type SummaryOutcome struct {
	Elected   []string      `json:"elected"`
	Motion    MotionOutcome `json:"motion"` // empty for an election
	Tied      []string      `json:"tied"`
	RunOff    []string      `json:"run_off"`
	Decisions []int         `json:"decisions"` // indexes of the decisions that were applied
}

// RollChecks counts the voters for whom an item's roll rests on the office's word alone. It is
// computed from the past of the item's close.
type RollChecks struct {
	Unsigned int `json:"unsigned"` // on the roll without a signed check-in, their own or their holder's
	LeftOff  int `json:"left_off"` // with a signed check-in, but not on the roll
	Added    int `json:"added"`    // members added since the meeting opened
	Replaced int `json:"replaced"` // cards replaced since the meeting opened
}

// Bytes returns the summary as canonical JSON (RFC 8785).
func (s *Summary) Bytes() ([]byte, error) {
	plain, err := json.Marshal(s)
	if err != nil {
		return nil, fmt.Errorf("write the summary: %w", err)
	}
	return jcs.Transform(plain)
}

// Certification returns the statement with which an officer signs the summary.
func (s *Summary) Certification() (Certification, error) {
	raw, err := s.Bytes()
	return Certification{Ballot: s.Ballot, Digest: sha256.Sum256(raw), At: s.At}, err
}

// Certification is an officer's statement that their node computed a [Summary]. Its record names the
// ballot in the field subject, so no count reads it.
type Certification struct {
	Ballot     record.ContentID
	Digest, At ledger.Hash
	Decryption Decryption // the worst of all items at the time of signing; releases up to 0.2.0 state none
}

// Payload returns the payload of the certify record.
func (c *Certification) Payload() (*record.Dict, error) {
	return act(ActionCertify).text(fieldSubject, c.Ballot.String()).text(fieldDigest, c.Digest.String()).
		text(fieldAt, c.At.String()).optional(fieldDecryption, string(c.Decryption)).checked(KindBallot)
}
