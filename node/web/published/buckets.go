package published

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"math/bits"
	"slices"
)

// bucketSize is how many look alike to the server, at least, when somebody looks for what is his.
const bucketSize = 256

// publishedNames are the names by which people find what is theirs in a list, in their order. Each is the
// beginning of the SHA-256 of an ID. Whoever asks for all that begin alike does not say which ID he has.
type publishedNames []publishedName

type publishedName struct {
	name uint64
	of   int32 // its place in the list
}

func (n publishedName) compare(other publishedName) int {
	return cmp.Or(cmp.Compare(n.name, other.name), cmp.Compare(n.of, other.of))
}

func (n publishedName) String() string { return fmt.Sprintf("%016x", n.name) }

func nameOfID(id string) uint64 {
	sum := sha256.Sum256([]byte(id))
	return binary.BigEndian.Uint64(sum[:])
}

// bucketBits returns how many bits of a name say in which bucket it is, if there are so many to hide among.
func bucketBits(n int) int { return max(0, bits.Len(uint(n/bucketSize))-1) }

// bucket returns the names that begin with some bits, given as digits 0 and 1. There have to be so many.
func (names publishedNames) bucket(prefix string, size int) (some publishedNames, ok bool) {
	if len(prefix) != size {
		return nil, false
	}
	var from uint64
	for i, digit := range prefix {
		switch digit {
		case '1':
			from |= 1 << (63 - i)
		case '0':
		default:
			return nil, false
		}
	}
	last := from | ^uint64(0)>>len(prefix)
	first, _ := slices.BinarySearchFunc(names, publishedName{from, -1}, publishedName.compare)
	end := first
	for end < len(names) && names[end].name <= last {
		end++
	}
	return names[first:end], true
}
