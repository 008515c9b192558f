package ledger

import (
	"crypto/ed25519"
	"crypto/sha512"
	"encoding/hex"
	"fmt"
	"slices"
	"testing"

	"filippo.io/edwards25519"
	"github.com/hdevalence/ed25519consensus"
	"pgregory.net/rapid"
)

// smallOrder has all 14 encodings of the eight points of small order, the six that are not canonical too.
func smallOrder(t testing.TB) (encodings [][32]byte) {
	raw, _ := hex.DecodeString("c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a")
	order8, err := new(edwards25519.Point).SetBytes(raw)
	if err != nil {
		t.Fatal(err)
	}
	point := edwards25519.NewIdentityPoint()
	for range 8 {
		encodings = append(encodings, [32]byte(point.Add(point, order8).Bytes()))
	}
	large := func(first, last byte) [32]byte {
		return [32]byte(slices.Concat([]byte{first}, slices.Repeat([]byte{0xff}, 30), []byte{last}))
	}
	return append(encodings,
		[32]byte{0: 1, 31: 0x80}, large(0xec, 0xff), // x is 0, with a sign
		large(0xed, 0x7f), large(0xed, 0xff), large(0xee, 0x7f), large(0xee, 0xff)) // y is not reduced
}

// signedBy returns an entry that has only what its signature is about.
func signedBy(seed byte, header []byte) *Entry {
	key := ed25519.NewKeyFromSeed(slices.Repeat([]byte{seed}, ed25519.SeedSize))
	e := &Entry{Header: Header{Origin: OriginOf(key)}, RawHeader: header}
	copy(e.Signature[:], ed25519.Sign(key, append([]byte(signatureDomain), header...)))
	return e
}

// TestBatchOfSmallOrder has the 196 cases of ZIP 215, which are all valid, alone and together.
func TestBatchOfSmallOrder(t *testing.T) {
	t.Parallel()
	all := []*Entry{signedBy(1, nil)}
	for _, origin := range smallOrder(t) {
		for _, r := range smallOrder(t) {
			e := &Entry{Header: Header{Origin: origin}, RawHeader: []byte("header")}
			copy(e.Signature[:], r[:])
			if alone, batched := e.VerifySignature(), verifyBatch([]*Entry{all[0], e}); !alone || !batched {
				t.Errorf("origin %x, R %x: valid alone: %v; in a batch: %v", origin, r, alone, batched)
			}
			all = append(all, e)
		}
	}
	if !verifyBatch(all) {
		t.Error("together they are refused")
	}
}

// TestBatchAgreesWithOneByOne calls verifyBatch itself, because CheckSignatures would hide that it refuses what is valid.
func TestBatchAgreesWithOneByOne(t *testing.T) {
	t.Parallel()
	torsion := smallOrder(t)
	rapid.Check(t, func(t *rapid.T) {
		scalar := func(name string) *edwards25519.Scalar {
			s, _ := edwards25519.NewScalar().SetUniformBytes(rapid.SliceOfN(rapid.Byte(), 64, 64).Draw(t, name))
			return s
		}
		// mixed returns [s]B plus a point of small order, as only a dishonest signer would.
		mixed := func(s *edwards25519.Scalar) []byte {
			encoded := rapid.SampledFrom(torsion).Draw(t, "torsion")
			p, _ := new(edwards25519.Point).SetBytes(encoded[:])
			return p.Add(p, new(edwards25519.Point).ScalarBaseMult(s)).Bytes()
		}
		entries := make([]*Entry, rapid.IntRange(1, 12).Draw(t, "entries"))
		for i := range entries {
			e := signedBy(rapid.ByteMax(2).Draw(t, "origin"), []byte{byte(i)})
			switch bit := rapid.IntRange(0, 511).Draw(t, "bit"); rapid.IntRange(0, 19).Draw(t, "change") {
			case 1, 2, 3:
				secret, nonce := scalar("secret"), scalar("nonce")
				e.Header.Origin = Origin(mixed(secret))
				r := mixed(nonce)
				digest := sha512.Sum512(slices.Concat(r, e.Header.Origin[:], []byte(signatureDomain), e.RawHeader))
				k, _ := edwards25519.NewScalar().SetUniformBytes(digest[:])
				copy(e.Signature[:], append(r, k.MultiplyAdd(k, secret, nonce).Bytes()...))
			case 10:
				e.Signature[bit/8] ^= 1 << (bit % 8)
			case 11:
				e.Header.Origin[bit/16] ^= 1 << (bit % 8)
			case 12:
				e.RawHeader[0] ^= 1 << (bit % 8)
			}
			entries[i] = e
		}
		for _, e := range entries { // releases up to 0.6.0 verify with this library
			if got, want := e.VerifySignature(), ed25519consensus.Verify(e.Header.Origin[:], new(message).of(e), e.Signature[:]); got != want {
				t.Fatalf("valid alone: %v; for ed25519consensus: %v", got, want)
			}
		}

		want := !slices.ContainsFunc(entries, func(e *Entry) bool { return !e.VerifySignature() })
		if got := verifyBatch(entries); got != want {
			t.Fatalf("valid together: %v; one by one: %v", got, want)
		}
	})
}

// TestBatchErrorsDoNotCancel: one origin's s is too large by one in an entry, and too small by one in the next.
// A plain sum of the two would come out right.
func TestBatchErrorsDoNotCancel(t *testing.T) {
	t.Parallel()
	one, _ := edwards25519.NewScalar().SetCanonicalBytes(append([]byte{1}, make([]byte, 31)...))
	entries := []*Entry{signedBy(1, []byte{0}), signedBy(1, []byte{1})}
	for _, e := range entries {
		s, _ := edwards25519.NewScalar().SetCanonicalBytes(e.Signature[32:])
		copy(e.Signature[32:], s.Add(s, one).Bytes())
		one.Negate(one)
	}
	if verifyBatch(entries) {
		t.Error("two bad signatures pass together")
	}
}

// BenchmarkCheckSignatures checks a batch of entries of four origins.
func BenchmarkCheckSignatures(b *testing.B) {
	entries := make([]*Entry, signatureBatch)
	for i := range entries {
		entries[i] = signedBy(byte(i%4), fmt.Appendf(nil, "%320d", i))
	}
	for name, valid := range map[string]func() bool{
		"ours":       func() bool { return CheckSignatures(entries) == nil },
		"one by one": func() bool { return !slices.ContainsFunc(entries, func(e *Entry) bool { return !e.VerifySignature() }) },
		"ed25519consensus": func() bool {
			v := ed25519consensus.NewPreallocatedBatchVerifier(len(entries))
			for _, e := range entries {
				v.Add(e.Header.Origin[:], new(message).of(e), e.Signature[:])
			}
			return v.Verify()
		},
	} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				if !valid() {
					b.Fatal("refused")
				}
			}
			b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*len(entries)), "µs/signature")
		})
	}
}
