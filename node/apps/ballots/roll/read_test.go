package roll

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/xuri/excelize/v2"

	"pyvnode/node/base/text/sheet"
	"pyvnode/node/base/vault"
)

var update = flag.Bool("update", false, "write what is read from the files of testdata, in place of checking it")

var (
	now   = time.Date(2026, 11, 28, 0, 0, 0, 0, time.UTC)
	desks = []string{"North Desk", "Tisch Süd", "مكتب الشمال"}
)

// described is a roll as the files of testdata have it, one line for each thing.
func described(r *Roll, err error) string {
	var out strings.Builder
	if bad, ok := errors.AsType[*FileError](err); ok {
		return fmt.Sprintf("refused: %s\nhint: %s\n", bad.Message, bad.Hint)
	}
	if err != nil {
		return err.Error()
	}
	fmt.Fprintf(&out, "%s, separated by %q, columns %q\n%d rows read, %d wrong, %d doubtful\n", r.Encoding, r.Separator, r.Columns, r.Read, r.Wrong, r.Doubtful)
	for _, row := range r.Rows {
		at := "card"
		if row.Desk != "" {
			at = "desk " + row.Desk
		}
		fmt.Fprintf(&out, "row %d: %s, weight %d, %s\n", row.Line, row.Person.Canonical(), row.Weight, at)
	}
	for _, f := range r.Findings {
		word := "doubtful"
		switch {
		case f.Wrong:
			word = "wrong"
		case f.Asks:
			word = "asks"
		}
		fmt.Fprintf(&out, "%s %s: %s; %s\n", word, f.Reason, f, f.Hint)
	}
	return out.String()
}

// encodings has the answers for the files of testdata that are neither UTF-8 nor marked.
var encodings = map[string]string{
	"cp850.csv":         "cp850",
	"excel-german.csv":  "windows-1252",
	"mac-french.csv":    "latin-1",
	"utf16be-nobom.csv": "utf-16be",
	"utf16le-nobom.csv": "utf-16le",
	"windows-1251.csv":  "windows-1251",
}

