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

func TestInterruptedWipeIsNoDamage(t *testing.T) {
	content, frames := sample()
	for i, w := range frames[1].wipeSteps(Erased) {
		copy(content[w.offset:], w.bytes)

		want := Erased
		if bytes.Contains(content, []byte("second")) {
			want = Live
		}
		if _, err := Clean(content, keepAll); err != nil || Frames(content)[1].State != want {
			t.Errorf("after write %d, the frame is %c, want %c: %v", i+1, Frames(content)[1].State, want, err)
		}
	}
}

func TestDamageHidesNoObject(t *testing.T) {
	content, frames := sample()
	for at := range content {
		for _, bit := range []byte{0x01, 0x80, byte(Live ^ Erased), byte(Live ^ Void)} {
			damaged := bytes.Clone(content)
			damaged[at] ^= bit
			got := Frames(damaged)
			if len(got) != len(frames) {
				t.Fatalf("damage at %d gives %v", at, got)
			}
			for i, f := range got {
				if f.State != Live || f.Offset != frames[i].Offset || f.Size != frames[i].Size {
					t.Errorf("damage at %d gives %v", at, f)
				}
			}

			// A backup may have a damaged header, but only if no object is lost.
			cleaned, err := Clean(damaged, keepAll)
			for i, f := range Frames(cleaned) {
				if f.isPlaceholder() && err != nil {
					continue
				}
				if f.ID != frames[i].ID || !f.isWhole(cleaned[f.Offset+headerSize:][:f.Size]) {
					t.Errorf("damage at %d would be backed up", at)
				}
			}
			if err == nil && len(cleaned) != len(content) {
				t.Errorf("after damage at %d, the backup lacks an object", at)
			}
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

func TestDamageAcrossTwoFramesKeepsThemApart(t *testing.T) {
	for _, lost := range []int64{1, headerSize} {
		content, frames := sample()
		clear(content[frames[1].Offset-1 : frames[1].Offset+lost])
		got := Frames(content)
		if len(got) != len(frames) || got[0].Size != frames[0].Size || got[1].Size != frames[1].Size {
			t.Errorf("without %d bytes of the second header, the frames are %v", lost, got)
		}
	}
}

func TestWrongLengthAndLostDelimiterKeepTheNextFrame(t *testing.T) {
	content, frames := sample()
	content[checksumAt-3] = '2'
	content[frames[1].Offset] ^= 1
	if got := Frames(content); len(got) != len(frames) || got[0].Size != frames[0].Size {
		t.Errorf("the frames are %v, want %v", got, frames)
	}
}

func TestZerosAtTheEndAreNoObject(t *testing.T) {
	content, frames := sample()
	content = append(content, make([]byte, 4096)...)
	if _, err := Clean(content, keepAll); err != nil || Frames(content)[len(frames)].State != Void {
		t.Errorf("the frames are %v: %v", Frames(content), err)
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
		if cleaned, _ := Clean(content, keepAll); len(cleaned) > len(content) {
			t.Error("a backup would be larger than the pack")
		}
	})
}
