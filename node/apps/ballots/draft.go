package ballots

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ranked"
	"pyvnode/ledger/record"
	"pyvnode/node/base/problem"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/core/records"
)

// BallotDraft is a ballot as an officer writes it, before it is defined. Omitted fields take their
// defaults.
type BallotDraft struct {
	Title     string          `json:"title"`
	UUID      string          `json:"uuid,omitempty"` // default: random
	Questions []DraftQuestion `json:"questions"`
	Voters    string          `json:"voters,omitempty"` // card, desk or both; both if there are desks, else card
	Desks     []string        `json:"desks,omitempty"`  // parties, peer IDs, or "this" for this node
	Opens     string          `json:"opens,omitempty"`  // RFC 3339, or 2026-12-01 08:00 in the zone
	Closes    string          `json:"closes,omitempty"`
	Zone      string          `json:"zone,omitempty"`      // name of a time zone
	Autoclose *bool           `json:"autoclose,omitempty"` // this node ends the ballot at Closes; default: true, except for a meeting
	Weights   bool            `json:"weights,omitempty"`
	Late      *bool           `json:"late,omitempty"` // voters can be added after the opening; default: true
	Original  bool            `json:"original,omitempty"`
	Personal  bool            `json:"personal,omitempty"` // the original server's programs may publish birth dates and parts of names
	Test      bool            `json:"test,omitempty"`
	Overwrite *int            `json:"overwrite,omitempty"` // how often a vote can be replaced; -1 means unlimited
	Contact   string          `json:"contact,omitempty"`
	Language  string          `json:"language,omitempty"` // default language of letters, papers and pages: a tag such as de
	Proxies   int             `json:"proxies,omitempty"`  // how many votes one voter may hold for others
	Sealed    *DraftSealed    `json:"sealed,omitempty"`   // votes are secret, which is the default
	// Recorded publishes each voter's choice. Rankings, desks and original clients need it.
	Recorded bool `json:"recorded,omitempty"`
	// Unopposed lets a candidate be elected without a single vote if there are enough seats.
	Unopposed bool `json:"unopposed,omitempty"`

	Meeting *DraftMeeting `json:"meeting,omitempty"` // the ballot is a meeting
	// The remaining fields describe an item of a meeting. Only the meeting sets them.
	Item    *record.ContentID   `json:"item,omitempty"`
	Members int64               `json:"members,omitempty"`
	Number  string              `json:"number,omitempty"`
	Rewords *election.Rewording `json:"rewords,omitempty"` // the item is an amendment
	By      election.Method     `json:"by,omitempty"`      // hands or paper, if tellers count the item
}

// ClosesItself reports whether the ballot ends at its deadline.
func (d *BallotDraft) ClosesItself() bool {
	if d.Autoclose != nil {
		return *d.Autoclose
	}
	return d.Closes != "" && d.Meeting == nil
}

// AllowsLate reports whether voters can be added after the opening.
func (d *BallotDraft) AllowsLate() bool { return d.Late == nil || *d.Late }

// setEnd sets the planned end. It spells out whether that closes the ballot, so that no default applies.
func (d *BallotDraft) setEnd(plan election.Schedule) {
	d.Closes = plan.Closes
	d.Autoclose = nil
	if plan.Closes != "" {
		d.Autoclose = new(plan.Autoclose)
	}
}

