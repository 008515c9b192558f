package pack

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"pyvnode/ledger"
)

func sample() (content []byte, frames []Frame) {
	for i, object := range []string{"first", "second", "third"} {
		var f Frame
		content, f = Append(content, 0, ledger.Hash{byte(i + 1)}, []byte(object))
		frames = append(frames, f)
	}
	return content, frames
}

func keepAll(ledger.Hash) bool { return false }

func TestWipeLeavesTheOtherObjects(t *testing.T) {
	content, frames := sample()
	path := filepath.Join(t.TempDir(), "pack")
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := Wipe(path, frames[1], Erased); err != nil {
		t.Fatal(err)
	}

	after, _ := os.ReadFile(path)
	if _, err := Clean(after, keepAll); err != nil || bytes.Contains(after, []byte("second")) || len(after) != len(content) {
		t.Errorf("the pack is %q: %v", after, err)
	}
	for i, want := range []State{Live, Erased, Live} {
		if got, err := Reread(path, frames[i]); err != nil || got.State != want {
			t.Errorf("frame %d is %c: %v", i, got.State, err)
		}
	}
}

func TestDamageHidesNoOtherFrame(t *testing.T) {
	content, frames := sample()
	for at := frames[1].Offset; at < frames[2].Offset; at++ {
		damaged := bytes.Clone(content)
		damaged[at] ^= 0x80
		got := Frames(damaged)
		if last := got[len(got)-1]; got[0].ID != frames[0].ID || last.ID != frames[2].ID || last.Size != frames[2].Size {
			t.Errorf("damage at %d gives %v", at, got)
		}
		if _, err := Clean(damaged, keepAll); err == nil && at != frames[1].Offset+stateAt {
			t.Errorf("damage at %d would be backed up", at)
		}
	}
}

func TestCleanDropsAnUnfinishedFrameAndErasedObjects(t *testing.T) {
	content, frames := sample()
	for end := frames[2].Offset; end < int64(len(content)); end++ {
		got, err := Clean(bytes.Clone(content[:end]), func(id ledger.Hash) bool { return id == frames[0].ID })
		if err != nil || int64(len(got)) != frames[2].Offset || bytes.Contains(got, []byte("first")) || !bytes.HasSuffix(got, []byte("second")) {
			t.Errorf("the first %d bytes give %q: %v", end, got, err)
		}
	}
}

func FuzzFrames(f *testing.F) {
	content, _ := sample()
	f.Add(content)
	f.Fuzz(func(t *testing.T, content []byte) {
		for _, frame := range Frames(content) {
			if frame.Size < 0 || frame.Offset+headerSize+frame.Size > int64(len(content)) {
				t.Errorf("the frame %v is outside the pack", frame)
			}
		}
		if cleaned, _ := Clean(content, keepAll); !bytes.HasPrefix(content, cleaned) {
			t.Error("a backup would differ from the pack")
		}
	})
}
