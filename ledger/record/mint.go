package record

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding"
	"encoding/binary"
	"fmt"
	"hash"
	"io"
	"math"
	"runtime"
	"sync"
	"sync/atomic"
	"time"
)

// A Minter finds proofs of work (docs/design/original-protocol.md §6): it varies _PowRand until _Proof
// ends in enough zero hex digits. Each extra digit takes 16 times as long; see [ExpectedAttempts].
// The proof only deters flooding. The zero value is ready to use.
type Minter struct {
	// Strength is the number of zero digits, 1 to [MaxStrength]; 0 means
	// [DefaultStrength].
	Strength int
	// Workers is the number of goroutines; 0 means GOMAXPROCS.
	Workers int
	// Rand seeds the search; nil means crypto/rand.Reader. With one worker and the same eight bytes
	// from Rand, a record always gets the same proof.
	Rand io.Reader
	// Progress, unless nil, is called with the number of hashes so far: at
	// most ten times a second and once at the end, always from the
	// goroutine that called Mint.
	Progress func(hashes uint64)
}

// progressInterval is the time between calls of Minter.Progress.
const progressInterval = 100 * time.Millisecond

// ExpectedAttempts returns how many hashes a proof of that strength takes on
// average.
func ExpectedAttempts(strength int) float64 { return math.Pow(16, float64(max(strength, 0))) }

// Mint sets r's _Hash, _PowRand and _Proof so that it passes [Checker.Check] at the minter's
// strength. If r has a _Link and a _PrevHash, it recomputes the _Link too.
//
// If ctx is done, Mint returns its cause within milliseconds and leaves r unchanged. Other errors
// are those of Rand, [AppendPack] and [Record.Normal], or an [*Error] with reason [BadValue] if the
// strength is out of range.
func (m Minter) Mint(ctx context.Context, r *Record) error {
	strength := m.Strength
	if strength == 0 {
		strength = DefaultStrength
	}
	if strength < 0 || strength > MaxStrength {
		return errorf(BadValue, "proof strength %d is out of range, want 1 to %d", strength, MaxStrength)
	}
	random := m.Rand
	if random == nil {
		random = rand.Reader
	}

	minted := &Record{*r.sorted(0)} // work on a copy, so that r is unchanged on error
	digest, err := minted.ComputeHash()
	if err != nil {
		return err
	}
	minted.Set(KeyHash, Text(digest))
	minted.Set(KeyPowRand, make(Bytes, NonceSize))
	search, err := newSearch(minted, strength, random)
	if err != nil {
		return err
	}
	nonce, err := search.run(ctx, m.Workers, m.Progress)
	if err != nil {
		return err
	}
	minted.Set(KeyPowRand, Bytes(nonce))
	proof, err := minted.ComputeProof()
	if err != nil {
		return err
	}
	minted.Set(KeyProof, Text(proof))
	if err := minted.checkNormal(); err != nil {
		return err
	}
	if prev, ok := minted.text(KeyPrevHash); ok {
		if _, ok := minted.Get(KeyLink); ok {
			if err := minted.SetLink(prev); err != nil {
				return err
			}
		}
	}
	for _, key := range []string{KeyHash, KeyPowRand, KeyProof, KeyLink} {
		if v, ok := minted.Get(key); ok {
			r.Set(key, v)
		}
	}
	return nil
}

// Nonces consist of letters and digits. Python's repr() prints each as one character, so every
// candidate text has the same length.
const nonceDigits = "0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"

const (
	base = uint64(len(nonceDigits))

	// A worker claims a block of nonces that differ only in the last three digits, which is a few
	// hundredths of a second of work. It checks for cancellation each time the first of those
	// digits changes.
	claimDigits  = 3
	claimNonces  = base * base * base
	periodNonces = base * base
)

// numClaims is the number of such blocks: 62^9.
var numClaims = func() uint64 {
	n := uint64(1)
	for range NonceSize - claimDigits {
		n *= base
	}
	return n
}()

