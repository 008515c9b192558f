package ballots

import (
	"cmp"
	"errors"
	"slices"
	"strings"

	"golang.org/x/text/language"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/locale"
)

// DraftMeeting makes a ballot a meeting. Its draft then needs no questions.
type DraftMeeting struct {
	Quorum   int64 `json:"quorum,omitempty"`   // the number of members who must be present, or their weight
	Secret   bool  `json:"secret,omitempty"`   // every item must be secret
	Recorded bool  `json:"recorded,omitempty"` // no item can be secret, so there are no trustees
	// Tellers reports whether a defined meeting allows a show of hands and paper votes, as every new one
	// does. It is ignored in a draft.
	Tellers bool `json:"tellers,omitempty"`
	// Trustees and Threshold apply to the secret items, and default as in [DraftSealed].
	Trustees  []string `json:"trustees,omitempty"`
	Threshold int      `json:"threshold,omitempty"`
}

// sealed returns the trustees of secret items, or nil if there can be none.
func (m *DraftMeeting) sealed() *DraftSealed {
	if m.Recorded {
		return nil
	}
	return &DraftSealed{m.Trustees, m.Threshold}
}

// withTrustees fills in the default trustees and threshold.
func (m *DraftMeeting) withTrustees(rules *ledger.Rules) *DraftMeeting {
	if m == nil || m.Recorded {
		return m
	}
	s := (&BallotDraft{Sealed: m.sealed()}).withTrustees(rules).Sealed
	return &DraftMeeting{Quorum: m.Quorum, Secret: m.Secret, Trustees: s.Trustees, Threshold: s.Threshold}
}

// addMeeting completes the definition of a meeting or an item. It leaves any other unchanged.
func (d *BallotDraft) addMeeting(def *election.Definition, parties ledger.Parties) (err error) {
	def.Item, def.Members, def.Number = d.Item, d.Members, d.Number
	def.Rewords, def.By = d.Rewords, d.By
	for _, q := range def.Questions {
		for _, h := range []*election.Threshold{q.Threshold, q.Turnout} {
			if h != nil && h.Of == election.OfMembers {
				h.Members = d.Members
			}
		}
	}
	m := d.Meeting
	switch {
	case m == nil:
		return nil
	case slices.ContainsFunc(def.Questions, func(q election.Question) bool { return q.ID != election.AttendanceQuestion }):
		return errors.New("a meeting has no questions of its own: add them to its agenda")
	case def.Sealed != nil:
		return errors.New("a meeting is not sealed: its items can be")
	case def.Voters != election.ByCard || len(def.Desks) > 0 || def.Original:
		return errors.New("in a meeting, members vote by card only")
	case def.Autoclose:
		return errors.New("a meeting does not close by itself: the chair ends it")
	case m.Quorum < 0:
		return errors.New("the quorum is negative")
	case m.Recorded && m.plansSecretItems():
		return errors.New("a meeting with recorded votes only has neither secret items nor trustees")
	}
	def.Meeting, def.Late, def.Overwrite, def.NeedsVote = &election.Meeting{Secret: m.Secret, Quorum: m.Quorum}, true, -1, true
	def.Questions = []election.Question{{
		ID: election.AttendanceQuestion, Text: def.Title, Max: 1, Seats: 1,
		Options: []election.Option{{ID: election.AttendancePresent, Label: wordsOf(def.Language).present}},
	}}
	def.Meeting.Sealed, err = m.sealed().trustees(def.Registrar, parties)
	return err
}

// plansSecretItems reports whether the draft has any setting that only secret items need.
func (m *DraftMeeting) plansSecretItems() bool {
	return m.Secret || len(m.Trustees) > 0 || m.Threshold != 0
}

// draftMeeting is the inverse of addMeeting. It returns nil for any other ballot.
func draftMeeting(def *election.Definition) *DraftMeeting {
	m := def.Meeting
	if m == nil {
		return nil
	}
	d := &DraftMeeting{Quorum: m.Quorum, Secret: m.Secret, Recorded: m.Sealed == nil, Tellers: def.Rules() >= election.ProofRulesVersion}
	if s := draftSealed(m.Sealed); s != nil {
		d.Trustees, d.Threshold = s.Trustees, s.Threshold
	}
	return d
}

// ConsentNotice is shown to a trustee's officer before they consent to a meeting.
const ConsentNotice = "secret items are decrypted automatically once three votes count. " +
	"The totals of few votes, or of votes with unequal weights, can show how single people voted"

