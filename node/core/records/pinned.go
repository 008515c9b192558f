package records

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
	"pyvnode/ledger/record"
	"pyvnode/ledger/store"
	"pyvnode/node/base/problem"
)

// After a restore or a fork, a position in a log can hold another entry than before. A position that is
// kept for later is therefore pinned to its entry's hash, as ORIGIN/SEQ@HASH.

const reasonHistoryDiffers = "history-differs"

// HistoryDiffers returns the error for a position that holds another entry than the caller expects.
func HistoryDiffers(at store.Ref) error {
	return problem.Refuse(problem.ClassDisagree, reasonHistoryDiffers,
		"the log has forked, or lost entries in a restore. Keep any receipt of the entry as proof, and compare with another node",
		"the history differs: this node has another entry at %v", at)
}

func isHistoryDiffers(err error) bool {
	refused, ok := errors.AsType[*problem.RefusedError](err)
	return ok && refused.Reason == reasonHistoryDiffers
}

// PinnedRef returns a reference to exactly one entry.
func PinnedRef(at Place) Reference {
	position := store.Ref{Origin: at.Origin, Seq: at.Seq}
	return Reference{
		Place: &position,
		hash:  at.Hash.String(),
		text:  position.String() + "@" + at.Hash.Short(),
	}
}

// cutHash splits "SEQ@HASH". The hash is optional.
func cutHash(text string) (seq, hash string, err error) {
	seq, hash, pinned := strings.Cut(text, "@")
	hash = strings.ToLower(hash)
	isHex := strings.Trim(hash, "0123456789abcdef") == ""
	isHashPrefix := isHex && MinPrefix <= len(hash) && len(hash) <= 2*len(ledger.Hash{})
	if pinned && !isHashPrefix {
		return "", "", fmt.Errorf("%q is not an entry's hash: want %d to 64 hex digits", record.Shorten(hash), MinPrefix)
	}
	return seq, hash, nil
}

func (r Reference) accepts(hash ledger.Hash) bool {
	return r.hash == "" || strings.HasPrefix(hash.String(), r.hash)
}

// FilterByHash drops the entries that do not match the hash to which ref is pinned. An unpinned ref
// matches every entry. It returns [HistoryDiffers] if all entries are dropped.
func FilterByHash(ref Reference, entries []*store.Stored) ([]*store.Stored, error) {
	kept := slices.DeleteFunc(entries, func(e *store.Stored) bool { return !ref.accepts(e.Hash) })
	if len(kept) == 0 && len(entries) > 0 {
		return nil, HistoryDiffers(*ref.Place)
	}
	return kept, nil
}

// PinnedReceipt returns the receipt of the entry at the position that ref names, or [HistoryDiffers] if
// ref is pinned to another entry.
func PinnedReceipt(ctx context.Context, receipts Receipts, ref Reference) ([]byte, error) {
	raw, err := receipts(ctx, *ref.Place)
	if err != nil {
		return nil, err
	}
	receipt, err := proof.ParseReceipt(raw)
	if err != nil {
		return nil, err
	}
	if !ref.accepts(receipt.Entry.Hash) {
		return nil, HistoryDiffers(*ref.Place)
	}
	return raw, nil
}