// A search is one run of a Minter. The hashed text is
//
//	prefix  nonce  suffix
//
// SHA-256 works on 64-byte blocks, so the hash state before the block with the nonce's last digit
// (the midstate) is computed once per claim, or once per 62 or 3,844 nonces if the last three
// digits straddle a block boundary. Each attempt hashes only that block and the suffix.
type search struct {
	prefix, suffix []byte
	strength       int
	first          uint64 // the first claim

	claimed atomic.Uint64 // claims handed out
	hashes  atomic.Uint64
	stop    atomic.Bool
	found   chan []byte // holds one nonce at most
}

func newSearch(r *Record, strength int, random io.Reader) (*search, error) {
	var seed [8]byte
	if _, err := io.ReadFull(random, seed[:]); err != nil {
		return nil, fmt.Errorf("record: reading randomness for a nonce: %w", err)
	}
	s := &search{
		strength: strength,
		first:    binary.BigEndian.Uint64(seed[:]) % numClaims,
		found:    make(chan []byte, 1),
	}
	var prefix, suffix []byte
	part := &prefix
	for key, val := range r.sorted(notInProof).All() {
		*part = AppendPythonStr(*part, key)
		if key == Text(KeyPowRand) {
			*part = append(*part, "b'"...)
			part = &suffix
			*part = append(*part, '\'')
			continue
		}
		*part = AppendPythonStr(*part, val)
	}
	// The character set depends on the whole text.
	if !isASCII(prefix) || !isASCII(suffix) {
		p, pok := appendCP437(nil, prefix)
		q, qok := appendCP437(nil, suffix)
		if pok && qok {
			prefix, suffix = p, q
		}
	}
	s.prefix, s.suffix = prefix, suffix
	return s, nil
}

// run searches until a nonce is found or ctx is done.
func (s *search) run(ctx context.Context, workers int, progress func(uint64)) ([]byte, error) {
	if err := context.Cause(ctx); err != nil {
		return nil, fmt.Errorf("record: minting: %w", err)
	}
	if workers <= 0 {
		workers = runtime.GOMAXPROCS(0)
	}
	var wg sync.WaitGroup
	for range workers {
		wg.Go(s.work)
	}
	var tick <-chan time.Time
	if progress != nil {
		ticker := time.NewTicker(progressInterval)
		defer ticker.Stop()
		tick = ticker.C
	}
	var nonce []byte
	var err error
	for nonce == nil && err == nil {
		select {
		case nonce = <-s.found:
		case <-ctx.Done():
			err = fmt.Errorf("record: minting: %w", context.Cause(ctx))
		case <-tick:
			progress(s.hashes.Load())
		}
	}
	s.stop.Store(true)
	wg.Wait()
	if progress != nil {
		progress(s.hashes.Load())
	}
	return nonce, err
}

// work searches one claim after another until any worker finds a nonce.
func (s *search) work() {
	t := newNonceHasher(s.prefix, s.suffix)
	for !s.stop.Load() {
		t.setClaim((s.first + s.claimed.Add(1) - 1) % numClaims)
		for i := range base {
			if s.stop.Load() {
				return
			}
			hit, hashes := t.tryPeriod(i, s.strength)
			s.hashes.Add(hashes)
			if hit {
				select {
				case s.found <- append([]byte{}, t.nonce[:]...):
				default: // another worker was first
				}
				s.stop.Store(true)
				return
			}
		}
	}
}

// A nonceHasher hashes prefix, nonce and suffix for successive nonces. Each worker has its own.
type nonceHasher struct {
	nonce [NonceSize]byte
	hash  hashState
	done  []byte // hash state after the prefix's whole blocks
	rest  []byte // remaining prefix and nonce, up to the block boundary
	split int    // number of nonce bytes in rest
	mid   []byte // hash state before last
	last  []byte // the bytes hashed for each nonce
	slot  int    // offset of nonce[split:] in last
	sum   []byte
}

