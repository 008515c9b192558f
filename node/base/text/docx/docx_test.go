package docx

import (
	"archive/zip"
	"bytes"
	"encoding/xml"
	"html"
	"io/fs"
	"slices"
	"strings"
	"testing"
)

// partsOf converts a page, and requires well-formed XML in every part.
func partsOf(t *testing.T, page string) map[string][]byte {
	t.Helper()
	raw, err := FromHTML([]byte(page))
	if err != nil {
		t.Fatal(err)
	}
	archive, err := zip.NewReader(bytes.NewReader(raw), int64(len(raw)))
	if err != nil {
		t.Fatal(err)
	}
	parts := map[string][]byte{}
	for _, name := range partNames {
		if parts[name], err = fs.ReadFile(archive, name); err != nil {
			t.Fatal(err)
		}
		if err := xml.Unmarshal(parts[name], new(struct{})); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
	}
	return parts
}

func TestParagraphs(t *testing.T) {
	t.Parallel()
	const hostile = `</w:t></w:r><w:fldSimple w:instr="DDEAUTO x"/> & ]]> {{.}} =1+1`
	for page, want := range map[string][]string{
		html.EscapeString(hostile): {hostile},
		"a\x01b\uffff":             {"a\ufffdb\ufffd"},
		"<title>no</title><h1>A</h1>\n<p> b\n <b> c</b></p>":              {"A", "b c"},
		"<ol><li>a</li> <li>b</li></ol>c":                                 {"1. a", "2. b", "c"},
		`<div class="row"><p>a</p><span>b</span></div>`:                   {"a b"},
		`<p>a<i aria-hidden="true">b</i></p><p class="page-footer">c</p>`: {"a"},
	} {
		var doc struct {
			Paragraphs []struct {
				Texts []string `xml:"r>t"`
			} `xml:"body>p"`
		}
		if err := xml.Unmarshal(partsOf(t, page)["word/document.xml"], &doc); err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, p := range doc.Paragraphs {
			got = append(got, strings.Join(p.Texts, ""))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q: got %q, want %q", page, got, want)
		}
	}
}

func TestLayout(t *testing.T) {
	t.Parallel()
	parts := partsOf(t, `<html lang="ar" dir="rtl"><h2 class="new-page">ملحق</h2><p class="wording"><del>a</del>
		b</p><table><thead><tr><th>c</th><td></td></tr></thead></table><p class="page-footer">Draft</p>`)
	for name, wanted := range map[string][]string{
		"word/document.xml": {"pageBreakBefore", "<w:rtl/>", "<w:strike/>", "<w:br/>", "tblHeader", "bidiVisual", "<w:p/></w:tc>"},
		"word/styles.xml":   {"<w:bidi/>", `w:bidi="ar"`},
		"word/footer.xml":   {"Draft"},
	} {
		for _, want := range wanted {
			if !bytes.Contains(parts[name], []byte(want)) {
				t.Errorf("%s lacks %s", name, want)
			}
		}
	}
}
