package filecmd

import (
	"errors"
	"io"
	"os"
	"path/filepath"
	"testing"
)

func TestGrowingFileIsNotUploaded(t *testing.T) {
	file, err := os.Create(filepath.Join(t.TempDir(), "scan.pdf"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	before, err := file.Stat()
	if err != nil {
		t.Fatal(err)
	}

	if _, err := file.WriteAt([]byte("first page"), 0); err != nil {
		t.Fatal(err)
	}
	if _, err := io.ReadAll(&stableFile{file: file, before: before}); !errors.Is(err, errChanged) {
		t.Errorf("reading returns %v", err)
	}
}
