package treasury_test

import (
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"pyvnode/node/apps/books"
	"pyvnode/node/apps/books/treasury"
	"pyvnode/node/apps/books/treasury/model"
	"pyvnode/node/base/vault"
	"pyvnode/node/nodetest"
)

// The model downloads a true history of 24 days in overlapping files. A treasurer imports them, leaves lines
// waiting, undoes files, and at last answers everything. The book must then equal the history.
//
//	go test ./node/apps/books/treasury -run FeedModel -feed.books 2000 -timeout 1h
var (
	modelBooks = flag.Int("feed.books", 24, "number of books in each test of the feed's model")
	modelSeed  = flag.Int("feed.seed", 0, "seed of the first of them")
)

func TestFeedModel(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	runModel(t, false)
}

func TestFeedModelRedated(t *testing.T) {
	if testing.Short() {
		t.Skip("long test")
	}

	runModel(t, true)
}

func runModel(t *testing.T, redated bool) {
	t.Parallel()
	for seed := *modelSeed; seed < *modelSeed+*modelBooks; seed++ {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			m := newModel(t, seed, redated)
			m.play()
			m.check()
		})
	}
}

const modelDays = 24

var (
	modelDonors = []string{"Ann Reed", "Tom Reed", "Ida Voss", "Omar Quill", "Bea Lark", "Hal Marsh", "Uma Pike", "Kit Thorne"}
	modelShops  = []string{"Elm Hall", "Fen Print", "Dock Store"}
	// The formats take the first name, the last name and the initial.
	modelWordings = []string{"%[1]s %[2]s", "Transfer %[3]s %[2]s", "FP %[2]s %[3]s ONLINE"}
)

// savings is the counterparty of transfers, and the name of the other account.
const savings = "Rainy Day"

// personIn returns the counterparty that a text names, in any wording.
func personIn(text string) string {
	words := strings.Fields(vault.Fold(text))
	for _, name := range slices.Concat(modelDonors, modelShops, []string{savings}) {
		first, last, _ := strings.Cut(strings.ToLower(name), " ")
		if slices.Contains(words, last) && (slices.Contains(words, first) || slices.Contains(words, first[:1])) {
			return name
		}
	}
	return ""
}

type movement struct {
	number, day, dollars int
	who                  string
	typed                bool // the treasurer enters it before it is on a statement
}

// How a bank identifies its movements.
const (
	noIDs       = "none"
	stableIDs   = "stable"
	countingIDs = "counting" // each download starts at 1
	freshIDs    = "fresh"    // each download has new ones
)

type download struct {
	rows    []movement
	wording string
	text    string
	id      string // of its import, or empty if it is not imported
}

type feedModel struct {
	*importer
	random *rand.Rand
	traits struct {
		reworded, cut, sinceLast, complementary, balances, replaced, commands, upgraded, redated bool
		ids                                                                                      string
	}
	truth []movement
	files []*download
	asked []string // the counterparties of the lines that were asked about
	twins bool     // a question was about one of two equal payments
}

func newModel(t *testing.T, seed int, redated bool) *feedModel {
	m := &feedModel{importer: newImporter(t), random: rand.New(rand.NewPCG(uint64(seed), 98))}
	traits := &m.traits
	traits.redated = redated
	traits.reworded = m.chance(60)
	traits.cut = m.chance(50)
	traits.sinceLast = m.chance(20)
	traits.complementary = m.chance(15)
	traits.balances = (!traits.complementary && m.chance(50)) || (redated && !traits.complementary && m.chance(80))
	traits.replaced = !traits.complementary && m.chance(20)
	traits.commands = m.chance(20)
	traits.upgraded = m.chance(25)
	traits.ids = pick(m, noIDs, noIDs, stableIDs, countingIDs, freshIDs)
	t.Logf("%+v", *traits)

	m.makeHistory()
	if traits.complementary {
		byCard := func(one movement) bool { return len(one.who)%2 == 0 }
		m.makeDownloads(byCard)
		m.makeDownloads(func(one movement) bool { return !byCard(one) })
		m.random.Shuffle(len(m.files), func(i, j int) { m.files[i], m.files[j] = m.files[j], m.files[i] })
	} else {
		m.makeDownloads(func(movement) bool { return true })
	}
	return m
}