// DraftQuestion is a question of a draft.
type DraftQuestion struct {
	ID        string          `json:"id,omitempty"` // default: q1, q2, …
	Text      string          `json:"text"`
	Options   []DraftOption   `json:"options,omitempty"`
	Min       int             `json:"min,omitempty"`   // default: 0
	Max       int             `json:"max,omitempty"`   // default: 1
	Seats     int             `json:"seats,omitempty"` // default: 1
	Threshold *DraftThreshold `json:"threshold,omitempty"`
	// Motion makes the question one that is carried or rejected. Without a threshold it needs more
	// votes for than against. Its answers are named by For, Against and Abstain, or listed in Options
	// in that order.
	Motion  bool            `json:"motion,omitempty"`
	Turnout *DraftThreshold `json:"turnout,omitempty"` // the share of registered voters who must vote
	// For, Against and Abstain are the labels of a motion's answers. Each defaults to the usual word
	// in the ballot's language. Setting any of them, or NoAbstain, implies Motion. A defined ballot
	// reports its answers in Options.
	For       string `json:"for,omitempty"`
	Against   string `json:"against,omitempty"`
	Abstain   string `json:"abstain,omitempty"`
	NoAbstain bool   `json:"no_abstain,omitempty"` // the motion offers only For and Against
	// Rule makes this a ranked question and selects the counting method. Voters may rank any number
	// of options.
	Rule ranked.Rule `json:"rule,omitempty"`
	Lot  []string    `json:"lot,omitempty"` // all option IDs in an order drawn by lot, to break ties that the rule leaves open
	// Details is the full text of a motion, or a note on an election.
	Details string `json:"details,omitempty"`
	// Amount is the total that a motion allows to be spent, such as 4000 GBP. A defined ballot also
	// states it in the last line of Details.
	Amount string `json:"amount,omitempty"`
	// Shuffle shows the options of an election in a random order to each voter.
	Shuffle bool `json:"shuffle,omitempty"`
}

// LotLabels returns the labels of the options in the order that was drawn for ties, if there is one.
func (q DraftQuestion) LotLabels() (labels []string) {
	for _, id := range q.Lot {
		if i := slices.IndexFunc(q.Options, func(o DraftOption) bool { return o.ID == id }); i >= 0 {
			labels = append(labels, q.Options[i].Label)
		}
	}
	return labels
}

// DraftThreshold is the share that an option must exceed (More) or reach (Least), and its base.
type DraftThreshold struct {
	Of    election.ThresholdOf `json:"of,omitempty"` // for a turnout, only registered or, in a meeting, members
	More  [2]int64             `json:"more,omitzero"`
	Least [2]int64             `json:"least,omitzero"`
}

// DraftOption is an option of a draft. As JSON it is an object, or its label alone.
type DraftOption struct {
	ID        string `json:"id,omitempty"` // default: derived from the label
	Label     string `json:"label"`
	Statement string `json:"statement,omitempty"` // a candidate's statement to the voters
	Link      string `json:"link,omitempty"`      // an http or https URL with more about the candidate
}

// UnmarshalJSON implements [json.Unmarshaler].
func (o *DraftOption) UnmarshalJSON(text []byte) error {
	if bytes.HasPrefix(text, []byte(`"`)) {
		return json.Unmarshal(text, &o.Label)
	}
	type plain DraftOption
	dec := json.NewDecoder(bytes.NewReader(text))
	dec.DisallowUnknownFields()
	return dec.Decode((*plain)(o))
}

// ExampleDraft returns a sample draft for officers to start from, for a vote a month after now.
func ExampleDraft(now time.Time) *BallotDraft {
	day := now.AddDate(0, 1, 0).Format(time.DateOnly)
	return &BallotDraft{
		Title: "Board of the association",
		Questions: []DraftQuestion{{
			ID: "chair", Text: "Who is to chair the board?", Max: 1, Seats: 1, Shuffle: true,
			Options: []DraftOption{
				{ID: "ana", Label: "Ana Núñez", Statement: "Treasurer since 2020.", Link: "https://example.org/ana"},
				{ID: "ben", Label: "Ben Okoro"},
			},
		}, {
			ID: "fee", Text: "Shall the fee be raised to 30 euros?", Max: 1, Seats: 1, Motion: true,
			Details: "From next year, the yearly fee is 30 euros instead of 25.",
			For:     "Yes", Against: "No", Abstain: "Abstain",
			Threshold: &DraftThreshold{Of: election.OfForAndAgainst, More: [2]int64{1, 2}},
		}},
		Opens: day + " 08:00", Closes: day + " 20:00", Zone: "Europe/Madrid",
		Contact: "office@example.org", Language: "en",
		Sealed: new(DraftSealed),
	}
}

// MaxDraft bounds a draft, in bytes.
const MaxDraft = 1 << 20

