package filecmd

import (
	"context"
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

func TestInterruptedPipeIsNotUploaded(t *testing.T) {
	pipe, producer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer pipe.Close()
	before, err := pipe.Stat()
	if err = errors.Join(err, producer.Close()); err != nil {
		t.Fatal(err)
	}

	ctx, interrupt := context.WithCancel(t.Context())
	interrupt()
	if _, err := io.ReadAll(&stableFile{ctx: ctx, file: pipe, before: before}); !errors.Is(err, context.Canceled) {
		t.Errorf("reading returns %v", err)
	}
}
