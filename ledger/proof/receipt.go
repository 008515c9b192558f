package proof

import (
	"crypto/ed25519"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// MaxReceipt is the maximum size of a receipt in bytes.
const MaxReceipt = 4*ledger.MaxEntry/3 + 4<<10 + MaxCheckpoint

// The first lines of a receipt, and of the proof in it (C2SP tlog-proof).
const (
	receiptStart = "pyvnode/receipt@v1"
	proofStart   = "c2sp.org/tlog-proof@v1"
)

// Receipt proves that a ledger contains a record. Anyone with the genesis document can verify it
// offline. It consists of the record, the header that its origin signed, an inclusion proof, and a
// checkpoint signed by the origin and its cosigners.
type Receipt struct {
	Entry      *ledger.Entry
	Path       []ledger.Hash // from the entry up to the root, at most [MaxPath]
	Checkpoint []byte        // signed; see [OpenCheckpoint]
}

// Append appends the receipt's canonical text form:
//
//	pyvnode/receipt@v1
//	record <base64 of the record, in normal form>
//
//	c2sp.org/tlog-proof@v1
//	extra <base64 of header ‖ signature>
//	index <sequence number>
//	<base64 of a hash>, one line per path element
//
//	<signed checkpoint>
//
// From the fourth line on it is a C2SP tlog-proof. The leaf hash is the SHA-256 of a zero byte and
// the extra data.
func (r *Receipt) Append(dst []byte) []byte {
	encode := base64.StdEncoding.EncodeToString
	dst = fmt.Appendf(dst, "%s\nrecord %s\n\n%s\nextra %s\nindex %d\n", receiptStart, encode(r.Entry.Record),
		proofStart, encode(leafOf(r.Entry)), r.Entry.Header.Seq)
	for _, hash := range r.Path {
		dst = append(append(dst, encode(hash[:])...), '\n')
	}
	return append(append(dst, '\n'), r.Checkpoint...)
}

// leafOf returns header ‖ signature, the data of an entry's leaf in its log's Merkle tree.
func leafOf(e *ledger.Entry) []byte { return slices.Concat(e.RawHeader, e.Signature[:]) }

// ParseReceipt parses a receipt. It checks only the syntax, and leaves the checkpoint to
// [Receipt.Verify]. The error is a [*ReceiptError].
func ParseReceipt(raw []byte) (*Receipt, error) {
	r, err := parseReceipt(raw)
	if err != nil {
		return nil, &ReceiptError{ReasonForm, err}
	}
	return r, nil
}

func parseReceipt(raw []byte) (*Receipt, error) {
	if len(raw) > MaxReceipt {
		return nil, fmt.Errorf("it has more than %d bytes", MaxReceipt)
	}
	lines := receiptLines{rest: string(raw)}
	lines.exactly(receiptStart)
	packed := lines.bytes("record ")
	lines.exactly("")
	lines.exactly(proofStart)
	leaf := lines.bytes("extra ")
	index := lines.after("index ")
	r := new(Receipt)
	for lines.err == nil && !strings.HasPrefix(lines.rest, "\n") {
		hash := lines.bytes("")
		if lines.err == nil && (len(hash) != len(ledger.Hash{}) || len(r.Path) == MaxPath) {
			lines.fail("invalid hash in the inclusion proof")
		}
		if lines.err == nil {
			r.Path = append(r.Path, ledger.Hash(hash))
		}
	}
	lines.exactly("")
	if lines.err != nil {
		return nil, lines.err
	}
	if len(leaf) < ed25519.SignatureSize {
		return nil, errors.New("line 5: it is too short for a header and its signature")
	}
	header := len(leaf) - ed25519.SignatureSize
	parts := ledger.Entry{RawHeader: leaf[:header], Signature: [ed25519.SignatureSize]byte(leaf[header:]), Record: packed}
	e, err := ledger.DecodeEntry(parts.Append(nil))
	if err != nil {
		return nil, err
	}
	if index != strconv.FormatUint(e.Header.Seq, 10) {
		return nil, fmt.Errorf("line 6: the index is %q, and the header says %d", index, e.Header.Seq)
	}
	r.Entry, r.Checkpoint = e, []byte(lines.rest)
	return r, nil
}

// receiptLines reads a receipt line by line. The first error is sticky.
type receiptLines struct {
	rest string
	n    int
	err  error
}

func (l *receiptLines) fail(what string) {
	if l.err == nil {
		l.err = fmt.Errorf("line %d: %s", l.n, what)
	}
}

// after reads a line that must begin with start, and returns the rest of it.
func (l *receiptLines) after(start string) string {
	line, rest, found := strings.Cut(l.rest, "\n")
	l.n, l.rest = l.n+1, rest
	text, starts := strings.CutPrefix(line, start)
	switch {
	case !found:
		l.fail("it ends too early")
	case !starts:
		l.fail(fmt.Sprintf("it should begin with %q", start))
	}
	return text
}

func (l *receiptLines) exactly(want string) {
	if got := l.after(""); got != want {
		l.fail(fmt.Sprintf("it should be %q", want))
	}
}

// bytes reads a line that must begin with start, and decodes the rest as canonical base64.
func (l *receiptLines) bytes(start string) []byte {
	raw, err := decodeBase64(l.after(start))
	if err != nil {
		l.fail(err.Error())
	}
	return raw
}

// Proven is the result of verifying a receipt.
type Proven struct {
	Entry      *ledger.Entry
	Facts      record.Facts // extracted from the record
	Checkpoint *Signed
}

// Reason is a short code for why a receipt is invalid. All verifiers report the same reason,
// because they run the checks in the same order. docs/design/formats.md specifies both, and
// testdata/receipts.json has test vectors.
type Reason string

// The reasons, in the order in which they are checked.
const (
	ReasonForm       Reason = "form"       // not a receipt, or truncated
	ReasonNetwork    Reason = "network"    // it belongs to another network
	ReasonEntry      Reason = "entry"      // the header is invalid or not signed by its origin
	ReasonRecord     Reason = "record"     // the record is invalid or does not match the header
	ReasonCheckpoint Reason = "checkpoint" // the checkpoint is invalid, badly signed or for another log
	ReasonPath       Reason = "path"       // the checkpoint does not cover the entry
	ReasonQuorum     Reason = "quorum"     // too few cosigners signed the checkpoint
	ReasonSeen       Reason = "seen"       // a sighting is malformed, wrong or repeated
)

// ReceiptError reports why a receipt is invalid.
type ReceiptError struct {
	Reason Reason
	Err    error
}

func (e *ReceiptError) Error() string {
	return fmt.Sprintf("the receipt does not hold (%s): %v", e.Reason, e.Err)
}

func (e *ReceiptError) Unwrap() error { return e.Err }

// Verify verifies a receipt against the genesis document alone: the header and its signature, the
// record's hash and proof of work, the checkpoint's signatures by the origin and cosigners, and the
// inclusion proof. The error is a [*ReceiptError].
func (r *Receipt) Verify(g *ledger.Genesis) (*Proven, error) {
	h := &r.Entry.Header
	if network := g.Network(); h.Network != network {
		return nil, &ReceiptError{ReasonNetwork, fmt.Errorf("it belongs to network %s, not %s", h.Network.Beside(network), network.Beside(h.Network))}
	}
	if err := checkSignedHeader(g, r.Entry); err != nil {
		return nil, &ReceiptError{ReasonEntry, err}
	}
	checker := ledger.Checker{Genesis: g}
	facts, err := checker.Check(r.Entry)
	if err != nil {
		return nil, &ReceiptError{ReasonRecord, err}
	}
	s, err := OpenCheckpoint(g, r.Checkpoint)
	if err == nil && s.Origin != h.Origin {
		err = fmt.Errorf("checkpoint: it is for the log of %v, but the entry belongs to %v", s.Origin, h.Origin)
	}
	if err != nil {
		return nil, &ReceiptError{ReasonCheckpoint, err}
	}
	inclusion := Inclusion{Leaf: r.Entry.Hash, Path: r.Path}
	if err := inclusion.Verify(h.Seq, s.Size, s.Root); err != nil {
		return nil, &ReceiptError{ReasonPath, err}
	}
	if err := s.Enough(g); err != nil {
		return nil, &ReceiptError{ReasonQuorum, err}
	}
	return &Proven{r.Entry, facts, s}, nil
}

// checkSignedHeader checks that an entry's header is valid in the network g, and that its origin
// signed it.
func checkSignedHeader(g *ledger.Genesis, e *ledger.Entry) error {
	checker := ledger.Checker{Genesis: g}
	if err := checker.CheckHeader(&e.Header); err != nil {
		return err
	}
	return e.CheckSignature()
}
