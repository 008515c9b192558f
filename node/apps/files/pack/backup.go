package pack

import (
	"cmp"
	"fmt"

	"pyvnode/ledger"
)

// placeholderChecksum marks a [Void] frame whose object a backup or a restore has left out. Unlike other wiped frames,
// a placeholder gives way to the object if a later restore finds it.
const placeholderChecksum = 0xFFFFFFFF

func (f Frame) end() int64 { return f.Offset + headerSize + f.Size }

// bytesIn returns the frame's header and object in a pack's content.
func (f Frame) bytesIn(content []byte) []byte { return content[f.Offset:f.end()] }

func (f Frame) isPlaceholder() bool { return f.State == Void && f.checksum == placeholderChecksum }

// isIntact reports whether the frame has its object, or else was wiped on purpose.
func (f Frame) isIntact(content []byte) bool {
	frame := f.bytesIn(content)
	if f.State == Live {
		return f.isWhole(frame[headerSize:])
	}
	_, isValid := parseHeader(frame)
	return isValid && f.length == f.Size && !f.isPlaceholder()
}

// appendWiped appends the frame with zeros for its object. The state [Void] makes it a placeholder.
func (f Frame) appendWiped(content []byte, to State) []byte {
	var checksum uint32
	if to == Void {
		checksum = placeholderChecksum
	}
	f.State = to
	return append(f.appendHeader(content, checksum), make([]byte, f.Size)...)
}

// Clean returns a pack's content for a backup. It wipes the objects that isErased selects, and leaves out a frame that
// was not written to its end. If other frames are damaged, it replaces them by placeholders of the same size, and
// returns an error along with the content.
func Clean(content []byte, isErased func(ledger.Hash) bool) (cleaned []byte, damage error) {
	cleaned = make([]byte, 0, len(content))
	frames := Frames(content)
	for i, f := range frames {
		switch {
		case f.State == Live && isErased(f.ID):
			cleaned = f.appendWiped(cleaned, Erased)
		case f.State != Live || f.isIntact(content):
			cleaned = append(cleaned, f.bytesIn(content)...)
		case i == len(frames)-1 && f.Size < f.length: // The node may still be writing it.
		default:
			cleaned = f.appendWiped(cleaned, Void)
			damage = cmp.Or(damage, fmt.Errorf("the document of the record %s is damaged", f.ID.Short()))
		}
	}
	return cleaned, damage
}

// After returns what must be appended to a copy of a pack's first n bytes: the frames that do not end within
// them, and an empty [Erased] frame for each earlier erasure, because the copy may still have that object.
func After(content []byte, n int64) []byte {
	var later, erasures []byte
	for _, f := range Frames(content) {
		switch {
		case f.end() > n:
			later = append(later, f.bytesIn(content)...)
		case f.State == Erased:
			erasures = Frame{ID: f.ID}.appendWiped(erasures, Erased)
		}
	}
	return append(later, erasures...)
}

// Merge returns the content of a pack after a repair from a saved copy. Intact frames stay as they are, whether live or
// wiped, and so do all frames that are newer than the copy. The copy replaces only damaged and lost frames.
//
// stateFor decides about each object that is to come back. It returns [Live] to restore the object, [Erased] to wipe it
// for good, or [Void] to leave a placeholder.
func Merge(current, saved []byte, stateFor func(ledger.Hash) State) (merged []byte) {
	frames := Frames(current)
	unmatched := map[int64]Frame{} // by offset
	offsets := map[ledger.Hash]int64{}
	erased := map[ledger.Hash]bool{}
	for _, f := range frames {
		unmatched[f.Offset] = f
		offsets[f.ID] = f.Offset
		erased[f.ID] = erased[f.ID] || f.State == Erased
	}

	for _, old := range Frames(saved) {
		if old.State == Erased && old.Size == 0 { // a note from [After], which has no place in the pack
			if !erased[old.ID] {
				merged = append(merged, old.bytesIn(saved)...)
			}
			erased[old.ID] = true
			continue
		}

		// Damage can change a frame's ID. It can also move the frame, by adding or removing bytes before it.
		f, isFound := unmatched[old.Offset]
		if offset, hasID := offsets[old.ID]; hasID && (!isFound || f.ID != old.ID) {
			f, isFound = unmatched[offset]
		}
		if isFound && f.ID != old.ID && f.State == Live && f.isIntact(current) {
			isFound = false
		}
		if isFound {
			delete(unmatched, f.Offset)
		}

		switch {
		case isFound && (f.isIntact(current) || !old.isIntact(saved)):
			merged = append(merged, f.bytesIn(current)...)
		case old.State != Live:
			merged = append(merged, old.bytesIn(saved)...)
		default:
			if state := stateFor(old.ID); state == Live {
				merged = append(merged, old.bytesIn(saved)...)
			} else {
				merged = old.appendWiped(merged, state)
			}
		}
	}

	// A damaged frame within the copy's length is a fragment of a frame that the copy has replaced.
	for _, f := range frames {
		if _, isLeft := unmatched[f.Offset]; isLeft && (f.isIntact(current) || f.end() > int64(len(saved))) {
			merged = append(merged, f.bytesIn(current)...)
		}
	}
	return merged
}
