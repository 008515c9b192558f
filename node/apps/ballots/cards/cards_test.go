package cards

import (
	"bytes"
	"encoding/base64"
	"encoding/csv"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode/utf8"

	"github.com/google/uuid"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/language"

	"pyvnode/ledger"
	"pyvnode/ledger/election"
	"pyvnode/ledger/ledgertest"
	"pyvnode/ledger/record"
	"pyvnode/node/base/text/locale"
	"pyvnode/node/base/text/locale/localetest"
	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func sample() (*About, []Voter) {
	about := &About{
		ID: record.ContentID{0xab}, Title: `Board <2026> & "more"`, Opens: "2026-12-20T08:00:00+01:00", Zone: "Europe/Madrid", Overwrite: -1,
		Network: ledger.Hash{7}, NetworkName: "Town", Quorum: 2, Parties: []Party{{"Choir", ledgertest.Origin("alice")}, {"", ledgertest.Origin("bob")}},
		Nodes: []string{"/ip4/127.0.0.1/tcp/4711/p2p/" + ledgertest.Origin("alice").String()}, Page: "https://vote.example.org/",
		Vote: "to-vote", MakeCard: "to-make-a-card", Needs: []string{"with this ballot"},
	}
	return about, []Voter{
		{Person: vault.Person{Name: "=cmd()", Address: "Rua \"X\"; 1,\u00a02", City: "Ürümqi"}, Entry: uuid.New(), VoterID: "-a12", Weight: 3, Code: election.NewCode()},
		{Person: vault.Person{Name: "<script>alert(1)</script>"}, Entry: uuid.New(), VoterID: "v2", Weight: 1, Desk: "Town hall", Language: language.Turkish},
		{Person: vault.Person{Name: "محمّد الأحمد"}, Entry: uuid.New(), VoterID: "v3", Weight: 1, Key: election.CardKey{1, 2}, Language: language.Arabic},
	}
}

// TestFile: what is written is read again, also after a spreadsheet has saved it, and no cell is a
// formula.
func TestFile(t *testing.T) {
	t.Parallel()
	about, voters := sample()
	var out bytes.Buffer
	must(t, Write(&out, about, voters))
	rows, err := csv.NewReader(bytes.NewReader(out.Bytes()[len(sheet.Mark):])).ReadAll()
	must(t, err)
	for _, row := range rows {
		for _, cell := range row {
			if cell != "" && strings.ContainsAny(cell[:1], "=+-@") {
				t.Errorf("a spreadsheet would run %q", cell)
			}
		}
	}
	var saved bytes.Buffer
	w := csv.NewWriter(&saved)
	w.Comma = ';'
	must(t, w.WriteAll(rows))
	wide, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(strings.ReplaceAll(saved.String(), ";", "\t"))
	must(t, err)
	for _, raw := range [][]byte{out.Bytes(), saved.Bytes(), []byte(wide)} {
		held, err := Read(raw)
		must(t, err)
		for i, h := range held {
			if v := &voters[i]; h != (Held{v.Entry, about.ID, v.VoterID, v.Code, v.Language, election.CardKey{}}) {
				t.Errorf("voter %d is read as %+v", i, h)
			}
		}
		if len(held) != len(voters) {
			t.Errorf("%d voters", len(held))
		}
	}
	code := voters[0].Code.Print()
	for _, bad := range []string{"", "name\nAna\n", strings.Replace(out.String(), code, code[1:], 1), strings.Replace(out.String(), voters[1].Entry.String(), "x", 1), out.String()[:strings.LastIndex(out.String(), ",")], out.String() + "\"Ana"} {
		if held, err := Read([]byte(bad)); err == nil || strings.Contains(err.Error(), "Ana") || strings.Contains(err.Error(), code[1:]) {
			t.Errorf("%d voters, %v", len(held), err)
		}
	}
}

// TestSheets: each sort of voter gets what he needs and no more, and what others typed stays text.
func TestSheets(t *testing.T) {
	t.Parallel()
	about, voters := sample()
	for i := range voters {
		voters[i].Language = language.Und
	}
	sheet := func(about *About, v Voter) string {
		var out bytes.Buffer
		must(t, Sheets(&out, about, []Voter{v}))
		text := out.String()
		if strings.Contains(text, "<script") || strings.Contains(text, "ZgotmplZ") || !strings.Contains(text, "Board &lt;2026&gt;") || !strings.HasSuffix(text, "</html>\n") {
			t.Errorf("what is typed became HTML:\n%s", text)
		}
		return text
	}
	has := func(text string, yes bool, parts ...string) {
		t.Helper()
		for _, part := range parts {
			if strings.Contains(text, part) != yes {
				t.Errorf("%q is there: %v", part, !yes)
			}
		}
	}
	groups := strings.Split(voters[0].Code.Print(), "-")
	card := sheet(about, voters[0])
	has(card, true, groups[0]+"-"+groups[1], groups[2]+"-"+groups[3], "ab000000", "Choir", "could have kept a copy of your code", "to-make-a-card", "2 of the 2 organisations", "https://vote.example.org/",
		"20 December 2026, 08:00 Europe/Madrid", "Only the last one counts")
	has(card, false, "Weight of your vote", "rehearsal")
	desk := sheet(about, voters[1])
	has(desk, true, "Town hall", "v2")
	has(desk, false, "to-vote", "Your voting card")
	own := sheet(about, voters[2])
	has(own, true, voters[2].Key.String(), "محمّد الأحمد")
	has(own, false, "could have kept", "<img")

	about.Overwrite, about.Weights, about.Test, about.Quorum, about.Page = 0, true, true, 0, ""
	once := sheet(about, voters[0])
	has(once, true, "cannot change your vote", "slow clock", "Weight of your vote", "rehearsal", "rely on the organiser", "to-vote", "with this ballot")
	about.Overwrite = 2
	has(sheet(about, voters[0]), true, "change your vote 2 times")

	has(once, false, "may therefore reveal", `class="logo"`, "Machine translation")
	about.Secret, about.Logo = true, []byte("png")
	has(sheet(about, voters[0]), true, "may therefore reveal", `class="logo"`, "url(data:image/png;base64,cG5n)")
	about.Language = language.German
	has(sheet(about, voters[0]), true, "Maschinelle Übersetzung")
}

func TestControlCharacters(t *testing.T) {
	t.Parallel()
	about, voters := sample()
	about.Title = "a\x1bb\u202ec\u2066d\u200ce"
	for name, write := range map[string]func(io.Writer, *About, []Voter) error{"cards": Sheets, "reminders": ReminderSheets} {
		var out bytes.Buffer
		must(t, write(&out, about, voters))
		if text := out.String(); !strings.Contains(text, "a b c d\u200ce") || strings.ContainsAny(text, "\x1b\u202e\u2066") {
			t.Errorf("%s: want the title with its joiner and without control characters:\n%q", name, text)
		}
	}
}

func TestSmallCards(t *testing.T) {
	t.Parallel()
	about, voters := sample()
	about.Secret, about.Weights = true, true
	var out bytes.Buffer
	must(t, Small.Write(&out, about, slices.Repeat(voters, 3)))
	for part, want := range map[string]int{"<section": 2, "<article": 9, voters[0].Code.Print()[:11]: 3, "may therefore reveal": 3, "Town hall": 3, `dir="rtl"`: 3, "<script": 0} {
		if got := strings.Count(out.String(), part); got != want {
			t.Errorf("%q appears %d times, want %d", part, got, want)
		}
	}
}

func TestMeetingCards(t *testing.T) {
	t.Parallel()
	about, voters := sample()
	about.Meeting, about.Mixed = true, true
	var letter, small bytes.Buffer
	must(t, Sheets(&letter, about, voters[:1]))
	must(t, Small.Write(&small, about, voters[:1]))
	for _, want := range []string{"every vote in the meeting", "The meeting starts", "check in", "In a recorded vote"} {
		if !strings.Contains(letter.String(), want) {
			t.Errorf("the letter lacks %q", want)
		}
	}
	for _, text := range []string{letter.String(), small.String()} {
		if strings.Contains(text, "This is a") || !strings.Contains(text, "Each question says whether") {
			t.Errorf("a card must not say that every item is secret, or that none is:\n%s", text)
		}
	}
}

func TestShortLink(t *testing.T) {
	t.Parallel()
	about, voters := sample()
	about.ShortLinks, about.Language = true, language.English
	link := about.shortLink(&voters[0])
	c, err := election.ParseCard(link)
	must(t, err)
	if len(link) != 113 || c.Code != voters[0].Code || c.Ballot != about.ID || !bytes.Equal(c.NetworkPrefix, about.Network[:16]) {
		t.Errorf("%s is read as %+v", link, c)
	}
	page, fragment, _ := strings.Cut(link, "#")
	for _, damaged := range []string{fragment[1:], fragment[:len(fragment)-1], "!" + fragment[1:], fragment[:62] + "==" + fragment[64:], fragment + "0"} {
		if _, err := election.ParseCard(page + "#" + damaged); err == nil {
			t.Errorf("%s is accepted", damaged)
		}
	}
}

func TestScannedLinkNamesTheVoter(t *testing.T) {
	t.Parallel()
	about, voters := sample()
	about.ShortLinks = true
	voter := &voters[0]
	for name, want := range map[string]string{
		"Zoë O’Neil #1?": "Zoë O’Neil #1?",
		"Александра Константиновна Иванова": "Александра Константиновна Иванова",
		strings.Repeat("م", 60): strings.Repeat("م", 46) + "…",
	} {
		voter.Person.Name = name
		link := (&sheetData{About: about, Voter: voter}).scanned()
		got, err := base64.RawURLEncoding.DecodeString(strings.TrimPrefix(link, about.shortLink(voter)+"."))
		if err != nil || string(got) != want {
			t.Errorf("%s names %q, want %q: %v", link, got, want, err)
		}
		if c, err := election.ParseCard(link); err != nil || c.Code != voter.Code {
			t.Errorf("%s is read as %v: %v", link, c, err)
		}
	}
}

// TestCardListsAllCandidatesOrNone: a sheet names all candidates of a question, or none; and it keeps to the room that it has.
func TestCardListsAllCandidatesOrNone(t *testing.T) {
	t.Parallel()
	about, voters := sample()
	short := Question{about.Title, []string{"Ana", "Ben"}}
	long := Question{"Who?", slices.Repeat([]string{"Wilhelmina Möwenbrück"}, 60)}
	for _, c := range []struct {
		asks   []Question
		listed string
		more   int
	}{{[]Question{short}, "Ana · Ben", 0}, {[]Question{long, short}, "60 options|Ana · Ben", 0}, {slices.Repeat([]Question{short}, 30), "", 22}} {
		about.Questions = c.asks
		s := &form{About: about}
		asked := s.Asked()
		if len(asked)+c.more != len(c.asks) || s.Unasked() != c.more {
			t.Errorf("%d questions are asked, and %d are not", len(asked), s.Unasked())
		}
		var out bytes.Buffer
		must(t, Sheets(&out, about, voters[:1]))
		for part := range strings.SplitSeq(c.listed, "|") {
			if !strings.Contains(out.String(), part) || strings.Contains(out.String(), "Wilhelmina") {
				t.Errorf("%q is not there, or some of the candidates are", part)
			}
		}
	}
}

func TestScanned(t *testing.T) {
	t.Parallel()
	about, voters := sample()
	s := &sheetData{About: about, Voter: &voters[0]}
	page, text, _ := strings.Cut(s.scanned(), "#")
	if c, err := election.ParseCard(text); err != nil || page != about.Page || c.Code != voters[0].Code || c.Ballot != about.ID || c.Network != about.Network || len(c.Nodes) != 1 {
		t.Errorf("%s is read as %v, %v", s.scanned(), c, err)
	}
	if c, err := election.ParseCard(s.scanned()); err != nil || c.Code != voters[0].Code {
		t.Errorf("the address that leads to the page is no card: %v", err)
	}
	if _, err := qrImage(strings.Repeat("x", 5000)); err == nil || strings.Contains(err.Error(), "xx") {
		t.Errorf("a long text: %v", err)
	}
}

func TestSlip(t *testing.T) {
	t.Parallel()
	code := election.NewCode().Print()
	for _, paper := range Papers() {
		var out bytes.Buffer
		must(t, Slip(&out, &SlipOf{Ballot: "ab000000", Title: "<b> " + strings.Repeat("Название ", 9), Code: code, Desk: "Town hall", At: "now", Challenge: "to-challenge"}, paper))
		text := out.String()
		if !strings.Contains(text, code[:11]) || !strings.Contains(text, code[12:]) || !strings.Contains(text, "to-challenge") || strings.Contains(text, "<bdi><b>") || (paper == A4) != strings.Contains(text, "size: A4") {
			t.Error(text)
		}
		for line := range strings.Lines(text) {
			if n := utf8.RuneCountInString(line) - 1; paper == Plain && n > plainColumns {
				t.Errorf("%d characters: %s", n, line)
			}
		}
	}
	if Slip(io.Discard, &SlipOf{}, "a5") == nil {
		t.Error("any paper is taken")
	}
}

// TestLanguages: everything that is printed is there in each language, and a card leads to the page in its language.
func TestLanguages(t *testing.T) {
	t.Parallel()
	localetest.Complete(t, localetest.Messages(t, files, "texts/*.en.json"), files)
	about, voters := sample()
	for _, tag := range locale.Languages() {
		about.Language = tag
		voter := voters[0]
		var out bytes.Buffer
		must(t, Sheets(&out, about, []Voter{voter}))
		page := "https://vote.example.org/" + tag.String()
		if text := out.String(); !strings.Contains(text, `lang="`+tag.String()+`" dir="`+locale.Direction(tag)) || !strings.Contains(text, page+"<") || !strings.HasPrefix(about.Text(&voter), page+"#") {
			t.Errorf("%s: %s", tag, text)
		}
		out.Reset()
		must(t, Slip(&out, &SlipOf{Code: election.NewCode().Print(), Language: tag, Time: time.Date(2026, 12, 4, 17, 5, 0, 0, time.UTC)}, Plain))
		if text := out.String(); !strings.Contains(text, locale.FormatOf(tag).Day(time.Date(2026, 12, 4, 0, 0, 0, 0, time.UTC))) {
			t.Errorf("%s: %s", tag, text)
		}
	}
}

func TestOversizedCardFilesNameTheLimit(t *testing.T) {
	t.Parallel()
	const tag = `<section class="sheet" data-voter="`
	for _, c := range []struct {
		read       func([]byte) ([]Held, error)
		file, want string
	}{
		{Read, "code" + strings.Repeat(",", 3<<20), "longer than 1 MB"},
		{ReadSheets, strings.Repeat(tag+`e30">`, maxSheets+1), "more than 10000 sheets"},
		{ReadSheets, tag + strings.Repeat("A", maxSheetTag) + `">`, "more than 64 KiB"},
	} {
		if _, err := c.read([]byte(c.file)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("got %v, want %q", err, c.want)
		}
	}
}

// Sheets share their fixed text, so each must equal the sheet that its voter would get alone.
func TestSheetsDoNotAffectEachOther(t *testing.T) {
	t.Parallel()
	about, voters := sample()
	about.Weights = true
	for i, v := range slices.Repeat(voters, 6) {
		v.VoterID, v.Person.Name, v.Weight = fmt.Sprint("voter-", i), fmt.Sprint("Member ", i), int64(i)
		switch {
		case !v.Code.IsZero():
			v.Code = election.NewCode()
		case v.Desk != "":
			v.Desk = fmt.Sprint("Desk ", i%2)
		default:
			v.Key[0] = byte(i)
		}
		switch i / 6 {
		case 0:
			v.Holder = fmt.Sprint("Holder ", i)
		case 1:
			v.Holds = []string{fmt.Sprint("Grantor ", i)}
		default:
			v.Language = language.German
		}
		voters = append(voters, v)
	}
	sheets := func(voters ...Voter) []string {
		var out bytes.Buffer
		must(t, Sheets(&out, about, voters))
		return regexp.MustCompile(`(?s)<section .*?</section>`).FindAllString(out.String(), -1)
	}
	together := sheets(voters...)
	for i, v := range voters {
		if alone := sheets(v)[0]; together[i] != alone {
			t.Errorf("sheet %d is\n%s\nwant\n%s", i, together[i], alone)
		}
	}
}
