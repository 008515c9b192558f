package ballotform

import (
	"cmp"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ranked"
	"pyvnode/ledger/sealed"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/frontend/web"
)

// draftReader converts the form "define" into a draft, and records errors at their fields. Package
// ballots validates the draft again, and has the last word.
type draftReader struct {
	*web.Form
	x *web.Exchange
}

// readDraft returns the draft that a form describes, as far as it can be read.
func readDraft(x *web.Exchange, form *web.Form, page *Page) *ballots.BallotDraft {
	r, stored := draftReader{form, x}, page.Stored
	d := &ballots.BallotDraft{Language: r.Value("language"), Voters: r.Value("voters"), Desks: keepOrder(r.Values["desk"], stored.Desks)}
	if d.Title = r.line("title", election.MaxLabel, stored.Title); d.Title == "" {
		r.fail("title", "define.no-title")
	}
	keys := questionKeys(form)
	for _, key := range keys {
		was := storedQuestion(stored, r.Value(key+"-id"))
		q := r.question(key, was, d.Language)
		switch {
		case q.Text != "", was.ID != "" && was.Text == "":
		case len(keys) == 1:
			q.Text = d.Title
		default:
			r.fail(key+"-text", "define.no-text")
		}
		d.Questions = append(d.Questions, q)
	}
	for name, on := range draftFlags(d) {
		*on = r.checked(name)
	}
	d.Late = new(r.checked("late"))
	r.times(d, stored)
	d.Contact = r.line("contact", election.MaxLabel, stored.Contact)
	d.Proxies = r.number("proxies", 0, election.MaxProxies)
	maxOverwrite := math.MaxInt32
	d.Recorded = r.Value("votes") != VotesSecret
	if !d.Recorded {
		r.secrecy(d, page)
		maxOverwrite = election.MaxSealedOverwrite
	}
	if r.Value("overwrite") != "" {
		d.Overwrite = new(r.number("overwrite", 0, maxOverwrite))
	}
	if d.Voters == string(election.ByDesk) && len(d.Desks) == 0 {
		r.fail("voters", "define.no-desk")
	}
	return d
}

func (r draftReader) times(d, stored *ballots.BallotDraft) {
	initial := FormOfDraft(stored)
	edited := func(name string) bool { return r.Value(name) != initial.Value(name) }
	d.Opens, d.Closes, d.Zone = stored.Opens, stored.Closes, stored.Zone
	isNew := stored.Title == "" && r.Values.Has("zone") // a new ballot's minutes need a zone, even without a date
	hasTimes := r.Value("opens")+r.Value("closes")+stored.Zone != ""
	if isNew || (hasTimes && slices.ContainsFunc([]string{"opens", "closes", "zone"}, edited)) {
		d.Zone = cmp.Or(r.Value("zone"), defaultZone())
		if _, err := time.LoadLocation(d.Zone); err != nil || d.Zone == locale.LocalZone {
			r.fail("zone", "define.bad-zone")
		}
	}
	if edited("opens") || edited("zone") {
		d.Opens = r.Value("opens")
	}
	if edited("closes") || edited("zone") {
		d.Closes = r.Value("closes")
	}
	d.Autoclose = nil
	if d.Closes != "" { // the box is ticked from the start
		d.Autoclose = new(r.Value("autoclose") != "")
	}
	if closes := r.Value("closes"); closes != "" && closes < r.Value("opens") { // the format sorts by time
		r.fail("closes", "define.early-deadline")
	}
}

func (r draftReader) secrecy(d *ballots.BallotDraft, page *Page) {
	was := cmp.Or(page.Stored.Sealed, new(ballots.DraftSealed))
	d.Sealed = new(ballots.DraftSealed)
	if page.Meeting == nil { // an item has its meeting's trustees
		d.Sealed.Trustees, d.Sealed.Threshold = r.trustees(was.Trustees, page.Sole)
	}
	if slices.ContainsFunc(d.Questions, func(q ballots.DraftQuestion) bool { return q.Rule != "" }) {
		r.fail("votes", "define.secret-ranked")
	}
	if len(d.Desks) > 0 || d.Original {
		r.fail("votes", "define.secret-desks")
	}
}

