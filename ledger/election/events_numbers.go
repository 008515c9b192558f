package election

import (
	"encoding/binary"

	"pyvnode/ledger/record"
)

// numbers maps registration content IDs to numbers. It is keyed by the first eight bytes of an ID,
// which are almost always unique and halve the lookup time.
type numbers struct {
	short map[uint64]uint32
	long  map[record.ContentID]uint32 // IDs whose prefix collides; finding a collision takes 2^32 attempts
}

func newNumbers() numbers {
	return numbers{short: map[uint64]uint32{}, long: map[record.ContentID]uint32{}}
}

func shortOf(id record.ContentID) uint64 { return binary.LittleEndian.Uint64(id[:]) }

// find returns the number of an ID. regs holds the full IDs by number.
func (m *numbers) find(id record.ContentID, regs []regIndex) (uint32, bool) {
	n, ok := m.short[shortOf(id)]
	if !ok || regs[n].id == id {
		return n, ok
	}
	n, ok = m.long[id]
	return n, ok
}

// add inserts an ID, which must be new.
func (m *numbers) add(id record.ContentID, n uint32) {
	if _, taken := m.short[shortOf(id)]; taken {
		m.long[id] = n
		return
	}
	m.short[shortOf(id)] = n
}
