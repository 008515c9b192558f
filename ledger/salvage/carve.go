package salvage

import (
	"cmp"
	"context"
	"iter"

	"google.golang.org/protobuf/encoding/protowire"

	"pyvnode/ledger"
)

// Carving recognises entries by their encoding alone, in bytes whose structure is lost. A carved entry
// is as trustworthy as any other, because its signature is verified before it is used.

// entryFields is the number of fields in an encoded entry: its header, signature and record.
const entryFields = 3

// visitCarved calls visit with each entry that can be carved out of a fragment of a database file.
func visitCarved(ctx context.Context, fragment []byte, visit func(item) error) error {
	for encoded := range carve(fragment) {
		if err := cmp.Or(visit(item{kind: ledger.EntryItem, encoded: encoded}), ctx.Err()); err != nil {
			return err
		}
	}
	return nil
}

// carve yields everything in b that has the form of an entry.
func carve(b []byte) iter.Seq[[]byte] {
	return func(yield func([]byte) bool) {
		// The search continues at the next byte even after an entry is found, because that entry's
		// length may be damaged.
		for at := range b {
			encoded := entryAt(b[at:])
			if encoded != nil && !yield(encoded) {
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
