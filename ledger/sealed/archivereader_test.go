package sealed

import (
	"archive/tar"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"

	"pyvnode/ledger"
)

// The program only writes archives. The tests read them back with the code in this file.

// maxMember is the size limit of a member, in bytes. It fits a list of three million voters.
const maxMember = 256 << 20

// ReadArchive parses an archive, accepting only the exact output of [Archive.Write]. It verifies
// the key but not the votes or shares; see [Archive.Verify].
func ReadArchive(from io.Reader) (*Archive, error) {
	read := sha256.New()
	r := archiveReader{voters: make(map[Point]int)}
	files := tar.NewReader(io.TeeReader(from, read))
	for {
		header, err := files.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return nil, fmt.Errorf("not a Belenios archive: %w", err)
		}
		if header.Typeflag != tar.TypeReg || len(header.PAXRecords) > 0 { // a sparse file could be far larger than the archive
			return nil, fmt.Errorf("%.80q is not a plain file", header.Name)
		}
		if header.Size > maxMember {
			return nil, fmt.Errorf("%.80q has %d bytes; %d are allowed", header.Name, header.Size, maxMember)
		}
		content, err := io.ReadAll(files)
		if err != nil {
			return nil, err
		}
		if err := r.file(header.Name, content); err != nil {
			return nil, fmt.Errorf("%.80q: %w", header.Name, err)
		}
	}
	if r.Totals == nil {
		return nil, errors.New("the archive has no result")
	}
	written := sha256.New()
	if err := r.Write(written); err != nil {
		return nil, err
	}
	if ledger.Hash(read.Sum(nil)) != ledger.Hash(written.Sum(nil)) {
		return nil, errors.New("the archive was not written by this program, or was changed: its hashes, order or encoding differ")
	}
	return &r.Archive, nil
}

// archiveReader extracts the primary data from each member. Consistency is checked afterwards, by
// re-encoding the archive.
type archiveReader struct {
	Archive
	data    [][]byte // since the last event
	ballots [][]byte // not parsed yet
	voters  map[Point]int
}

func (r *archiveReader) file(name string, content []byte) error {
	switch {
	case strings.HasSuffix(name, dataSuffix):
		const most = 4 // data members per event
		if len(r.data) == most {
			return errors.New("too many data members before an event")
		}
		r.data = append(r.data, content)
		return nil
	case !strings.HasSuffix(name, eventSuffix):
		return nil
	}
	var e archiveEvent
	if err := json.Unmarshal(content, &e); err != nil {
		return err
	}
	data := r.data
	r.data = nil
	if (r.Election == nil) != (e.Type == eventSetup) {
		return errors.New("an archive must have exactly one setup event, at the start")
	}
	count := map[string]int{eventSetup: 4, eventBallot: 1, eventEnd: 0, eventSum: 2, eventShare: 2, eventTotals: 1}
	if n, ok := count[e.Type]; !ok || n != len(data) {
		return fmt.Errorf("unexpected event %.40q with %d data members", e.Type, len(data))
	}
	if e.Type == eventBallot && len(data[0]) > r.Election.maxBallotSize() {
		return errors.New("the ballot is too long for this election")
	}
	switch e.Type {
	case eventSetup:
		return r.setup(data[0], data[1], data[2])
	case eventBallot:
		if r.ballots = append(r.ballots, data[0]); len(r.ballots) == ballotBatch {
			return r.parseBallots()
		}
	case eventEnd:
		return r.parseBallots()
	case eventSum:
		r.Sum = data[0]
	case eventShare:
		return r.share(data[0], data[1])
	case eventTotals:
		var t result
		err := json.Unmarshal(data[0], &t)
		r.Totals = t.Totals
		return err
	}
	return nil
}

func (r *archiveReader) setup(election, trustees, credentials []byte) (err error) {
	if r.Election, err = ParseElection(election); err != nil {
		return err
	}
	if r.Key, err = ParseKey(trustees); err != nil {
		return err
	}
	var list []string
	if err := json.Unmarshal(credentials, &list); err != nil {
		return err
	}
	for _, text := range list {
		v := Voter{Weight: 1}
		credential, weight, weighted := strings.Cut(text, ",")
		if err := v.Card.UnmarshalText([]byte(credential)); err != nil {
			return err
		}
		if weighted {
			r.Weights = true
			if v.Weight, err = strconv.ParseInt(weight, 10, 64); err != nil || v.Weight < 1 || v.Weight > MaxWeight {
				return fmt.Errorf("invalid weight %.40q", weight)
			}
		}
		if _, ok := r.voters[v.Card]; ok {
			return fmt.Errorf("%s is listed twice", v.Card)
		}
		r.voters[v.Card] = len(r.Voters)
		r.Voters = append(r.Voters, v)
	}
	return nil
}

func (r *archiveReader) parseBallots() error {
	votes, err := mapParallel(r.ballots, func(raw []byte) (v Voter, err error) {
		v.Card, v.Vote, err = r.Election.ParseBallot(raw)
		return v, err
	})
	if err != nil {
		return err
	}
	r.ballots = nil
	for _, v := range votes {
		i, ok := r.voters[v.Card]
		if !ok || r.Voters[i].Vote != nil {
			return fmt.Errorf("a vote by %s, who is not a voter or has already voted", v.Card)
		}
		r.Voters[i].Vote = v.Vote
	}
	return nil
}

func (r *archiveReader) share(raw, owned []byte) error {
	var o ownedShare
	if err := json.Unmarshal(owned, &o); err != nil {
		return err
	}
	share, err := r.Election.parseShare(raw)
	r.Shares = append(r.Shares, Share{Trustee: o.Owner, Share: share})
	return err
}

// maxBallotSize bounds the size of a ballot's JSON. Its digits and punctuation take less than four
// bytes for each byte of the sealed vote.
func (e *Election) maxBallotSize() int { return 4*e.VoteSize() + 1024 }

// ParseKey parses and fully verifies the output of [Key.Document].
func ParseKey(document []byte) (*Key, error) {
	const before, after = `[["Pedersen",`, `]]`
	k := new(Key)
	if n := len(document); n < len(before)+len(after) || n > maxDocument || string(document[:len(before)]) != before || string(document[n-len(after):]) != after {
		return nil, errors.New("the trustees document must contain exactly one threshold (Pedersen) group")
	}
	if err := decodeJSON(document[len(before):len(document)-len(after)], &k.document); err != nil {
		return nil, fmt.Errorf("the trustees: %w", err)
	}
	keys := k.document.VerificationKeys
	if err := k.compute(); err != nil {
		return nil, err
	}
	return k, k.Complete(keys)
}

// parseShare parses the output of shareDocument.
func (e *Election) parseShare(document []byte) ([]byte, error) {
	r := &jsonReader{rest: document}
	var points, proofs []byte
	r.literal(`{"decryption_factors":[`)
	for i := range e.Questions {
		r.comma(i)
		r.literal("[")
		for n := range e.Questions[i].choices() {
			r.comma(n)
			r.literal(`"`)
			p := r.point()
			points = append(points, p[:]...)
			r.literal(`"`)
		}
		r.literal("]")
	}
	r.literal(`],"decryption_proofs":[`)
	for i := range e.Questions {
		r.comma(i)
		all := make([]Proof, e.Questions[i].choices())
		r.proofs(all)
		for _, p := range all {
			proofs = p.appendBytes(proofs)
		}
	}
	r.literal("]}")
	return append(points, proofs...), r.end()
}