func (m *feedModel) chance(percent int) bool { return m.random.IntN(100) < percent }

func pick[T any](m *feedModel, among ...T) T { return among[m.random.IntN(len(among))] }

// makeHistory gives the donations of one day the same amount, so that they are easy to confuse.
func (m *feedModel) makeHistory() {
	for day := 1; day <= modelDays; day++ {
		dollars := pick(m, 10, 10, 20, 25)
		for range pick(m, 0, 0, 1, 1, 2, 3) {
			one := movement{number: len(m.truth), day: day, dollars: dollars, who: pick(m, modelDonors...)}
			switch kind := m.random.IntN(100); {
			case kind < 4:
				one.who = savings
				one.dollars = -40 - one.number
			case kind < 10:
				one.typed = true
				one.dollars = 100 + one.number
			case kind < 28:
				one.who = pick(m, modelShops...)
				one.dollars = pick(m, -12, -30)
			}
			m.truth = append(m.truth, one)
		}
	}
}

// makeDownloads adds three to five files that together have all movements of one export.
func (m *feedModel) makeDownloads(exported func(movement) bool) {
	ends := m.random.Perm(modelDays - 5)[:2+m.random.IntN(3)]
	slices.Sort(ends)
	wording := pick(m, modelWordings...)
	next := 0 // the first movement that no file has yet
	for n := range len(ends) + 1 {
		end, last := modelDays+1, n == len(ends)
		if !last {
			end = ends[n] + 5
		}
		if m.traits.reworded {
			wording = pick(m, modelWordings...)
		}

		all := slices.DeleteFunc(slices.Clone(m.truth), func(one movement) bool { return !exported(one) })
		for i := range all {
			if m.traits.redated && m.chance(10) {
				all[i].day++
			}
		}
		slices.SortStableFunc(all, func(a, b movement) int { return a.day - b.day })
		before := func(day int) int {
			n, _ := slices.BinarySearchFunc(all, day, func(one movement, day int) int { return one.day - day })
			return n
		}

		from, to := 0, before(end+1)
		switch {
		case n == 0, last && m.traits.replaced:
		case m.traits.sinceLast && m.canDivide(all, next):
			from = next
		default:
			from = before(ends[n-1] + 5 - m.random.IntN(8))
		}
		if m.traits.cut && !last {
			to -= m.random.IntN(to - before(end) + 1)
		}
		if from < to {
			m.addDownload(all, from, to, wording)
			next = max(next, to)
		}
	}
}

// canDivide reports whether a download can begin at a movement. If the rest of that day repeats all of its
// earlier payments, the download would look exactly like one that has the whole day, unless it has balances
// or lasting IDs.
func (m *feedModel) canDivide(all []movement, at int) bool {
	if m.traits.balances || m.traits.ids == stableIDs || at == 0 {
		return true
	}

	rest := slices.Clone(all[at:])
	for _, one := range all[:at] {
		if one.day != all[at-1].day {
			continue
		}
		twin := slices.IndexFunc(rest, one.equals)
		if twin < 0 {
			return true
		}
		rest = slices.Delete(rest, twin, twin+1)
	}
	return false
}

func (a movement) equals(b movement) bool {
	return a.day == b.day && a.who == b.who && a.dollars == b.dollars
}

func (a movement) date() string { return fmt.Sprintf("2025-10-%02d", a.day) }

func (d *download) words(one movement) string {
	first, last, _ := strings.Cut(one.who, " ")
	return fmt.Sprintf(d.wording, first, last, first[:1])
}