// ReadBallotDraft parses a draft in JSON, or a ballot of the original server's programs in JSON or
// packed form. The error is an [*records.InputError].
func ReadBallotDraft(text []byte) (*BallotDraft, error) {
	bad := func(format string, args ...any) error {
		return &records.InputError{Reason: records.BadDraft, Detail: "this is not a draft of a ballot: " + fmt.Sprintf(format, args...),
			Hint: "begin with an example", ToDo: problem.Do(problem.ShowDraft)}
	}
	if len(text) > MaxDraft {
		return nil, bad("it is longer than %d bytes", MaxDraft)
	}
	text = bytes.Trim(record.TrimMark(text), "\r\n")
	if what, hint := record.ForeignForm(text); what != "" {
		return nil, &records.InputError{Reason: records.BadDraft, Detail: "it is " + what, Hint: hint}
	}
	if _, r, err := (records.Input{Kind: election.KindBallot, Text: text}).Record(); err == nil {
		d, ok := draftOfOriginal(r.Payload())
		if !ok {
			return nil, bad("the record names no candidates (can1 to can8)")
		}
		return d, nil
	}
	d := new(BallotDraft)
	dec := json.NewDecoder(bytes.NewReader(text))
	dec.DisallowUnknownFields()
	if err := dec.Decode(d); err != nil {
		if name, unknown := strings.CutPrefix(err.Error(), "json: unknown field "); unknown {
			return nil, bad("no ballot has a field %s", name)
		}
		return nil, bad("%s", record.ExplainJSON(text, err))
	}
	return d, nil
}

// draftOfOriginal converts a ballot of the original server's programs into a draft with one
// question.
func draftOfOriginal(p *record.Dict) (*BallotDraft, bool) {
	get := func(name string) string {
		v, _ := p.Get(record.Text(name))
		text, _ := v.(record.Text)
		return strings.TrimSpace(string(text))
	}
	q := DraftQuestion{Text: get("name")}
	for n := 1; n <= 8; n++ {
		if label := get("can" + strconv.Itoa(n)); label != "" && label != "None" {
			q.Options = append(q.Options, DraftOption{Label: label})
		}
	}
	// The ballot keeps its uuid, which those programs use in votes. They vote through desks.
	d := &BallotDraft{Title: get("name"), UUID: get("uuid"), Questions: []DraftQuestion{q}, Original: true, Desks: []string{"this"}}
	return d, len(q.Options) > 0
}

// Definition converts the draft into a definition with this node as the registrar. The error is an
// [*records.InputError]. It fills in these defaults:
//
//   - The UUID is random.
//   - Voters use cards and, if the draft names any, desks.
//   - A vote can be replaced any number of times, or [election.MaxSealedOverwrite] times if it is secret.
//
// So a title and one question with two labels, such as "Yes" and "No", are a complete draft.
func (d *BallotDraft) Definition(own ledger.Origin, parties ledger.Parties) (*election.Definition, error) {
	def, err := d.define(own, parties)
	if err != nil {
		detail := d.numberQuestions(err.Error())
		return nil, &records.InputError{Reason: records.BadDraft, Detail: "this ballot cannot be defined: " + detail}
	}
	return def, nil
}

// define builds and validates the definition.
func (d *BallotDraft) define(own ledger.Origin, parties ledger.Parties) (*election.Definition, error) {
	if err := d.checkSize(); err != nil {
		return nil, err
	}
	def, err := d.settings(own, parties)
	if err != nil {
		return nil, err
	}
	if err := d.addVotingMethods(def, parties); err != nil {
		return nil, err
	}

	for i := range d.Questions {
		q, err := d.Questions[i].question(i, d.Language)
		if err != nil {
			return nil, err
		}
		def.Questions = append(def.Questions, q)
	}
	if err := d.addMeeting(def, parties); err != nil {
		return nil, err
	}

	if err := d.checkOriginal(def); err != nil {
		return nil, err
	}
	if err := d.addTimes(def); err != nil {
		return nil, err
	}
	return def, checkEncodedSizes(def)
}

