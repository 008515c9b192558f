package election

import (
	"cmp"
	"fmt"
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/election/ranked"
	"pyvnode/ledger/record"
	"pyvnode/ledger/sealed/ceremony"
)

// Decode decodes a ballot or vote record. It never fails: problems are reported in Event.Malformed.
// It depends only on the record and is safe for concurrent use.
func Decode(kind string, r *record.Record) Event {
	id, err := r.ContentID()
	if err != nil {
		return Event{Kind: kind, Malformed: err.Error()}
	}
	return DecodePayload(kind, id, r.Payload())
}

// DecodePayload is like [Decode] for a record that is given by its content ID and payload.
func DecodePayload(kind string, id record.ContentID, payload *record.Dict) Event {
	return decode(kind, id, newFields(payload))
}

// Decoder decodes packed records, caching common parts between calls. The zero value is ready to
// use. It is not safe for concurrent use.
type Decoder struct {
	Network ledger.Hash // network that cards sign for; zero if statements are not verified

	checker record.Checker
	desk    record.Text // desk of the previous registration, which often repeats
	origin  ledger.Origin
	said    [8]cachedChoices // recently decoded choices, which often repeat
	next    int              // index of the oldest
}

// cachedChoices is a cache entry: decoded choices and their source.
type cachedChoices struct {
	in      *record.Dict
	choices Choices
}

// Decode is like the function [Decode], but three times as fast over many records. It fails like
// [record.Parse]. Set checked if [Event.Checked] was true for this same record before, to skip
// those checks.
func (d *Decoder) Decode(kind string, packed []byte, checked bool) (Event, error) {
	id, payload, err := d.checker.Content(packed)
	if err != nil {
		return Event{}, err
	}
	f := newFields(payload)
	f.decoder, f.network, f.checked = d, d.Network, checked
	return decode(kind, id, f), nil
}

func decode(kind string, content record.ContentID, f *fields) Event {
	e := Event{Kind: kind, Content: content}
	if text, ok := f.Dict.Get(record.Text(fieldBallot)); ok {
		text, _ := text.(record.Text)
		if id, err := record.ParseContentID(string(text)); err == nil {
			e.Ballot, e.NamesBallot = id, true
			f.ballot, f.named = id, true
		}
	}
	e.action(f)
	if e.Action.hasSubject() {
		return e.withSubject(f)
	}
	switch e.Action {
	case ActionDefine, ActionShut, ActionView: // these do not refer to their ballot in that field
		e.Ballot, e.NamesBallot = record.ContentID{}, false
	}
	if f.Why == "" && e.Action != "" {
		e.BUUID = f.Text(fieldBUUID, MaxName, false)
		e.body(f)
	}
	if e.Action == "" && e.NamesBallot {
		f.Bad("it names a ballot but no action")
	}
	if e.Malformed = f.Why; f.Why != "" {
		e.Definition, e.Open, e.OpenKey, e.Result, e.Schedule, e.Trustee, e.Registration, e.Vote, e.Statement = nil, nil, nil, nil, nil, nil, nil, nil, nil
	}
	return e
}

// action determines the record's action (rule F2).
func (e *Event) action(f *fields) {
	if !f.Has(fieldAction) {
		switch {
		case e.Kind == KindVote: // this is how original clients vote
			e.Action = ActionCast
		case f.Has(fieldQuestions):
			e.Action = ActionDefine
		}
		return
	}
	e.Action = Action(f.Text(fieldAction, MaxName, true))
	if e.Kind == KindVote && e.Action == actionUnregister {
		e.Action = ActionWithdraw
	}
	// With a ballot field, these are unknown actions, as they were in release 0.1.0: the verdicts
	// of existing ballots must not change.
	if e.Action.hasSubject() && e.Kind == KindBallot && !e.NamesBallot {
		return
	}
	switch e.Action.kindOf() {
	case e.Kind:
	case "":
		f.Bad("unknown action %q", record.Shorten(string(e.Action)))
		e.Action = ""
	default:
		f.Bad("%s is not a valid action for a %s", e.Action, e.Kind)
	}
}

