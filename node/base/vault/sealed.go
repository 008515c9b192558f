package vault

import (
	"bytes"
	"crypto/cipher"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/google/uuid"
	"golang.org/x/crypto/chacha20poly1305"

	"pyvnode/ledger"
	"pyvnode/ledger/durable"
)

// File limits. In memory an entry takes its canonical bytes plus about 200.
const (
	MaxEntries = 1_000_000
	// MaxBatch is the maximum number of entries in one write.
	MaxBatch = 10_000

	maxHeader  = 2048      // bytes in both header lines
	maxFrame   = 128 << 20 // bytes; the largest entry takes less than 13 KiB
	frameUnit  = 512       // a frame's plaintext is padded to a multiple of this
	framed     = 4         // size of a frame's length prefix
	frameExtra = chacha20poly1305.NonceSizeX + chacha20poly1305.Overhead

	sealedFormat  = "pyvnode-vault"
	sealedVersion = 1
	markFormat    = "pyvnode-vault-mark"
)

// header is the first line of the file.
type header struct {
	Format  string      `json:"format"`
	Version int         `json:"version"`
	Vault   uuid.UUID   `json:"vault"` // random; constant for the life of the vault
	Network ledger.Hash `json:"network"`
	// Before is the number of writes that precede this file's first frame. It never decreases.
	Before uint64 `json:"writes"`
	derivation
}

// preamble is the part of the file before the frames: the header and the wrapped data key.
type preamble struct {
	header
	line    []byte // the first line, with its newline
	wrapped []byte // nonce and encrypted data key
	raw     []byte // both lines
}

// seal generates a random data key and returns it with the preamble of a new file.
func (h header) seal(wrapping []byte) (o *preamble, data []byte, err error) {
	line, err := json.Marshal(h)
	if err != nil {
		return nil, nil, err
	}
	o = &preamble{header: h, line: append(line, '\n')}
	data = make([]byte, keySize)
	nonce := make([]byte, chacha20poly1305.NonceSizeX, frameExtra+keySize)
	_, _ = rand.Read(data) // never fails
	_, _ = rand.Read(nonce)
	aead, err := chacha20poly1305.NewX(wrapping)
	if err != nil {
		return nil, nil, err
	}
	o.wrapped = aead.Seal(nonce, nonce, data, o.line)
	o.raw = fmt.Appendf(bytes.Clone(o.line), "%x %x\n", o.wrapped, o.sum())
	return o, data, nil
}

// sealAll returns a whole new file with the entries, and the number of its last write.
func (h header) sealAll(wrapping []byte, entries []storedEntry) ([]byte, uint64, error) {
	file, data, err := h.seal(wrapping)
	if err != nil {
		return nil, 0, err
	}
	defer clear(data)
	s, err := newSealer(data, h.Vault)
	if err != nil {
		return nil, 0, err
	}

	// Growing the buffer frame by frame would keep several copies of a large vault in memory.
	const entryOverhead = 160 // an estimate of the ID, the salt and the JSON around them
	size := 0
	for i := range entries {
		size += len(entries[i].Person) + len(entries[i].Ballot) + entryOverhead
	}
	raw := slices.Grow(file.raw, size)

	writes := h.Before
	const together = MaxBatch / 10 // limits the plaintext buffered at once
	for some := range slices.Chunk(entries, together) {
		writes++
		if raw, err = s.appendFrame(raw, writes, some); err != nil {
			return nil, 0, err
		}
	}
	return raw, writes, nil
}

// sum returns the checksum that distinguishes corruption from a wrong key.
func (o *preamble) sum() [sha256.Size]byte {
	return sha256.Sum256(append(bytes.Clone(o.line), o.wrapped...))
}

// open unwraps the data key. It returns [ErrWrongKey] if the wrapping key is wrong.
func (o *preamble) open(wrapping []byte) ([]byte, error) {
	aead, err := chacha20poly1305.NewX(wrapping)
	if err != nil {
		return nil, err
	}
	data, err := aead.Open(nil, o.wrapped[:aead.NonceSize()], o.wrapped[aead.NonceSize():], o.line)
	if err != nil {
		return nil, ErrWrongKey
	}
	return data, nil
}

// parsePreamble parses the two header lines at the start of a file.
func parsePreamble(start []byte) (*preamble, error) {
	cut := errors.New("it does not begin with a valid vault header")
	line, rest, ok := bytes.Cut(start, []byte("\n"))
	second, _, ended := bytes.Cut(rest, []byte("\n"))
	if !ok || !ended {
		return nil, cut
	}
	o := &preamble{line: append(bytes.Clone(line), '\n'), raw: bytes.Clone(start[:len(line)+len(second)+2])}
	wrapped, sum, _ := strings.Cut(string(second), " ")
	var err error
	if o.wrapped, err = hex.DecodeString(wrapped); err != nil || len(o.wrapped) != frameExtra+keySize {
		return nil, cut
	}
	if fmt.Sprintf("%x", o.sum()) != sum {
		return nil, cut
	}
	dec := json.NewDecoder(bytes.NewReader(line))
	dec.DisallowUnknownFields()
	err = dec.Decode(&o.header)
	if o.Format == sealedFormat && o.Version > sealedVersion {
		return nil, &durable.NewerError{Version: o.Version, Known: sealedVersion}
	}
	if err != nil || o.Format != sealedFormat || o.Version != sealedVersion {
		return nil, cut
	}
	return o, o.derivation.check()
}

