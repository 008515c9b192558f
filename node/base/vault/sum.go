package vault

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"hash"
	"os"
	"path/filepath"
	"slices"

	"github.com/google/uuid"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
	"pyvnode/ledger/jsonlimit"
)

const (
	sumFile = "sum.json"
	maxSum  = 128 << 20 // bytes; a stored file takes about 100

	// tagSize is the length of the hash prefix that identifies a write. Tags detect accidents, not
	// attacks.
	tagSize = 4
	// maxEarlierTags is the number of writes before the last rewrite whose tags are kept.
	maxEarlierTags = 1024
)

// chain is the hash chain over a sealed file: its preamble, and then each frame.
type chain struct {
	head ledger.Hash
	tags []byte // of the preamble and each frame
}

// next returns a hash to which the caller writes a frame, before passing it to extend.
func (c *chain) next() hash.Hash {
	h := sha256.New()
	h.Write(c.head[:])
	return h
}

func (c *chain) extend(h hash.Hash) {
	c.head = ledger.Hash(h.Sum(nil))
	c.tags = append(c.tags, c.head[:tagSize]...)
}

func (c *chain) add(frame []byte) {
	h := c.next()
	h.Write(frame)
	c.extend(h)
}

// checksums lets [Inspect] check a vault without its key. Every hash is of bytes that an open vault
// wrote or authenticated, so damage is never certified.
type checksums struct {
	Preamble ledger.Hash `json:"preamble"` // identifies the sealed file; a rewrite changes it
	Writes   uint64      `json:"writes"`
	Head     ledger.Hash `json:"head"`    // of the chain after that many writes
	Earlier  []byte      `json:"earlier"` // tags of the last writes before the rewrite
	// Files has the SHA-256 of each entry's encrypted file. It is zero if no intact file was seen.
	Files map[uuid.UUID]ledger.Hash `json:"files"`
}

// wrapSums adds a hash to encoded checksums, so that damage to them is not blamed on the vault.
func wrapSums(sums []byte) []byte {
	return fmt.Appendf(nil, "{\"sha256\":\"%x\",\"sums\":%s}\n", sha256.Sum256(sums), sums)
}

// readSums returns the checksums in a vault's directory. They are zero if missing or damaged.
func readSums(dir string) (sums checksums) {
	var file struct {
		Sums json.RawMessage `json:"sums"`
	}
	raw, err := durable.ReadFile(filepath.Join(dir, sumFile), maxSum)
	if err != nil || json.Unmarshal(raw, &file) != nil || !bytes.Equal(raw, wrapSums(file.Sums)) {
		return checksums{}
	}
	if jsonlimit.Unmarshal(file.Sums, &sums) != nil {
		return checksums{}
	}
	return sums
}

// describes reports whether the checksums are of the file with this preamble.
func (s *checksums) describes(file *preamble) bool { return s.Preamble == file.sum() }

// history returns the known tags of a file's writes, and of those before it.
func (s *checksums) history(file *preamble, c *chain) []byte {
	if !s.describes(file) {
		return c.tags
	}
	return slices.Concat(s.Earlier, c.tags)
}

// saveSums updates the checksums; the caller holds the write lock. After a rewrite, earlier is the
// history of the replaced file.
//
// The file is not synced and errors are ignored, because the write that it follows is already
// durable. Backups report a vault with stale checksums as unchecked, and the next [Open] repairs them.
func (v *Vault) saveSums(earlier []byte) {
	old := readSums(v.dir)
	if old.describes(v.file) {
		earlier = old.Earlier
	}
	sums := checksums{
		Preamble: v.file.sum(),
		Writes:   v.writes,
		Head:     v.chain.head,
		Earlier:  earlier[max(0, len(earlier)-maxEarlierTags*tagSize):],
		Files:    map[uuid.UUID]ledger.Hash{},
	}
	for _, h := range v.withFiles {
		sum := old.Files[h.id]
		if sum == (ledger.Hash{}) {
			sum = v.hashFile(h)
		}
		sums.Files[h.id] = sum
	}

	next := v.path(sumFile + durable.Unfinished + "1")
	raw, err := json.Marshal(sums)
	if err == nil && writeNew(next, wrapSums(raw)) == nil && durable.Give(next, v.dir) == nil {
		_ = durable.Rename(next, v.path(sumFile))
	}
}

func writeNew(path string, content []byte) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return err
	}
	_, err = f.Write(content)
	return errors.Join(err, f.Close())
}

// hashFile returns the SHA-256 of an entry's encrypted file, or zero unless it is authentic.
func (v *Vault) hashFile(h *memEntry) ledger.Hash {
	raw, err := durable.ReadFile(v.filePath(h.id), maxStoredFile)
	if err != nil {
		return ledger.Hash{}
	}
	e, err := h.entry()
	if err != nil {
		return ledger.Hash{}
	}

	sum := sha256.Sum256(raw)
	defer clear(raw)
	if _, err := v.decryptFile(e, raw); err != nil {
		return ledger.Hash{}
	}
	return sum
}

// repairSums rewrites checksums that a crash, an older release or a newly arrived file left stale.
func (v *Vault) repairSums(ctx context.Context) {
	sums := readSums(v.dir)
	stale := sums.Head != v.chain.head
	for id, sum := range sums.Files {
		stale = stale || (sum == ledger.Hash{} && durable.Exists(v.filePath(id)))
	}
	if stale && durable.CanWrite(v.dir) {
		_ = v.update(ctx, func() error { v.saveSums(nil); return nil }) // see saveSums
	}
}
