package sheet

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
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
		sheets, is, err := Sheets(raw)
		if err != nil || is != kind || len(sheets) != 1 || sheets[0].Name != "Sheet1" || sheets[0].Text != want || fmt.Sprint(sheets[0].Hidden) != "[5]" {
			t.Errorf("%s: %q %+v, %v", kind, is, sheets, err)
		}
		if text, is, err := Text(raw, ""); text != want || is != kind || err != nil {
			t.Errorf("%s as text: %q %q, %v", kind, text, is, err)
		}
		if _, _, err := Sheets(raw[:len(raw)/2]); !errors.As(err, new(*FileError)) {
			t.Errorf("half of a workbook in %s: %v", kind, err)
		}
	}
}

// TestLargeWorkbooks: a small file that becomes a large one is refused.
func TestLargeWorkbooks(t *testing.T) {
	t.Parallel()
	for what, body := range map[string]string{
		"rows":    `<table:table><table:table-row table:number-rows-repeated="9999999"><table:table-cell><text:p>x</text:p></table:table-cell></table:table-row></table:table>`,
		"columns": `<table:table><table:table-row><table:table-cell table:number-columns-repeated="1001"><text:p>x</text:p></table:table-cell></table:table-row></table:table>`,
	} {
		if _, _, err := Sheets(odsBook(t, body)); err == nil || err.Error() != largeWorkbook().Message {
			t.Errorf("%s: %v", what, err)
		}
	}
	few := 20
	if q := (quoting{left: &few}); q.row([]string{"12345678"}) != nil || q.row([]string{"12345678"}) == nil {
		t.Error("more text is written than there may be")
	}
	wide := book(t, func(f *excelize.File) { must(t, f.SetCellValue("Sheet1", "XFD1", "x")) })
	if _, _, err := Sheets(wide); err == nil || err.Error() != largeWorkbook().Message {
		t.Errorf("an XLSX with many columns: %v", err)
	}
}

// FuzzSheets: whatever stands in the parts of a workbook, it is read or refused.
func FuzzSheets(f *testing.F) {
	f.Add(`<table:table><table:table-row><table:table-cell><text:p>x</text:p></table:table-cell></table:table-row></table:table>`)
	f.Add(`<table:table><text:p/><table:table-cell/></table:table>`)
	f.Fuzz(func(t *testing.T, body string) {
		if _, _, err := Sheets(odsBook(t, body)); err != nil && !errors.As(err, new(*FileError)) {
			t.Fatal(err)
		}
	})
}
