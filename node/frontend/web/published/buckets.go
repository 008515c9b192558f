package published

import (
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"math/bits"
	"slices"
)

// bucketSize is the minimum average size of a bucket, which is the anonymity set of a lookup.
const bucketSize = 256

// publishedNames is a sorted index for anonymous lookup. Each name is a prefix of the SHA-256 of an
// ID. A client requests all names with a shorter prefix, and so does not reveal its ID.
type publishedNames []publishedName

type publishedName struct {
	name uint64
	of   int32 // index of the item
}

func (n publishedName) compare(other publishedName) int {
	return cmp.Or(cmp.Compare(n.name, other.name), cmp.Compare(n.of, other.of))
}

func (n publishedName) String() string { return fmt.Sprintf("%016x", n.name) }

func nameOfID(id string) uint64 {
	sum := sha256.Sum256([]byte(id))
	return binary.BigEndian.Uint64(sum[:])
}

// bucketBits returns the length of the prefix that selects a bucket among n items.
func bucketBits(n int) int { return max(0, bits.Len(uint(n/bucketSize))-1) }

// bucket returns the names that start with prefix, which must be exactly size binary digits.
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