// TestFiles reads the files of testdata, each as a program saves it, or with what goes wrong.
func TestFiles(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("testdata/*.*")
	if err != nil {
		t.Fatal(err)
	}
	n := 0
	for _, file := range files {
		if strings.HasSuffix(file, ".want") {
			continue
		}
		n++
		raw, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		got := described(Read(bytes.NewReader(raw), Options{Desks: desks, Otherwise: Card, Now: now, Encoding: encodings[filepath.Base(file)]}))
		if *update {
			if err := os.WriteFile(file+".want", []byte(got), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		want, err := os.ReadFile(file + ".want")
		if err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(string(want), got); diff != "" {
			t.Errorf("%s: %s", file, diff)
		}
	}
	if n < 25 {
		t.Errorf("only %d files", n)
	}
}

// TestHeadings checks that a heading means one thing, and that every column has one.
func TestHeadings(t *testing.T) {
	t.Parallel()
	means := map[string]Column{}
	for column, list := range wordsBySection() {
		for _, word := range list {
			key := headingKey(word)
			if column[0] == '*' {
				continue
			}
			if other, ok := means[key]; ok && other != column {
				t.Errorf("%q is %s and %s", word, column, other)
			}
			means[key] = column
		}
	}
	for _, name := range Columns() {
		if _, ok := wordsBySection()[Column(name)]; !ok {
			t.Errorf("column %s has no heading", name)
		}
	}
	for column := range wordsBySection() {
		if column[0] != '*' && !slices.Contains(Columns(), string(column)) {
			t.Errorf("%s is no column", column)
		}
	}
}

func TestOptions(t *testing.T) {
	t.Parallel()
	read := func(text string, o Options) *Roll {
		t.Helper()
		o.Now = now
		r, err := Read(strings.NewReader(text), o)
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	r := read("Who;When\nAna;3/4/1980\n", Options{Columns: map[string]Column{"WHO": Name, "when": Born}, Dates: MonthFirst, Otherwise: "north  desk", Desks: desks})
	if len(r.Rows) != 1 || r.Rows[0].Person.Born != "1980-03-04" || r.Rows[0].Desk != "North Desk" {
		t.Errorf("%+v %v", r, r.Findings)
	}
	r = read("name;number\nAna;1\n", Options{})
	if r.Rows != nil || r.Wrong != 1 || r.Findings[0].Reason != NoDesk {
		t.Errorf("nothing says where she votes: %+v", r)
	}
	r = read("name;card\nAna;\n", Options{})
	if r.Rows != nil || r.Wrong != 1 || r.Findings[0].Reason != NoDesk || r.Findings[0].Line != 2 {
		t.Errorf("her row does not say where she votes: %+v", r)
	}
	r = read("name,number;phone\n\"Ana;1\";555 0100\n", Options{Separator: ',', Columns: map[string]Column{"number;phone": Ignore}, Otherwise: Card})
	if r.Wrong != 1 || r.Findings[0].Reason != BadQuotes {
		t.Errorf("a separator that is given: %+v", r)
	}
	for what, o := range map[string]Options{
		"encoding": {Encoding: "ebcdic"}, "separator": {Separator: 'x'}, "otherwise": {Otherwise: "nowhere"}, "desks alike": {Desks: []string{"A-1", "a 1"}},
		"desk called card": {Desks: []string{"Karte"}}, "desk without a label": {Desks: []string{"-"}},
	} {
		if _, err := Read(strings.NewReader("name;number\nAna;1\n"), o); !errors.As(err, new(*FileError)) {
			t.Errorf("%s: %v", what, err)
		}
	}
	raw, err := os.ReadFile("testdata/windows-1256.csv")
	if err != nil {
		t.Fatal(err)
	}
	if r := read(string(raw), Options{Encoding: "windows-1256", Otherwise: Card}); len(r.Rows) != 2 || r.Rows[0].Person.Name != "سارة الأحمد" {
		t.Errorf("an encoding that is given: %+v %v", r, r.Findings)
	}
	for encoding, text := range map[string]string{ // as spreadsheets save them in China, Taiwan, Russia, Poland and Turkey
		"gb18030":      "\xd0\xd5\xc3\xfb,\xb1\xe0\xba\xc5\n\xcd\xf5\xb7\xbc,7\n",
		"big5":         "\xa9m\xa6W,\xbds\xb8\xb9\n\xa4\xfd\xaa\xda,7\n",
		"koi8-r":       "\xe9\xcd\xd1,\xee\xcf\xcd\xc5\xd2\n\xe1\xce\xce\xc1 \xec\xc9\xce,7\n",
		"windows-1251": "\xd4\xc8\xce;\xcd\xee\xec\xe5\xf0\n\xc0\xed\xed\xe0 \xcb\xe8\xed;7\n",
		"windows-1250": "Imi\xea,Nazwisko,Numer\n\xa3ucja,Wi\x9cniewska,7\n",
		"iso-8859-2":   "Imi\xea,Nazwisko,Numer\n\xa3ucja,Wi\xb6niewska,7\n",
		"windows-1254": "Ad\xfd Soyad\xfd;\xdcye numaras\xfd\nI\xfe\xfdk Y\xfdlmaz;7\n",
	} {
		if r := read(text, Options{Encoding: encoding, Otherwise: Card}); len(r.Rows) != 1 || strings.ContainsAny(r.Rows[0].Person.Name, "?\ufffd") {
			t.Errorf("%s: %+v", encoding, r)
		}
		if _, err := Read(strings.NewReader(text), Options{Otherwise: Card}); err == nil {
			t.Errorf("%s is guessed", encoding)
		}
	}
	for weight, want := range map[string]int64{"4.500E+01": 45, "1,20E+02": 120, "4.55E+01": 0, "1.2E+03": 0, "1.0E+99999999999999999999": 0} {
		if got, _ := parseWeight(weight); got != want {
			t.Errorf("the weight %s is read as %d, want %d", weight, got, want)
		}
	}
	for total, asked := range map[string]int{"50": 0, "50.00": 0, "60": 1} {
		if r := read("name;weight\nAna;20\nBen;30\nTotal;"+total+"\nEva;7\nTotal;57", Options{Otherwise: Card}); len(r.Rows) != 3 || r.Asked != asked {
			t.Errorf("with a total of %s: %+v", total, r)
		}
	}
	if broken := errors.New("broken"); true {
		if _, err := Read(&failing{broken}, Options{}); !errors.Is(err, broken) {
			t.Errorf("a reader that fails: %v", err)
		}
	}
}

type failing struct{ err error }

func (f *failing) Read([]byte) (int, error) { return 0, f.err }

// TestWorkbooks: of a workbook the one sheet with people is read.
func TestWorkbooks(t *testing.T) {
	t.Parallel()
	which, f := "", excelize.NewFile()
	defer func() { _ = f.Close() }() // it has no files
	read := func() string {
		t.Helper()
		var out bytes.Buffer
		if err := f.Write(&out); err != nil {
			t.Fatal(err)
		}
		return described(Read(&out, Options{Otherwise: Card, Now: now, Sheet: which}))
	}
	set := func(sheet, cell string, cells ...any) {
		t.Helper()
		if _, err := f.NewSheet(sheet); err != nil {
			t.Fatal(err)
		}
		if err := f.SetSheetRow(sheet, cell, &cells); err != nil {
			t.Fatal(err)
		}
	}
	set("Sheet1", "A1", "Members of the club")
	set("Sheet1", "A3", "Nachname", "Vorname", "Geburtsdatum", "PLZ")
	set("Sheet1", "A4", "Lind", "Ana", time.Date(1980, 4, 3, 0, 0, 0, 0, time.UTC), "01067")
	set("Sheet1", "A5", "Roth", "Ben\nEva")
	set("Sheet1", "A6", "Gesamt", 2)
	set("Figures", "A1", "Year", "Fee")
	if err := f.SetRowVisible("Sheet1", 4, false); err != nil {
		t.Fatal(err)
	}
	const row = `row 4: {"dob":"1980-04-03","name":"Ana Lind","zip":"01067"}, weight 1, card`
	got := read()
	for _, want := range []string{`xlsx, separated by ","`, "2 rows read, 0 wrong, 5 doubtful", row, "asks hidden: line 4", "asks several-names: line 5", "no-person: line 6", "other sheets"} {
		if !strings.Contains(got, want) {
			t.Errorf("no %q in %s", want, got)
		}
	}
	set("Figures", "A1", "Name", "No")
	if got := read(); !strings.Contains(got, `refused: several sheets`) || !strings.Contains(got, `"Sheet1", "Figures"`) {
		t.Errorf("two sheets with people: %s", got)
	}
	which = "sheet1 "
	if got := read(); !strings.Contains(got, row) {
		t.Errorf("the sheet that was named: %s", got)
	}
	which = "Members"
	if got := read(); !strings.Contains(got, "refused: this workbook has no sheet of that name") {
		t.Errorf("a sheet that is not there: %s", got)
	}
}

// TestBounds reads files that are as large as they may be, and larger.
func TestBounds(t *testing.T) {
	t.Parallel()
	if raw, err := sheet.ReadAll(strings.NewReader("1234"), 4); err != nil || string(raw) != "1234" {
		t.Errorf("as large as it may be: %q, %v", raw, err)
	}
	if _, err := sheet.ReadAll(strings.NewReader("12345"), 4); !errors.As(err, new(*FileError)) {
		t.Errorf("larger: %v", err)
	}
	var text strings.Builder
	text.WriteString("name\n")
	for n := range MaxFindings + 5 {
		fmt.Fprintf(&text, "=%d\n", n)
	}
	r, err := Read(strings.NewReader(text.String()), Options{Otherwise: Card})
	if err != nil || len(r.Findings) != MaxFindings || r.Wrong != MaxFindings+5 || r.Rows != nil {
		t.Errorf("%d findings of %d, %v", len(r.Findings), r.Wrong, err)
	}
	for text, want := range map[string]FindingReason{
		"name;notes\nAna;" + strings.Repeat("x", vault.MaxNotes+1): BadText, "name;notes\nAna;" + strings.Repeat("x", MaxCell+1): BadText,
		"name\nAna" + strings.Repeat(";x", MaxCells): WrongCells, "first name;last name\n" + strings.Repeat("x", 600) + ";" + strings.Repeat("y", 600): BadText,
	} {
		r, err := Read(strings.NewReader(text), Options{Otherwise: Card, Separator: ';'})
		if err != nil || r.Wrong != 1 || r.Findings[0].Reason != want || r.Rows != nil {
			t.Errorf("%.40q: %+v, %v", text, r, err)
		}
	}
}

func TestLetter(t *testing.T) {
	t.Parallel()
	for n, want := range map[int]string{0: "A", 25: "Z", 26: "AA", 51: "AZ", 52: "BA", 701: "ZZ", 702: "AAA"} {
		if got := Letter(n); got != want {
			t.Errorf("column %d is %s, want %s", n, got, want)
		}
	}
}

// FuzzRead checks of whatever is read: all or nothing, every row can be kept, and nothing is quoted.
func FuzzRead(f *testing.F) {
	files, err := filepath.Glob("testdata/*.[ctx][sxl][vts]*")
	if err != nil {
		f.Fatal(err)
	}
	for _, file := range files {
		raw, err := os.ReadFile(file)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(raw)
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		r, err := Read(bytes.NewReader(raw), Options{Desks: desks, Otherwise: Card, Now: now})
		if err != nil {
			if !errors.As(err, new(*FileError)) {
				t.Fatal(err)
			}
			return
		}
		if (r.Wrong > 0) != (r.Rows == nil && (r.Read > 0 || r.Wrong > 0)) || (r.Wrong == 0 && len(r.Rows) != r.Read) {
			t.Fatalf("%d rows of %d, and %d wrong", len(r.Rows), r.Read, r.Wrong)
		}
		if r.Wrong+r.Doubtful < len(r.Findings) || len(r.Findings) > MaxFindings {
			t.Fatalf("%d findings, %d wrong and %d doubtful", len(r.Findings), r.Wrong, r.Doubtful)
		}
		last := 0
		for _, row := range r.Rows {
			if err := row.Person.Check(); err != nil {
				t.Fatalf("line %d: %v", row.Line, err)
			}
			if row.Weight < 1 || row.Weight > MaxWeight || row.Line <= last {
				t.Fatalf("line %d after %d, weight %d", row.Line, last, row.Weight)
			}
			last = row.Line
		}
		for _, found := range r.Findings {
			if found.Message == "" || found.Hint == "" || found.Reason == "" {
				t.Fatalf("%+v", found)
			}
		}
	})
}

func BenchmarkRead(b *testing.B) {
	var text strings.Builder
	text.WriteString("number;last name;first name;dob;e-mail;phone;street;zip;city\n")
	for n := range 10_000 {
		fmt.Fprintf(&text, "%d;Example %d;Ana Núñez;29.02.1980;a%d@example.org;+49 171 %d;Example Street %d;01067;Sampletown\n", n, n, n, n, n)
	}
	b.SetBytes(int64(text.Len()))
	for b.Loop() {
		if r, err := Read(strings.NewReader(text.String()), Options{Otherwise: Card, Now: now}); err != nil || len(r.Rows) != 10_000 {
			b.Fatal(err, r.Findings)
		}
	}
}