// trustees reads the trustees and their threshold. Was lists the stored ones.
func (r draftReader) trustees(was []string, sole bool) (trustees []string, threshold int) {
	trustees = keepOrder(r.Values["trustee"], was)
	switch {
	case sole:
		return nil, 0 // the default is this node
	case len(trustees) < sealed.MinTrustees:
		r.fail("votes", "define.few-trustees", "Least", sealed.MinTrustees)
		return trustees, 0
	}
	return trustees, r.number("threshold", len(trustees)/2+1, len(trustees))
}

// question reads a question. Was is its stored version, or empty.
func (r draftReader) question(key string, was ballots.DraftQuestion, language string) ballots.DraftQuestion {
	q := ballots.DraftQuestion{ID: was.ID, Motion: r.Value(key+"-kind") == KindMotion,
		Text: r.line(key+"-text", election.MaxText, was.Text), Details: r.paragraphs(key+"-details", election.MaxDetails, was.TypedDetails())}
	if q.Motion {
		r.motion(key, &q, was, language)
	} else {
		r.election(key, &q, was)
	}
	majority := r.Value(key + "-majority")
	if i := slices.IndexFunc(namedMajorities, func(m namedMajority) bool { return m.name == majority }); i >= 0 {
		q.Threshold = new(namedMajorities[i].threshold)
	} else if majority == majorityOther {
		q.Threshold = r.share(key+"-share", election.ThresholdOf(r.Value(key+"-of")))
	}
	if r.Value(key+"-turnout") != "" {
		q.Turnout = r.share(key+"-turnout", cmp.Or(election.ThresholdOf(r.Value(key+"-turnout-of")), election.OfRegistered))
	}
	return q
}

func (r draftReader) motion(key string, q *ballots.DraftQuestion, was ballots.DraftQuestion, language string) {
	if q.Amount = r.Value(key + "-amount"); q.Amount != "" {
		if _, err := ballots.ParseAmount(q.Amount); err != nil {
			r.fail(key+"-amount", "chair.bad-amount")
		}
	}
	was.NameAnswers()
	q.For, q.Against = r.line(key+"-for", election.MaxLabel, was.For), r.line(key+"-against", election.MaxLabel, was.Against)
	if q.NoAbstain = r.checked(key + "-no-abstain"); !q.NoAbstain {
		q.Abstain = r.line(key+"-abstain", election.MaxLabel, was.Abstain)
	}
	answers := q.Answers(language)
	if (ballots.DraftQuestion{Motion: true, Options: answers}).LooksReversed() {
		r.fail(key+"-for", "define.reversed", "For", answers[0].Label, "Against", answers[1].Label)
	}
}

func (r draftReader) election(key string, q *ballots.DraftQuestion, was ballots.DraftQuestion) {
	q.Seats, q.Shuffle = max(r.number(key+"-seats", 1, election.MaxOptions), 1), r.checked(key+"-shuffle")
	q.Options = r.candidates(key, was)
	if r.Value(key+"-majority") == majorityRanked {
		q.Rule = cmp.Or(ranked.Rule(r.Value(key+"-rule")), defaultRule(q.Seats))
	}
	if len(q.Options) == 0 {
		r.fail(key+"-c0-name", "define.no-candidates")
		q.Max = q.Seats
		return
	}
	q.Max = cmp.Or(r.number(key+"-max", 1, len(q.Options)), defaultMax(*q))
	q.Min = r.number(key+"-min", 0, q.Max)
	if q.Rule == "" || was.Lot == nil || r.checked(key+"-discard-lot") {
		return
	}
	q.Lot = slices.DeleteFunc(slices.Clone(was.Lot), func(id string) bool { return storedOption(*q, id).ID == "" })
	if len(q.Lot) < len(q.Options) {
		r.fail(key+"-discard-lot", "define.lot-incomplete")
	}
}