// body decodes the action-specific fields (rule F6).
func (e *Event) body(f *fields) {
	if e.Kind == KindVote {
		e.vote(f)
		return
	}
	switch e.Action {
	case ActionDefine:
		e.Definition = f.definition()
		e.Definition.ID = e.Content
		return
	case ActionShut, ActionView:
		e.Closings = f.closings()
		return
	case ActionOpen:
		e.Open, e.OpenKey = &Open{f.Number(fieldRegistered, 0, maxCount, nil), f.Number(fieldWeight, 0, maxCount, nil)}, f.openKey()
	case ActionClosing:
		e.Stop = f.decidesNothing(fieldStop)
	case ActionReschedule:
		e.Schedule = &Schedule{f.Text(fieldCloses, MaxName, true), f.decidesNothing(fieldAutoclose)}
	case ActionResult:
		e.Result = &ResultClaim{Digest: f.Hash(fieldDigest), At: f.Hash(fieldAt), Decryption: f.decryption()}
	case ActionKeyOffer, ActionKeyDeal, ActionKeyReady, ActionKeyComplaint, ActionCountSum, ActionCountShare:
		var err error
		if _, e.Trustee, err = ceremony.Decode(f.Dict); err != nil {
			f.Bad("%v", err)
		}
	}
	f.ID(fieldBallot)
}

// maxCount bounds sums. It exceeds 2^32 entries of the maximum weight.
const maxCount = 1 << 52

// vote decodes an event of kind vote (rules F7 and F8).
func (e *Event) vote(f *fields) {
	if e.Action == ActionRegister {
		if !e.NamesBallot {
			e.Action = "" // a registration by an original client, which is never counted
			return
		}
		e.Registration = f.registration()
		e.Registration.ID = e.Content
		return
	}
	e.Labels = Labels{VoterID: f.Text(fieldNUUID, MaxName, false), ElectronicID: f.Text(fieldUUID, MaxName, false),
		Prim: f.Text(fieldVPrim, MaxLabel, false), HasPrim: f.Has(fieldVPrim)}
	if f.Has(fieldSig) || f.Has(fieldN) {
		if e.Statement = f.statement(e.Action); f.checked {
			e.signature = signatureValid
		}
		return
	}
	v := &Vote{HasReg: f.Has(fieldReg), HasChoices: f.Has(fieldChoices)}
	if v.HasReg {
		v.Reg = f.ID(fieldReg)
		f.ballotID()
	}
	switch e.Action {
	case ActionCast:
		v.Choices = f.choices().inOrder()
		if f.Has(fieldSlip) {
			v.Slip = f.Hash(fieldSlip)
		}
	case ActionChallenge:
		v.Text = f.Text(fieldText, MaxChallengeText, false)
		var err error
		if v.Code, err = ParseCode(f.Text(fieldCode, maxCodeText, true)); err != nil || !v.HasReg {
			f.Bad("a challenge needs the reg of a registration, and either a card's n and sig or the code of a slip")
		}
	}
	e.Vote = v
}

// statement decodes a card's signed statement.
func (f *fields) statement(a Action) *Statement {
	s := &Statement{Network: f.network, Action: a, Ballot: f.ballotID(), Reg: f.ID(fieldReg), N: uint64(f.Number(fieldN, 1, MaxN, nil))}
	if s.Sealed = f.sealedVote(); a != ActionCast || s.Sealed == nil {
		s.Sealed, s.Choices = nil, f.choices()
	}
	if a == ActionChallenge {
		s.Text = f.Text(fieldText, MaxChallengeText, false)
	}
	var err error
	if s.Sig, err = ParseSignature(f.Text(fieldSig, 2*len(s.Sig), true)); err != nil {
		f.Bad("%v", err)
	}
	if err := s.Validate(); err != nil {
		f.Bad("%v", err)
	}
	return s
}

func (f *fields) registration() *Registration {
	r := &Registration{Ballot: f.ballotID(), BUUID: f.Text(fieldBUUID, MaxName, true),
		VoterID: f.Text(fieldNUUID, MaxName, true), ElectronicID: f.Text(fieldUUID, MaxName, true),
		Weight: f.Number(fieldWeight, 1, MaxWeight, nil), Commit: f.Text(fieldCommit, MaxName, true)}
	if f.Has(fieldReplaces) {
		old := f.ID(fieldReplaces)
		r.Replaces = &old
	}
	if v, _ := f.Dict.Get(record.Text(fieldProxy)); v != nil { // never malformed, because ballots without proxies ignore it
		if holder, _ := v.(record.Text); len(holder) <= MaxName {
			r.Proxy = string(holder)
		}
	}
	var err error
	switch card, desk := f.Has(fieldCard), f.Has(fieldDesk); {
	case card == desk:
		f.Bad("a registration must name either a card or a desk")
	case desk:
		r.Desk = f.deskOrigin()
	default:
		parse := ParseCardKey
		if f.checked {
			parse = parseCardKey
		}
		if r.Card, err = parse(f.Text(fieldCard, 2*len(r.Card), true)); err != nil {
			f.Bad("%v", err)
		}
	}
	return r
}

