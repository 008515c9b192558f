package roll

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"testing"
)

// TestOriginalVoters: the original server's voters.pydb is a roll. Two of its voters have one name and birth
// date, which has to be settled first.
func TestOriginalVoters(t *testing.T) {
	t.Parallel()
	raw := votersOf(t)
	r, err := Read(bytes.NewReader(raw), Options{Otherwise: Card})
	if err != nil || r.Read != 5 || r.Wrong != 1 {
		t.Fatalf("%v, %+v", err, r)
	}
	if f := r.Findings[0]; f.Reason != SamePerson || f.Line != 5 {
		t.Errorf("found %+v", f)
	}
	if _, err := Read(bytes.NewReader(raw[:len(raw)-9]), Options{Otherwise: Card}); err == nil {
		t.Error("a file that is cut short is taken for whole")
	}
}

// votersOf returns the file as the original server's programs left it.
func votersOf(t *testing.T) []byte {
	t.Helper()
	f, err := os.Open("../../../../legacy/testdata/gui_dataroot.tar.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = f.Close() }()
	plain, err := gzip.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	for files := tar.NewReader(plain); ; {
		h, err := files.Next()
		if err != nil {
			t.Fatal(err)
		}
		if h.Name == "voters.pydb" || h.Name == "./voters.pydb" {
			raw, err := io.ReadAll(files)
			if err != nil {
				t.Fatal(err)
			}
			return raw
		}
	}
}
