package sheet

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"
)

// book makes an XLSX file.
func book(t testing.TB, fill func(f *excelize.File)) []byte {
	t.Helper()
	f := excelize.NewFile()
	fill(f)
	var out bytes.Buffer
	if err := errors.Join(f.Write(&out), f.Close()); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// odsBook makes an ODS file of what stands in its body.
func odsBook(t testing.TB, body string) []byte {
	t.Helper()
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	part, err := w.Create("content.xml")
	if err != nil {
		t.Fatal(err)
	}
	_, err = fmt.Fprintf(part, `<office:document-content xmlns:office="o" xmlns:table="t" xmlns:text="x" xmlns:style="s">%s</office:document-content>`, body)
	if err := errors.Join(err, w.Close()); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

func must(t testing.TB, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func TestWorkbooks(t *testing.T) {
	t.Parallel()
	const want = "\n\"Name\",\"Born\",\"No\"\n\"Ana \"\"A\"\" Lind\",\"1980-04-03\",\"007\"\n\n\"Ben\u2028Eva\",,\n"
	raw := book(t, func(f *excelize.File) {
		const s = "Sheet1"
		short, err := f.NewStyle(&excelize.Style{CustomNumFmt: new("dd.mm.yy")})
		must(t, err)
		zeros, err := f.NewStyle(&excelize.Style{CustomNumFmt: new("000")})
		must(t, err)
		must(t, f.SetSheetRow(s, "A2", &[]any{"Name", "Born", "No"}), f.SetSheetRow(s, "A3", &[]any{`Ana "A" Lind`, time.Date(1980, 4, 3, 0, 0, 0, 0, time.UTC), 7}),
			f.SetCellStyle(s, "B3", "B3", short), f.SetCellStyle(s, "C3", "C3", zeros), f.SetCellValue(s, "A5", "Ben\nEva"), f.SetRowVisible(s, 5, false))
		for _, name := range []string{"Empty", "Secret"} {
			_, err := f.NewSheet(name)
			must(t, err)
		}
		must(t, f.SetCellValue("Secret", "A1", "x"), f.SetSheetVisible("Secret", false))
	})
	cell := func(text string) string {
		return "<table:table-cell><text:p>" + text + "</text:p></table:table-cell>"
	}
	open := odsBook(t, `<style:style style:name="away"><style:table-properties table:display="false"/></style:style>
<table:table table:name="Secret" table:style-name="away"><table:table-row>`+cell("x")+`</table:table-row></table:table>
<table:table table:name="Sheet1"><table:table-row><table:table-cell table:number-columns-repeated="16384"/></table:table-row>
<table:table-row>`+cell("Name")+cell("Born")+cell("No")+`</table:table-row>
<table:table-row>`+cell(`Ana <text:span>"A"</text:span> Lind<office:annotation><text:p>new</text:p></office:annotation>`)+`<table:table-cell office:value-type="date" office:date-value="1980-04-03T00:00:00"><text:p>03.04.80</text:p></table:table-cell>`+cell("007")+`</table:table-row>
<table:table-row table:number-rows-repeated="1"><table:table-cell/></table:table-row>
<table:table-row table:visibility="filter"><table:table-cell><text:p>Ben</text:p><text:p>Eva</text:p></table:table-cell></table:table-row>
<table:table-row table:number-rows-repeated="1048000"><table:table-cell table:number-columns-repeated="16384"/></table:table-row></table:table>`)
	for kind, raw := range map[string][]byte{xlsx: raw, ods: open} {
		sheets, is, err := Sheets(raw, UploadLimit)
		if err != nil || is != kind || len(sheets) != 1 || sheets[0].Name != "Sheet1" || sheets[0].Text != want || fmt.Sprint(sheets[0].Hidden) != "[5]" {
			t.Errorf("%s: %q %+v, %v", kind, is, sheets, err)
		}
		if text, is, err := Text(raw, ""); text != want || is != kind || err != nil {
			t.Errorf("%s as text: %q %q, %v", kind, text, is, err)
		}
		if _, _, err := Sheets(raw[:len(raw)/2], UploadLimit); !errors.As(err, new(*FileError)) {
			t.Errorf("half of a workbook in %s: %v", kind, err)
		}
	}
}

// xlsxBook makes an XLSX file with one sheet, from the content of its parts.
func xlsxBook(t testing.TB, rows, sharedStrings, styles string) []byte {
	t.Helper()
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	for name, content := range map[string]string{
		xlsxWorkbook:           `<workbook><sheets><sheet name="a" id="r"/></sheets></workbook>`,
		xlsxRelationships:      `<Relationships><Relationship Id="r" Type="x/worksheet" Target="/xl/a.xml"/></Relationships>`,
		"xl/a.xml":             "<worksheet><sheetData>" + rows + "</sheetData></worksheet>",
		"xl/sharedStrings.xml": "<sst>" + sharedStrings + "</sst>",
		"xl/styles.xml":        "<styleSheet>" + styles + "</styleSheet>",
	} {
		part, err := w.Create(name)
		must(t, err)
		_, err = io.WriteString(part, content)
		must(t, err)
	}
	must(t, w.Close())
	return out.Bytes()
}

func TestXLSXCellTypes(t *testing.T) {
	t.Parallel()
	raw := xlsxBook(t, `<row><c t="s"><v>1</v></c><c t="inlineStr"><is><t>in_x000A_line</t></is></c><c t="b"><v>1</v></c><c t="e"><v>#N/A</v></c>
<c t="str"><f>A1</f><v>sum</v></c><c t="d"><v>1980-04-03T00:00:00</v></c><c><v>0.30000000000000004</v></c><c s="1"><v>29314</v></c><c r="J1" s="2"><v>1234.5</v></c></row>`,
		`<si/><si><r><t>A</t></r><r><rPr><b/></rPr><t>na</t></r><rPh><t>ana</t></rPh></si>`,
		`<cellStyleXfs><xf numFmtId="9"/></cellStyleXfs><cellXfs><xf/><xf numFmtId="14"/><xf numFmtId="4"/></cellXfs>`)
	const want = `"Ana","in` + LineInCell + `line","TRUE","#N/A","sum","1980-04-03","0.3","1980-04-03",,"1,234.50"` + "\n"
	if text, _, err := Text(raw, ""); text != want || err != nil {
		t.Errorf("%q, %v; want %q", text, err, want)
	}
}

// TestLargeWorkbooks checks that a small file which describes a huge table is refused.
func TestLargeWorkbooks(t *testing.T) {
	t.Parallel()
	repeat, long := strings.Repeat, strings.Repeat("a", maxPiece/2)
	row := func(rows, columns int, text string) string {
		return fmt.Sprintf(`<table-row number-rows-repeated="%d"><table-cell number-columns-repeated="%d"><p>%s</p></table-cell></table-row>`, rows, columns, text)
	}
	table := func(rows string) string { return "<table>" + rows + "</table>" }
	var claims bytes.Buffer
	w := zip.NewWriter(&claims)
	_, err := w.CreateRaw(&zip.FileHeader{Name: odsContent, UncompressedSize64: 1 << 40})
	must(t, err, w.Close())

	for what, raw := range map[string][]byte{
		"unpacked size":          claims.Bytes(),
		"rows":                   odsBook(t, table(row(9999999, 1, "x"))),
		"columns":                odsBook(t, table(row(1, 1001, "x"))),
		"a repeated cell":        odsBook(t, table(row(1, 1000, long))),
		"a repeated row":         odsBook(t, table(row(1000, 1, long))),
		"empty rows":             odsBook(t, repeat(table(row(1000000, 1, "")+row(1, 1, "x")), 100)),
		"sheets":                 odsBook(t, repeat(table(""), maxSheets+1)),
		"one long text":          odsBook(t, table(row(1, 1, repeat(long, 3)))),
		"a cell of many texts":   odsBook(t, table(row(1, 1, repeat("<span>"+long+"</span>", 3)))),
		"nesting":                odsBook(t, "<shapes>"+repeat("<a>", 1000)),
		"attributes":             odsBook(t, "<a"+repeat(` a=""`, 1<<20)+"/>"),
		"XLSX columns":           xlsxBook(t, `<row><c r="XFD1"><v>1</v></c></row>`, "", ""),
		"XLSX rows":              xlsxBook(t, `<row r="99999999999"><c><v>1</v></c></row>`, "", ""),
		"a reused shared string": xlsxBook(t, "<row>"+repeat(`<c t="s"><v>0</v></c>`, 1000)+"</row>", "<si><t>"+long+"</t></si>", ""),
		"styles":                 xlsxBook(t, "", "", "<cellXfs>"+repeat("<xf/>", maxStyles+1)+"</cellXfs>"),
		"a long number format":   xlsxBook(t, "", "", `<numFmts><numFmt formatCode="`+long+`"/></numFmts>`),
	} {
		if _, _, err := Sheets(raw, UploadLimit); err == nil || err.Error() != largeWorkbook(UploadLimit).Message {
			t.Errorf("%s: %v", what, err)
		}
	}
}

func TestCommandsReadLargerWorkbooks(t *testing.T) {
	t.Parallel()
	const cell = 1 << 19
	rows := strings.Repeat(`<row><c t="s"><v>0</v></c></row>`, int(UploadLimit)/cell+1)
	raw := xlsxBook(t, rows, "<si><t>"+strings.Repeat("x", cell)+"</t></si>", "")
	if _, _, err := Sheets(raw, UploadLimit); err == nil {
		t.Error("the workbook is accepted as an upload")
	}
	if sheets, _, err := Sheets(raw, CommandLimit); err != nil || len(sheets[0].Text) <= int(UploadLimit) {
		t.Errorf("the workbook is not read whole: %v", err)
	}
}

func TestReaderRejectsLongRows(t *testing.T) {
	t.Parallel()
	for what, row := range map[string]string{"one line": ",", "quoted line breaks": "\"\n\","} {
		r := NewReader("a\n"+strings.Repeat(row, 2*maxRow/len(row)), ',')
		if cells, err := r.Read(); err != nil || len(cells) != 1 {
			t.Fatalf("%s: %q, %v", what, cells, err)
		}
		if _, err := r.Read(); !errors.As(err, new(*FileError)) {
			t.Errorf("%s: %v", what, err)
		}
	}
}

// FuzzSheets: whatever stands in the parts of a workbook, it is read or refused.
func FuzzSheets(f *testing.F) {
	f.Add(`<table:table><table:table-row><table:table-cell><text:p>x</text:p></table:table-cell></table:table-row></table:table>`)
	f.Add(`<table:table><text:p/><table:table-cell/></table:table>`)
	f.Fuzz(func(t *testing.T, body string) {
		if _, _, err := Sheets(odsBook(t, body), UploadLimit); err != nil && !errors.As(err, new(*FileError)) {
			t.Fatal(err)
		}
		if _, _, err := Sheets(xlsxBook(t, body, body, body), UploadLimit); err != nil && !errors.As(err, new(*FileError)) {
			t.Fatal(err)
		}
	})
}

func TestPaddedNumbersAreNotDates(t *testing.T) {
	t.Parallel()
	for code, want := range map[string]string{"00000000": "00010203", `[Red]00\-00\-00`: "01-02-03", "yyyymmdd": "1927-12-07"} {
		raw := book(t, func(f *excelize.File) {
			style, err := f.NewStyle(&excelize.Style{CustomNumFmt: &code})
			must(t, err, f.SetCellValue("Sheet1", "A1", 10203), f.SetCellStyle("Sheet1", "A1", "A1", style))
		})
		sheets, _, err := Sheets(raw, UploadLimit)
		must(t, err)
		if got := strings.Trim(sheets[0].Text, "\"\n"); got != want {
			t.Errorf("format %s: %s, want %s", code, got, want)
		}
	}
}
