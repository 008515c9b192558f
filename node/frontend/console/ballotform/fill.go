package ballotform

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pyvnode/ledger/election"
	"pyvnode/ledger/election/ranked"
	"pyvnode/node/apps/ballots"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/base/text/visible"
	"pyvnode/node/frontend/console/ballotpage"
	"pyvnode/node/frontend/web"
)

// The form "define" lists the keys of its questions in the field "question". The fields of question
// q0 begin with "q0-", and those of its candidates with "q0-c0-", "q0-c1-" and so on.

// Values of the form's radio buttons and hidden fields.
const (
	KindMotion   = "motion"
	KindElection = "election"

	VotesSecret   = "secret"
	votesRecorded = "recorded"

	majorityMost   = "most"
	majorityRanked = "ranked"
	majorityOther  = "other"
)

// MaxBody bounds the form: a draft, percent-encoded, with the names of its fields.
const MaxBody = ballots.MaxDraft

// defaultZone returns the organisation's time zone, which is used unless a script fills in that of the
// browser. Other nodes must understand the name, so UTC stands in for a zone that has none.
func defaultZone() string {
	if name := locale.OwnZone(); name != locale.LocalZone {
		return name
	}
	return "UTC"
}

// namedMajority is a majority that statutes commonly require.
type namedMajority struct {
	name      string
	motion    bool
	threshold ballots.DraftThreshold
}

var namedMajorities = []namedMajority{
	{"simple", true, ballots.DraftThreshold{Of: election.OfForAndAgainst, More: [2]int64{1, 2}}},
	{"two-thirds", true, ballots.DraftThreshold{Of: election.OfForAndAgainst, Least: [2]int64{2, 3}}},
	{"members", true, ballots.DraftThreshold{Of: election.OfRegistered, More: [2]int64{1, 2}}},
	{"all-members", true, ballots.DraftThreshold{Of: election.OfMembers, More: [2]int64{1, 2}}},
	{"absolute", false, ballots.DraftThreshold{Of: election.OfCast, More: [2]int64{1, 2}}},
}

func questionKeys(f *web.Form) []string {
	keys := f.Values["question"]
	return keys[:min(len(keys), election.MaxQuestions)]
}

func candidateKeys(f *web.Form, question string) (keys []string) {
	for n := range election.MaxOptions {
		key := fmt.Sprintf("%s-c%d", question, n)
		if !f.Values.Has(key + "-name") {
			break
		}
		keys = append(keys, key)
	}
	return keys
}

// AddQuestion adds an empty motion or election, and returns the name of its first field.
func AddQuestion(f *web.Form, kind string) string {
	keys := questionKeys(f)
	if len(keys) == 1 && f.Value(keys[0]+"-text") == "" { // the title was the question until now
		f.Values.Set(keys[0]+"-text", f.Value("title"))
	}
	key := "q0"
	for n := 1; f.Has("question", key); n++ {
		key = "q" + strconv.Itoa(n)
	}
	f.Values.Add("question", key)
	if kind == KindMotion {
		f.Values.Set(key+"-kind", KindMotion)
		f.Values.Set(key+"-majority", namedMajorities[0].name)
		return key + "-text"
	}
	f.Values.Set(key+"-kind", KindElection)
	f.Values.Set(key+"-majority", majorityMost)
	f.Values.Set(key+"-seats", "1")
	for range 3 {
		addCandidate(f, key)
	}
	return key + "-text"
}

// addCandidate adds an empty candidate to a question, and returns the name of its first field.
func addCandidate(f *web.Form, question string) string {
	name := fmt.Sprintf("%s-c%d-name", question, len(candidateKeys(f, question)))
	f.Values.Set(name, "")
	return name
}

func removeQuestion(f *web.Form, key string) {
	if len(questionKeys(f)) > 1 {
		f.Values["question"] = slices.DeleteFunc(f.Values["question"], func(k string) bool { return k == key })
	}
}

// FormOfDraft returns the form's values for a stored ballot. Fields cannot hold every stored value,
// so [readDraft] keeps the stored value of each field that was not edited.
func FormOfDraft(d *ballots.BallotDraft) *web.Form {
	zone := cmp.Or(formLine(d.Zone), defaultZone())
	f := web.NewForm("title", formLine(d.Title), "contact", formLine(d.Contact), "language", d.Language,
		"zone", zone, "opens", ballotpage.FormTime(d.Opens, zone), "closes", ballotpage.FormTime(d.Closes, zone),
		"proxies", formNumber(d.Proxies), "votes", votesRecorded)
	for name, on := range draftFlags(d) {
		if *on {
			f.Values.Set(name, "on")
		}
	}
	if d.AllowsLate() {
		f.Values.Set("late", "on")
	}
	if d.Closes == "" || d.ClosesItself() { // a deadline that is typed later ends voting, unless the officer unticks this
		f.Values.Set("autoclose", "on")
	}
	f.Values["desk"] = d.Desks
	if d.Voters != defaultVoters(d.Desks) {
		f.Values.Set("voters", d.Voters)
	}
	unlimited := -1
	if d.Sealed != nil {
		unlimited = election.MaxSealedOverwrite
		f.Values.Set("votes", VotesSecret)
		f.Values.Set("threshold", formNumber(d.Sealed.Threshold))
		f.Values["trustee"] = d.Sealed.Trustees
	}
	if d.Overwrite != nil && *d.Overwrite != unlimited {
		f.Values.Set("overwrite", strconv.Itoa(*d.Overwrite))
	}
	for i, q := range d.Questions {
		key := "q" + strconv.Itoa(i)
		f.Values.Add("question", key)
		fillQuestion(func(name, value string) { f.Values.Set(key+"-"+name, value) }, q, d)
	}
	return f
}

