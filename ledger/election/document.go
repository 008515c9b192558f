package election

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"

	"github.com/gowebpki/jcs"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/record"
)

// Document is the result document of a ballot, computed from the causal past of one entry
// (rule D10). Nodes that have that entry produce identical bytes. It contains only integers and
// text; booleans are 1 or 0.
//
// It omits status, later evidence and later challenges, because they do not follow from that past.
type Document struct {
	Rules   int              `json:"rules"`
	Network ledger.Hash      `json:"network"`
	Ballot  record.ContentID `json:"ballot"`
	Test    int              `json:"test"` // 1 for a rehearsal
	// Domain is the entry whose causal past was counted. For a closed ballot, it is the close.
	Domain ledger.Hash `json:"domain"`
	// Closing is the entry that announced the end of the ballot, and Close the entry that ended it.
	// Each is null until it exists.
	Closing *ledger.Hash `json:"closing"`
	Close   *ledger.Hash `json:"close"`

	Questions []QuestionResult `json:"questions"`
	// Proxies counts the voters represented by a proxy. It is nil if the ballot does not allow
	// proxies.
	Proxies *Amount `json:"proxies,omitempty"`
	// Counts holds the number of events by class and reason.
	Counts count.Tally `json:"counts"`
	Sums   Sums        `json:"sums"`

	Sealed *SealedDocument `json:"sealed,omitempty"` // only for a sealed ballot

	Flags      []Flag      `json:"flags"`
	Missing    Missing     `json:"missing"`
	Alarms     []Alarm     `json:"alarms"`
	Challenges []Challenge `json:"challenges"`

	// VerdictsDigest is the SHA-256 of the encoded verdicts, and VerdictsRoot is the root of their
	// Merkle tree; see [count.Verdicts].
	VerdictsDigest ledger.Hash `json:"verdicts_digest"`
	VerdictsRoot   ledger.Hash `json:"verdicts_root"`
}

// SealedDocument holds the additional fields of a sealed ballot's result document (rule S10).
type SealedDocument struct {
	Election *ledger.Hash `json:"election"` // hash of the election parameters used for encryption; null before the opening
	Sum      *ledger.Hash `json:"sum"`      // hash of the encrypted tally that the trustees decrypt; null before the close
	Opened   int          `json:"opened"`   // 1 once the tally is decrypted; until then only the turnout is known
}

// QuestionResult is the result of one question.
type QuestionResult struct {
	ID        string     `json:"id"`
	Seats     int        `json:"seats"`
	Threshold *Threshold `json:"threshold"`
	Turnout   *Threshold `json:"turnout,omitempty"` // see Question.Turnout
	Outcome
	Ranked           *RankedResult  `json:"ranked,omitempty"`
	OutcomeDepends   int            `json:"outcome_depends"` // 1: see Outcome.Depends
	All              DocumentTotals `json:"all"`
	WithoutContested DocumentTotals `json:"without_contested"`
	Roll             DocumentTotals `json:"roll"`
	Late             DocumentTotals `json:"late"`
	Replaced         DocumentTotals `json:"replaced"`
	Contested        DocumentTotals `json:"contested"`
}

// Tie returns the options that pass the threshold and are tied for the last seat. The bylaws have
// to break the tie.
func (r *QuestionResult) Tie() []string { return r.tie(r.Threshold) }

// DocumentTotals is Totals with option IDs. For encrypted votes, Options is nil and no other field
// reveals the choices.
type DocumentTotals struct {
	Totals
	Options []OptionTotals `json:"options"` // in definition order
}

// WeightsAlone reports whether only each option's weight is known and not its number of voters, as
// in the decrypted tally of a weighted sealed ballot.
func (d *DocumentTotals) WeightsAlone() bool { return d.Options != nil && d.Sealed.Number > 0 }

// MarshalJSON implements [json.Marshaler]. It omits unknown numbers, because 0 would be misleading.
func (d DocumentTotals) MarshalJSON() ([]byte, error) {
	type plain DocumentTotals
	type weight struct {
		Weight int64 `json:"weight"`
	}
	switch {
	case d.Options == nil:
		return json.Marshal(struct {
			plain
			Valid   *Amount         `json:"valid,omitempty"`
			Blank   *Amount         `json:"blank,omitempty"`
			Options *[]OptionTotals `json:"options,omitempty"`
		}{plain: plain(d)})
	case d.WeightsAlone():
		type option struct {
			ID string `json:"id"`
			weight
		}
		options := make([]option, len(d.Options))
		for i, o := range d.Options {
			options[i] = option{o.ID, weight{o.Weight}}
		}
		return json.Marshal(struct {
			plain
			Valid   weight   `json:"valid"`
			Blank   weight   `json:"blank"`
			Options []option `json:"options"`
		}{plain(d), weight{d.Valid.Weight}, weight{d.Blank.Weight}, options})
	}
	return json.Marshal(plain(d))
}

// OptionTotals holds the votes for one option.
type OptionTotals struct {
	ID string `json:"id"`
	Amount
}

// Sums holds the number of events in each class. They are checked to add up before a document is
// created.
type Sums struct {
	Events         int64 `json:"events"` // total of all classes
	Counted        int64 `json:"counted"`
	Uncast         int64 `json:"uncast"`
	Withdrawn      int64 `json:"withdrawn"`
	Superseded     int64 `json:"superseded"`
	Refused        int64 `json:"refused"`
	Copy           int64 `json:"copy"`
	Administrative int64 `json:"administrative"`
}