// candidates reads the candidates that have a name, followed by those in the pasted list.
func (r draftReader) candidates(question string, was ballots.DraftQuestion) (all []ballots.DraftOption) {
	add := func(field string, o ballots.DraftOption) {
		if slices.ContainsFunc(all, func(other ballots.DraftOption) bool { return other.Label == o.Label }) {
			r.fail(field, "define.twice", "Name", web.Shorten(o.Label))
		}
		all = append(all, o)
	}
	for _, key := range candidateKeys(r.Form, question) {
		old := storedOption(was, r.Value(key+"-id"))
		o := ballots.DraftOption{ID: old.ID, Label: r.line(key+"-name", election.MaxLabel, old.Label)}
		if o.Label == "" {
			if old.ID == "" && r.Value(key+"-statement")+r.Value(key+"-link") != "" {
				r.fail(key+"-name", "define.no-name")
			}
			continue
		}
		o.Statement, o.Link = r.paragraphs(key+"-statement", election.MaxStatement, old.Statement), r.Value(key+"-link")
		if o.Link != "" && !election.ValidLink(o.Link) {
			r.fail(key+"-link", "define.bad-link")
		}
		add(key+"-name", o)
	}
	for line := range strings.Lines(r.Value(question + "-list")) {
		name := strings.TrimSpace(line)
		if name == "" {
			continue
		}
		if len(all) == election.MaxOptions {
			r.fail(question+"-list", "define.many-candidates", "Most", election.MaxOptions)
			break
		}
		if len(name) > election.MaxLabel {
			r.fail(question+"-list", "define.long-name", "Name", web.Shorten(name))
		}
		add(question+"-list", ballots.DraftOption{Label: name})
	}
	return all
}

func (r draftReader) fail(name, key string, pairs ...any) { r.Fail(name, r.x.Text(key, pairs...)) }

func (r draftReader) checked(name string) bool { return r.Value(name) != "" }

// line reads an input. It returns the stored text if the field still shows it.
func (r draftReader) line(name string, longest int, stored string) string {
	return r.text(name, longest, stored, formLine(stored))
}

// paragraphs is like line for a textarea.
func (r draftReader) paragraphs(name string, longest int, stored string) string {
	return r.text(name, longest, stored, formParagraphs(stored))
}

func (r draftReader) text(name string, longest int, stored, shown string) string {
	typed := strings.ReplaceAll(r.Value(name), "\r\n", "\n")
	if typed == shown {
		return stored
	}
	if len(typed) > longest {
		r.fail(name, "define.too-long", "Count", utf8.RuneCountInString(typed[longest:]))
	}
	return typed
}

// number reads a whole number in a range. It returns 0 if the field is empty or invalid.
func (r draftReader) number(name string, least, most int) int {
	if r.Value(name) == "" {
		return 0
	}
	n, err := strconv.Atoi(r.Value(name))
	if err != nil || n < least || n > most {
		r.fail(name, "define.bad-number", "Least", least, "Most", most)
		return 0
	}
	return n
}

var shareSyntax = regexp.MustCompile(`^(\d{1,10}) *(?:/ *(\d{1,10})|%)$`)

// share reads a fraction or a percentage. It returns nil if the field is invalid.
func (r draftReader) share(name string, of election.ThresholdOf) *ballots.DraftThreshold {
	var share [2]int64
	if m := shareSyntax.FindStringSubmatch(r.Value(name)); m != nil { // ten digits cannot overflow
		share[0], _ = strconv.ParseInt(m[1], 10, 64)
		share[1], _ = strconv.ParseInt(cmp.Or(m[2], "100"), 10, 64)
	}
	switch {
	case share[1] == 0 || share[0] > share[1] || share[1] > election.MaxShare:
		r.fail(name, "define.bad-share")
		return nil
	case share[0] == 0 && !r.checked(name+"-more"):
		r.fail(name, "define.zero-share")
		return nil
	case r.checked(name + "-more"):
		return &ballots.DraftThreshold{Of: of, More: share}
	}
	return &ballots.DraftThreshold{Of: of, Least: share}
}

// storedQuestion returns the question with an ID, or an empty one.
func storedQuestion(d *ballots.BallotDraft, id string) ballots.DraftQuestion {
	if i := slices.IndexFunc(d.Questions, func(q ballots.DraftQuestion) bool { return q.ID == id }); i >= 0 {
		return d.Questions[i]
	}
	return ballots.DraftQuestion{}
}

// storedOption returns the option with an ID, or an empty one.
func storedOption(q ballots.DraftQuestion, id string) ballots.DraftOption {
	if i := slices.IndexFunc(q.Options, func(o ballots.DraftOption) bool { return o.ID == id }); i >= 0 {
		return q.Options[i]
	}
	return ballots.DraftOption{}
}

// keepOrder returns stored if it has the same members as ticked. Checkboxes have no order, but the
// order of trustees is part of the key ceremony.
func keepOrder(ticked, stored []string) []string {
	if slices.Equal(slices.Sorted(slices.Values(ticked)), slices.Sorted(slices.Values(stored))) {
		return stored
	}
	return ticked
}