func (m *feedModel) addDownload(all []movement, from, to int, wording string) {
	d := &download{rows: all[from:to], wording: wording, text: "Date,Description,Amount"}
	if m.traits.balances {
		d.text += ",Balance"
	}
	if m.traits.ids != noIDs {
		d.text += ",Transaction ID"
	}

	balance := 1000
	for i, one := range all[:to] {
		if balance += one.dollars; i < from {
			continue
		}
		d.text += fmt.Sprintf("\n%s,%s,%d.00", one.date(), d.words(one), one.dollars)
		if m.traits.balances {
			d.text += fmt.Sprintf(",%d.00", balance)
		}
		ids := map[string]int{stableIDs: 7000 + one.number, countingIDs: 1 + i - from, freshIDs: 1000*len(m.files) + i}
		if id, ok := ids[m.traits.ids]; ok {
			d.text += fmt.Sprint(",T", id)
		}
	}
	if !slices.ContainsFunc(m.files, func(other *download) bool { return other.text == d.text }) {
		m.files = append(m.files, d)
	}
}

func (m *feedModel) play() {
	m.act(books.BookAct{Batch: []books.BookAct{
		{Book: "Relief", Account: &books.NewAccount{Label: "Bank", Class: "holding", Asset: "USD/2"}},
		{Book: "Relief", Account: &books.NewAccount{Label: savings, Class: "holding", Asset: "USD/2"}},
	}})
	m.typeIn("donation", "2025-09-01", "1000")
	var saved string
	for _, one := range m.truth {
		if one.typed {
			gift := &books.NewTransaction{Type: "donation", Date: one.date(), Amount: fmt.Sprint(one.dollars), To: "Bank"}
			_, err := m.Act(m.t.Context(), books.BookAct{Book: "Relief", Post: gift}, treasury.Private{Donor: &vault.Person{Name: one.who}}, nil)
			nodetest.Must(m.t, err)
		} else if one.who == savings {
			saved += fmt.Sprintf("%s,,transfer from Bank,%d.00\n", one.date(), -one.dollars)
		}
	}

	undoes, savedAt := m.chance(50), m.random.IntN(len(m.files))
	for n, d := range m.files {
		m.load(d)
		if n == savedAt && saved != "" {
			m.importOnly(savings, statementHeadings+saved)
		}
		m.answer(pick(m, 0, 50, 100))
		if m.traits.upgraded && n == (len(m.files)-1)/2 {
			m.storeAs040(m.files)
		}

		switch earlier := m.files[m.random.IntN(n+1)]; {
		case undoes && earlier.id != "" && m.chance(35):
			m.unload(earlier)
		case earlier.id == "" || m.chance(10):
			m.load(earlier)
		}
	}
	for _, d := range m.files {
		if d.id == "" {
			m.load(d)
		}
	}
	if m.traits.replaced && len(m.files) > 1 && len(m.files[len(m.files)-1].rows) == len(m.truth) {
		m.unload(pick(m, m.files[:len(m.files)-1]...))
	}

	for round := 0; m.answer(100) > 0; round++ {
		if round == 8 {
			m.t.Fatalf("lines keep waiting: %+v", m.inbox())
		}
	}
}

func (m *feedModel) load(d *download) {
	m.t.Logf("import\n%s", d.text)
	in := treasury.Importing{Account: "Bank"}
	out := m.fileIf(m.traits.commands, in, d.text)
	m.t.Log(states(out))
	if !m.traits.redated && !m.traits.complementary && strings.Contains(fmt.Sprint(out.Warnings), "this file lacks") {
		m.t.Errorf("false alarm: %q", out.Warnings)
	}

	in.BookQuestion = relief
	var err error
	d.id, err = m.ImportOf(m.t.Context(), in, strings.NewReader(d.text), &m.deriver, nil)
	nodetest.Must(m.t, err)
}

func (m *feedModel) unload(d *download) {
	m.t.Logf("undo file %d", slices.Index(m.files, d))
	_, err := m.ReverseImport(m.t.Context(), relief, d.id, false, nil)
	nodetest.Must(m.t, err)
	d.id = ""
}

