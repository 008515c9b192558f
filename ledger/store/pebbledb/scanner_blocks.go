package pebbledb

import (
	"encoding/binary"
	"hash/crc32"
	"iter"

	"github.com/cockroachdb/pebble/v2/sstable/block"

	"pyvnode/ledger/store/pebbledb/internal/wal"
)

// maxBlockBytes is well above the decompressed size of any block of entries.
const maxBlockBytes = 16 << 20

// leadingBlocks yields the decompressed blocks of a table, from its start up to the first damaged one.
// It then yields the remaining bytes as they are, in case some of their blocks are not compressed.
//
// A table begins with its data blocks. Each ends with a byte that names its compression, and a checksum
// of all that came before. So a block ends where the next four bytes equal the running checksum.
func leadingBlocks(table []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		var start int
		var crc uint32
		for at := 0; at+block.TrailerLen <= len(table); at++ {
			crc = crc32.Update(crc, castagnoli, table[at:at+1])
			if wal.Mask(crc) != binary.LittleEndian.Uint32(table[at+1:]) {
				continue
			}
			content := decompress(block.CompressionIndicator(table[at]), table[start:at])
			if content == nil { // the match was an accident
				continue
			}
			if !yield(content) {
				return
			}

			start = at + block.TrailerLen
			at = start - 1
			crc = 0
		}
		yield(table[start:])
	}
}

// decompress returns the content of a block, or nil if it cannot be decompressed.
func decompress(how block.CompressionIndicator, compressed []byte) []byte {
	switch how {
	case block.NoCompressionIndicator:
		return compressed
	case block.SnappyCompressionIndicator, block.MinLZCompressionIndicator, block.ZstdCompressionIndicator:
	default:
		return nil
	}

	length, err := block.DecompressedLen(how, compressed)
	if err != nil || length > maxBlockBytes {
		return nil
	}
	content := make([]byte, length)
	if block.DecompressInto(how, compressed, content) != nil {
		return nil
	}
	return content
}
