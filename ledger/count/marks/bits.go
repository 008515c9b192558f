package marks

import (
	"math/bits"
	"sort"
)

const (
	wordBits   = 64
	blockWords = 16
)

// bitVector is a growing sequence of bits with rank and select queries.
type bitVector struct {
	Words  []uint64
	before []uint64 // by block: the number of ones in all earlier blocks
}

func wordsFor(size uint64) uint64 { return (size + wordBits - 1) / wordBits }

// index computes the block counts, which are not saved.
func (b *bitVector) index() {
	b.before = nil

	var ones uint64
	for i, w := range b.Words {
		if i%blockWords == 0 {
			b.before = append(b.before, ones)
		}
		ones += uint64(bits.OnesCount64(w))
	}
}

// add appends bit number i.
func (b *bitVector) add(i uint64, one bool) {
	if i%(wordBits*blockWords) == 0 {
		b.before = append(b.before, b.rank(i))
	}
	if i%wordBits == 0 {
		b.Words = append(b.Words, 0)
	}
	if one {
		b.Words[i/wordBits] |= 1 << (i % wordBits)
	}
}

// removeLast removes the last bit, which is number i.
func (b *bitVector) removeLast(i uint64) {
	b.Words[i/wordBits] &^= 1 << (i % wordBits)
	b.Words = b.Words[:wordsFor(i)]
	b.before = b.before[:(len(b.Words)+blockWords-1)/blockWords]
}

// rank returns the number of ones among the first n bits.
func (b *bitVector) rank(n uint64) uint64 {
	n = min(n, wordBits*uint64(len(b.Words)))
	if n == 0 {
		return 0
	}

	last := (n - 1) / wordBits
	ones := b.before[last/blockWords]
	for _, w := range b.Words[last-last%blockWords : last] {
		ones += uint64(bits.OnesCount64(w))
	}

	beyond := (last+1)*wordBits - n
	return ones + uint64(bits.OnesCount64(b.Words[last]<<beyond))
}

// nth returns the position of the one that has n ones before it.
func (b *bitVector) nth(n uint64) uint64 {
	return uint64(sort.Search(wordBits*len(b.Words), func(i int) bool { return b.rank(uint64(i)+1) > n }))
}
