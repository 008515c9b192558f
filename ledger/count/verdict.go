package count

import (
	"bytes"
	"cmp"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strconv"
	"sync"

	"github.com/transparency-dev/merkle/rfc6962"

	"pyvnode/ledger"
	"pyvnode/ledger/proof"
)

// Class is the outcome category of an event.
type Class string

// Reason is a short hyphenated code for a verdict's cause. Each set of counting rules documents its
// own.
type Reason string

// Facts holds the numbers behind a reason, such as the actual and required number of cosigners.
type Facts map[string]int64

// Verdict is the decision of the counting rules on one event.
type Verdict struct {
	Event  ledger.Hash `json:"event"`
	Class  Class       `json:"class"`
	Reason Reason      `json:"reason"`
	Facts  Facts       `json:"facts,omitempty"`
}

// Compare orders verdicts by event.
func (v Verdict) Compare(w Verdict) int { return v.Event.Compare(w.Event) }

// AppendJSON appends the verdict as RFC 8785 JSON: class, event, facts if there are any, reason.
func (v *Verdict) AppendJSON(dst []byte) []byte {
	dst = append(dst, `{"class":`...)
	dst = appendName(dst, string(v.Class))
	dst = append(dst, `,"event":"`...)
	dst = hex.AppendEncode(dst, v.Event[:])
	dst = append(dst, '"')
	if len(v.Facts) > 0 {
		dst = append(dst, `,"facts":{`...)
		for i, name := range slices.Sorted(maps.Keys(v.Facts)) {
			if i > 0 {
				dst = append(dst, ',')
			}
			dst = append(appendName(dst, name), ':')
			dst = strconv.AppendInt(dst, v.Facts[name], 10)
		}
		dst = append(dst, '}')
	}
	dst = append(dst, `,"reason":`...)
	return append(appendName(dst, string(v.Reason)), '}')
}

// appendName appends a JSON string for a name defined by the rules, which needs no escaping.
func appendName(dst []byte, name string) []byte {
	return append(append(append(dst, '"'), name...), '"')
}

// Verdicts holds one verdict for each event that the rules examined, sorted by event.
//
// It is serialized as JSON Lines. The leaves of its Merkle tree (RFC 6962 §2.1) are the same lines
// without the newline.
type Verdicts []Verdict

// Sort sorts the verdicts by event.
func (vs Verdicts) Sort() {
	// Sort small (prefix, index) keys rather than whole verdicts. Events are hashes, so eight bytes
	// nearly always decide, and the top bit splits the work evenly between two goroutines.
	type place struct {
		key uint64
		at  uint32
	}
	order := make([]place, len(vs))
	low, high := 0, len(vs)
	for i := range vs {
		p := place{binary.BigEndian.Uint64(vs[i].Event[:]), uint32(i)}
		if p.key>>63 == 0 {
			order[low] = p
			low++
		} else {
			high--
			order[high] = p
		}
	}
	sorted := make(Verdicts, len(vs))
	sort := func(from, to int) {
		slices.SortFunc(order[from:to], func(a, b place) int {
			if a.key != b.key {
				return cmp.Compare(a.key, b.key)
			}
			return vs[a.at].Compare(vs[b.at])
		})
		for i := from; i < to; i++ {
			sorted[i] = vs[order[i].at]
		}
	}
	var half sync.WaitGroup
	half.Go(func() { sort(0, low) })
	sort(low, len(vs))
	half.Wait()
	copy(vs, sorted)
}

// Find returns the verdict of an event, and its index.
func (vs Verdicts) Find(event ledger.Hash) (v Verdict, index int, ok bool) {
	i, ok := slices.BinarySearchFunc(vs, event, func(v Verdict, event ledger.Hash) int { return v.Event.Compare(event) })
	if !ok {
		return Verdict{}, 0, false
	}
	return vs[i], i, true
}

// Digest returns the SHA-256 of the serialized verdicts, and their Merkle root (rule D9).
func (vs Verdicts) Digest() (digest, root ledger.Hash) {
	all := sha256.New()
	var tree ledger.Tree
	var line []byte
	for i := range vs {
		line = append(vs[i].AppendJSON(line[:0]), '\n')
		all.Write(line)
		tree.Append(leafHash(line[:len(line)-1]))
	}
	return ledger.Hash(all.Sum(nil)), tree.Root()
}

func leafHash(line []byte) ledger.Hash { return ledger.Hash(rfc6962.DefaultHasher.HashLeaf(line)) }

// Proof is a Merkle inclusion proof for one verdict. Checking it requires only the root.
type Proof struct {
	Verdict json.RawMessage `json:"verdict"` // its JSON line
	Index   uint64          `json:"index"`
	Size    uint64          `json:"size"` // total number of verdicts
	Path    []ledger.Hash   `json:"path"` // from the leaf up
}

// Prove returns the proof of the verdict at an index.
func (vs Verdicts) Prove(index int) (*Proof, error) {
	leaves := func(from, to uint64) iter.Seq2[ledger.Hash, error] {
		return func(yield func(ledger.Hash, error) bool) {
			for _, v := range vs[from:to] {
				if !yield(leafHash(v.AppendJSON(nil)), nil) {
					return
				}
			}
		}
	}
	if index < 0 || index >= len(vs) {
		return nil, fmt.Errorf("no verdict %d of %d", index, len(vs))
	}
	p, err := proof.NewInclusion(uint64(index), uint64(len(vs)), leaves)
	if err != nil {
		return nil, err
	}
	return &Proof{Verdict: vs[index].AppendJSON(nil), Index: uint64(index), Size: uint64(len(vs)), Path: p.Path}, nil
}

// Check verifies the proof against root and returns the proven verdict.
func (p *Proof) Check(root ledger.Hash) (*Verdict, error) {
	var v Verdict
	if err := json.Unmarshal(p.Verdict, &v); err != nil {
		return nil, fmt.Errorf("the proof's verdict cannot be read: %w", err)
	}
	if line := v.AppendJSON(nil); !bytes.Equal(line, p.Verdict) {
		return nil, fmt.Errorf("the proof's verdict is not written as %s", line)
	}
	if len(p.Path) > proof.MaxPath {
		return nil, fmt.Errorf("the proof has %d hashes, at most %d are needed", len(p.Path), proof.MaxPath)
	}
	in := proof.Inclusion{Leaf: leafHash(p.Verdict), Path: p.Path}
	if err := in.Verify(p.Index, p.Size, root); err != nil {
		return nil, err
	}
	return &v, nil
}

// Tally counts verdicts by class and reason.
type Tally map[Class]map[Reason]int64

// Tally counts the verdicts.
func (vs Verdicts) Tally() Tally {
	t := Tally{}
	for i := range vs {
		v := &vs[i]
		if t[v.Class] == nil {
			t[v.Class] = map[Reason]int64{}
		}
		t[v.Class][v.Reason]++
	}
	return t
}

// Sum returns how many verdicts there are in all.
func (t Tally) Sum() (n int64) {
	for class := range t {
		n += t.Of(class)
	}
	return n
}

// Of returns how many verdicts of a class there are.
func (t Tally) Of(class Class) (n int64) {
	for _, count := range t[class] {
		n += count
	}
	return n
}
