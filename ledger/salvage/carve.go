package salvage

import (
	"encoding/binary"
	"hash/crc32"
	"iter"

	"github.com/cockroachdb/pebble/v2/sstable/block"
	"google.golang.org/protobuf/encoding/protowire"

	"pyvnode/ledger"
	"pyvnode/ledger/store/wal"
)

// Carving recognises entries by their encoding alone, in bytes whose structure is lost. A carved entry
// is as trustworthy as any other, because its signature is verified before it is used.

// entryFields is the number of fields in an encoded entry: its header, signature and record.
const entryFields = 3

// carve yields everything in b that has the form of an entry.
func carve(b []byte) rows {
	return func(yield func(row) bool) {
		// The search continues at the next byte even after an entry is found, because that entry's
		// length may be damaged.
		for at := range b {
			encoded := entryAt(b[at:])
			if encoded != nil && !yield(row{value: encoded, carved: true}) {
				return
			}
		}
	}
}

// entryAt returns the encoded entry at the start of b, or nil.
func entryAt(b []byte) []byte {
	rest := b
	for field := range protowire.Number(entryFields) {
		if len(rest) == 0 || uint64(rest[0]) != protowire.EncodeTag(field+1, protowire.BytesType) {
			return nil
		}
		_, length := protowire.ConsumeBytes(rest[1:])
		if length < 0 {
			return nil
		}
		rest = rest[1+length:]
	}

	encoded := b[:len(b)-len(rest)]
	if _, err := ledger.DecodeEntry(encoded); err != nil {
		return nil
	}
	return encoded
}

// maxBlockBytes is well above the decompressed size of any block of entries.
const maxBlockBytes = 16 << 20

// leadingBlocks yields the decompressed blocks of a table, from its start up to the first damaged one.
// It then yields the remaining bytes as they are, in case some of their blocks are not compressed.
//
// A table begins with its data blocks. Each ends with a byte that names its compression, and a checksum
// of all that came before. So a block ends where the next four bytes equal the running checksum.
func leadingBlocks(table []byte) iter.Seq[[]byte] {
	castagnoli := crc32.MakeTable(crc32.Castagnoli)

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
