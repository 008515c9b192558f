package sheet

import (
	"errors"
	"strings"
	"testing"
)

func TestEveryUsualEncodingHasItsOwnReading(t *testing.T) {
	t.Parallel()
	for name, names := range map[string]string{
		"windows-1252": "Jörg Müller;Þóra Eiríksdóttir",
		"windows-1250": "Jörg Müller;Łucja Żółć",
		"windows-1254": "Jörg Müller;Ayşe Yılmaz",
		"windows-1251": "Иван Петров;Ёлка",
		"windows-1253": "Νίκος Παππάς",
		"cp850":        "Jörg Müller;Søren",
		"gb18030":      "王小明;李华",
	} {
		t.Run(name, func(t *testing.T) {
			text := "name\nTom Reed\n" + strings.ReplaceAll(names, ";", "\n") + "\n"
			raw, err := byName[name].NewEncoder().Bytes([]byte(text))
			if err != nil {
				t.Fatal(err)
			}
			_, _, err = Text(raw, "")
			bad, ok := errors.AsType[*FileError](err)
			if !ok || bad.Message != "line 3 is not UTF-8" {
				t.Fatalf("got %v", err)
			}

			// A user picks a reading in which every name looks right, so exactly one must.
			var right []string
			for _, r := range bad.Question.Readings {
				looksRight := true
				for cell := range strings.SplitSeq(r.Sample, " · ") {
					looksRight = looksRight && strings.Contains(text, cell)
				}
				if looksRight {
					right = append(right, r.Encoding)
				}
			}
			if len(right) != 1 {
				t.Fatalf("%q look right among %q", right, bad.Question.Readings)
			}
			if got, _, err := Text(raw, right[0]); err != nil || got != text {
				t.Errorf("%s reads %q, %v", right[0], got, err)
			}
		})
	}
}

func TestByteOrderMarkOverridesTheNamedEncoding(t *testing.T) {
	t.Parallel()
	for _, raw := range []string{Mark + "Ayşe", "\xff\xfeA\x00y\x00\x5f\x01e\x00"} {
		if got, _, err := Text([]byte(raw), "windows-1252"); err != nil || got != "Ayşe" {
			t.Errorf("%q reads %q, %v", raw, got, err)
		}
	}
}

func FuzzAskEncoding(f *testing.F) {
	f.Add([]byte("name\nAy\xfee Y\xfdlmaz\n"))
	f.Fuzz(func(t *testing.T, raw []byte) {
		q := AskEncoding(raw, "")
		if q == nil {
			return
		}
		for _, r := range q.Readings {
			if strings.ContainsFunc(r.Sample, isUndecoded) {
				t.Errorf("%s offers %q", r.Encoding, r.Sample)
			}
		}
	})
}