// sealer encrypts and decrypts the frames of one file.
type sealer struct {
	aead  cipher.AEAD
	vault uuid.UUID
}

func newSealer(data []byte, vault uuid.UUID) (*sealer, error) {
	aead, err := chacha20poly1305.NewX(data)
	return &sealer{aead, vault}, err
}

const frameDomain = "pyvnode/vault/frame/1\n"

// associatedData returns the AEAD associated data, which binds a frame to its vault and write
// number.
func (s *sealer) associatedData(write uint64) []byte {
	return binary.BigEndian.AppendUint64(append([]byte(frameDomain), s.vault[:]...), write)
}

// storedEntry is the encoding of an entry in a frame.
type storedEntry struct {
	ID     uuid.UUID       `json:"id"`
	Ballot string          `json:"ballot,omitempty"`
	Salt   Salt            `json:"salt"`
	Person json.RawMessage `json:"person"` // canonical
	Details
}

var errTooLarge = errors.New("these entries are too large for one write")

// appendFrame appends the encrypted frame for the given write number.
func (s *sealer) appendFrame(out []byte, write uint64, entries []storedEntry) ([]byte, error) {
	text, err := encodeStored(entries)
	if err != nil {
		return nil, err
	}
	plain := make([]byte, (framed+len(text)+frameUnit-1)/frameUnit*frameUnit)
	defer clear(plain)
	binary.BigEndian.PutUint32(plain, uint32(len(text)))
	copy(plain[framed:], text)
	clear(text)
	if len(plain)+frameExtra > maxFrame {
		return nil, errTooLarge
	}
	out = binary.BigEndian.AppendUint32(out, uint32(len(plain)+frameExtra))
	nonce := make([]byte, s.aead.NonceSize())
	_, _ = rand.Read(nonce) // never fails
	return s.aead.Seal(append(out, nonce...), nonce, plain, s.associatedData(write)), nil
}

func encodeStored(entries []storedEntry) ([]byte, error) {
	var out bytes.Buffer
	enc := json.NewEncoder(&out)
	enc.SetEscapeHTML(false)
	err := enc.Encode(entries)
	return out.Bytes(), err
}

var (
	errCutFrame = errors.New("it is truncated")
	errBadFrame = errors.New("it is corrupted")
)

// readFrame reads the frame for the given write number and returns its entries and encoded size. It
// returns [io.EOF] if there is no frame, and errCutFrame or errBadFrame if it is truncated or
// corrupt.
func (s *sealer) readFrame(in io.Reader, write uint64) ([]storedEntry, int64, error) {
	var head [framed]byte
	if _, err := io.ReadFull(in, head[:]); err != nil {
		return nil, 0, cutOff(err)
	}
	size := binary.BigEndian.Uint32(head[:])
	if !validFrameSize(size) {
		return nil, 0, errBadFrame
	}
	var frame bytes.Buffer // grows with the actual data rather than the untrusted length
	if _, err := io.CopyN(&frame, in, int64(size)); err != nil {
		return nil, 0, replaced(cutOff(err), io.EOF, errCutFrame)
	}
	nonce, box := frame.Bytes()[:s.aead.NonceSize()], frame.Bytes()[s.aead.NonceSize():]
	plain, err := s.aead.Open(box[:0], nonce, box, s.associatedData(write))
	if err != nil {
		return nil, 0, errBadFrame
	}
	defer clear(plain)
	n := binary.BigEndian.Uint32(plain)
	if int64(n) > int64(len(plain)-framed) {
		return nil, 0, errBadFrame
	}
	entries, err := decodeStored(plain[framed : framed+int(n)])
	if err != nil {
		return nil, 0, err
	}
	return entries, int64(framed) + int64(size), nil
}

func validFrameSize(size uint32) bool {
	return size > frameExtra && size <= maxFrame && (size-frameExtra)%frameUnit == 0
}

// decodeStored decodes the entries of a frame. It counts them first, because a copy of a vault
// comes from somebody else.
func decodeStored(text []byte) (entries []storedEntry, err error) {
	var count []skipped
	if json.Unmarshal(text, &count) != nil || len(count) > MaxBatch || json.Unmarshal(text, &entries) != nil {
		return nil, errBadFrame
	}
	return entries, nil
}

// skipped is any JSON value, and takes no memory.
type skipped struct{}

func (*skipped) UnmarshalJSON([]byte) error { return nil }

func cutOff(err error) error { return replaced(err, io.ErrUnexpectedEOF, errCutFrame) }

// replaced returns then if err matches is, and err otherwise.
func replaced(err, is, then error) error {
	if errors.Is(err, is) {
		return then
	}
	return err
}

// mark records the number of acknowledged writes, for rollback detection.
type mark struct {
	Format  string    `json:"format"`
	Version int       `json:"version"`
	Vault   uuid.UUID `json:"vault"`
	Writes  uint64    `json:"writes"`
}

func parseMark(raw []byte) (m mark, err error) {
	dec := json.NewDecoder(bytes.NewReader(raw))
	dec.DisallowUnknownFields()
	if err := dec.Decode(&m); err != nil || m.Format != markFormat || m.Version != sealedVersion {
		return m, errors.New("it is malformed")
	}
	return m, nil
}