// planMeeting completes the plan of a meeting's definition.
func (o *OfficeReader) planMeeting(p *recordPlan, def *election.Definition) {
	p.Next, p.ToDo = "register the members, prepare the agenda, then open the meeting for check-in", problem.Do(problem.EnterRoll)
	s := def.Meeting.Sealed
	if s == nil {
		return
	}
	p.warns(ConsentNotice)
	if len(s.Trustees) == 1 {
		p.warns(SoleTrusteeWarning)
	} else {
		p.changes("the officer of each other trustee consents once, on their own node")
	}
}

// consent plans a trustee's consent to all secret items of a meeting.
func (o *OfficeReader) consent(p *recordPlan, s *ballotState) (err error) {
	switch {
	case s.Meeting == nil:
		return notMeeting(s.Title)
	case !isMeetingTrustee(s.Definition, s.own):
		return problem.Refuse(problem.ClassDenied, "not-a-trustee", "do it on the node of a trustee; see who they are",
			"this node, %s, is not a trustee of the meeting", s.parties.Of(s.own)).Try(problem.ShowMeeting, p.Ballot.Short())
	case o.tallies.Consented(s.ID, s.own):
		return problem.Refuse(problem.ClassFailure, "already", "", "this node has consented to the meeting already")
	}
	if err := s.notClosed(); err != nil {
		return err
	}
	p.payload, err = election.ConsentPayload(s.ID)
	p.cites(s.own, s.at)
	p.changes("while it runs, this node makes a key with the other trustees for each secret item, helps to decrypt its totals, and destroys its key share")
	p.warns(ConsentNotice)
	p.warnOfOlderRules(s.Definition)
	return err
}

func isMeetingTrustee(d *election.Definition, o ledger.Origin) bool {
	return d.Meeting != nil && d.Meeting.Sealed != nil && slices.Contains(d.Meeting.Sealed.Trustees, o)
}

// owesConsent reports whether this node's officer has yet to consent to a meeting.
func (o *OfficeReader) owesConsent(d *election.Definition, phase election.Phase) bool {
	own, _ := o.reader.Own()
	unfinished := phase == election.PhaseDefined || phase == election.PhaseOpen
	return unfinished && isMeetingTrustee(d, own) && !o.tallies.Consented(d.ID, own)
}

func notMeeting(title string) error {
	return problem.Refuse(problem.ClassUsage, "not-a-meeting", "see which ballots there are", "%q is not a meeting", title).Try(problem.ListBallots)
}

// meetingWords are the words that the node puts into a meeting's records.
type meetingWords struct{ present, amendment, runOff, withdrawn, asAmended, limit string }

var wordsByLanguage = map[language.Tag]meetingWords{
	language.English: {"Present", "Amendment to motion %s", "Run-off", "Withdrawn", "Motion %s, as amended", "Spending limit"},
	language.Arabic:  {"حاضر", "تعديل على الاقتراح %s", "جولة إعادة", "سُحب", "الاقتراح %s بصيغته المعدلة", "حد الإنفاق"},
	language.French:  {"Présent", "Amendement à la motion %s", "Second tour", "Retiré", "Motion %s, amendée", "Plafond de dépenses"},
	language.Spanish: {"Presente", "Enmienda a la moción %s", "Segunda vuelta", "Retirado", "Moción %s, enmendada", "Límite de gasto"},
	language.German:  {"Anwesend", "Änderungsantrag zu Antrag %s", "Stichwahl", "Zurückgezogen", "Antrag %s in geänderter Fassung", "Ausgabengrenze"},
	language.Turkish: {"Hazır", "Önerge %s için değişiklik", "İkinci tur", "Geri çekildi", "Önerge %s, değiştirilmiş hâliyle", "Harcama sınırı"},
	language.Urdu:    {"حاضر", "قرارداد %s میں ترمیم", "دوسرا مرحلہ", "واپس لیا گیا", "قرارداد %s، ترمیم شدہ", "خرچ کی حد"},
}

func wordsOf(lang string) meetingWords {
	return cmp.Or(wordsByLanguage[locale.Spoken(lang)], wordsByLanguage[language.English])
}

// labelled puts a word before a text, and cuts the result to limit bytes.
func labelled(word, text string, limit int) string {
	all := word + ": " + text
	return strings.ToValidUTF8(all[:min(len(all), limit)], "")
}