// settings returns a definition with the draft's plain settings, trustees and language.
func (d *BallotDraft) settings(own ledger.Origin, parties ledger.Parties) (*election.Definition, error) {
	sealed, err := d.Sealed.trustees(own, parties)
	if err != nil {
		return nil, err
	}
	def := &election.Definition{
		Sealed:    sealed,
		Registrar: own,
		Title:     strings.TrimSpace(d.Title),
		UUID:      d.UUID,
		Zone:      d.Zone,
		Contact:   d.Contact,
		Weights:   d.Weights,
		Late:      d.AllowsLate(),
		Original:  d.Original,
		Personal:  d.Personal,
		Test:      d.Test,
		Proxies:   d.Proxies,
		Autoclose: d.ClosesItself(),
		Overwrite: -1,
		NeedsVote: !d.Unopposed,
	}

	if def.UUID == "" {
		def.UUID = uuid.NewString()
	}
	if d.Language != "" {
		tag, ok := locale.Find(d.Language)
		if !ok {
			return nil, fmt.Errorf("language: want one of %s", locale.Names())
		}
		def.Language = tag.String()
	}
	if d.Overwrite != nil {
		def.Overwrite = *d.Overwrite
	} else if sealed != nil {
		def.Overwrite = election.MaxSealedOverwrite
	}
	return def, nil
}

// addVotingMethods adds the desks, and whether voters use cards, desks or both.
func (d *BallotDraft) addVotingMethods(def *election.Definition, parties ledger.Parties) error {
	for _, text := range d.Desks {
		o, err := parseDesk(text, def.Registrar, parties)
		if err != nil {
			return err
		}
		def.Desks = append(def.Desks, o)
	}

	switch {
	case d.Voters != "":
		def.Voters = election.Voters(d.Voters)
	case len(def.Desks) > 0:
		def.Voters = election.ByBoth
	default:
		def.Voters = election.ByCard
	}
	return nil
}

// checkOriginal validates the settings for votes from the original server's programs.
func (d *BallotDraft) checkOriginal(def *election.Definition) error {
	offersNone := func(q election.Question) bool { return slices.ContainsFunc(q.Options, isNone) }
	if d.Original && slices.ContainsFunc(def.Questions, offersNone) {
		return errors.New("an option is called None, which is a blank vote to the original server's programs: give it another label, such as None of them")
	}
	if d.Personal && !d.Original {
		return errors.New("personal applies only to votes from the original server's programs: set original too")
	}
	return nil
}

// addTimes parses and validates the planned start and end of voting.
func (d *BallotDraft) addTimes(def *election.Definition) (err error) {
	if def.Opens, _, err = parseTime(d.Opens, d.Zone); err != nil {
		return fmt.Errorf("opens: %w", err)
	}
	if def.Closes, _, err = parseTime(d.Closes, d.Zone); err != nil {
		return fmt.Errorf("closes: %w", err)
	}

	if def.Autoclose && def.Closes == "" {
		return errors.New("it should close by itself, but has no planned end: give the planned end (closes)")
	}
	if def.Opens != "" && def.Closes != "" {
		opens, _ := time.Parse(time.RFC3339, def.Opens)
		if closes, _ := time.Parse(time.RFC3339, def.Closes); !closes.After(opens) {
			return fmt.Errorf("it opens at %s and closes at %s, which is not later", def.Opens, def.Closes)
		}
	}
	return nil
}

// checkEncodedSizes rejects a definition that is invalid or too large as a record, or whose votes
// could be too large for nodes to accept.
func checkEncodedSizes(def *election.Definition) error {
	if _, err := def.Payload(); err != nil {
		var large *record.Error
		if errors.As(err, &large) && large.Reason == record.TooLarge {
			return fmt.Errorf("%s. Shorten the texts, or divide the questions among several ballots", large.Detail)
		}
		return err
	}
	if size := def.LargestCast(); def.Sealed == nil && def.Voters != election.ByDesk && size > election.MaxCast {
		return fmt.Errorf("a vote by card could take %d bytes, and nodes take %d. Give the options shorter IDs, let fewer be chosen, "+
			"divide the questions among several ballots, or take votes at desks only (voters: desk)", size, election.MaxCast)
	}
	return nil
}

