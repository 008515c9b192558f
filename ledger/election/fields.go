package election

import (
	"slices"

	"pyvnode/ledger"
	"pyvnode/ledger/count"
	"pyvnode/ledger/record"
)

// Payload field names. Votes use the original implementation's names where it has them.
const (
	fieldAction     = "Action"
	fieldAmends     = "amends"
	fieldAmount     = "amount"
	fieldAnswers    = "answers"
	fieldAsset      = "asset"
	fieldAt         = "at"
	fieldAutoclose  = "autoclose"
	fieldBallot     = "ballot"
	fieldBase       = "base"
	fieldBlank      = "blank"
	fieldBUUID      = "buuid"
	fieldBy         = "by"
	fieldCard       = "card"
	fieldChoices    = "choices"
	fieldCloses     = "closes"
	fieldClosings   = "closings"
	fieldCode       = "code"
	fieldCommit     = "commit"
	fieldContact    = "contact"
	fieldDeclared   = "declared"
	fieldDesk       = "desk"
	fieldDesks      = "desks"
	fieldDetails    = "details"
	fieldDecryption = "decryption"
	fieldDigest     = "digest"
	fieldElection   = "election"
	fieldIn         = "in"
	fieldItem       = "item"
	fieldLanguage   = "language"
	fieldLate       = "late"
	fieldLink       = "link"
	fieldLot        = "lot"
	fieldMeeting    = "meeting"
	fieldMembers    = "members"
	fieldMotion     = "motion"
	fieldN          = "n"
	fieldNeedsVote  = "needs_vote"
	fieldNote       = "note"
	fieldNumber     = "number"
	fieldNUUID      = "nuuid"
	fieldOpens      = "opens"
	fieldOptions    = "options"
	fieldOriginal   = "original"
	fieldOut        = "out"
	fieldOverwrite  = "overwrite"
	fieldPersonal   = "personal"
	fieldProxies    = "proxies"
	fieldProxy      = "proxy"
	fieldQuestion   = "question"
	fieldQuestions  = "questions"
	fieldQuorum     = "quorum"
	fieldReady      = "ready"
	fieldReg        = "reg"
	fieldRegistered = "registered"
	fieldRegistrar  = "registrar"
	fieldReplaces   = "replaces"
	fieldRewords    = "rewords"
	fieldRule       = "rule"
	fieldRules      = "rules"
	fieldSealed     = "sealed"
	fieldSecret     = "secret"
	fieldShuffle    = "shuffle"
	fieldSig        = "sig"
	fieldSlip       = "slip"
	fieldSpoilt     = "spoilt"
	fieldStatement  = "statement"
	fieldStop       = "stop"
	fieldSubject    = "subject"
	fieldGapFrom    = "from"
	fieldGapUntil   = "until"
	fieldTest       = "test"
	fieldText       = "text"
	fieldThreshold  = "threshold"
	fieldTitle      = "title"
	fieldTotals     = "totals"
	fieldTrustees   = "trustees"
	fieldTurnout    = "turnout"
	fieldUnits      = "units"
	fieldUUID       = "uuid"
	fieldValid      = "valid"
	fieldVoters     = "voters"
	fieldVPrim      = "vprim"
	fieldWeight     = "weight"
	fieldWeights    = "weights"
	fieldWithdraws  = "withdraws"
	fieldZone       = "zone"
)

// fields decodes the fields of a payload or of a nested dict.
type fields struct {
	count.Fields
	decoder *Decoder         // may be nil
	network ledger.Hash      // for a card's statement
	checked bool             // see [Decoder.Decode]
	ballot  record.ContentID // valid if named is set
	named   bool             // the payload refers to a ballot
}

func newFields(d *record.Dict) *fields { return &fields{Fields: count.Fields{Dict: d}} }

// ballotID decodes the required ballot ID.
func (f *fields) ballotID() record.ContentID {
	if f.named {
		return f.ballot
	}
	return f.ID(fieldBallot)
}

// deskOrigin decodes a desk's peer ID.
func (f *fields) deskOrigin() ledger.Origin {
	d := f.decoder
	if d == nil {
		return f.Origin(fieldDesk)
	}
	v, _ := f.Dict.Get(record.Text(fieldDesk))
	text, _ := v.(record.Text)
	if text == "" || text != d.desk {
		o := f.Origin(fieldDesk)
		if f.Why != "" {
			return o
		}
		d.desk, d.origin = text, o
	}
	return d.origin
}

// choices decodes the option IDs by question. The result is shared and must not be modified.
func (f *fields) choices() Choices {
	v, ok := f.Dict.Get(record.Text(fieldChoices))
	if !ok {
		return nil
	}
	d, ok := v.(*record.Dict)
	if !ok || d.Len() > MaxQuestions {
		f.Bad("choices are not a dict of at most %d questions", MaxQuestions)
		return nil
	}
	if f.decoder != nil {
		for i := range f.decoder.said {
			if said := &f.decoder.said[i]; said.in == d { // the scanner reuses frequently seen dicts
				return said.choices
			}
		}
	}
	c := make(Choices, d.Len())
	for key, v := range d.All() {
		question, ok := key.(record.Text)
		list, isList := v.(record.List)
		if !ok || !isList || len(list) > MaxOptions {
			f.Bad("choices must map question IDs to lists of at most %d options", MaxOptions)
			return nil
		}
		options := make([]string, 0, len(list))
		for _, v := range list {
			option, ok := v.(record.Text)
			if !ok || len(option) > MaxID {
				f.Bad("a choice is not an option ID of at most %d bytes", MaxID)
				return nil
			}
			options = append(options, string(option))
		}
		c[string(question)] = options
	}
	if f.decoder != nil {
		f.decoder.said[f.decoder.next] = cachedChoices{d, c}
		f.decoder.next = (f.decoder.next + 1) % len(f.decoder.said)
	}
	return c
}

// decidesNothing decodes a flag that does not affect the count, so an invalid value does not make
// the record malformed.
func (f *fields) decidesNothing(key string) bool {
	v, _ := f.Dict.Get(record.Text(key))
	i, _ := v.(record.Int)
	n, _ := i.Int64()
	return n == 1
}

// amends decodes the list of amended ballots. It does not affect the count, so an invalid list is
// ignored.
func (f *fields) amends() (all []record.ContentID) {
	v, _ := f.Dict.Get(record.Text(fieldAmends))
	list, _ := v.(record.List)
	if len(list) > MaxAmends {
		return nil
	}
	for _, v := range list {
		text, _ := v.(record.Text)
		id, err := record.ParseContentID(string(text))
		if err != nil || slices.Contains(all, id) {
			return nil
		}
		all = append(all, id)
	}
	return all
}

// closings decodes a list of entry hashes. It returns them even if the list is too long, so that
// the malformed event is still indexed under them.
func (f *fields) closings() (all []ledger.Hash) {
	v, _ := f.Dict.Get(record.Text(fieldClosings))
	list, ok := v.(record.List)
	if !ok || len(list) == 0 {
		f.Bad("closings is not a list of entry hashes")
		return nil
	}
	for _, v := range list {
		text, ok := v.(record.Text)
		h, err := record.ParseContentID(string(text))
		if !ok || err != nil {
			f.Bad("a closing is not 64 lower-case hex digits")
			continue
		}
		all = append(all, ledger.Hash(h))
	}
	if len(list) > MaxClosings {
		f.Bad("there are %d closings, at most %d are allowed", len(list), MaxClosings)
	}
	slices.SortFunc(all, ledger.Hash.Compare)
	return slices.Compact(all)
}
