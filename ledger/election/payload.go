package election

import (
	"errors"
	"fmt"
	"slices"
	"strconv"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// payload builds a record's payload dict.
type payload struct{ dict *record.Dict }

func act(a Action) payload {
	return payload{new(record.Dict).Set(record.Text(fieldAction), record.Text(a))}
}

func (p payload) text(key, value string) payload {
	p.dict.Set(record.Text(key), record.Text(value))
	return p
}

func (p payload) optional(key, value string) payload {
	if value != "" {
		p.text(key, value)
	}
	return p
}

func (p payload) number(key string, n int64) payload {
	p.dict.Set(record.Text(key), record.NewInt(n))
	return p
}

func (p payload) flag(key string, yes bool) payload {
	if yes {
		return p.number(key, 1)
	}
	return p.number(key, 0)
}

// checked decodes the payload as a check, and returns an error if it would be malformed.
func (p payload) checked(kind string) (*record.Dict, error) {
	r, err := record.FromDict(new(record.Dict).Set(record.Text(record.KeyPayload), p.dict))
	if err != nil {
		return nil, err
	}
	if e := Decode(kind, r); e.Malformed != "" {
		return nil, errors.New(e.Malformed)
	}
	return p.dict, nil
}

// Payload returns the payload of the record that defines the ballot. If there is one question with
// at most eight options, it includes the fields that original clients read. It fails if the
// definition is invalid.
func (d *Definition) Payload() (*record.Dict, error) {
	p := act(ActionDefine).text(fieldRegistrar, d.Registrar.String()).text(fieldTitle, d.Title).text(fieldUUID, d.UUID)
	questions := record.List{}
	for i := range d.Questions {
		q := &d.Questions[i]
		if err := q.validateExplanation(); err != nil { // the check by decoding would only drop the value
			return nil, fmt.Errorf("question %q: %w", record.Shorten(q.ID), err)
		}
		questions = append(questions, q.payload())
	}
	p.dict.Set(record.Text(fieldQuestions), questions)
	desks := record.List{}
	for _, desk := range d.Desks {
		desks = append(desks, record.Text(desk.String()))
	}
	p.text(fieldVoters, string(d.Voters)).dict.Set(record.Text(fieldDesks), desks)
	p.optional(fieldOpens, d.Opens).optional(fieldCloses, d.Closes).optional(fieldZone, d.Zone).
		flag(fieldWeights, d.Weights).flag(fieldLate, d.Late).flag(fieldOriginal, d.Original).flag(fieldTest, d.Test).
		number(fieldOverwrite, int64(d.Overwrite)).number(fieldRules, int64(d.Rules())).optional(fieldContact, d.Contact)
	p.optional(fieldLanguage, d.Language)
	for _, said := range []struct {
		key string
		yes bool
	}{{fieldPersonal, d.Personal}, {fieldAutoclose, d.Autoclose}, {fieldNeedsVote, d.NeedsVote}} {
		if said.yes {
			p.flag(said.key, true)
		}
	}
	if len(d.Amends) > 0 {
		amends := record.List{}
		for _, id := range d.Amends {
			amends = append(amends, record.Text(id.String()))
		}
		p.dict.Set(record.Text(fieldAmends), amends)
	}
	if d.Sealed != nil {
		p.dict.Set(record.Text(fieldSealed), d.Sealed.payload())
	}
	if d.Proxies != 0 {
		p.number(fieldProxies, int64(d.Proxies))
	}
	p.meetingFields(d)
	d.forOriginal(p)
	return p.checked(KindBallot)
}

// originalOptions is the number of options on a ballot in the original implementation.
const originalOptions = 8

func (d *Definition) forOriginal(p payload) {
	if len(d.Questions) != 1 || len(d.Questions[0].Options) > originalOptions || d.Questions[0].Rule != "" {
		return
	}
	date, _, _ := cutDate(d.Opens)
	p.text("name", d.Title).text("dob", date)
	for i := range originalOptions {
		label := ""
		if i < len(d.Questions[0].Options) {
			label = d.Questions[0].Options[i].Label
		}
		p.text("can"+strconv.Itoa(i+1), label)
	}
	p.text("vnotes", d.Questions[0].Text)
}

// cutDate splits an RFC 3339 time after its date.
func cutDate(t string) (date, rest string, ok bool) {
	if len(t) < len("2006-01-02") {
		return "", t, false
	}
	return t[:len("2006-01-02")], t[len("2006-01-02"):], true
}

func (q *Question) payload() *record.Dict {
	options := record.List{}
	for _, o := range q.Options {
		p := payload{new(record.Dict)}.text("id", o.ID).text("label", o.Label)
		options = append(options, p.optional(fieldStatement, o.Statement).optional(fieldLink, o.Link).dict)
	}
	p := payload{new(record.Dict)}.text("id", q.ID).text(fieldText, q.Text)
	p.dict.Set(record.Text(fieldOptions), options)
	p.number("min", int64(q.Min)).number("max", int64(q.Max)).number("seats", int64(q.Seats))
	p.threshold(fieldThreshold, q.Threshold).threshold(fieldTurnout, q.Turnout)
	if q.Motion {
		p.flag(fieldMotion, true)
	}
	if q.Shuffle {
		p.flag(fieldShuffle, true)
	}
	p.optional(fieldRule, string(q.Rule)).optional(fieldDetails, q.Details)
	if a := q.Amount; a.Units != 0 {
		in := payload{new(record.Dict)}.text(fieldAsset, string(a.Asset)).number(fieldUnits, a.Units)
		p.dict.Set(record.Text(fieldAmount), in.dict)
	}
	if q.Lot != nil {
		lot := record.List{}
		for _, id := range q.Lot {
			lot = append(lot, record.Text(id))
		}
		p.dict.Set(record.Text(fieldLot), lot)
	}
	return p.dict
}

func (p payload) threshold(key string, t *Threshold) payload {
	if t == nil {
		return p
	}
	dict := new(record.Dict).Set(record.Text("of"), record.Text(t.Of))
	name, share := "more", t.More
	if t.Least != ([2]int64{}) {
		name, share = "least", t.Least
	}
	p.dict.Set(record.Text(key), dict.Set(record.Text(name), record.List{record.NewInt(share[0]), record.NewInt(share[1])}))
	return p
}

// Payload returns the payload of the record that registers a voter. The ID is not part of it.
func (r *Registration) Payload() (*record.Dict, error) {
	p := act(ActionRegister).text(fieldBallot, r.Ballot.String()).text(fieldBUUID, r.BUUID).text(fieldNUUID, r.VoterID).
		text(fieldUUID, r.ElectronicID).number(fieldWeight, r.Weight).text(fieldCommit, r.Commit)
	if r.Card != (CardKey{}) {
		p.text(fieldCard, r.Card.String())
	}
	if r.Desk != (ledger.Origin{}) {
		p.text(fieldDesk, r.Desk.String())
	}
	if r.Replaces != nil {
		p.text(fieldReplaces, r.Replaces.String())
	}
	p.optional(fieldProxy, r.Proxy)
	return p.checked(KindVote)
}

// OfficerPayload returns the payload of a serve, closing or close record.
func OfficerPayload(a Action, ballot record.ContentID) (*record.Dict, error) {
	return act(a).text(fieldBallot, ballot.String()).checked(KindBallot)
}

// Payload returns the payload of the record that opens a ballot.
func (o *Open) Payload(ballot record.ContentID) (*record.Dict, error) {
	return o.payload(ballot).checked(KindBallot)
}

func (o *Open) payload(ballot record.ContentID) payload {
	return act(ActionOpen).text(fieldBallot, ballot.String()).number(fieldRegistered, o.Registered).number(fieldWeight, o.Weight)
}

// Payload returns the payload of the record that opens a sealed ballot.
func (k *OpenKey) Payload(ballot record.ContentID, o Open) (*record.Dict, error) {
	ready := record.List{}
	for _, id := range k.Ready {
		ready = append(ready, record.Text(id.String()))
	}
	p := o.payload(ballot).text(fieldElection, k.Election.String())
	p.dict.Set(record.Text(fieldReady), ready)
	return p.checked(KindBallot)
}

// ClosingsPayload returns the payload of a shut or view for the closings with the given entry
// hashes.
func ClosingsPayload(a Action, closings []ledger.Hash) (*record.Dict, error) {
	p, list := act(a), record.List{}
	for _, h := range closings {
		list = append(list, record.Text(h.String()))
	}
	p.dict.Set(record.Text(fieldClosings), list)
	return p.checked(KindBallot)
}

// Payload returns the payload of the record that reschedules the end of a ballot.
func (s *Schedule) Payload(ballot record.ContentID) (*record.Dict, error) {
	p := act(ActionReschedule).text(fieldBallot, ballot.String()).text(fieldCloses, s.Closes)
	return p.flag(fieldAutoclose, s.Autoclose).checked(KindBallot)
}

// Payload returns the payload of the record that states a result.
func (c *ResultClaim) Payload(ballot record.ContentID) (*record.Dict, error) {
	return act(ActionResult).text(fieldBallot, ballot.String()).text(fieldDigest, c.Digest.String()).text(fieldAt, c.At.String()).
		optional(fieldDecryption, string(c.Decryption)).checked(KindBallot)
}

// Payload returns the payload of a desk's cast, uncast or withdraw, of a registrar's withdraw, or
// of a challenge by slip code. It repeats the registration's IDs for original clients.
func (v *Vote) Payload(a Action, d *Definition, r *Registration) (*record.Dict, error) {
	p := voteOf(a, d, r)
	switch a {
	case ActionCast:
		p.chosen(v.Choices.Canonical(), d)
		if !v.Slip.IsZero() {
			p.text(fieldSlip, v.Slip.String())
		}
	case ActionChallenge:
		p.text(fieldCode, v.Code.Canonical()).text(fieldText, v.Text)
	}
	return p.checked(KindVote)
}

// Payload returns the payload of a carrier, the record that puts a card's statement into a log. It
// repeats the registration's IDs for original clients.
func (s *Statement) Payload(d *Definition, r *Registration) (*record.Dict, error) {
	if s.Ballot != d.ID || s.Reg != r.ID {
		return nil, fmt.Errorf("the statement is for ballot %s and registration %s, not %s and %s", s.Ballot, s.Reg, d.ID, r.ID)
	}
	p := voteOf(s.Action, d, r)
	switch {
	case s.Sealed != nil:
		p.dict.Set(record.Text(fieldChoices), record.Bytes(s.Sealed))
	case s.Action == ActionCast:
		p.chosen(s.Choices, d)
	case s.Action == ActionChallenge:
		p.text(fieldText, s.Text)
	}
	return p.number(fieldN, int64(s.N)).text(fieldSig, s.Sig.String()).checked(KindVote)
}

func voteOf(a Action, d *Definition, r *Registration) payload {
	return act(a).text(fieldBallot, d.ID.String()).text(fieldReg, r.ID.String()).text(fieldBUUID, d.UUID).
		text(fieldNUUID, r.VoterID).text(fieldUUID, r.ElectronicID)
}

// chosen sets the choices unchanged. For a single choice, it also sets vprim for original clients.
func (p payload) chosen(c Choices, d *Definition) {
	dict := new(record.Dict)
	for _, question := range c.questions() {
		options := record.List{}
		for _, option := range c[question] {
			options = append(options, record.Text(option))
		}
		dict.Set(record.Text(question), options)
	}
	p.dict.Set(record.Text(fieldChoices), dict)
	if prim, ok := d.primOf(c); ok {
		p.text(fieldVPrim, prim)
	}
}

// primOf returns the vprim for a single choice in a single question. That is the option's label, or
// its ID if the label is ambiguous: "None" means a blank vote, and a label may equal another
// option's ID. It reports false if neither works, in which case the vote is valid without vprim.
func (d *Definition) primOf(c Choices) (prim string, ok bool) {
	if len(d.Questions) != 1 {
		return "", false
	}
	q := &d.Questions[0]
	if len(c[q.ID]) != 1 || q.Rule != "" {
		return "", false
	}
	i := slices.IndexFunc(q.Options, func(o Option) bool { return o.ID == c[q.ID][0] })
	if i < 0 {
		return "", false
	}
	for _, prim := range []string{q.Options[i].Label, q.Options[i].ID} {
		if option, _, ok := d.originalChoice(prim); ok && option == q.Options[i].ID {
			return prim, true
		}
	}
	return "", false
}