// generatedID matches an error's reference to a question by a generated ID.
var generatedID = regexp.MustCompile(`question "?(q\d+)"?:`)

// numberQuestions makes an error message refer to questions by position. The author of a draft has
// not seen the generated IDs, which the ledger's errors cite.
func (d *BallotDraft) numberQuestions(message string) string {
	match := generatedID.FindStringSubmatch(message)
	if match == nil {
		return message
	}
	for i, q := range d.Questions {
		if q.idAt(i) == match[1] {
			return strings.Replace(message, match[0], fmt.Sprintf("question %d:", i+1), 1)
		}
	}
	return message
}

// checkSize rejects lists that are too long for any definition, before they are expanded.
func (d *BallotDraft) checkSize() error {
	switch {
	case len(d.Questions) > election.MaxQuestions:
		return fmt.Errorf("there are %d questions; want 1 to %d", len(d.Questions), election.MaxQuestions)
	case len(d.Desks) > election.MaxDesks:
		return fmt.Errorf("there are %d desks, at most %d are allowed", len(d.Desks), election.MaxDesks)
	}

	for i := range d.Questions {
		if n := len(d.Questions[i].Options); n > election.MaxOptions {
			return fmt.Errorf("question %d: there are %d options; want 1 to %d", i+1, n, election.MaxOptions)
		}
	}
	return nil
}

func isNone(o election.Option) bool { return o.Label == "None" }

// checkDraft adds the warnings about a draft, given the definition that was made from it.
func (p *recordPlan) checkDraft(d *BallotDraft, def *election.Definition) {
	p.warnOfEnd(election.Schedule{Closes: def.Closes, Autoclose: def.Autoclose}, def.Zone)
	for _, text := range []string{d.Opens, d.Closes} {
		if _, warning, _ := parseTime(text, d.Zone); warning != "" { // Definition has reported errors
			p.warns("%s", warning)
		}
	}
	for _, q := range DraftOf(def).Questions {
		p.Warnings = append(p.Warnings, q.similarOptions()...)
	}
}

// idAt returns the ID of the i-th question of a draft.
func (q DraftQuestion) idAt(i int) string { return cmp.Or(q.ID, "q"+strconv.Itoa(i+1)) }

// question converts the i-th question of a draft, filling in defaults.
func (q DraftQuestion) question(i int, lang string) (election.Question, error) {
	q.ID = q.idAt(i)
	if err := q.expandAnswers(lang); err != nil {
		return election.Question{}, fmt.Errorf("question %s: %w", q.ID, err)
	}
	if q.LooksReversed() {
		return election.Question{}, fmt.Errorf("question %s: the answers of the motion look reversed: %s. "+
			"Give them as for, against and abstain, with labels and IDs that say so", q.ID, q.countedAs())
	}
	out := election.Question{ID: q.ID, Text: strings.TrimSpace(q.Text), Min: q.Min, Max: max(q.Max, 1), Seats: max(q.Seats, 1),
		Motion: q.Motion, Threshold: q.Threshold.threshold(), Turnout: q.Turnout.threshold(), Rule: q.Rule, Lot: q.Lot,
		Details: cleanParagraphs(q.Details), Shuffle: q.Shuffle}
	if err := setAmount(&out, q.Amount, lang); err != nil {
		return out, fmt.Errorf("question %s: %w", out.ID, err)
	}
	if q.Rule != "" && q.Max == 0 {
		out.Max = max(len(q.Options), 1)
	}
	if q.Motion && out.Threshold == nil {
		out.Threshold = &election.Threshold{Of: election.OfForAndAgainst, More: [2]int64{1, 2}}
	}
	if out.Turnout != nil {
		out.Turnout.Of = cmp.Or(out.Turnout.Of, election.OfRegistered)
	}
	if q.Max < 0 || q.Seats < 0 {
		return out, fmt.Errorf("question %s: max and seats are at least 1", out.ID)
	}
	taken, labels := map[string]bool{}, map[string]bool{}
	for _, o := range q.Options {
		label := strings.TrimSpace(o.Label)
		if labels[label] {
			return out, fmt.Errorf("question %s: two options are called %q, and nobody could tell them apart", out.ID, record.Shorten(label))
		}
		taken[o.ID], labels[label] = true, true
	}
	for n, o := range q.Options {
		option := election.Option{ID: o.ID, Label: strings.TrimSpace(o.Label),
			Statement: cleanParagraphs(o.Statement), Link: strings.TrimSpace(o.Link)}
		if option.ID == "" {
			option.ID = idOf(option.Label, n, taken)
		}
		out.Options = append(out.Options, option)
	}
	return out, nil
}