// answer answers some of the open questions, and returns how many there were. The treasurer confirms a
// suggested match if it names the same person.
func (m *feedModel) answer(percent int) (open int) {
	if percent == 0 {
		return 0
	}
	inbox := m.inbox()
	d := treasury.Decisions{Rows: map[string]model.Answer{}}
	for _, e := range inbox.Doubled {
		if m.isSame(e.Said, e.Evidence, e.Date.String()) {
			d.Accept = append(d.Accept, e.ID)
		} else {
			d.Reject = append(d.Reject, e.ID)
		}
	}
	for _, g := range inbox.Groups {
		for _, l := range g.Lines {
			if m.chance(percent) && l.Doubt != model.DoubtFollows {
				a := m.answerTo(&l, g.Account)
				a.Seen = l.Seen()
				d.Rows[l.BankRef] = a
			}
		}
	}

	open = inbox.Waiting + len(inbox.Doubled)
	if open > 0 {
		m.t.Logf("answer %d of %d", len(d.Rows)+len(d.Accept)+len(d.Reject), open)
		if out, err := m.tryDeciding(d); out == nil { // One answer can give another line a new candidate.
			m.t.Fatal(err)
		}
	}
	return open
}

func (m *feedModel) answerTo(l *model.ImportedLine, account string) model.Answer {
	who := personIn(l.Said)
	isTransfer := account == savings || who == savings
	for _, c := range l.Candidates {
		isRepeat := c.Kind == model.MayBeRepeat
		switch {
		case isRepeat && (isTransfer || l.Units >= 4000 || l.Units <= -4000 || m.isSame(l.Said, c.Who, l.Date.String())):
		case c.Kind == model.MayBeBooked && isTransfer && c.Date == l.Date:
		case c.Kind == model.MayBeEntry && (isTransfer || personIn(c.Who) == who):
		default:
			continue
		}
		return model.Answer{Settles: c.Ref}.Filled(l.Answer)
	}

	a := model.Answer{What: model.AsGift, Who: who, Fund: "General", Settles: model.None}
	switch {
	case account == savings:
		return model.Answer{What: model.AsTransfer, Account: "Bank", Fund: "General"}
	case isTransfer:
		a.What = model.AsTransfer
		a.Account = savings
	case l.Units < 0:
		a.What = model.AsPayment
	}
	return a
}

func (m *feedModel) isSame(said, evidence, date string) bool {
	who := personIn(said)
	m.t.Logf("is %q of %s the same as %q?", said, date, evidence)
	m.asked = append(m.asked, who)
	for i, one := range m.truth {
		m.twins = m.twins || (one.who == who && one.date() == date && slices.ContainsFunc(m.truth[:i], one.equals))
	}
	return who == personIn(evidence)
}

func (m *feedModel) check() {
	want := map[string]int64{"Bank": 100_000}
	for _, one := range m.truth {
		want["Bank"] += int64(100 * one.dollars)
		if one.dollars > 0 {
			want[one.who] += int64(100 * one.dollars)
		}
	}

	got := map[string]int64{"Bank": m.totals()["Bank"]}
	entries, err := m.Revealer().Search(m.t.Context(), books.EntriesQuestion{BookQuestion: relief}, nil)
	nodetest.Must(m.t, err)
	for _, e := range entries.Entries {
		if who := personIn(e.Summary()); e.Type == "donation" && who != "" {
			got[who] += e.Moves[0].Units
		}
	}
	gaps, _, err := m.Treasury.CheckStatements(m.t.Context(), relief, nil)
	nodetest.Must(m.t, err)
	m.t.Logf("result: questions=%d right=%v balance=%v gaps=%d", len(m.asked), maps.Equal(got, want), got["Bank"] == want["Bank"], len(gaps))

	traits := m.traits
	switch {
	case traits.redated:
		if traits.balances && got["Bank"] != want["Bank"] && len(gaps) == 0 {
			m.t.Errorf("the balance is %d, want %d, and no gap is reported", got["Bank"], want["Bank"])
		}
	case m.twins && !traits.balances: // the files could not tell, and the treasurer was asked
	case !maps.Equal(got, want):
		m.t.Errorf("got %v, want %v", got, want)
	case len(gaps) > 0:
		m.t.Errorf("false alarm: %v", gaps)
	case len(m.asked) > 0 && !traits.sinceLast && !traits.complementary && traits.ids != freshIDs && traits.ids != countingIDs:
		m.t.Errorf("files that differ only in wording caused questions about %q", m.asked)
	}
}
