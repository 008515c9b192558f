package record

import (
	"bytes"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/google/uuid"
)

// A record without a proof of work depends only on its payload and its header. This file has the template
// for the rest. Nodes send such records as payloads, and rebuild them, so the template must never change.

const (
	payloadTuple = "pg s2 'sd' s7 'PayLoad' " // precedes the packed payload
	blankDigest  = "0000000000000000000000000000000000000000000000000000000000000000"

	// The format requires a proof even where the network asks for no work, but then any nonce will do.
	beforeHash  = "' " + zeroReplicated + "t93 'pg s2 'ss' s5 '_Hash' s64 '"
	beforeProof = "' ' t48 'pg s2 'sb' s8 '_PowRand' b16 'MDAwMDAwMDAwMDAw' ' t94 'pg s2 'ss' s6 '_Proof' s64 '"
	afterProof  = "' ' "

	// The offsets of the two hashes, from the end of the payload.
	hashOffset  = len(beforeHash)
	proofOffset = hashOffset + len(blankDigest) + len(beforeProof)

	templateFields = 9
)

// MakeWithoutWork is like [Make] followed by [Checker.Read], for a record whose proof needs no work.
func (c *Checker) MakeWithoutWork(payload *Dict, header uuid.UUID) (normal []byte, facts Facts, decoded *Dict, err error) {
	const depth = 1 // The payload is inside the record's dict.
	if c.buf, _, err = appendItem(c.buf[:0], withDefault(payload), depth); err != nil {
		return nil, Facts{}, nil, err
	}
	blank, err := c.appendBlank(nil, c.buf, header)
	if err != nil {
		return nil, Facts{}, nil, err
	}

	c.filling = true
	defer func() { c.filling = false }()
	return c.Read(blank, 0)
}

// Expand appends the record that [Checker.MakeWithoutWork] makes of a packed payload and a header. It
// validates the record as [Checker.Check] does, so the payload may be untrusted.
func (c *Checker) Expand(dst, payload []byte, header uuid.UUID) ([]byte, Facts, error) {
	out, err := c.appendBlank(dst, payload, header)
	if err != nil {
		return dst, Facts{}, err
	}

	c.filling = true
	defer func() { c.filling = false }()
	facts, err := c.Check(out[len(dst):], 0)
	if err != nil {
		return dst, Facts{}, err
	}
	return out, facts, nil
}

// Shrink returns the part of a valid record from which [Checker.Expand] rebuilds it, or nil if the record
// does not follow the template.
func (c *Checker) Shrink(normal []byte, header uuid.UUID) (payload []byte) {
	_, rest, _ := bytes.Cut(normal, []byte(payloadTuple))
	end := bytes.LastIndex(rest, []byte(beforeHash))
	if end < 0 {
		return nil
	}
	payload = rest[:end]

	var err error
	if !isASCII(payload) { // Such a record has two valid forms of _Hash, and only one is rebuilt.
		c.shrunk, _, err = c.Expand(c.shrunk[:0], payload, header)
	} else if c.shrunk, err = c.appendBlank(c.shrunk[:0], payload, header); len(c.shrunk) == len(normal) {
		// The record is valid, so its hashes are those that Expand would compute.
		suffix := len(normal) - len(rest) + end
		copy(c.shrunk[suffix+hashOffset:][:len(blankDigest)], normal[suffix+hashOffset:])
		copy(c.shrunk[suffix+proofOffset:][:len(blankDigest)], normal[suffix+proofOffset:])
	}
	if err != nil || !bytes.Equal(c.shrunk, normal) {
		return nil
	}
	return payload
}

// appendBlank appends a record in normal form whose two hashes are zero.
func (c *Checker) appendBlank(dst, payload []byte, header uuid.UUID) ([]byte, error) {
	date, err := dateOf(header)
	if err != nil {
		return dst, err
	}
	c.suffix = appendSuffix(c.suffix[:0], header, date)

	tuple := len(payloadTuple) + utf8.RuneCount(payload)
	tuples := tuple + frameOverhead(tuple) + len(c.suffix) - len("' ")

	const maxFrames = 100 // bytes, for the lengths of the record's dict, list and first tuple
	if size := maxFrames + len(payload) + len(c.suffix); cap(dst)-len(dst) < size {
		dst = append(make([]byte, 0, len(dst)+size), dst...)
	}
	dst = appendDictHead(dst, templateFields, tuples)
	dst = appendFrame(dst, 't', tuple)
	dst = append(dst, payloadTuple...)
	dst = append(dst, payload...)
	dst = append(dst, c.suffix...)
	return append(dst, dictTail...), nil
}

// appendSuffix appends the end of the payload's tuple, and all later tuples.
func appendSuffix(dst []byte, header uuid.UUID, date time.Time) []byte {
	var text [64]byte
	dst = append(dst, beforeHash+blankDigest+beforeProof+blankDigest+afterProof...)
	dst = appendTextTuple(dst, KeyHeader, append(text[:0], header.String()...))
	dst = appendTextTuple(dst, KeyISO, date.AppendFormat(text[:0], isoLayout))
	dst = appendTextTuple(dst, KeyNow, date.AppendFormat(text[:0], nowLayout))
	return appendTextTuple(dst, KeyStamp, append(strconv.AppendInt(text[:0], date.Unix(), 10), ".0"...))
}

// appendTextTuple appends a key and its value. Both must be ASCII, and longer than one character.
func appendTextTuple(dst []byte, key string, value []byte) []byte {
	const head = "pg s2 'ss' "
	dst = appendFrame(dst, 't', len(head)+len(key)+frameOverhead(len(key))+len(value)+frameOverhead(len(value)))
	dst = append(dst, head...)
	dst = append(appendFrame(dst, 's', len(key)), key...)
	dst = append(dst, "' "...)
	dst = append(appendFrame(dst, 's', len(value)), value...)
	return append(dst, "' ' "...)
}