// hashState lists the interfaces that crypto/sha256 documents for its hash.
type hashState interface {
	hash.Hash
	encoding.BinaryAppender
	encoding.BinaryUnmarshaler
}

func newNonceHasher(prefix, suffix []byte) *nonceHasher {
	t := &nonceHasher{hash: sha256.New().(hashState)}
	whole := len(prefix) / sha256.BlockSize * sha256.BlockSize
	t.hash.Write(prefix[:whole])
	t.done = t.save(nil)
	rest := prefix[whole:]
	if over := len(rest) + NonceSize - sha256.BlockSize; over > 0 {
		t.split = NonceSize - over
		t.rest = append(append(t.rest, rest...), t.nonce[:t.split]...)
	} else {
		t.last = append(t.last, rest...)
		t.slot = len(rest)
	}
	t.last = append(t.last, t.nonce[t.split:]...)
	t.last = append(t.last, suffix...)
	return t
}

// save returns the hash state, reusing dst. Neither save nor load can fail, because they use the
// same hash.
func (t *nonceHasher) save(dst []byte) []byte {
	dst, _ = t.hash.AppendBinary(dst[:0])
	return dst
}

func (t *nonceHasher) load(state []byte) { _ = t.hash.UnmarshalBinary(state) }

// setClaim sets all digits of the nonce but the last three.
func (t *nonceHasher) setClaim(claim uint64) {
	for i := NonceSize - claimDigits - 1; i >= 0; i-- {
		t.nonce[i] = nonceDigits[claim%base]
		claim /= base
	}
}

// ahead recomputes t.mid. It must be called when nonce[:split] changes.
func (t *nonceHasher) ahead() {
	t.load(t.done)
	if t.split > 0 {
		copy(t.rest[len(t.rest)-t.split:], t.nonce[:t.split])
		t.hash.Write(t.rest)
	}
	t.mid = t.save(t.mid)
}

// tryPeriod sets the third-last digit to i and tries all values of the last two. It reports whether
// it found a strong enough proof, leaving its nonce in t.nonce, and how many nonces it tried.
func (t *nonceHasher) tryPeriod(i uint64, strength int) (hit bool, hashes uint64) {
	const i2, i1, i0 = NonceSize - 3, NonceSize - 2, NonceSize - 1
	t.nonce[i2] = nonceDigits[i]
	t.ahead()
	slot := t.last[t.slot : t.slot+NonceSize-t.split]
	for j := range base {
		t.nonce[i1] = nonceDigits[j]
		if t.split > i1 {
			t.ahead()
		}
		copy(slot, t.nonce[t.split:])
		for k := range base {
			t.nonce[i0] = nonceDigits[k]
			slot[len(slot)-1] = nonceDigits[k]
			t.load(t.mid)
			t.hash.Write(t.last)
			t.sum = t.hash.Sum(t.sum[:0])
			if t.sum[sha256.Size-1]&0x0f == 0 && zeroDigits(t.sum) >= strength {
				return true, j*base + k + 1
			}
		}
	}
	return false, periodNonces
}

// zeroDigits returns how many zero hex digits a digest ends in.
func zeroDigits(sum []byte) int {
	n := 0
	for i := len(sum) - 1; i >= 0; i-- {
		if sum[i] != 0 {
			if sum[i]&0x0f == 0 {
				n++
			}
			break
		}
		n += 2
	}
	return n
}

// AttemptLength returns the average number of bytes that [Minter] hashes per attempt for r,
// excluding the prefix that is hashed only once. Use it to compare minting with the raw speed of
// SHA-256.
func AttemptLength(r *Record) (int, error) {
	r = &Record{*r.sorted(0)}
	r.Set(KeyPowRand, make(Bytes, NonceSize))
	s, err := newSearch(r, 1, zeroReader{})
	if err != nil {
		return 0, err
	}
	return len(newNonceHasher(s.prefix, s.suffix).last), nil
}

// zeroReader reads zeros.
type zeroReader struct{}

func (zeroReader) Read(p []byte) (int, error) {
	clear(p)
	return len(p), nil
}
