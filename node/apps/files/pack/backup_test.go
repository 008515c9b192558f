package pack

import (
	"bytes"
	"slices"
	"testing"

	"pyvnode/ledger"
)

func restoreAll(ledger.Hash) State { return Live }

// damages returns every copy of content that has one fault before the offset end.
func damages(content []byte, end int) (all [][]byte) {
	for at := range end {
		flipped := bytes.Clone(content)
		flipped[at] ^= 1
		zeroed := bytes.Clone(content)
		clear(zeroed[at:min(at+headerSize+10, end)])
		all = append(all, flipped, zeroed, slices.Delete(bytes.Clone(content), at, at+1), slices.Insert(bytes.Clone(content), at, '!'))
	}
	return all
}

// liveObjects returns the intact objects in a pack's content, in order.
func liveObjects(content []byte) (all []string) {
	for _, f := range Frames(content) {
		if f.State == Live && f.isIntact(content) {
			all = append(all, string(f.bytesIn(content)[headerSize:]))
		}
	}
	return all
}

func TestRepairAndBackupKeepOlderAndNewerObjects(t *testing.T) {
	content, frames := sample()
	saved := content[:frames[2].Offset]
	want := liveObjects(content)
	for _, damaged := range damages(content, len(saved)) {
		merged := Merge(damaged, saved, restoreAll)
		if _, err := Clean(merged, keepAll); err != nil || !slices.Equal(liveObjects(merged), want) {
			t.Errorf("%q is repaired to %q: %v", damaged, merged, err)
		}

		cleaned, _ := Clean(damaged, keepAll)
		if got := liveObjects(slices.Concat(saved, After(cleaned, int64(len(saved))))); !slices.Equal(slices.Compact(got), want) {
			t.Errorf("the backup of %q has %q", damaged, got)
		}
	}
}

func TestBackupOfADamagedPackNotesLaterErasures(t *testing.T) {
	saved, frames := sample()
	erased := frames[0].ID
	current, _ := Clean(saved, func(id ledger.Hash) bool { return id == erased })

	backup := slices.Concat(saved, After(current, int64(len(saved))))
	if !slices.ContainsFunc(Frames(backup), func(f Frame) bool { return f.ID == erased && f.State == Erased }) {
		t.Errorf("the backup %q does not know of the erasure", backup)
	}
	if _, err := Clean(backup, keepAll); err != nil {
		t.Errorf("the restored pack would be damaged: %v", err)
	}
}

func TestMergeRestoresNoWipedObject(t *testing.T) {
	saved, frames := sample()
	current := bytes.Clone(saved)
	for i, state := range []State{Erased, Void} {
		f := frames[i]
		f.State = state
		clear(f.bytesIn(current))
		copy(f.bytesIn(current), f.appendHeader(nil, 0))
	}
	if got := liveObjects(Merge(current[:len(current)-1], saved, restoreAll)); !slices.Equal(got, []string{"third"}) {
		t.Errorf("the pack has %q", got)
	}
}

func TestPlaceholderGivesWayAndReplacesNothing(t *testing.T) {
	content, _ := sample()
	placeholders := Merge(nil, content, func(ledger.Hash) State { return Void })
	if got := liveObjects(placeholders); got != nil {
		t.Errorf("the placeholders have %q", got)
	}
	if got := Merge(placeholders, content, restoreAll); !bytes.Equal(got, content) {
		t.Errorf("the pack is %q", got)
	}

	damaged := bytes.Replace(content, []byte("second"), []byte("secant"), 1)
	if got := Merge(damaged, placeholders, restoreAll); !bytes.Equal(got, damaged) {
		t.Errorf("the damaged pack is now %q", got)
	}
}
