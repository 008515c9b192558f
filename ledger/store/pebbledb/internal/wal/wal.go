// Package wal splits a write-ahead log of Pebble into its chunks, and goes on after damage.
//
// This package is internal to pyvnode, and can change with every release.
//
// Pebble's own reader gives up the rest of a block after one bad chunk, although each later chunk has
// its own length and checksum. The format is that of Pebble's package record. A log consists of blocks
// of 32 KiB, which are filled with chunks. A batch of writes is one chunk, or several if it crosses
// the end of a block. Each chunk has a masked CRC-32C, a length, a type and the low 32 bits of the
// log's number. The newer types also record how much of the log was synced when they were written.
package wal

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"iter"
	"math"
)

const (
	blockBytes = 32 << 10

	plainHeader = 4 + 2 + 1 + 4
	syncHeader  = plainHeader + 8
)

// The chunk types come in groups of four: a whole batch, and its first, middle and last part.
const (
	firstPlainType = 5 // the first type that includes the log's number
	firstSyncType  = 9 // the first type that includes the synced length
	typeLimit      = 13

	wholeBatch = 0
	firstPart  = 1
	lastPart   = 3
)

// Kind says what a [Span] holds.
type Kind int

// The kinds of a [Span].
const (
	Chunk   Kind = iota // a chunk with a correct checksum
	Padding             // the zeros at the end of a block that has no room for another chunk
	Trailer             // the marker that ends a cleanly closed log
	// Gap is anything else: damage, a torn write, unused space, or the former content of a recycled file.
	Gap
)

// Span is a part of a log. It never crosses the end of a block.
type Span struct {
	Kind Kind
	End  int64 // the offset after the span
	// Payload is the content of a chunk. For a gap, it is the gap's bytes after the length of one chunk
	// header. It is valid until the next span is read.
	Payload []byte

	// The remaining fields describe a chunk.
	StartsBatch bool
	EndsBatch   bool
	Synced      int64 // the length of the log that was durable when the chunk was written; 0 if unknown
}

// Spans yields the spans of the log with the given number, in order. A read error ends the sequence.
func Spans(log io.Reader, number uint64) iter.Seq2[Span, error] {
	return func(yield func(Span, error) bool) {
		s := splitter{number: uint32(number), header: syncHeader}
		block := make([]byte, blockBytes)

		for start := int64(0); ; start += blockBytes {
			filled, err := io.ReadFull(log, block)
			if errors.Is(err, io.EOF) {
				return
			}
			if err != nil && !errors.Is(err, io.ErrUnexpectedEOF) {
				yield(Span{}, err)
				return
			}

			for at := 0; at < filled; {
				span, length := s.next(block[at:filled], blockBytes-at)
				at += length
				span.End = start + int64(at)
				if !yield(span, nil) {
					return
				}
			}
		}
	}
}

// splitter finds the spans of one log.
type splitter struct {
	number uint32
	header int // the length of the last chunk's header
}

// next returns the span at the start of rest, and its length. room is the distance to the end of the block.
func (s *splitter) next(rest []byte, room int) (Span, int) {
	if span, length := s.chunk(rest); length > 0 {
		return span, length
	}
	if s.isTrailer(rest) {
		return Span{Kind: Trailer}, plainHeader
	}
	if room < syncHeader && AllZero(rest) {
		return Span{Kind: Padding}, len(rest)
	}

	// The length in a damaged header cannot be trusted, so the next chunk may start at any offset.
	length := 1
	for length < len(rest) && !s.startsSpan(rest[length:]) {
		length++
	}
	return Span{Kind: Gap, Payload: rest[min(s.header, length):length]}, length
}

func (s *splitter) startsSpan(b []byte) bool {
	_, length := s.chunk(b)
	return length > 0 || s.isTrailer(b)
}

// chunk returns the chunk at the start of b, and its length. The length is 0 if there is no valid chunk.
func (s *splitter) chunk(b []byte) (Span, int) {
	if len(b) < plainHeader {
		return Span{}, 0
	}
	chunkType := b[6]
	if chunkType < firstPlainType || chunkType >= typeLimit || binary.LittleEndian.Uint32(b[7:]) != s.number {
		return Span{}, 0
	}

	header := plainHeader
	if chunkType >= firstSyncType {
		header = syncHeader
	}
	length := header + int(binary.LittleEndian.Uint16(b[4:]))
	if length > len(b) || binary.LittleEndian.Uint32(b) != Mask(crc32.Checksum(b[6:length], castagnoli)) {
		return Span{}, 0
	}
	s.header = header

	part := (chunkType - firstPlainType) % 4
	span := Span{
		Kind:        Chunk,
		Payload:     b[header:length],
		StartsBatch: part == wholeBatch || part == firstPart,
		EndsBatch:   part == wholeBatch || part == lastPart,
	}
	if header == syncHeader {
		span.Synced = int64(min(binary.LittleEndian.Uint64(b[plainHeader:]), math.MaxInt64))
	}
	return span, length
}

// isTrailer reports whether b starts with an empty chunk that has the next log's number and no checksum.
func (s *splitter) isTrailer(b []byte) bool {
	if len(b) < plainHeader || b[6] != firstPlainType {
		return false
	}
	return AllZero(b[:6]) && binary.LittleEndian.Uint32(b[7:]) == s.number+1
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Mask returns a CRC-32C as Pebble stores it. Masking keeps a checksum effective on data that itself
// contains checksums.
func Mask(crc uint32) uint32 { return (crc>>15 | crc<<17) + 0xa282ead8 }

// AllZero reports whether b has only zeros, as unused space does.
func AllZero(b []byte) bool {
	for _, c := range b {
		if c != 0 {
			return false
		}
	}
	return true
}