func (f *fields) definition() *Definition {
	d := &Definition{Registrar: f.Origin(fieldRegistrar), Title: f.Text(fieldTitle, MaxLabel, true), UUID: f.Text(fieldUUID, MaxName, true),
		Voters: Voters(f.Text(fieldVoters, MaxName, true)),
		Opens:  f.Text(fieldOpens, MaxName, false), Closes: f.Text(fieldCloses, MaxName, false), Zone: f.Text(fieldZone, MaxName, false),
		Weights: f.Flag(fieldWeights), Late: f.Flag(fieldLate), Original: f.Flag(fieldOriginal), Test: f.Flag(fieldTest),
		Overwrite: int(f.NumberOr(fieldOverwrite, -1, MaxOverwrite, -1)), Contact: f.Text(fieldContact, MaxLabel, false)}
	rules := int(f.Number(fieldRules, RulesVersion, ProofRulesVersion, nil))
	if rules >= StatutesRulesVersion {
		d.Version, d.Proxies = rules, int(f.NumberOr(fieldProxies, 0, MaxProxies, 0))
	}
	if rules == SealedRulesVersion || (rules > SealedRulesVersion && f.Has(fieldSealed)) {
		d.Sealed = f.sealed()
	}
	d.Personal = d.Original && f.decidesNothing(fieldPersonal)
	d.Autoclose, d.Amends = f.decidesNothing(fieldAutoclose), f.amends()
	d.Language, d.NeedsVote = f.lenientText(fieldLanguage, MaxName), f.decidesNothing(fieldNeedsVote)
	for _, v := range f.List(fieldDesks, MaxDesks) {
		one := newFields(new(record.Dict).Set(record.Text(fieldDesk), v))
		d.Desks = append(d.Desks, one.Origin(fieldDesk))
		f.Why = cmp.Or(f.Why, one.Why)
	}
	for _, v := range f.List(fieldQuestions, MaxQuestions) {
		dict, _ := v.(*record.Dict)
		q := newFields(dict)
		d.Questions = append(d.Questions, q.question(rules))
		f.Why = cmp.Or(f.Why, q.Why)
	}
	if rules >= MeetingRulesVersion {
		f.meetingFields(d)
	} else if d.SoleTrustee() {
		f.Bad("a sole trustee requires rules %d", MeetingRulesVersion)
	}
	if f.Why == "" {
		if err := d.Validate(); err != nil {
			f.Bad("%v", err)
		}
	}
	return d
}

// question decodes a question (rule F4). For compatibility, it ignores fields that the ballot's
// rules version does not have.
func (f *fields) question(rules int) Question {
	q := Question{ID: f.Text("id", MaxID, true), Text: f.Text(fieldText, MaxText, false), Min: int(f.NumberOr("min", 0, MaxOptions, 0)),
		Max: int(f.NumberOr("max", 1, MaxOptions, 1)), Seats: int(f.NumberOr("seats", 1, MaxOptions, 1)), Threshold: f.threshold(fieldThreshold, rules)}
	for _, v := range f.List(fieldOptions, MaxOptions) {
		dict, _ := v.(*record.Dict)
		o := newFields(dict)
		q.Options = append(q.Options, Option{ID: o.Text("id", MaxID, true), Label: o.Text("label", MaxLabel, true),
			Statement: o.lenientText(fieldStatement, MaxStatement), Link: o.link()})
		f.Why = cmp.Or(f.Why, o.Why)
	}
	if rules >= StatutesRulesVersion {
		q.Motion, q.Turnout, q.Rule = f.Flag(fieldMotion), f.threshold(fieldTurnout, rules), ranked.Rule(f.Text(fieldRule, MaxName, false))
		for _, v := range f.List(fieldLot, MaxOptions) {
			id, _ := v.(record.Text)
			q.Lot = append(q.Lot, string(id))
		}
	}
	q.Details, q.Shuffle = f.lenientText(fieldDetails, MaxDetails), !q.Motion && f.decidesNothing(fieldShuffle)
	q.Amount = f.amount(&q)
	return q
}

