package vault

import (
	"bufio"
	"bytes"
	"context"
	"crypto/cipher"
	"encoding/binary"
	"errors"
	"io"
	"io/fs"
	"iter"
	"os"
	"path/filepath"
	"slices"

	"pyvnode/ledger/durable"
)

// The files of the outbox, in the vault's directory.
const (
	outboxFile    = "outbox"
	outboxOld     = "outbox.old"
	outboxKeyFile = "outbox.key"
	outboxWaiting = "outbox.waiting"

	outboxHeader = "pyvnode-outbox 1\n"
)

// Outbox is an encrypted, append-only log of records about email: addresses, codes and messages
// that wait to be sent. It has a key of its own, which the vault's key wraps, so an open Outbox
// stays usable after the vault is locked and gives no access to the vault's entries.
//
// Only the process that owns the ledger may open it. It is not safe for concurrent use.
type Outbox struct {
	dir    string
	aead   cipher.AEAD
	size   int64 // bytes up to the end of the last complete frame
	frames uint64
}

// HasOutbox reports whether a data directory's vault has an outbox.
func HasOutbox(data string) bool { return durable.Exists(filepath.Join(data, Dir, outboxFile)) }

// OutboxWaiting reports whether messages wait in a data directory's outbox. It needs no key.
func OutboxWaiting(data string) bool { return durable.Exists(filepath.Join(data, Dir, outboxWaiting)) }

// OpenOutbox opens the outbox and calls each for its records, oldest first. Its files are created
// at the first write.
func (v *Vault) OpenOutbox(ctx context.Context, each func(record []byte) error) (*Outbox, error) {
	o := &Outbox{dir: v.dir}
	err := v.update(ctx, func() (err error) {
		o.aead, err = outboxKey.cipher(v, durable.Exists(o.path(outboxFile)))
		return err
	})
	if err != nil {
		return nil, err
	}
	if err := errors.Join(durable.RemoveUnfinished(o.dir, outboxFile), destroyOld(o.dir, outboxOld, outboxFile)); err != nil {
		return nil, err
	}
	return o, o.read(each)
}

func (o *Outbox) path(name string) string { return filepath.Join(o.dir, name) }

func (o *Outbox) damaged(name, detail string) error {
	return &damagedFileError{durable.DamageError{Path: o.path(name), Detail: detail}}
}

// read stops silently at an incomplete last frame, which is a write that a crash interrupted.
func (o *Outbox) read(each func([]byte) error) error {
	f, err := os.Open(o.path(outboxFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer func() { _ = f.Close() }() // opened for reading only
	info, err := f.Stat()
	if err != nil {
		return err
	}
	in := bufio.NewReader(f)
	head := make([]byte, len(outboxHeader))
	if _, err := io.ReadFull(in, head); err != nil || string(head) != outboxHeader {
		return o.damaged(outboxFile, "it does not begin with a valid header")
	}
	for o.size = int64(len(head)); info.Size()-o.size >= framed; o.frames++ {
		if _, err := io.ReadFull(in, head[:framed]); err != nil {
			return err
		}
		length := int64(binary.BigEndian.Uint32(head))
		end := o.size + framed + length
		if length > maxFrame {
			return o.damaged(outboxFile, "a record is too long")
		}
		if end > info.Size() || length < frameExtra {
			return nil
		}
		frame := make([]byte, length)
		if _, err := io.ReadFull(in, frame); err != nil {
			return err
		}
		nonce, sealed := frame[:o.aead.NonceSize()], frame[o.aead.NonceSize():]
		plain, err := o.aead.Open(sealed[:0], nonce, sealed, binary.BigEndian.AppendUint64(nil, o.frames))
		switch {
		case err != nil && end == info.Size():
			return nil
		case err != nil:
			return o.damaged(outboxFile, "a record fails authentication")
		}
		if err := each(bytes.TrimRight(plain, "\x00")); err != nil {
			return o.damaged(outboxFile, "a record is malformed") // the cause could quote it
		}
		o.size = end
	}
	return nil
}

// frame pads and encrypts the record at a position.
func (o *Outbox) frame(position uint64, record []byte) ([]byte, error) {
	padded := make([]byte, (len(record)/frameUnit+1)*frameUnit)
	if len(padded)+frameExtra > maxFrame {
		return nil, errTooLarge
	}
	copy(padded, record)
	length := binary.BigEndian.AppendUint32(nil, uint32(len(padded)+frameExtra))
	return appendSealed(length, o.aead, padded, binary.BigEndian.AppendUint64(nil, position)), nil
}

// Append adds a record durably. A record must not end in a zero byte.
func (o *Outbox) Append(record []byte) error {
	if o.size == 0 {
		return o.Replace(slices.Values([][]byte{record}))
	}
	frame, err := o.frame(o.frames, record)
	if err != nil {
		return err
	}
	if err := appendAt(o.path(outboxFile), o.size, frame); err != nil {
		return err
	}
	o.size, o.frames = o.size+int64(len(frame)), o.frames+1
	return nil
}

// Replace atomically replaces all records, and overwrites the old file as [Vault.Forget] does.
func (o *Outbox) Replace(records iter.Seq[[]byte]) error {
	raw, frames := []byte(outboxHeader), uint64(0)
	for record := range records {
		frame, err := o.frame(frames, record)
		if err != nil {
			return err
		}
		raw, frames = append(raw, frame...), frames+1
	}
	if err := destroyOld(o.dir, outboxOld, outboxFile); err != nil { // left by a call that failed
		return err
	}
	_ = os.Link(o.path(outboxFile), o.path(outboxOld)) // fails if there is no old file, or no hard links
	if err := durable.WriteFile(o.path(outboxFile), raw, 0o600); err != nil {
		return err
	}
	o.size, o.frames = int64(len(raw)), frames
	return destroyOld(o.dir, outboxOld, outboxFile)
}

// SetWaiting sets the result of [OutboxWaiting].
func (o *Outbox) SetWaiting(waiting bool) error {
	switch path := o.path(outboxWaiting); {
	case waiting == durable.Exists(path):
		return nil
	case waiting:
		return durable.WriteFile(path, nil, 0o600)
	default:
		return os.Remove(path)
	}
}