// Bytes returns the document as canonical JSON (RFC 8785), the form that is hashed, signed and
// published.
func (d *Document) Bytes() ([]byte, error) {
	plain, err := json.Marshal(d)
	if err != nil {
		return nil, fmt.Errorf("write the result document: %w", err)
	}
	return jcs.Transform(plain)
}

// Digest returns the SHA-256 of the document's bytes, which officers state in their `result`
// records.
func (d *Document) Digest() (ledger.Hash, error) {
	raw, err := d.Bytes()
	return sha256.Sum256(raw), err
}

func sumsOf(t count.Tally) Sums {
	return Sums{Events: t.Sum(), Counted: t.Of(Counted), Uncast: t.Of(Uncast), Withdrawn: t.Of(Withdrawn), Superseded: t.Of(Superseded),
		Refused: t.Of(Refused), Copy: t.Of(Copy), Administrative: t.Of(Administrative)}
}

// Balanced reports whether the classes add up to all events.
func (s Sums) Balanced() bool {
	return s.Events == s.Counted+s.Uncast+s.Withdrawn+s.Superseded+s.Refused+s.Copy+s.Administrative
}

// documentTotals adds option IDs to totals if the choices are known.
func documentTotals(q *Question, t *Totals, known bool) DocumentTotals {
	if !known {
		return DocumentTotals{Totals: *t}
	}
	d := DocumentTotals{Totals: *t, Options: make([]OptionTotals, len(q.Options))}
	for i := range q.Options {
		d.Options[i] = OptionTotals{q.Options[i].ID, t.Options[i]}
	}
	return d
}

// questionResult returns the result of a question. In a sealed ballot, only the total over all
// voters is ever decrypted, never a subtotal.
func (r *Result) questionResult(q *Question, t *QuestionTotals) (QuestionResult, error) {
	open := r.Definition.Sealed == nil
	counted, o := r.Known(), &Outcome{Elected: []string{}, Tied: []string{}}
	var rounds *RankedResult
	switch {
	case q.Rule != "":
		var err error
		if o, rounds, err = q.rankedOutcome(t, r.Definition.Weights); err != nil {
			return QuestionResult{}, err
		}
	case counted && !r.lacksFigures():
		o = r.outcome(q, t)
	}
	of := QuestionResult{ID: q.ID, Seats: q.Seats, Threshold: q.Threshold, Turnout: q.Turnout, Outcome: *o, Ranked: rounds,
		All: documentTotals(q, &t.All, counted), WithoutContested: documentTotals(q, &t.WithoutContested, open), Roll: documentTotals(q, &t.Roll, open),
		Late: documentTotals(q, &t.Late, open), Replaced: documentTotals(q, &t.Replaced, open), Contested: documentTotals(q, &t.Contested, open)}
	if o.Depends {
		of.OutcomeDepends = 1
	}
	return of, nil
}

// Document builds the result document. It fails if the sums do not add up, which indicates a bug in
// this program and never a problem with the ledger.
func (r *Result) Document(network ledger.Hash) (*Document, error) {
	d := &Document{Rules: r.Definition.Rules(), Network: network, Ballot: r.Definition.ID, Domain: r.Domain.Hash,
		Closing: r.Closing.hash(), Close: r.Close.hash(), Counts: r.Verdicts.Tally(),
		Flags: nonNil(r.Flags), Missing: Missing{nonNil(r.Missing.Desks), nonNil(r.Missing.Cosigners)}, Alarms: nonNil(r.Alarms), Challenges: nonNil(r.Challenges)}
	if r.Definition.Test {
		d.Test = 1
	}
	if r.Definition.Proxies > 0 {
		d.Proxies = &r.Proxies
	}
	if d.Sums = sumsOf(d.Counts); !d.Sums.Balanced() {
		return nil, fmt.Errorf("%d events do not add up: %+v", len(r.Verdicts), d.Sums)
	}
	var err error
	if d.Questions, err = r.QuestionResults(); err != nil {
		return nil, err
	}
	if d.Sealed, err = r.sealedDocument(); err != nil {
		return nil, err
	}
	d.VerdictsDigest, d.VerdictsRoot = r.Verdicts.Digest()
	return d, nil
}

func (r *Result) sealedDocument() (*SealedDocument, error) {
	if r.Definition.Sealed == nil {
		return nil, nil
	}
	d := new(SealedDocument)
	if r.Sealed == nil {
		return d, nil
	}
	election := r.Sealed.Key.Election.Hash()
	d.Election = &election
	if r.Close != nil || r.Sealed.Opening != nil {
		sum, err := r.Sealed.Sum()
		if err != nil {
			return nil, err
		}
		hash := sum.Hash()
		d.Sum = &hash
	}
	if r.Sealed.Opened() {
		d.Opened = 1
	}
	return d, nil
}

// QuestionResults returns the per-question part of the document. It does not need verdicts. It
// fails like [Result.Document].
func (r *Result) QuestionResults() ([]QuestionResult, error) {
	all := make([]QuestionResult, len(r.Questions))
	for i := range r.Questions {
		q, t := &r.Definition.Questions[i], &r.Questions[i]
		for _, part := range t.parts() {
			if !part.Balanced() {
				return nil, fmt.Errorf("the totals of question %q do not add up: %+v", q.ID, *part)
			}
		}
		var err error
		if all[i], err = r.questionResult(q, t); err != nil {
			return nil, err
		}
	}
	return all, nil
}

func (p *Place) hash() *ledger.Hash {
	if p == nil {
		return nil
	}
	return &p.Hash
}

// nonNil turns a nil slice into an empty one, which JSON encodes as [] rather than null.
func nonNil[T any](list []T) []T {
	if list == nil {
		return []T{}
	}
	return list
}