// threshold decodes a threshold, or returns nil if the field is absent (rule F5).
func (f *fields) threshold(key string, rules int) *Threshold {
	v, ok := f.Dict.Get(record.Text(key))
	if !ok {
		return nil
	}
	dict, _ := v.(*record.Dict)
	in := newFields(dict)
	t := &Threshold{Of: ThresholdOf(in.Text("of", MaxName, true)), More: in.share("more")}
	if rules >= StatutesRulesVersion {
		t.Least = in.share("least")
	}
	f.Why = cmp.Or(f.Why, in.Why)
	return t
}

// share decodes a numerator and a denominator, which are zero if absent.
func (f *fields) share(key string) (share [2]int64) {
	for i, v := range f.List(key, len(share)) {
		part := newFields(new(record.Dict).Set(record.Text(key), v))
		share[i] = part.Number(key, 0, MaxShare, nil)
		f.Why = cmp.Or(f.Why, part.Why)
	}
	return share
}

// Validate checks that a definition is well-formed (rule F3).
func (d *Definition) Validate() error {
	switch {
	case d.Title == "" || d.UUID == "":
		return fmt.Errorf("title and uuid must not be empty")
	case len(d.Questions) < 1 || len(d.Questions) > MaxQuestions:
		return fmt.Errorf("there are %d questions; want 1 to %d", len(d.Questions), MaxQuestions)
	case d.Voters != ByCard && d.Voters != ByDesk && d.Voters != ByBoth:
		return fmt.Errorf("voters is %q; want card, desk or both", record.Shorten(string(d.Voters)))
	case len(d.Desks) > MaxDesks:
		return fmt.Errorf("there are %d desks, at most %d are allowed", len(d.Desks), MaxDesks)
	case d.Overwrite < -1 || d.Overwrite > MaxOverwrite:
		return fmt.Errorf("overwrite is %d; want -1, for no limit, to %d", d.Overwrite, MaxOverwrite)
	case d.Proxies < 0 || d.Proxies > MaxProxies:
		return fmt.Errorf("proxies is %d; want 0, for none, to %d", d.Proxies, int(MaxProxies))
	}
	for i, desk := range d.Desks {
		if slices.Contains(d.Desks[:i], desk) {
			return fmt.Errorf("desk %s is listed twice", desk)
		}
	}
	for i := range d.Questions {
		q := &d.Questions[i]
		if slices.ContainsFunc(d.Questions[:i], func(other Question) bool { return other.ID == q.ID }) {
			return fmt.Errorf("two questions have the ID %q", q.ID)
		}
		if err := q.validate(); err != nil {
			return fmt.Errorf("question %q: %w", record.Shorten(q.ID), err)
		}
	}
	if d.Version != 0 && (d.Version < StatutesRulesVersion || d.Version > ProofRulesVersion) {
		return fmt.Errorf("rules version %d cannot be requested; omit it or use %d to %d", d.Version, StatutesRulesVersion, ProofRulesVersion)
	}
	if err := cmp.Or(d.validateRankings(), d.validateMeeting(), d.validateMethod()); err != nil {
		return err
	}
	if d.Sealed != nil {
		return d.validateSealed()
	}
	return nil
}

func (q *Question) validate() error {
	if err := validID("question", q.ID); err != nil {
		return err
	}
	n := len(q.Options)
	switch {
	case n < 1 || n > MaxOptions:
		return fmt.Errorf("there are %d options; want 1 to %d", n, MaxOptions)
	case q.Min < 0 || q.Max < 1 || q.Min > q.Max || q.Max > n:
		return fmt.Errorf("min %d and max %d: want 0 ≤ min ≤ max ≤ %d options, and max at least 1", q.Min, q.Max, n)
	case q.Seats < 1 || q.Seats > MaxOptions:
		return fmt.Errorf("seats is %d; want 1 to %d", q.Seats, MaxOptions)
	}
	for i, o := range q.Options {
		if err := validID("option", o.ID); err != nil {
			return err
		}
		if o.Label == "" || len(o.Label) > MaxLabel {
			return fmt.Errorf("option %q: want a label of 1 to %d bytes", o.ID, MaxLabel)
		}
		if slices.ContainsFunc(q.Options[:i], func(other Option) bool { return other.ID == o.ID }) {
			return fmt.Errorf("two options have the ID %q", o.ID)
		}
	}
	return cmp.Or(q.validateStatutes(), q.validateExplanation())
}