// cleanParagraphs trims a text and converts the line breaks that browsers send.
func cleanParagraphs(text string) string {
	return strings.TrimSpace(strings.ReplaceAll(text, "\r\n", "\n"))
}

// threshold converts t for a definition. It returns nil if t is nil.
func (t *DraftThreshold) threshold() *election.Threshold {
	if t == nil {
		return nil
	}
	return &election.Threshold{Of: t.Of, More: t.More, Least: t.Least}
}

// draftThreshold is the inverse of [DraftThreshold.threshold].
func draftThreshold(t *election.Threshold) *DraftThreshold {
	if t == nil {
		return nil
	}
	return &DraftThreshold{Of: t.Of, More: t.More, Least: t.Least}
}

// idOf derives the n-th option's ID from its label. It uses the first word if that is short,
// alphanumeric ASCII and unused, and a number otherwise.
func idOf(label string, n int, taken map[string]bool) string {
	const longest = 12
	first, _, _ := strings.Cut(strings.ToLower(label), " ")
	plain := strings.Map(func(r rune) rune {
		if r <= unicode.MaxASCII && (unicode.IsLetter(r) || unicode.IsDigit(r)) {
			return r
		}
		return -1
	}, first)
	if plain == "" || len(plain) != len(first) || len(plain) > longest || taken[plain] {
		plain = "o" + strconv.Itoa(n+1)
	}
	for taken[plain] {
		plain += "x"
	}
	taken[plain] = true
	return plain
}

// parseDesk parses a party name, a peer ID or "this".
func parseDesk(text string, own ledger.Origin, parties ledger.Parties) (ledger.Origin, error) {
	if text == "this" {
		return own, nil
	}
	o, err := parties.Parse(text)
	if err != nil {
		return o, fmt.Errorf("desk %q is neither a party of this network nor the peer ID of a node", record.Shorten(text))
	}
	return o, nil
}

// DraftOf converts a definition into a draft with every field set.
func DraftOf(def *election.Definition) *BallotDraft {
	d := &BallotDraft{
		Title: def.Title, UUID: def.UUID, Voters: string(def.Voters), Opens: def.Opens, Zone: def.Zone,
		Weights: def.Weights, Late: new(def.Late), Original: def.Original, Personal: def.Personal, Test: def.Test, Proxies: def.Proxies, Overwrite: &def.Overwrite, Contact: def.Contact, Language: def.Language,
		Unopposed: !def.NeedsVote, Sealed: draftSealed(def.Sealed), Recorded: def.Sealed == nil && def.Meeting == nil,
		Meeting: draftMeeting(def), Item: def.Item, Members: def.Members, Number: def.Number, Rewords: def.Rewords, By: def.By,
	}
	d.setEnd(election.Schedule{Closes: def.Closes, Autoclose: def.Autoclose})
	for _, o := range def.Desks {
		d.Desks = append(d.Desks, o.String())
	}
	for _, q := range def.Questions {
		d.Questions = append(d.Questions, draftQuestion(&q))
	}
	return d
}

func draftQuestion(q *election.Question) DraftQuestion {
	out := DraftQuestion{ID: q.ID, Text: q.Text, Min: q.Min, Max: q.Max, Seats: q.Seats,
		Threshold: draftThreshold(q.Threshold), Motion: q.Motion, Turnout: draftThreshold(q.Turnout), Rule: q.Rule, Lot: q.Lot,
		Details: q.Details, Amount: formatAmount(q.Amount), Shuffle: q.Shuffle}
	for _, o := range q.Options {
		out.Options = append(out.Options, DraftOption(o))
	}
	return out
}
