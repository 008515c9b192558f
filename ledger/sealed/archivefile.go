package sealed

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"io"
	"slices"
	"strconv"
	"sync"

	"pyvnode/ledger"
	"pyvnode/ledger/record"
)

// An archive is a V7 tar file. Each member is data or an event, named by its hash. Events form a
// hash chain and refer to data that precedes them (§4.4). The encoding and order are canonical, so
// a count has exactly one archive.

const (
	archiveName   = "BELENIOS"
	archiveHeader = `{"version":1,"timestamp":"0"}` // a fixed timestamp keeps the archive reproducible
	dataSuffix    = ".data.json"
	eventSuffix   = ".event.json"
)

// Event types, in order.
const (
	eventSetup  = "Setup"
	eventBallot = "Ballot"
	eventEnd    = "EndBallots"
	eventSum    = "EncryptedTally"
	eventShare  = "PartialDecryption"
	eventTotals = "Result"
)

// archiveEvent is the event structure of §4.4.
type archiveEvent struct {
	Parent  *ledger.Hash `json:"parent,omitempty"`
	Height  int          `json:"height"`
	Type    string       `json:"type"`
	Payload *ledger.Hash `json:"payload,omitempty"`
}

// Structured event payloads.
type (
	setupData struct { // §4.10
		Election    ledger.Hash `json:"election"`
		Trustees    ledger.Hash `json:"trustees"`
		Credentials ledger.Hash `json:"credentials"`
	}
	sizedSum struct { // §4.18
		Votes  int         `json:"num_tallied"`
		Weight int64       `json:"total_weight"`
		Sum    ledger.Hash `json:"encrypted_tally"`
	}
	ownedShare struct { // §4.20
		Owner int         `json:"owner"`
		Share ledger.Hash `json:"payload"`
	}
	result struct { // §4.21
		Totals Totals `json:"result"`
	}
)

// archiveWriter writes an archive's members. The first error is sticky.
type archiveWriter struct {
	to     io.Writer
	err    error
	parent *ledger.Hash
	height int
}

// data writes data and returns its hash.
func (w *archiveWriter) data(raw []byte) ledger.Hash {
	hash := ledger.Hash(sha256.Sum256(raw))
	w.file(hash.String()+dataSuffix, raw)
	return hash
}

// event writes a payload, if any, followed by its event.
func (w *archiveWriter) event(kind string, payload []byte) {
	e := archiveEvent{Parent: w.parent, Height: w.height, Type: kind}
	if payload != nil {
		hash := w.data(payload)
		e.Payload = &hash
	}
	raw := mustJSON(e)
	hash := ledger.Hash(sha256.Sum256(raw))
	w.file(hash.String()+eventSuffix, raw)
	w.parent, w.height = &hash, w.height+1
}

const tarBlock = 512

// file writes a member in V7 tar format, which archive/tar can read but not write.
func (w *archiveWriter) file(name string, content []byte) {
	if w.err != nil {
		return
	}
	header := make([]byte, tarBlock)
	copy(header, name)
	copy(header[100:], "0000644\x000000000\x000000000\x00")                         // mode, user, group
	copy(header[124:], fmt.Sprintf("%011o\x00%011o\x00        0", len(content), 0)) // size, time, blank checksum, regular file
	sum := 0
	for _, b := range header {
		sum += int(b)
	}
	copy(header[148:], fmt.Sprintf("%06o\x00 ", sum))
	padding := make([]byte, (tarBlock-len(content)%tarBlock)%tarBlock)
	for _, part := range [][]byte{header, content, padding} {
		if _, w.err = w.to.Write(part); w.err != nil {
			return
		}
	}
}

// ArchiveName returns the file name that Belenios tools expect for a ballot's archive.
func ArchiveName(ballot record.ContentID) string { return base58(ballot[:]) + ".bel" }

// Write writes the archive. The file should be named by [ArchiveName].
func (a *Archive) Write(to io.Writer) error {
	w := &archiveWriter{to: to}
	w.file(archiveName, []byte(archiveHeader))
	voters := slices.SortedFunc(slices.Values(a.Voters), func(x, y Voter) int { return compareCards(x.Card, y.Card) })
	w.event(eventSetup, mustJSON(setupData{
		Election:    w.data(a.Election.document),
		Trustees:    w.data(a.Key.Document()),
		Credentials: w.data(mustJSON(a.credentials(voters))),
	}))
	size := sizedSum{Sum: sha256.Sum256(a.Sum)}
	for batch := range slices.Chunk(slices.DeleteFunc(voters, func(v Voter) bool { return v.Vote == nil }), ballotBatch) {
		ballots, err := mapParallel(batch, func(v Voter) ([]byte, error) { return a.Election.BeleniosBallot(v.Card, v.Vote) })
		if err != nil {
			return err
		}
		for i, ballot := range ballots {
			w.event(eventBallot, ballot)
			size.Votes++
			size.Weight += batch[i].Weight
		}
	}
	w.event(eventEnd, nil)
	w.data(a.Sum)
	w.event(eventSum, mustJSON(size))
	for _, s := range a.Shares {
		document, err := a.Election.shareDocument(&s)
		if err != nil {
			return err
		}
		w.event(eventShare, mustJSON(ownedShare{s.Trustee, w.data(document)}))
	}
	w.event(eventTotals, mustJSON(result{a.Totals}))
	return w.err
}

// ballotBatch is the number of ballots that are encoded in parallel.
const ballotBatch = 64

// mapParallel applies f to all values in parallel. It returns the results, or the error of the
// first value that fails.
func mapParallel[T, R any](values []T, f func(T) (R, error)) ([]R, error) {
	results, errs := make([]R, len(values)), make([]error, len(values))
	var running sync.WaitGroup
	for i, v := range values {
		running.Go(func() { results[i], errs[i] = f(v) })
	}
	running.Wait()
	return results, cmp.Or(errs...)
}

// credentials returns public_credentials of §4.8.
func (a *Archive) credentials(voters []Voter) []string {
	list := make([]string, len(voters))
	for i, v := range voters {
		list[i] = v.Card.text()
		if a.Weights {
			list[i] += "," + strconv.FormatInt(v.Weight, 10)
		}
	}
	return list
}