// fillQuestion sets the fields of a stored question.
func fillQuestion(set func(name, value string), q ballots.DraftQuestion, d *ballots.BallotDraft) {
	set("id", q.ID)
	set("details", formParagraphs(q.TypedDetails()))
	set("amount", q.Amount)
	if q.Text != d.Title || len(d.Questions) > 1 {
		set("text", formLine(q.Text))
	}
	set("majority", majorityOf(q))
	if t := q.Threshold; majorityOf(q) == majorityOther {
		set("share", formShare(t))
		set("of", string(t.Of))
		if t.Least[1] == 0 {
			set("share-more", "on")
		}
	}
	if t := q.Turnout; t != nil {
		if t.Of == election.OfMembers {
			set("turnout-of", string(t.Of))
		}
		if set("turnout", formShare(t)); t.Least[1] == 0 {
			set("turnout-more", "on")
		}
	}
	if q.Motion {
		set("kind", KindMotion)
		defaults := ballots.DefaultAnswers(d.Language)
		for role, o := range q.Options {
			if o.Label != defaults[role] { // the defaults follow a change of language
				set(q.Role(role), formLine(o.Label))
			}
		}
		if len(q.Options) < len(defaults) {
			set("no-abstain", "on")
		}
		return
	}
	set("kind", KindElection)
	set("seats", formNumber(q.Seats))
	set("min", formNumber(q.Min))
	if q.Max != defaultMax(q) {
		set("max", formNumber(q.Max))
	}
	if q.Rule != defaultRule(q.Seats) {
		set("rule", string(q.Rule))
	}
	if q.Shuffle {
		set("shuffle", "on")
	}
	for n, o := range q.Options {
		key := "c" + strconv.Itoa(n)
		set(key+"-id", o.ID)
		set(key+"-name", formLine(o.Label))
		set(key+"-statement", formParagraphs(o.Statement))
		set(key+"-link", o.Link)
	}
}

// draftFlags maps the form's checkboxes to the fields of a draft.
func draftFlags(d *ballots.BallotDraft) map[string]*bool {
	return map[string]*bool{"weights": &d.Weights, "test": &d.Test,
		"original": &d.Original, "personal": &d.Personal, "unopposed": &d.Unopposed}
}

// majorityOf returns the radio button for a question's rule.
func majorityOf(q ballots.DraftQuestion) string {
	switch {
	case q.Rule != "":
		return majorityRanked
	case q.Threshold == nil:
		return majorityMost
	}
	for _, m := range namedMajorities {
		if m.motion == q.Motion && m.threshold == *q.Threshold {
			return m.name
		}
	}
	return majorityOther
}

func defaultVoters(desks []string) string {
	if len(desks) > 0 {
		return string(election.ByBoth)
	}
	return string(election.ByCard)
}

// defaultMax lets voters choose one candidate per seat, or rank them all.
func defaultMax(q ballots.DraftQuestion) int {
	if q.Rule != "" || (len(q.Options) > 0 && len(q.Options) < q.Seats) {
		return len(q.Options)
	}
	return q.Seats
}

func defaultRule(seats int) ranked.Rule {
	if seats > 1 {
		return ranked.ScottishSTV
	}
	return ranked.InstantRunoff
}

// formLine returns a stored text as an input shows it: on one line, and with nothing invisible.
func formLine(text string) string {
	return strings.TrimSpace(visible.Text(strings.ReplaceAll(text, "\n", " ")))
}

// formParagraphs is like formLine for a textarea.
func formParagraphs(text string) string {
	lines := strings.Split(text, "\n")
	for i := range lines {
		lines[i] = visible.Text(lines[i])
	}
	return strings.TrimSpace(strings.Join(lines, "\n"))
}

func formNumber(n int) string {
	if n == 0 {
		return ""
	}
	return strconv.Itoa(n)
}

func formShare(t *ballots.DraftThreshold) string {
	share := cmp.Or(t.Least, t.More)
	return fmt.Sprintf("%d/%d", share[0], share[1])
}
